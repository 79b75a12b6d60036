// The platform of an agent, on which edge hosts can be dialled at their tunnel addresses. Sessions and API requests
// then work through NAT unchanged.
#pragma once

#include "engine/amst/edge_gate.hpp"
#include "engine/edge/config.hpp"
#include "engine/platform/decorator.hpp"

namespace dwcp::edge {

class Gateway;
class Uplink;

// The core's order that the edge host `from` sends one guest to `to`.
struct Permit {
  std::string from, to, guest, uuid;
};

class Network final : public platform::PlatformDecorator, public amst::EdgeGate {
 public:
  // A migration may wait in its source's queue, and offers its guest again after an abandoned switchover.
  static constexpr Duration permit_lifetime = std::chrono::hours(12);
  static constexpr std::size_t permits_max = 4096;

  // Releasing the result ends the gateway or uplink. The object itself lives as long as `inner`'s executor, because the
  // coroutines of a killed agent still use their platform while they are destroyed.
  static std::shared_ptr<Platform> create(Platform& inner, Config config);
  Network(Platform& inner, Config config);
  ~Network() override;

  Gateway* gateway() const { return gateway_.get(); }
  Uplink* uplink() const { return uplink_.get(); }
  // On the destination, and on the source too if it needs a relay. Permits end with this process. Throws Error.
  Task<void> grant(Permit permit);

  Task<platform::Stream> connect(Endpoint to, platform::StreamOptions options, Executor on) override;
  std::unique_ptr<platform::Listener> listen(Endpoint at, platform::StreamOptions options) override;

  bool may_answer(const NodeId& peer, const Endpoint& address) const override;
  bool crosses_uplink(const NodeId& peer) const override;
  bool is_site_peer(const NodeId& peer) const override;
  bool has_permit(const NodeId& peer, const VmId& vm, const std::string& uuid) const override;
  void end_permit(const NodeId& peer, const VmId& vm) override { permits_.erase({peer.text, vm.text}); }

 private:
  struct Grant {
    std::string uuid;
    TimePoint until;
  };
  Task<platform::Stream> open_tunnel(Endpoint to, Executor on);

  Config config_;
  std::unique_ptr<Gateway> gateway_;
  std::unique_ptr<Uplink> uplink_;
  std::map<std::pair<std::string, std::string>, Grant> permits_;  // by source and guest
};

// Null unless this is a core host with certificates and a registry.
Gateway* gateway_of(platform::Platform& platform);
// Null unless this is an edge host.
Uplink* uplink_of(platform::Platform& platform);

}  // namespace dwcp::edge
