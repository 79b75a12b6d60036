#include "scenarios/runner/sim_releases.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::scenarios {
namespace {

constexpr Duration install_time = std::chrono::milliseconds(100), shutdown_time = std::chrono::milliseconds(200);
constexpr Duration crash_poll = std::chrono::milliseconds(2);  // shorter than any migration

}  // namespace

MemorySystem::Hardware SimReleases::hardware(const std::string& host) {
  MemorySystem::Hardware devices = parts_.fencing.hardware(host);
  devices.hook = [this, host, other = devices.hook](const std::string& program) -> node::Hook {
    if (program != install_hook && program != remove_hook && program != check_hook) return other(program);
    return [this, host, program](const auto&, Duration) { return run_hook(host, program); };
  };
  return devices;
}

const ModelRelease& SimReleases::current_release() const {
  const Requests& requests = parts_.experiment.requests();
  const Event* latest = nullptr;
  for (std::size_t i = 0; i < requests.events().size(); ++i)
    if (const Event& event = requests.events()[i];
        event.as<RolloutEvent>() && requests.has_started(i) && (!latest || event.at >= latest->at))
      latest = &event;
  if (!latest) throw Error(ErrorKind::not_permitted, "this hook works only during a rollout");
  return latest->as<RolloutEvent>()->release;
}

Task<void> SimReleases::run_hook(std::string host, std::string hook) {
  const ModelRelease& release = current_release();
  parts_.world.record("world.hook", {{"host", host}, {"program", hook}});
  co_await platform::sleep_for(parts_.hosts.at(host)->program().process(), install_time);
  if ((hook == install_hook && release.breaks == ReleaseDefect::hook) ||
      (hook == check_hook && release.breaks == ReleaseDefect::check))
    throw Error(ErrorKind::program_failed, "'" + hook + "' exited with status 1");
  if (hook == check_hook) co_return;
  // Like `systemctl reboot`, the hook returns while the host is still up.
  const ModelRelease* const next = hook == install_hook ? &release : nullptr;
  parts_.world.at(parts_.world.now() + shutdown_time, [this, host, next] { reboot_into(host, next); });
}

void SimReleases::reboot_into(const std::string& host, const ModelRelease* release) {
  SimHost& machine = *parts_.hosts.at(host);
  for (const VmId& vm : machine.guests().guests())
    parts_.experiment.found("rollout", now(), "host " + host + " was rebooted under " + vm.text);
  parts_.fencing.machine_stopped(host);
  parts_.guests.lose_power(host, now());
  const std::uint64_t boot = ++boots_[host];
  parts_.system(host).write(agent::boot_id_file, std::to_string(boot), false);
  parts_.system(host).write(Provisioning::version_file, release ? release->version : "", false);
  scale_links(host, release ? release->speed.value : 1);
  if (!release) speeds_.erase(host);
  auto& metrics = parts_.experiment.requests().metrics();
  metrics["rollout.hosts_rebooted"] = static_cast<double>(boots_.size());
  metrics["rollout.hosts_upgraded"] = static_cast<double>(speeds_.size());

  const ReleaseDefect defect = release ? release->breaks : ReleaseDefect::none;
  if (defect != ReleaseDefect::none) parts_.experiment.fault_injected(now());
  if (defect == ReleaseDefect::boot) return;
  const TimePoint back = parts_.world.now() + current_release().reboot;
  parts_.world.at(back, [this, host, &machine] {
    if (!parts_.guests.is_lost(host)) machine.revive();
  });
  parts_.world.at(back + current_release().breaks_after, [this, host, boot, defect] { misbehave(host, boot, defect); });
}

void SimReleases::scale_links(const std::string& host, double speed) {
  if (std::exchange(speeds_.try_emplace(host, 1).first->second, speed) == speed) return;
  for (std::size_t i = 0; i < parts_.links.size(); ++i) {
    const Link& link = parts_.scenario.topology.links[i];
    if (link.between.front() != host && link.between.back() != host) continue;
    const BitRate rate(
        std::max<std::uint64_t>(1, static_cast<std::uint64_t>(static_cast<double>(link.rate.value) * speed)));
    parts_.links[i]->set_rate(rate, sim::Direction::both);
    parts_.experiment.link_rate(i, LinkDirection::both, rate, now());
  }
}

// The hypervisor's daemon crashes during every migration.
void SimReleases::misbehave(const std::string& host, std::uint64_t boot, ReleaseDefect defect) {
  if (boots_.at(host) != boot) return;
  model::GuestHost& hypervisor = parts_.hosts.at(host)->guests();
  if (defect != ReleaseDefect::migrations && defect != ReleaseDefect::outgoing) return;
  const auto is_hit = [&](const Attempt& attempt) {
    return !attempt.over &&
           (attempt.from == host || (defect == ReleaseDefect::migrations && attempt.event->to == host));
  };
  if (std::ranges::any_of(parts_.experiment.attempts(), is_hit)) hypervisor.restart_daemon();
  parts_.world.at(parts_.world.now() + crash_poll, [this, host, boot, defect] { misbehave(host, boot, defect); });
}

}  // namespace dwcp::scenarios
