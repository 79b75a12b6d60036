// This host's own part of a rollout: it runs its hook when the record says so, and reports its return.
#pragma once

#include "engine/node/rollout/store.hpp"
#include "engine/node/view/cluster.hpp"

namespace dwcp::node {

class HookRunner {
 public:
  // The cluster outlives this object. `boot_id` changes with every boot of the machine.
  HookRunner(Cluster& cluster, const std::string& boot_id)
      : cluster_(cluster), run_(name_fingerprint(cluster.life())), boot_(name_fingerprint(boot_id)) {}

  // Takes this host's next step, if one is due. Throws Error; call it again then.
  Task<void> poll(Rollout rollout);

 private:
  using Change = std::function<void(Rollout&, BatchHost&)>;
  Task<void> change(BatchHost::Hook from, Change how);
  Task<void> move_on(BatchHost::Hook from, BatchHost::Hook to);
  Task<void> fail(BatchHost::Hook from, const std::string& reason);
  Task<void> claim();
  Task<void> execute(const Rollout& rollout);
  Task<void> call(const Rollout& rollout, const std::string& hook, const char* event);
  bool has_returned(const RolloutSpec& spec, const BatchHost& self) const;

  Cluster& cluster_;
  std::uint64_t run_, boot_;
  std::optional<std::string> outcome_;  // of the hook since the last claim; empty: success
};

}  // namespace dwcp::node
