#include "engine/edge/network.hpp"

#include "engine/edge/gateway.hpp"
#include "engine/edge/uplink.hpp"
#include "engine/platform/crossing.hpp"

namespace dwcp::edge {
namespace {

struct NetworkOwner final : asio::execution_context::service {
  static inline asio::execution_context::id id;
  explicit NetworkOwner(asio::execution_context& owner) : service(owner) {}
  void shutdown() override {}
  std::vector<std::shared_ptr<Network>> networks;
};

}  // namespace

std::shared_ptr<platform::Platform> Network::create(Platform& inner, Config config) {
  const auto network = std::make_shared<Network>(inner, std::move(config));
  asio::use_service<NetworkOwner>(asio::query(inner.control(), asio::execution::context)).networks.push_back(network);
  return {network.get(), [network](Platform*) {
            network->gateway_.reset();
            network->uplink_.reset();
            network->config_ = {};
          }};
}

Network::Network(Platform& inner, Config config) : PlatformDecorator(inner), config_(std::move(config)) {
  if (!config_.self) return;
  if (config_.site.empty())
    gateway_ = std::make_unique<Gateway>(inner, config_);
  else
    uplink_ = std::make_unique<Uplink>(inner, config_);
}

Network::~Network() = default;

Task<platform::Stream> Network::connect(Endpoint to, platform::StreamOptions options, Executor on) {
  if (config_.self && is_tunnel(to)) return open_tunnel(std::move(to), std::move(on));
  return PlatformDecorator::connect(std::move(to), options, std::move(on));
}

Task<platform::Stream> Network::open_tunnel(Endpoint to, Executor on) {
  Task<platform::Stream> opening = gateway_ ? gateway_->dial(to, "") : uplink_->relay_to(to);
  platform::Stream stream = co_await platform::on(control(), std::move(opening));
  co_return rebind(std::move(stream), std::move(on), to);
}

std::unique_ptr<platform::Listener> Network::listen(Endpoint at, platform::StreamOptions options) {
  auto listener = PlatformDecorator::listen(at, options);
  return uplink_ ? with_backlog(*this, std::move(listener), uplink_->backlog()) : std::move(listener);
}

bool Network::may_answer(const NodeId& peer, const Endpoint& address) const {
  return uplink_ || address == tunnel_address(peer.text);
}

bool Network::crosses_uplink(const NodeId& peer) const {
  return uplink_ ? !is_site_peer(peer) : gateway_ && gateway_->directory().find(peer.text) != nullptr;
}

bool Network::is_site_peer(const NodeId& peer) const { return uplink_ && uplink_->site().is_peer(peer.text); }

Task<void> Network::grant(Permit permit) {
  const bool is_destination = permit.to == config_.self->identity.node.text;
  if (is_destination) {
    std::erase_if(permits_, [this](const auto& entry) { return entry.second.until <= now(); });
    if (permits_.size() >= permits_max)
      throw Error(Errc::out_of_budget, std::to_string(permits_max) + " migrations from edge hosts to '" + permit.to +
                                           "' have not completed; restart its agent to drop their permits");
    permits_[{permit.from, permit.guest}] = {permit.uuid, now() + permit_lifetime};
  }
  const std::string& partner = is_destination ? permit.from : permit.to;
  if (uplink_) co_await uplink_->site().add_partner(partner);
}

bool Network::has_permit(const NodeId& peer, const VmId& vm, const std::string& uuid) const {
  const auto found = permits_.find({peer.text, vm.text});
  return found != permits_.end() && now() < found->second.until &&
         found->second.uuid == (uuid.empty() ? vm.text : uuid);
}

Gateway* gateway_of(platform::Platform& platform) {
  const auto* network = dynamic_cast<Network*>(&platform);
  return network != nullptr ? network->gateway() : nullptr;
}

Uplink* uplink_of(platform::Platform& platform) {
  const auto* network = dynamic_cast<Network*>(&platform);
  return network != nullptr ? network->uplink() : nullptr;
}

}  // namespace dwcp::edge
