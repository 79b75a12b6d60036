#include "engine/node/ha/lease_relay.hpp"

#include "engine/node/ha/doubt.hpp"

namespace dwcp::node {
namespace {

constexpr std::byte lease_confirmed{1};
constexpr std::uint8_t lease_relay_version = 1;  // a request of another version is refused

ByteVector lease_relay_request(Duration lease) {
  const auto seconds = static_cast<std::uint32_t>(std::chrono::ceil<std::chrono::seconds>(lease).count());
  return FieldWriter().put(lease_relay_opening).put(lease_relay_version).put(seconds).take();
}

}  // namespace

Task<void> ask_lease_relay(platform::Platform& platform, const NodeConfig& config, const Neighbours& neighbours,
                           NodeId host) {
  const migration::AgentConfig& agent = config.agent;
  const amst::SessionConfig terms{.streams = 1, .rdma = false, .resume_timeout = std::chrono::seconds(2)};
  const amst::Self self(amst::Identity(agent.node, agent.cluster), agent.credentials, agent.tls);
  const std::optional<NodeId> expected = host;
  const auto session = co_await amst::connect(platform, neighbours.control_paths(host.text), self, terms, expected);
  co_await session->send_message(lease_relay_request(config.registry->lease));
  const ByteVector reply = co_await session->receive_message();
  session->abort(Failure(Errc::session_closed, "the lease request is answered"));
  if (reply != ByteVector(1, lease_confirmed)) throw Error(Errc::protocol_error, "invalid reply to a lease request");
}

Task<void> serve_lease_relay(ProtectionStore& store, std::shared_ptr<amst::Session> session, ByteVector request) {
  const NodeId host = session->peer().node;
  try {
    co_await store.refresh();
    const auto lease = published_lease(store.known(), host);
    if (!lease || request != lease_relay_request(*lease) || store.known().is_dead(host) ||
        Doubt::about(store.known(), host).state != Doubt::State::none)
      throw Error(ErrorKind::not_permitted, "host '" + host.text + "' must renew its lease with the registry itself");
    co_await session->send_message(ByteVector(1, lease_confirmed));
    co_await session->close();
  } catch (const boost::system::system_error& error) {
    session->abort(Failure(Errc::refused, error.what()));
  }
}

}  // namespace dwcp::node
