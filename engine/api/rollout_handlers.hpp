// The routes of rollouts. Internal to this directory.
#pragma once

#include "engine/api/handlers.hpp"

namespace dwcp::api {

// This agent's part in rollouts, until it is cancelled.
Task<void> run_rollouts(Service& service, std::string boot_id);

Task<Response> get_hooks(Service& service, const Call& call);
Task<Response> get_rollout(Service& service, const Call& call);
Task<Response> post_rollout(Service& service, const Call& call);
Task<Response> post_rollout_action(Service& service, const Call& call);

}  // namespace dwcp::api
