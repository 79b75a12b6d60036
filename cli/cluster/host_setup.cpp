#include "cli/cluster/host_setup.hpp"

#include <unistd.h>

#include <fstream>
#include <functional>
#include <sstream>

#include "agent/native/written_files.hpp"
#include "engine/base/printable.hpp"
#include "engine/platform/native/child_process.hpp"

namespace dwcp::cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* apparmor_include = "include \"/usr/share/dwcp/apparmor/libvirt-qemu\"";
constexpr std::uint64_t tcp_buffer_bytes = 64 << 20;  // fills 10 Gbit/s at 50 ms

std::string content_of(const fs::path& file) {
  std::ostringstream text;
  text << std::ifstream(file).rdbuf();
  return text.str();
}

void must_succeed(const std::vector<std::string>& command) {
  const platform::native::ProgramResult result = platform::native::run_program({command}, STDERR_FILENO);
  if (result.status != 0) throw Error(ErrorKind::program_failed, command.front() + ": " + one_line(result.output));
}

class HostPreparation {
 public:
  HostPreparation(const HostSetup& setup, bool apply) : setup_(setup), apply_(apply), is_live_(setup.root == "/") {}

  std::vector<SetupChange> run() {
    apparmor();
    sysctls();
    state_directory();
    service();
    return std::move(changes_);
  }

 private:
  fs::path at(const fs::path& path) const { return setup_.root / path.relative_path(); }

  void change(std::string what, const std::function<void()>& make) {
    if (apply_) make();
    changes_.push_back({std::move(what), apply_});
  }

  void append(const fs::path& file, const std::string& lines) const {
    const std::string before = content_of(file);
    agent::make_folder(file.parent_path());
    agent::write_file(file, before + (before.empty() || before.ends_with('\n') ? "" : "\n") + lines, false);
  }

  void apparmor() {
    const fs::path local = at("/etc/apparmor.d/local/abstractions/libvirt-qemu");
    if (!fs::exists(at("/etc/apparmor.d/abstractions/libvirt-qemu"))) return;
    std::istringstream lines(content_of(local));
    for (std::string line; std::getline(lines >> std::ws, line);)
      if (line.starts_with(apparmor_include) || line.starts_with(std::string("#") + apparmor_include)) return;
    change("let QEMU use the agent's sockets: add an include to " + local.string(), [&] {
      append(local, std::string(apparmor_include) + "\n");
      if (is_live_) reload_guest_profiles();
    });
  }

  // Only those that are loaded: they belong to running guests.
  static void reload_guest_profiles() {
    std::istringstream profiles(content_of("/sys/kernel/security/apparmor/profiles"));
    for (std::string name; profiles >> name;)
      if (const fs::path file = fs::path("/etc/apparmor.d/libvirt") / name;
          name.starts_with("libvirt-") && fs::exists(file))
        must_succeed({"apparmor_parser", "--replace", file});
  }

  // A setting that the file names stays as it is, and a larger buffer is never reduced.
  void sysctls() {
    const fs::path file = at("/etc/sysctl.d/60-dwcp.conf");
    const std::string present = content_of(file);
    const auto set = [&](const std::string& key, const std::string& value, const std::string& why) {
      if (present.find(key) != std::string::npos) return;
      change(why + ": set " + key + " = " + value + " in " + file.string(), [&] {
        append(file, key + " = " + value + "\n");
        if (is_live_) must_succeed({"sysctl", "--quiet", "--write", key + "=" + value});
      });
    };
    if (content_of(at("/proc/sys/vm/unprivileged_userfaultfd")) == "0\n")
      set("vm.unprivileged_userfaultfd", "1", "allow post-copy");
    for (const std::string name : {"tcp_rmem", "tcp_wmem"}) {
      std::istringstream values(content_of(at("/proc/sys/net/ipv4/" + name)));
      if (std::uint64_t least = 0, usual = 0, most = 0; values >> least >> usual >> most && most < tcp_buffer_bytes)
        set("net.ipv4." + name,
            std::to_string(least) + " " + std::to_string(usual) + " " + std::to_string(tcp_buffer_bytes),
            "fill long paths");
    }
  }

  void state_directory() {
    const fs::path state = at(fs::absolute(setup_.state));
    if (!fs::is_directory(state)) change("create " + state.string(), [&] { agent::make_folder(state); });
  }

  void service() {
    if (!is_live_ || !setup_.has_service || !fs::exists("/run/systemd/system")) return;
    const auto holds = [](const char* verb) {
      return platform::native::run_program({{"systemctl", verb, "--quiet", "dwcp-agent"}}, STDERR_FILENO).status == 0;
    };
    if (holds("is-enabled") && holds("is-active")) return;
    change("enable and start dwcp-agent.service", [] { must_succeed({"systemctl", "enable", "--now", "dwcp-agent"}); });
  }

  const HostSetup& setup_;
  const bool apply_, is_live_;
  std::vector<SetupChange> changes_;
};

}  // namespace

void SetupChange::describe(fields::Table& field) {
  field("what", what);
  field("done", done);
}

std::vector<SetupChange> prepare_host(const HostSetup& setup, bool apply) {
  return HostPreparation(setup, apply).run();
}

std::string render_changes(const std::vector<SetupChange>& changes) {
  if (changes.empty()) return "This host is prepared.\n";
  std::string text = changes.front().done ? "Prepared this host:\n" : "'dwcp cluster prepare' would:\n";
  for (const SetupChange& one : changes) text += (one.done ? "  ✓ " : "  - ") + printable(one.what) + "\n";
  return text;
}

}  // namespace dwcp::cli
