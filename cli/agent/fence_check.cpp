#include "cli/agent/fence_check.hpp"

#include <unistd.h>
#include <algorithm>
#include <cstring>
#include <iostream>
#include <sstream>

#include "cli/transfer/host.hpp"
#include "engine/platform/native/child_process.hpp"

namespace dwcp::cli {
namespace {

constexpr const char* sandbox_variable = "DWCPCHECK_SANDBOXED";

std::string installed_unit() {
  using platform::native::Launch;
  const Launch launch{{"systemctl", "cat", "dwcp-agent.service"}, {{STDERR_FILENO, Launch::null_device}}};
  return platform::native::run_program(launch, STDOUT_FILENO).output;
}

}  // namespace

// The transient unit must not manage the agent's directories: systemd would remove them when it ends.
std::vector<std::string> sandbox_properties(const std::string& unit) {
  constexpr std::array lifecycle{"Type=",  "Exec",     "Restart",          "Timeout",       "Watchdog",
                                 "Notify", "Standard", "RuntimeDirectory", "StateDirectory"};
  std::vector<std::string> properties;
  std::istringstream lines(unit);
  bool in_service = false;
  for (std::string line; std::getline(lines >> std::ws, line);) {
    for (std::string more; line.ends_with('\\') && std::getline(lines, more);)
      line.replace(line.size() - 1, 1, " " + more);
    if (line.starts_with('[')) in_service = line.starts_with("[Service]");
    if (!in_service || !std::isalpha(static_cast<unsigned char>(line[0]))) continue;
    if (std::ranges::none_of(lifecycle, [&](const char* key) { return line.starts_with(key); }))
      properties.push_back("--property=" + line);
  }
  return properties;
}

void replace_process(std::vector<std::string> command) {
  std::cout.flush();
  const std::string program = command.front();
  platform::native::exec_program(program, std::move(command));
}

void reenter_in_sandbox(const std::filesystem::path& config) {
  if (std::getenv(sandbox_variable) || ::geteuid() != 0 || !std::filesystem::exists("/run/systemd/system")) return;
  const std::string unit = installed_unit(), path = std::filesystem::absolute(config);
  if (!unit.contains(path)) return;  // the unit runs another configuration
  std::vector<std::string> command = sandbox_properties(unit);
  command.insert(command.begin(), {"systemd-run", "--quiet", "--wait", "--pipe", "--collect",
                                   std::string("--setenv=") + sandbox_variable + "=1"});
  command.insert(command.end(),
                 {std::filesystem::read_symlink("/proc/self/exe"), "agent", "--check", "--config", path});
  replace_process(std::move(command));
}

ExitCode check_fence(const agent::Settings& settings) {
  const auto& registry = settings.node.registry;
  if (!registry || !registry->fence || !registry->fence->switch_off) return ExitCode::passed;
  if (!registry->fence->test) {
    std::cout << "fence    not tested; set 'registry.fence.test: true' if the program supports action=status\n";
    return ExitCode::passed;
  }
  std::cout << "fence    testing " << (std::getenv(sandbox_variable) ? "inside" : "outside")
            << " the sandbox of dwcp-agent.service\n";
  ExitCode code = ExitCode::passed;
  const auto test_all = [&]() -> Task<void> {
    for (const std::string& host : settings.fence_targets) {
      try {
        co_await registry->fence->test(host);
        std::cout << "fence    " << host << ": the device responds\n";
      } catch (const Error& error) {
        std::cout << "fence    " << host << ": FAILED: " << error.detail() << '\n';
        code = ExitCode::failed;
      }
    }
  };
  platform::native::NativePlatform platform({.compute_threads = 1, .file_threads = 1, .lane_threads = false});
  run_on(platform, test_all());
  return code;
}

}  // namespace dwcp::cli
