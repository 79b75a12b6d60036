// A model of one `virsh migrate --live`: QEMU's pre-copy over simulated TCP connections and cores (docs/advice.md).
#pragma once

#include "engine/platform/platform.hpp"
#include "hypervisor/model/host.hpp"
#include "reports/result.hpp"
#include "scenarios/runner/simulated.hpp"

namespace dwcp::scenarios {

struct QemuOrder {
  std::shared_ptr<const model::Blueprint> guest;  // uses extents
  std::uint64_t seed = 1;
  platform::Endpoint destination;
  QemuMethod method;
  Duration setup{0}, load{0};  // of the hypervisors: before the first page, and after the last
  Bytes disks{0};
  BitRate disk_writes{0};
};

// The destination's side of all migrations. The platform uses filler.
Task<void> serve_qemu(platform::Platform& platform, std::uint16_t port);
// Takes the limit from `result.downtime_wanted`, and sets the outcome, the times, the bytes and the rounds.
Task<void> migrate_with_qemu(platform::Platform& platform, QemuOrder order, reports::MigrationResult& result);

}  // namespace dwcp::scenarios
