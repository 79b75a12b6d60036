// Recovery points on request.
#pragma once

#include "cli/agent/api_client.hpp"

namespace dwcp::cli {

// Sends a SyncRequest, and returns the Sync once it has succeeded. Throws Error otherwise, or after `limit`.
OrderedJson await_sync(ApiClient& client, const std::string& vm, const OrderedJson& request, bool quiet,
                       Duration limit = Duration::max());

// Sends a FailoverRequest. If the guest's last round is still in progress, waits for it and asks again.
OrderedJson request_failover(ApiClient& client, const OrderedJson& request, bool quiet, Duration limit);

}  // namespace dwcp::cli
