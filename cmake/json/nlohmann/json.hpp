// Declares the instances of nlohmann's parser and serializer that instances.cpp defines, so that no other unit
// generates them.
#pragma once

#include_next <nlohmann/json.hpp>
#include <string>

// These classes are internal to the library. With a version that is not known here, each unit has its own instances.
#if NLOHMANN_JSON_VERSION_MAJOR == 3 && NLOHMANN_JSON_VERSION_MINOR == 11
// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are a keyword and a type
#define DWCP_JSON_INSTANCES(linkage, Json)                                          \
  linkage template class nlohmann::detail::serializer<Json>;                        \
  linkage template class nlohmann::detail::parser<                                  \
      Json, nlohmann::detail::iterator_input_adapter<std::string::const_iterator>>; \
  linkage template class nlohmann::detail::parser<Json, nlohmann::detail::iterator_input_adapter<const char*>>;
// NOLINTEND(bugprone-macro-parentheses)
#else
#define DWCP_JSON_INSTANCES(linkage, Json)
#endif

DWCP_JSON_INSTANCES(extern, nlohmann::json)
DWCP_JSON_INSTANCES(extern, nlohmann::ordered_json)
