#include "scenarios/runner/sim_faults.hpp"

#include "engine/cache/segment.hpp"

#include <algorithm>
#include <cmath>

#include "scenarios/format/edge_hosts.hpp"

namespace dwcp::scenarios {
namespace {

void damage_cache(sim::Disk& disk) {
  constexpr std::size_t stride = 16 * cache::block_size;
  for (const std::string& name : disk.list(cache::segment_directory)) {
    const std::string path = cache::segment_path(cache::segment_number(name));
    for (std::size_t at = cache::blocks_offset; at < disk.find(path)->content.size(); at += stride)
      disk.corrupt(path, at);
  }
}

}  // namespace

void SimFaults::inject(const FaultAction& fault) {
  world_.record("scenario.fault", {{"what", describe(fault, scenario_.topology)}});
  experiment_.fault_injected(world_.now().time_since_epoch());
  std::visit([this](const auto& action) { apply(action); }, fault.action);
}

void SimFaults::apply(const CutLink& a) {
  link_faults_.apply(a);
  reroute_later(a.link);
}

void SimFaults::apply(const RestoreLink& a) {
  link_faults_.apply(a);
  reroute_later(a.link);
}

// Only switches find other ways, and only between themselves.
void SimFaults::reroute_later(std::size_t link) {
  const auto& switches = scenario_.topology.switches;
  for (const std::string& end : scenario_.topology.links[link].between)
    if (std::ranges::find(switches, end) == switches.end()) return;
  world_.at(world_.now() + scenario_.topology.reroute, [this] { world_.reroute(); });
}

void SimFaults::apply(const ChangeLink& a) {
  link_faults_.apply(a);
  if (a.change.rate)
    experiment_.link_rate(a.link, a.change.direction, a.change.rate->of(scenario_.topology.links[a.link].rate),
                          world_.now().time_since_epoch());
}

void SimFaults::apply(const EndProcess& a) {
  SimHost& host = *hosts_.at(a.host);
  if (a.crash)
    host.crash();
  else
    host.kill();
}

void SimFaults::apply(const StartProcess& a) {
  SimHost& host = *hosts_.at(a.host);
  if (host.alive()) return;  // another fault's restart came first
  host.revive();
  experiment_.agent_restarted();
}

void SimFaults::apply(const LosePower& a) {
  fencing_.machine_stopped(a.host);
  guests_.lose_power(a.host, world_.now().time_since_epoch());
}
void SimFaults::apply(const SetAnswers& a) { hosts_.at(a.host)->guests().set_answers({a.late, a.never}); }
void SimFaults::apply(const RestartHypervisor& a) { hosts_.at(a.host)->guests().restart_daemon(); }
void SimFaults::apply(const DestroyGuest& a) { guests_.destroy(a.vm, world_.now().time_since_epoch()); }
void SimFaults::apply(const LoseHost& a) {
  fencing_.machine_stopped(a.host);
  guests_.lose_for_good(a.host, world_.now().time_since_epoch());
}

void SimFaults::apply(const ConfirmLoss& a) { administration_.confirm_loss(a.host); }

void SimFaults::apply(const QemuCrashFault& a) {
  if (!a.incoming) return guests_.crash_qemu(a.vm, world_.now().time_since_epoch());
  for (const auto& [name, host] : hosts_) host->guests().kill_incoming(VmId(a.vm));
}

void SimFaults::apply(const IoErrorFault& a) {
  for (const auto& [name, host] : hosts_) host->guests().pause_on_io_error(VmId(a.vm));
}

void SimFaults::apply(const GuestRebootFault& a) {
  for (const auto& [name, host] : hosts_) host->guests().reboot(VmId(a.vm));
}

void SimFaults::apply(const HostStep& a) {
  using Kind = HostStep::Kind;
  SimHost& host = *hosts_.at(a.host);
  const Duration now = world_.now().time_since_epoch();
  switch (a.kind) {
    case Kind::shut_down_guests:
      return guests_.shut_down_host(a.host, now);
    case Kind::stop_agent:
      return host.terminate();
    case Kind::back_up_state:
      backups_[{a.host, now}] = host.program().disk().backup();
      return;
    case Kind::restore_state:
      experiment_.same_registry().allow_rewrite();
      experiment_.replication().points_kept().excuse_place(a.host);
      host.kill();
      return host.program().disk().restore(backups_.at({a.host, a.backup}));
    case Kind::change_address:
      if (is_edge_host(scenario_, a.host)) return provisioning_.change_public_address(edge_site(scenario_, a.host));
      host.kill();
      return provisioning_.change_address(a.host);
    case Kind::free_images:
      return host.program().disk().set_images_full(false);
    case Kind::fail_fence:
    case Kind::repair_fence:
      return fencing_.set_device_failed(a.host, a.kind == Kind::fail_fence);
  }
}

void SimFaults::apply(const InstallCertificate& a) {
  std::optional<security::WallTime> until;
  if (a.expires) until = sim::first_day + std::chrono::ceil<std::chrono::seconds>(*a.expires);
  provisioning_.install_certificate(a.host, until);
}

void SimFaults::apply(const VirshFault& a) {
  try {
    guests_.virsh(a, world_.now().time_since_epoch());
  } catch (const Error& error) {
    world_.record("scenario.virsh_failed", {{"vm", a.vm}, {"reason", error.detail()}});
  }
}

void SimFaults::apply(const TamperFault& a) {
  if (a.bucket) return buckets_.tamper(a.vm, a.how);
  using model::Tampering;
  constexpr std::array kinds{Tampering::replace, Tampering::cut, Tampering::remove, Tampering::change,
                             Tampering::misread};
  for (const auto& [name, host] : hosts_)
    if (host->guests().tamper_with_replica(VmId(a.vm), kinds.at(static_cast<std::size_t>(a.how))))
      experiment_.replication().tampered(a.vm, a.how != TamperKind::misread);
}

void SimFaults::apply(const IsolateWriter& a) {
  for (const VmId& vm : hosts_.at(a.host)->guests().guests())
    if (experiment_.replication().follows(vm.text)) experiment_.expect_double(vm.text);
}

void SimFaults::apply(const SwitchRdma& a) {
  int& failures = adapter_failures_[a.host];
  failures += a.on ? -1 : 1;
  world_.set_rdma(hosts_.at(a.host)->machine(), failures == 0);
}

void SimFaults::apply(const SetClock& a) {
  sim::Clock& clock = hosts_.at(a.host)->machine().clock();
  if (a.date_offset) clock.set_date_offset(*a.date_offset);
  if (a.date_offset && world_.now() > TimePoint()) experiment_.replication().clock_stepped(*a.date_offset);
  if (a.drift_ppm) clock.set_drift(std::llround(*a.drift_ppm * 1000), world_.now());
}

// Shortages of a host may overlap: it is short until each is over, of what the last that began says.
void SimFaults::apply(const SetMemory& a) {
  Shortage& now = shortages_[a.host];
  now.count += a.left ? 1 : -1;
  if (a.left) now.left = *a.left;
  hosts_.at(a.host)->machine().set_memory_available(now.count > 0 ? now.left : sim::Machine::memory_unbounded);
}

void SimFaults::apply(const SetHonesty& a) {
  std::vector<std::string> points;
  for (const Word word : a.about) {
    if (word == Word::vote)
      points.insert(points.end(), {"acp.vote", "acp.ballot"});
    else if (word == Word::load || word == Word::paths)
      points.emplace_back(word == Word::load ? "node.load" : "acp.path");
    else
      points.push_back("amst." + std::string(word_of(word)));
  }
  if (a.chance > 0) experiment_.host_lies(a.host, world_.now().time_since_epoch());
  hosts_.at(a.host)->machine().byzantine().set(a.chance, std::move(points));
}

void SimFaults::apply(const ChangeStorage& a) {
  sim::Disk& disk = hosts_.at(a.host)->program().disk();
  sim::DiskOptions options = disk.options();
  if (a.fault.capacity) options.capacity = *a.fault.capacity;
  if (a.fault.access) options.access = *a.fault.access;
  if (a.fault.sync) options.sync = *a.fault.sync;
  if (a.fault.rate) options.rate = *a.fault.rate;
  if (a.fault.tear) {
    options.lost = 0;
    options.torn = 1;
  }
  disk.set_options(options);
  if (a.fault.full_for) disk.set_images_full(true);
  if (a.fault.full_for || a.fault.capacity || a.fault.tear)
    experiment_.replication().points_kept().excuse_place(a.host);
  if (a.fault.corrupt_cache) damage_cache(disk);
  if (const auto& vm = a.fault.corrupt_replica) {
    hosts_.at(a.host)->guests().corrupt_replica(VmId(*vm));
    experiment_.replication().corrupted(*vm);
  }
  storage_is_faulty_ = storage_is_faulty_ || a.fault.capacity || a.fault.tear;
}

}  // namespace dwcp::scenarios
