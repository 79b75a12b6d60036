#include "hypervisor/libvirt/guest/guest_clock.hpp"

#include <chrono>
#include <pugixml.hpp>

#include "hypervisor/libvirt/daemon/backups.hpp"

namespace dwcp::libvirt {
namespace {

using HostClock = std::chrono::system_clock;

constexpr Duration channel_patience = std::chrono::seconds(5);  // QEMU opens it a moment after the guest runs
constexpr Duration channel_again = std::chrono::milliseconds(200);
constexpr std::chrono::seconds agent_timeout(5);
// A guest sets its own clock at once, and answers when it has written the hardware's too: a slow one much later.
constexpr Duration setting_patience = std::chrono::minutes(1);
constexpr Duration look_at_it_again = std::chrono::seconds(2);
constexpr Duration behind_least = std::chrono::milliseconds(100);

struct ClockSight {
  Duration behind{}, answer{};
  bool wrong() const { return is_behind(behind, answer); }
};

ClockSight look_at_clock(virConnectPtr connection, const VmId& vm) {
  const Domain domain = must_find(connection, vm);
  const AgentTimeout timeout(domain.get(), agent_timeout);
  const auto asked = HostClock::now();
  const auto guest = read_guest_time(domain.get());
  return {asked.time_since_epoch() - guest, HostClock::now() - asked};
}

// Empty, or libvirt's objection: the clock may be set all the same.
std::string set_clock(virConnectPtr connection, const VmId& vm) {
  const Domain domain = must_find(connection, vm);
  const AgentTimeout timeout(domain.get(), agent_timeout);
  const Refusal refusal = set_guest_time(domain.get(), HostClock::now().time_since_epoch());
  return refusal ? refusal->message : "";
}

// By how much it was behind. Throws Error(hypervisor_failed) when it still is.
Task<Duration> correct_clock(platform::Platform& platform, Calls& calls, VmId vm) {
  const auto look = [vm](virConnectPtr connection) { return look_at_clock(connection, vm); };
  const auto set = [vm](virConnectPtr connection) { return set_clock(connection, vm); };
  const ClockSight first = co_await calls.run(look);
  if (!first.wrong()) co_return Duration(0);
  std::string objection = co_await calls.run(set);
  for (const TimePoint deadline = platform.now() + setting_patience; platform.now() < deadline;) {
    bool answered = false;
    try {
      const ClockSight sight = co_await calls.run(look);
      if (!sight.wrong()) co_return first.behind;
      answered = true;
    } catch (const Error& error) {
      objection = error.what();
    }
    if (answered) objection = co_await calls.run(set);
    co_await platform::sleep_for(platform, look_at_it_again);
  }
  throw Error(Errc::hypervisor_failed, objection.empty() ? "the guest's clock was not set" : objection);
}

}  // namespace

AgentChannel agent_channel(const std::string& domain_xml) {
  pugi::xml_document document;
  document.load_buffer(domain_xml.data(), domain_xml.size());
  for (const auto& channel : document.child("domain").child("devices").children("channel")) {
    const auto target = channel.child("target");
    if (std::string(target.attribute("name").value()) != "org.qemu.guest_agent.0") continue;
    return std::string(target.attribute("state").value()) == "connected" ? AgentChannel::open : AgentChannel::closed;
  }
  return AgentChannel::missing;
}

bool is_behind(Duration behind, Duration answer) { return behind > answer + behind_least; }

Task<void> set_guest_clock(platform::Platform& platform, Calls& calls, VmId vm) {
  const auto ask = [vm](virConnectPtr connection) {
    return agent_channel(read_xml(must_find(connection, vm).get(), 0));
  };
  std::string why;
  try {
    AgentChannel channel = co_await calls.run(ask);
    for (const TimePoint deadline = platform.now() + channel_patience;
         channel == AgentChannel::closed && platform.now() < deadline;) {
      co_await platform::sleep_for(platform, channel_again);
      channel = co_await calls.run(ask);
    }
    if (channel == AgentChannel::open) {
      const Duration behind = co_await correct_clock(platform, calls, vm);
      if (behind > Duration(0)) {
        platform.record("libvirt.clock_set", {{"vm", vm.text}, {"behind", to_string(behind)}});
        co_return;
      }
      why = "the clock is already correct";
    } else {
      why =
          channel == AgentChannel::missing ? "the guest has no channel for a guest agent" : "no guest agent is running";
    }
  } catch (const Error& error) {
    why = error.what();
  }
  platform.record("libvirt.clock_left", {{"vm", vm.text}, {"reason", why}});
}

}  // namespace dwcp::libvirt
