#include "scenarios/runner/sim_replication.hpp"

#include <algorithm>

#include "engine/archive/url.hpp"
#include "engine/node/recovery/service.hpp"
#include "scenarios/format/replicated_vms.hpp"

namespace dwcp::scenarios {

void SimReplication::heard(const platform::Record& record) {
  const auto name = std::ranges::find(record.fields, std::string_view("vm"), &platform::Field::key);
  if (name == record.fields.end()) return;
  const sim::Clock& clock = host_.machine().clock();
  const Duration offset =
      sim::first_day.time_since_epoch() + clock.date_offset() + (clock.local(world_.now()) - world_.now());
  for (const auto& [key, vm] : scenario_.vms)
    if (vm.name.value_or(key) == std::get<std::string>(name->value) && tracker_.follows(key)) {
      tracker_.heard(key, host_.name(), record, offset);
      if (record.name == "replication.point") audit_points(key);
    }
}

// With a longer `keep`, or little space, a replica may thin out its points.
void SimReplication::audit_points(const std::string& vm) {
  constexpr Duration keep_max = std::chrono::minutes(2);
  Duration keep = Duration::max();
  for (const ReplicationKeys* keys : replication_settings(scenario_, vm))
    if (!archive::is_url(keys->to)) keep = std::min(keep, keys->keep_space ? Duration(0) : keys->keep.value_or(keep));
  if (keep > keep_max || host_.node() == nullptr) return;
  const auto replicas = host_.node()->replication().replicas();
  const auto replica = replicas.find(ids_.uuid.at(vm));
  if (replica == replicas.end()) return;
  std::set<std::int64_t> points;
  for (const replication::RecoveryPoint& point : replica->second.points)
    points.insert(point.time.time_since_epoch().count());
  tracker_.listed(vm, host_.name(), world_.now().time_since_epoch(), points, keep);
}

Duration SimReplication::begin(model::ImageOperation operation, Bytes size, Bytes stored) {
  using Operation = sim::Disk::Operation;
  sim::Disk& disk = host_.program().disk();
  if (operation == model::ImageOperation::write) disk.check_image_space(stored + size);
  return disk.done_at(operation == model::ImageOperation::flush ? Operation::sync : Operation::write, size) -
         world_.now();
}

void SimReplication::written(const VmId& vm, TimePoint time, std::uint64_t digest) {
  tracker_.written(vm.text, host_.name(), time.time_since_epoch(), digest);
}

void SimReplication::flushed(const VmId& vm, std::uint64_t digest) {
  tracker_.flushed(vm.text, host_.name(), world_.now().time_since_epoch(), digest);
}

void SimReplication::promoted(const VmId& vm, std::uint64_t digest) {
  compute_writes(vm);
  const bool chosen = std::ranges::any_of(scenario_.events, [&](const Event& event) {
    const auto* failover = event.as<FailoverEvent>();
    return failover != nullptr && (failover->vm.empty() || failover->vm == vm.text) &&
           (failover->point || !failover->from.empty());
  });
  tracker_.promoted(vm.text, host_.name(), world_.now().time_since_epoch(), digest, !chosen);
}

void SimReplication::drill_booted(const VmId& vm, std::uint64_t digest) {
  compute_writes(vm);
  tracker_.drill_booted(vm.text, digest);
}

void SimReplication::compute_writes(const VmId& vm) {
  for (const auto& [name, host] : hosts_) host->guests().report(vm);
}

}  // namespace dwcp::scenarios
