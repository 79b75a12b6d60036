// DWCP_ASSERT(condition, values...) checks an invariant in every build type. On failure it prints the location, the
// condition and the values to standard error, then aborts: a crash is recoverable, acting on corrupt state is not.
//
//   DWCP_ASSERT(commit <= log.last(), commit, log.last());
//
// The values are evaluated only on failure. Never assert on something that a peer, a user or a corrupt file can cause;
// return an error instead. This header is not public: include it from .cpp files only.
#pragma once

#include <cstdio>
#include <cstdlib>
#include <initializer_list>
#include <string>
#include <string_view>
#include <type_traits>

namespace dwcp::assertion {

// Accepts strings, numbers, enums, durations and the strong types of units.hpp.
template <class Value>
std::string format(const Value& value) {
  if constexpr (std::is_convertible_v<Value, std::string_view>)
    return '"' + std::string(value) + '"';
  else if constexpr (std::is_same_v<Value, bool>)
    return value ? "true" : "false";
  else if constexpr (std::is_arithmetic_v<Value>)
    return std::to_string(value);
  else if constexpr (std::is_enum_v<Value>)
    return std::to_string(static_cast<std::underlying_type_t<Value>>(value));
  else if constexpr (requires { value.count(); })
    return assertion::format(value.count());
  else if constexpr (requires { value.text; })
    return assertion::format(value.text);
  else
    return assertion::format(value.value);
}

// Removes the first expression from a comma-separated list and returns it.
inline std::string_view take_name(std::string_view& names) {
  while (names.starts_with(',') || names.starts_with(' ')) names.remove_prefix(1);
  std::size_t end = 0;
  for (int depth = 0; end < names.size() && (depth > 0 || names[end] != ','); ++end) {
    if (names[end] == '(') ++depth;
    if (names[end] == ')') --depth;
  }
  const std::string_view name = names.substr(0, end);
  names.remove_prefix(end);
  return name;
}

[[noreturn]] inline void report(const char* file, int line, const char* condition, std::string_view names,
                                std::initializer_list<std::string> values) {
  std::string text;
  for (const std::string& value : values) text.append("; ").append(take_name(names)).append(" = ").append(value);
  std::fprintf(stderr, "%s:%d: assertion failed: %s%s\n", file, line, condition, text.c_str());
  std::abort();
}

template <class... Values>
[[noreturn, gnu::cold, gnu::noinline]] void fail(const char* file, int line, const char* condition, const char* names,
                                                 const Values&... values) {
  report(file, line, condition, names, {assertion::format(values)...});
}

}  // namespace dwcp::assertion

// Only sources with a planted bug set this to false, to prove that the tests' own checkers find the bug.
#ifndef DWCP_ASSERTIONS
#define DWCP_ASSERTIONS true
#endif

#define DWCP_ASSERT(condition, ...)                                                                     \
  do {                                                                                                  \
    if (DWCP_ASSERTIONS && !(condition))                                                                \
      ::dwcp::assertion::fail(__FILE__, __LINE__, #condition, #__VA_ARGS__ __VA_OPT__(, ) __VA_ARGS__); \
  } while (false)
