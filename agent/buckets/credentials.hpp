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

// NAME=VALUE lines, as in an environment file or ~/.aws/credentials. Of several sections, [default] is used.
// Errors: bad_configuration, without any value.
Result<Credentials> parse_credentials(std::string_view text, const std::string& origin);

}  // namespace dwcp::agent::buckets
