// Runs on every agent: the host's own hooks, and the coordinator's steps while the record names this host. It sends
// nothing unless a rollout is in progress.
#pragma once

#include "engine/node/rollout/context.hpp"

namespace dwcp::node {

// Until it is cancelled. The references outlive the task. Precondition: the node has a registry.
Task<void> serve_rollouts(Cluster& cluster, Plans& plans, Doctor doctor, std::string boot_id);

}  // namespace dwcp::node
