// Recovery points on request.
#pragma once

#include "cli/agent/api_client.hpp"
#include "engine/api/messages/replication.hpp"

namespace dwcp::cli {

// Sends a SyncRequest, and returns the Sync once it has succeeded. Throws Error otherwise, or after `limit`.
Answer<v1::Sync> await_sync(ApiClient& client, const std::string& vm, const v1::SyncRequest& request, bool quiet,
                            Duration limit = Duration::max());

// Sends a FailoverRequest. If the guest's last round is still in progress, waits for it and asks again.
v1::Failovers request_failover(ApiClient& client, const v1::FailoverRequest& request, bool quiet, Duration limit);

}  // namespace dwcp::cli
