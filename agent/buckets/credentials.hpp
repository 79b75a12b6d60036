// A provider's credentials, under the names of its environment variables.
#pragma once

#include <map>
#include <string>

#include "engine/base/error.hpp"

namespace dwcp::agent::buckets {

struct Credentials {
  std::map<std::string, std::string> values;
  std::string origin;  // for errors

  std::string find(const std::string& name) const;  // empty if it is not set
  // Throws Error(bad_configuration).
  std::string require(const std::string& name) const;
};

// The sections of a file by name, with upper-case keys. `[profile x]` is "x", lines before any section are "default",
// and `b = 1` indented below `a =` is "A.B".
using Profiles = std::map<std::string, std::map<std::string, std::string>>;

// NAME=VALUE lines, as in an environment file, ~/.aws/credentials or ~/.aws/config.
// Errors: bad_configuration, without any value.
Result<Profiles> parse_profiles(std::string_view text, const std::string& origin);
// The file's only profile, or else the named one.
Result<Credentials> parse_credentials(std::string_view text, const std::string& origin,
                                      const std::string& profile = "default");

}  // namespace dwcp::agent::buckets
