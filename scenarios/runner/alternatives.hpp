// A run together with those that it is compared with: the variants of its `range`, and QEMU.
#pragma once

#include "scenarios/runner/job.hpp"

namespace dwcp::scenarios {

bool has_alternatives(const Job& job);
// Each run has a process of its own. Precondition: this process has not simulated anything.
reports::Result run_with_alternatives(const Job& job, const OnProgress& on_progress);

}  // namespace dwcp::scenarios
