// Looks after a guest that is on its way out, by what its hypervisor says and nothing else: a migration that does not
// notice that its guest stands still, whatever the reason, cannot keep it so.
#pragma once

#include "engine/migration/agent_state.hpp"

namespace dwcp::migration {

// What the migration and the watcher tell each other.
struct Watched {
  Duration may_stand{0};                // how long the guest may stand still
  bool pages_follow = false;            // post-copy has begun: it can run at its destination only
  bool held = false;                    // an operator has paused it
  bool over = false;                    // nobody needs to look any more
  std::optional<Failure> rescued = {};  // it stood for longer, and runs here again
  std::function<void()> on_rescue = {};
};

// A guest that stands still for longer than it may is let run again, after `aborted` was recorded: the migration can
// decide nothing from then on. Where it was decided before, or pages follow, it is only told.
Task<void> watch_over(std::shared_ptr<Agent::State> agent, Entry entry, std::shared_ptr<Watched> migration);

}  // namespace dwcp::migration
