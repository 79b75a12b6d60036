#include "cli/agent/process.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <boost/asio/signal_set.hpp>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <thread>

#include "agent/agent.hpp"
#include "agent/no_guests.hpp"
#include "cli/agent/claim.hpp"
#include "cli/agent/hypervisor.hpp"
#include "cli/agent/log.hpp"
#include "cli/agent/process_figures.hpp"
#include "cli/agent/reload.hpp"
#include "cli/agent_names.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/native/native_platform.hpp"

namespace dwcp::cli {
namespace {

// Not by returning from main(): a thread of libvirt's may still wait for an answer of a daemon that hangs, and an
// orderly end would wait for that thread. Everything that must last is in the journal already, and was synced when it
// was written.
[[noreturn]] void leave(ExitCode code) {
  std::cout.flush();
  std::cerr.flush();
  ::_exit(static_cast<int>(code));
}

[[noreturn]] void leave_with(const Failure& failure) {
  std::cerr << "dwcp: " << failure.message() << std::endl;
  leave(exit_code_of(failure.code));
}

// What systemd wants to hear of a service of Type=notify (sd_notify(3)); without it nobody listens.
void notify_supervisor(const char* word) {
  const char* path = std::getenv("NOTIFY_SOCKET");
  if (!path) return;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::size_t length = std::strlen(path);
  if (length == 0 || length >= sizeof address.sun_path) return;
  std::memcpy(address.sun_path, path, length);
  if (path[0] == '@') address.sun_path[0] = '\0';  // a name in the abstract space
  const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (socket < 0) return;
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + length);
  // A supervisor that does not take it is none that waits for it.
  [[maybe_unused]] const auto sent =
      ::sendto(socket, word, std::strlen(word), MSG_NOSIGNAL, reinterpret_cast<const sockaddr*>(&address), size);
  ::close(socket);
}

void stop_on_signals(asio::signal_set& signals, platform::native::NativePlatform& platform, bool& stopped) {
  signals.async_wait([&](const ErrorCode& error, int) {
    if (error) return;
    if (stopped) leave(ExitCode::aborted);
    stopped = true;
    notify_supervisor("STOPPING=1");
    std::cerr << "dwcp: shutting down and rolling back where possible; signal again to exit immediately" << std::endl;
    platform.stop();
    stop_on_signals(signals, platform, stopped);
  });
}

std::unique_ptr<migration::Hypervisor> hypervisor_of(platform::native::NativePlatform& platform,
                                                     const Settings& settings) {
  if (settings.node.registry && settings.node.registry->witness) return std::make_unique<NoGuests>();
  return connect_hypervisor(platform, settings.libvirt);
}

bool has_rdma_device() {
  std::error_code none;
  return std::filesystem::directory_iterator("/sys/class/infiniband", none) != std::filesystem::directory_iterator();
}

// With two processors the hypervisor has the second one: lanes would take turns with control(), and each chunk would
// pay for the change of threads. But a queue pair may block its lane for a second while it connects.
bool has_lane_threads(const Settings& settings) {
  return settings.lanes ? *settings.lanes > 0 : std::thread::hardware_concurrency() > 2 || has_rdma_device();
}

// What an agent's process is made of, in order. It is never destroyed: leave() says why.
struct Life {
  Life(const Settings& settings, const std::filesystem::path& config)
      : log(std::cerr, settings.log, std::getenv("JOURNAL_STREAM") == nullptr),
        platform({.process = settings.node.agent.node.text,
                  .root = settings.state,
                  .lanes = settings.lanes.value_or(0),
                  .on_record =
                      [this](const platform::Record& record) {
                        log.write(record);
                        if (record.name == "agent.ready") notify_supervisor("READY=1");
                      },
                  .lane_threads = has_lane_threads(settings)}),
        hypervisor(hypervisor_of(platform, settings)),
        agent(platform, *hypervisor, settings),
        server(agent.node(), settings.socket, settings.socket_group),
        signals(platform.control(), SIGINT, SIGTERM),
        reload(platform, agent, config) {
    agent.api().tell_of_process(look_at_process);
  }

  Log log;
  platform::native::NativePlatform platform;
  std::unique_ptr<migration::Hypervisor> hypervisor;
  Agent agent;
  ControlServer server;
  asio::signal_set signals;
  Reload reload;
  bool stopped = false;
};

void live(const Settings& settings, const std::filesystem::path& config) {
  for (const std::string& warning : settings.warnings) std::cerr << "dwcp: " << warning << std::endl;
  std::signal(SIGHUP, SIG_IGN);  // until Reload handles it
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGXFSZ, SIG_IGN);  // a full quota comes as an error
  // Both before the hypervisor is bothered.
  new FolderLock(settings.state);
  claim_socket_path(settings.socket);
  auto& life = *new Life(settings, config);
  stop_on_signals(life.signals, life.platform, life.stopped);
  try {
    life.platform.run(life.agent.run(&life.server));
  } catch (const boost::system::system_error& error) {
    ::unlink(settings.socket.c_str());
    if (life.stopped && error.code() == asio::error::operation_aborted) return;
    if (life.reload.is_due()) life.reload.restart();
    throw;
  }
}

}  // namespace

void run_agent(const Settings& settings, const std::filesystem::path& config) {
  try {
    live(settings, config);
  } catch (const Error& error) {
    leave_with(Failure(error.code(), error.detail()));
  } catch (const boost::system::system_error& error) {
    leave_with(Failure(error.code(), error.what()));
  } catch (const std::exception& error) {
    leave_with(Failure(Errc::internal, error.what()));
  }
  leave(ExitCode::passed);
}

}  // namespace dwcp::cli
