// In a build without ns-3.
#include "scenarios/runner/simulated.hpp"

namespace dwcp::scenarios {

bool has_simulator() { return false; }

reports::Result run_simulated(const Job&, const OnProgress&) {
  throw Error(Errc::bad_configuration, "this build has no simulator (ns-3 was not found); use `--set world=live`");
}

reports::Result run_with_qemu(const Job& job, const reports::Result&, const QemuMethod&) {
  return run_simulated(job, {});
}

}  // namespace dwcp::scenarios
