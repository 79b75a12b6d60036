// How two sides of a new connection agree on a data stream by RDMA beside it (rdma_transport.hpp).
#pragma once

#include "engine/amst/transport.hpp"
#include "engine/platform/platform.hpp"
#include "engine/platform/queue_pair.hpp"

namespace dwcp::amst {

platform::QueuePairOptions queue_pair_options(const SessionConfig& config = {});

// The dialing side's: tells the peer of `queue_pair` over `tcp`, on which the welcome was the last thing said, connects
// the two, and returns when each has seen a message of the other. Awaited on the transport's executor; no deadline of
// its own. Throws Error with what went wrong on either side, not_found when the peer has no device at the connection's
// address; then `tcp` is of no more use.
Task<std::shared_ptr<Transport>> dial_rdma(platform::Platform& platform, std::shared_ptr<Transport> tcp,
                                           std::shared_ptr<platform::QueuePair> queue_pair);

// The accepting side's, with a queue pair of the device that has the connection's address. Where there is none, the
// peer is told.
Task<std::shared_ptr<Transport>> accept_rdma(platform::Platform& platform, std::shared_ptr<Transport> tcp,
                                             platform::QueuePairOptions options = queue_pair_options());

}  // namespace dwcp::amst
