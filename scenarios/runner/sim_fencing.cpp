#include "scenarios/runner/sim_fencing.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::scenarios {

// Keeps counting when the agent is killed, as /dev/watchdog does.
class SimFencing::Watchdog final : public node::Watchdog {
 public:
  Watchdog(SimFencing& fencing, std::string host) : fencing_(fencing), host_(std::move(host)) {}

  Duration start(Duration wanted) override {
    timeout_ = wanted;
    feed();
    return timeout_;
  }
  void feed() override {
    fencing_.world_.at(fencing_.world_.now() + timeout_, [this, feeds = ++fencing_.watchdog_feeds_[host_]] {
      if (fencing_.watchdog_feeds_[host_] == feeds) fencing_.power_cycle(host_, "watchdog");
    });
  }
  bool stop() override {
    ++fencing_.watchdog_feeds_[host_];
    return true;
  }

 private:
  SimFencing& fencing_;
  std::string host_;
  Duration timeout_{0};
};

MemorySystem::Hardware SimFencing::hardware(const std::string& host) {
  const auto clock = [this, host] {
    const Duration offset = hosts_.at(host)->machine().clock().date_offset();
    return std::chrono::floor<std::chrono::milliseconds>(sim::first_day + world_.now().time_since_epoch() + offset);
  };
  const auto hook = [this, host](const std::string& program) -> node::Hook {
    return std::bind_front(&SimFencing::run_hook, this, host, program);
  };
  return {clock, [this, host](std::string target) { return fence(host, std::move(target)); },
          std::make_shared<Watchdog>(*this, host), [this](std::string target) { return test(std::move(target)); },
          hook};
}

Task<void> SimFencing::run_hook(std::string host, std::string program, std::map<std::string, std::string> variables,
                                Duration timeout) {
  const Duration needed = std::chrono::milliseconds(100), wait = std::min(needed, timeout);
  world_.record(
      "world.hook",
      {{"host", host}, {"program", program}, {"cause", variables["DWCP_EVENT"]}, {"vm", variables["DWCP_VM"]}});
  co_await platform::sleep_for(hosts_.at(host)->program().process(), wait);
  if (wait < needed)
    throw Error(ErrorKind::program_failed, "'" + program + "' did not end within " + to_string(timeout));
  if (std::filesystem::path(program).filename() == "false")
    throw Error(ErrorKind::program_failed, "'" + program + "' failed");
}

Task<void> SimFencing::test(std::string host) const {
  if (!device_works(host)) throw Error(Errc::unreachable, "the device does not respond");
  co_return;
}

// The devices are on a management network that link faults do not affect.
Task<void> SimFencing::fence(std::string by, std::string host) {
  constexpr Duration latency = std::chrono::seconds(1);
  const bool works = device_works(host);
  if (works) world_.at(world_.now() + latency, [this, host] { power_cycle(host, "fence"); });
  co_await platform::sleep_for(hosts_.at(by)->program().process(), 2 * latency);
  if (!works) throw Error(Errc::unreachable, "the fence device of host '" + host + "' does not respond");
}

void SimFencing::power_cycle(const std::string& host, const char* device) {
  const Duration now = world_.now().time_since_epoch();
  world_.record("world.host_fenced", {{"host", host}, {"device", std::string(device)}});
  experiment_.host_fenced();
  machine_stopped(host);
  const bool was_on = hosts_.at(host)->machine().powered() || !hosts_.at(host)->guests().guests().empty();
  guests_.lose_power(host, now);
  experiment_.loss_confirmed(host, now);
  if (!was_on) return;
  world_.at(world_.now() + scenario_.cluster.value_or(ClusterOfHosts()).power_on_after, [this, host] {
    if (!guests_.is_lost(host)) hosts_.at(host)->revive();
  });
}

}  // namespace dwcp::scenarios
