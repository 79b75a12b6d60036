#include "cli/try/host.hpp"

#include <boost/asio/steady_timer.hpp>
#include <thread>

#include "agent/agent.hpp"
#include "cli/agent/process.hpp"
#include "cli/agent/process_figures.hpp"
#include "engine/platform/links/platform.hpp"
#include "engine/platform/native/native_platform.hpp"

namespace dwcp::cli {
namespace {

constexpr Bytes memory_least = GiB(16);
constexpr unsigned file_threads = 2;  // a journal's, and a spare one

// One clock for all hosts and lives.
TimePoint world_now() {
  return TimePoint(std::chrono::duration_cast<Duration>(std::chrono::steady_clock::now().time_since_epoch()));
}

// Room for the guests of others: hosts can be emptied.
model::HostOptions options_for(const model::Catalogue& catalogue, const std::vector<std::string>& guests) {
  Bytes used{0};
  for (const std::string& guest : guests) used += catalogue.at(VmId(guest))->memory();
  return {.memory = std::max(memory_least, used * 4), .compare = false};
}

Failure failure_of_exception(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const Error& error) {
    return {error.code(), error.detail()};
  } catch (const boost::system::system_error& error) {
    return {error.code(), error.what()};
  } catch (const std::exception& error) {
    return {Errc::internal, error.what()};
  }
}

// Polls, because the agent and its executor may be gone when the other thread is done.
Task<void> fence_try_host(const TryHost::Events& events, std::string host) {
  const auto done = std::make_shared<std::atomic<bool>>(false);
  events.fence(host, done);
  const auto executor = co_await asio::this_coro::executor;
  for (asio::steady_timer timer(executor); !*done;) {
    timer.expires_after(std::chrono::milliseconds(20));
    co_await timer.async_wait(asio::use_awaitable);
  }
}

}  // namespace

struct TryHost::Life {
  explicit Life(TryHost& host)
      : events(host.events_),
        platform({.process = host.layout_.name,
                  .root = host.layout_.settings.state,
                  .file_threads = file_threads,
                  .on_record =
                      [this, &host](const platform::Record& record) {
                        host.log_.write(record);
                        serving = serving || record.name == "agent.ready";
                        announce_when_ready(host);
                      }}),
        hypervisor(host.guests_.attach(linked.emplace(platform, host.network_, host.layout_.name))),
        agent(*linked, *hypervisor, host.layout_.settings),
        server(agent.node(), host.layout_.settings.socket, ""),
        thread([this] { run(); }) {}
  ~Life() {
    platform.stop();
    thread.join();
    platform.kill();
  }
  Life(const Life&) = delete;
  Life& operator=(const Life&) = delete;

  // At its first start a host knows only the one that it joined through; gossip provides the others.
  void announce_when_ready(TryHost& host) {
    if (!serving || announced || agent.node().neighbours().names().size() < host.layout_.peers_awaited) return;
    announced = true;
    host.layout_.peers_awaited = 0;
    events.ready();
  }

  void run() {
    agent.api().tell_of_process(look_at_process);
    try {
      platform.run(until_killed());
    } catch (const boost::system::system_error&) {
      // It was killed.
    }
  }
  // Never ends by itself. Leaving it leaves all that the agent does where it is.
  Task<void> until_killed() {
    platform::Event never(platform, platform.control());
    platform::Scope scope(platform, platform.control(),
                          [this](std::exception_ptr failure) { events.failed(failure_of_exception(failure)); });
    scope.spawn(agent.run(&server));
    for (;;) co_await never.wait();
  }

  const Events& events;
  bool serving = false, announced = false;
  // Before the platform below it, whose end destroys coroutines that refer to this one.
  std::optional<platform::links::LinkedPlatform> linked;
  platform::native::NativePlatform platform;
  std::unique_ptr<migration::Hypervisor> hypervisor;
  Agent agent;
  ControlServer server;
  std::thread thread;
};

TryHost::TryHost(TryHostLayout layout, platform::links::Network& network, const model::Catalogue& catalogue,
                 const std::vector<std::string>& guests, Events events)
    : layout_(std::move(layout)),
      network_(network),
      events_(std::move(events)),
      log_file_(layout_.folder / "agent.log", std::ios::app),
      log_(log_file_, layout_.settings.log, true),
      guests_(catalogue, options_for(catalogue, guests), world_now) {
  for (const std::string& guest : guests) guests_.boot(VmId(guest));
}

TryHost::~TryHost() { kill(); }

void TryHost::start() {
  // Other variables, such as DWCP_NODE, cannot apply to all hosts.
  agent::Environment shared = agent::process_environment();
  std::erase_if(shared, [](const auto& variable) {
    return !variable.first.starts_with("DWCP_TRACING_") && !variable.first.starts_with("DWCP_MIGRATION_");
  });
  layout_.settings = load_settings((layout_.folder / "agent.yaml").string(), shared).value();
  if (auto& registry = layout_.settings.node.registry; events_.fence && registry && !registry->fence) {
    registry->lease = std::chrono::seconds(8);
    node::FenceConfig& fence = registry->fence.emplace();
    fence.program = "the demo's power switch";
    fence.after = registry->lease;
    fence.fast = true;
    fence.switch_off = [this](std::string host) { return fence_try_host(events_, std::move(host)); };
  }
  rebooted_ = std::exchange(off_, false);
  life_ = std::make_unique<Life>(*this);
}

void TryHost::kill() {
  if (!life_) return;
  life_.reset();
  guests_.agent_died();
}

bool TryHost::power_off() {
  if (std::exchange(off_, true)) return false;
  kill();
  guests_.power_off();
  return true;
}

}  // namespace dwcp::cli
