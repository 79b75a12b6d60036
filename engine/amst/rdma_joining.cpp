#include "engine/amst/rdma_joining.hpp"

#include <algorithm>

#include "engine/amst/handshake.hpp"
#include "engine/amst/rdma_transport.hpp"

namespace dwcp::amst {
namespace {

Task<wire::QueuePairOffer> read_offer(Transport& tcp) {
  const ByteVector whole = co_await read_whole(tcp, wire::parse_queue_pair_prefix);
  auto offer = wire::parse_queue_pair(whole);
  if (offer.has_error()) throw Error(offer.error());
  co_return std::move(*offer);
}

Task<void> write_offer(Transport& tcp, const platform::QueuePair& queue_pair) {
  wire::QueuePairOffer offer;
  offer.slots = RdmaRing::slots;
  offer.slot_size = RdmaRing::slot_size;
  offer.address = queue_pair.address();
  ByteVector bytes = wire::write(offer);
  co_await write_whole(tcp, std::move(bytes));
}

Task<void> refuse(Transport& tcp, Failure reason) {
  ByteVector bytes = wire::write_no_queue_pair(reason);
  co_await write_whole(tcp, std::move(bytes));
  tcp.shutdown_send();
  throw Error(reason);
}

RdmaTransport::Ring ring_of(const wire::QueuePairOffer& peer) {
  return {std::min(RdmaRing::slots, peer.slots), std::min(RdmaRing::slot_size, peer.slot_size)};
}

}  // namespace

platform::QueuePairOptions queue_pair_options(const SessionConfig& config) {
  platform::QueuePairOptions options;
  options.exposed = options.own = Bytes(std::uint64_t{RdmaRing::slots} * RdmaRing::slot_size);
  options.writes_max = options.arrivals_max = RdmaRing::slots + RdmaRing::control_max;
  options.traffic_class = static_cast<std::uint8_t>(config.rdma_traffic_class);
  options.service_level = static_cast<std::uint8_t>(config.rdma_service_level);
  return options;
}

Task<std::shared_ptr<Transport>> dial_rdma(platform::Platform& platform, std::shared_ptr<Transport> tcp,
                                           std::shared_ptr<platform::QueuePair> queue_pair) {
  co_await write_offer(*tcp, *queue_pair);
  const wire::QueuePairOffer peer = co_await read_offer(*tcp);
  const auto transport =
      std::make_shared<RdmaTransport>(platform, tcp, queue_pair, security::Side::dialing, ring_of(peer));
  transport->connect(peer.address);
  co_await transport->probe();
  co_return transport;
}

Task<std::shared_ptr<Transport>> accept_rdma(platform::Platform& platform, std::shared_ptr<Transport> tcp,
                                             platform::QueuePairOptions options) {
  const wire::QueuePairOffer peer = co_await read_offer(*tcp);
  const auto at = tcp->local().address;
  std::shared_ptr<RdmaTransport> transport;
  Failure failed{Errc::not_found, "no RDMA device has the address " + at.to_string()};
  try {
    if (auto queue_pair = platform.queue_pair(at, options, tcp->executor())) {
      transport = std::make_shared<RdmaTransport>(platform, tcp, queue_pair, security::Side::accepting, ring_of(peer));
      transport->connect(peer.address);
      failed = {};
    }
  } catch (const Error& error) {
    failed = {error.code(), error.detail()};
  }
  if (failed.code) co_await refuse(*tcp, failed);
  co_await write_offer(*tcp, transport->queue_pair());
  co_await transport->probe();
  co_return transport;
}

}  // namespace dwcp::amst
