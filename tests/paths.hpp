// Where tests find the checkout and the program.
#pragma once

#include <string>
#include <string_view>

namespace dwcp {

// The absolute path of a file of the checkout, such as "docs/api.md". Without a name: the checkout.
std::string source_path(std::string_view name = {});
// The program dwcp of this build, or the one that DWCP_TEST_PROGRAM names. A suite that starts it declares
// RUNS_PROGRAM.
std::string program_path();

}  // namespace dwcp
