#include "cli/cluster/host_setup.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cstring>
#include <fstream>
#include <functional>
#include <sstream>

#include "agent/native/written_files.hpp"
#include "cli/cluster/libvirt_daemon.hpp"
#include "engine/base/printable.hpp"
#include "engine/node/health/worker_pool.hpp"
#include "engine/platform/native/child_process.hpp"
#include "engine/platform/native/replace_file.hpp"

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

// Another package's file keeps its mode and owner, and a symbolic link stays one.
void rewrite_configuration(const fs::path& file, const std::string& text) {
  struct stat before {};
  if (::stat(file.c_str(), &before) != 0) {
    agent::make_folder(file.parent_path());
    return agent::write_file(file, text, false);
  }
  platform::native::replace_file(fs::canonical(file), text, before.st_mode & ALLPERMS);
  if (::chown(file.c_str(), before.st_uid, before.st_gid) != 0)
    throw Error(Errc::storage_failed, file.string() + " cannot keep its owner: " + std::strerror(errno));
}

class HostPreparation {
 public:
  HostPreparation(const HostSetup& setup, bool apply) : setup_(setup), apply_(apply), is_live_(setup.root == "/") {}

  std::vector<SetupChange> run() {
    apparmor();
    sysctls();
    state_directory();
    for (const LibvirtDaemon& daemon : libvirt_daemons(setup_.root)) worker_pool(daemon);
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
      if (present.contains(key)) return;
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

  // Each staged guest occupies a worker. Neither the file's value nor the running daemon's is ever reduced.
  void worker_pool(const LibvirtDaemon& daemon) {
    const fs::path& file = daemon.configuration;
    const std::string text = content_of(file);
    std::uint32_t configured = 0;
    try {
      if (::access(file.c_str(), R_OK) != 0 && errno != ENOENT) throw Error(Errc::storage_failed, std::strerror(errno));
      configured = configured_workers(text).value_or(0);
    } catch (const Error& error) {
      // Listing the changes must not fail: `init` and `join` do that unasked.
      const std::string problem = file.string() + ": " + error.detail();
      return change("check max_workers in " + problem, [&] { throw Error(Failure(error.code(), problem)); });
    }
    const std::uint32_t wanted = std::max<std::uint32_t>(configured, node::prepared_workers);
    const bool is_running = is_live_ && daemon.is_listening;
    const std::optional<std::uint32_t> running = is_running ? running_workers(daemon) : std::nullopt;
    // A daemon without workers cannot start any.
    const bool can_resize = running.value_or(0) > 0;
    if (configured < wanted)
      change("stage many guests at once: set max_workers = " + std::to_string(wanted) + " in " + file.string() +
                 (is_running && !can_resize ? "; virt-admin cannot apply it, so restart " + daemon.name : ""),
             [&] { rewrite_configuration(file, with_workers(text, wanted)); });
    if (running && can_resize && *running < wanted)
      change("raise max_workers of the running " + daemon.name + " from " + std::to_string(*running) + " to " +
                 std::to_string(wanted),
             [&] { set_running_workers(daemon, wanted); });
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
