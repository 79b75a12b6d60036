// Which scenarios run in fleet fidelity (docs/fidelity.md).
#pragma once

#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

inline bool is_fleet(const Scenario& scenario) {
  return scenario.fidelity == Fidelity::fleet || scenario.one_page_in > 1;
}

// Too large to simulate every byte by default.
inline bool is_large(const Scenario& scenario) {
  Bytes data{0};
  for (const auto& [name, vm] : scenario.vms) {
    data += vm.memory;
    for (const auto& [disk_name, disk] : vm.disks)
      if (!disk.shared)
        data += Bytes(static_cast<std::uint64_t>(static_cast<double>(disk.size.value) * disk.filled.value));
  }
  return scenario.world == WorldKind::sim && data >= GiB(16);
}

}  // namespace dwcp::scenarios
