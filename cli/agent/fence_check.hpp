// The fence test of `dwcp agent --check`.
#pragma once

#include "agent/settings.hpp"
#include "cli/exit_codes.hpp"

namespace dwcp::cli {

// Asks each configured fence device for its status, and prints the results.
ExitCode check_fence(const agent::Settings& settings);

// If systemd manages dwcp-agent here, replaces this process by `dwcp agent --check` in a transient unit with the same
// sandbox. Otherwise it returns.
void reenter_in_sandbox(const std::filesystem::path& config);
// The arguments of systemd-run for the sandbox of a unit, given the output of `systemctl cat`.
std::vector<std::string> sandbox_properties(const std::string& unit);

// Replaces this process. Throws Error(not_found) if that fails.
[[noreturn]] void replace_process(std::vector<std::string> command);

}  // namespace dwcp::cli
