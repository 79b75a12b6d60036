#include "tests/paths.hpp"

#include <cstdlib>

namespace dwcp {

std::string source_path(std::string_view name) {
  return std::string(DWCP_SOURCE_DIR) + (name.empty() ? "" : "/") + std::string(name);
}

std::string program_path() {
  const char* other = std::getenv("DWCP_TEST_PROGRAM");  // NOLINT(concurrency-mt-unsafe): no thread sets it
  return other != nullptr ? other : DWCP_PROGRAM;
}

}  // namespace dwcp
