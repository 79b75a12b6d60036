#include "scenarios/runner/sim_replication.hpp"

#include <algorithm>

namespace dwcp::scenarios {

void SimReplication::heard(const platform::Record& record) {
  const auto name = std::ranges::find(record.fields, std::string_view("vm"), &platform::Field::key);
  if (name == record.fields.end()) return;
  const sim::Clock& clock = host_.machine().clock();
  const Duration offset =
      sim::first_day.time_since_epoch() + clock.date_offset() + (clock.local(world_.now()) - world_.now());
  for (const auto& [key, vm] : scenario_.vms)
    if (vm.name.value_or(key) == std::get<std::string>(name->value) && tracker_.follows(key))
      tracker_.heard(key, host_.name(), record, offset);
}

Duration SimReplication::begin(model::ImageOperation operation, Bytes size, Bytes stored) {
  using Operation = sim::Disk::Operation;
  sim::Disk& disk = host_.program().disk();
  if (operation == model::ImageOperation::write) disk.check_image_space(stored + size);
  return disk.done_at(operation == model::ImageOperation::flush ? Operation::sync : Operation::write, size) -
         world_.now();
}

void SimReplication::written(const VmId& vm, TimePoint time, std::uint64_t digest) {
  tracker_.checker().on_write(vm.text, time.time_since_epoch(), digest);
}

void SimReplication::flushed(const VmId& vm, std::uint64_t digest) {
  tracker_.flushed(vm.text, host_.name(), world_.now().time_since_epoch(), digest);
}

void SimReplication::promoted(const VmId& vm, std::uint64_t digest) {
  compute_writes(vm);
  tracker_.promoted(vm.text, host_.name(), world_.now().time_since_epoch(), digest);
}

void SimReplication::drill_booted(const VmId& vm, std::uint64_t digest) {
  compute_writes(vm);
  tracker_.drill_booted(vm.text, digest);
}

void SimReplication::compute_writes(const VmId& vm) {
  for (const auto& [name, host] : hosts_) host->guests().report(vm);
}

}  // namespace dwcp::scenarios
