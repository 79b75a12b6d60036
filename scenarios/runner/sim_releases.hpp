// What the hooks of a rollout do in a simulated world: they install or remove a modelled release, and reboot the host.
// Agents learn of a release's defects only by their effects.
#pragma once

#include "scenarios/runner/sim_fencing.hpp"

namespace dwcp::scenarios {

class SimReleases {
 public:
  // All of these outlive this object.
  struct Parts {
    const Scenario& scenario;
    sim::World& world;
    const SimGuests::Hosts& hosts;
    const std::vector<sim::Link*>& links;
    SimGuests& guests;
    SimFencing& fencing;
    Experiment& experiment;
    std::function<MemorySystem&(const std::string& host)> system;
  };
  explicit SimReleases(Parts parts) : parts_(std::move(parts)) {}

  // The host's devices, with the hooks of rollouts.
  MemorySystem::Hardware hardware(const std::string& host);

 private:
  Duration now() const { return parts_.world.now().time_since_epoch(); }
  const ModelRelease& current_release() const;
  Task<void> run_hook(std::string host, std::string hook);
  // Null restores the original release.
  void reboot_into(const std::string& host, const ModelRelease* release);
  void scale_links(const std::string& host, double speed);
  void misbehave(const std::string& host, std::uint64_t boot, ReleaseDefect defect);

  Parts parts_;
  std::map<std::string, std::uint64_t> boots_;
  std::map<std::string, double> speeds_;  // of the hosts that have a release
};

}  // namespace dwcp::scenarios
