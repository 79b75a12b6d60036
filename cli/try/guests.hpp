// Modelled guests that look like life: what each kind holds, and how it writes.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hypervisor/model/blueprint.hpp"

namespace dwcp::cli {

constexpr unsigned try_guests_max = 50;  // of a host

struct TryGuests {
  model::Catalogue catalogue;                   // of all hosts
  std::vector<std::vector<std::string>> names;  // by host, those that begin there
};

// The same ones each time. `memory`: of each, in place of what its kind has. Throws Error(bad_value).
TryGuests make_try_guests(unsigned hosts, unsigned guests_each, std::optional<Bytes> memory, bool disks = false);

}  // namespace dwcp::cli
