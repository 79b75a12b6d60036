// A core host's side of the edge network. It holds the uplinks of some edge hosts, feeds their reports to the other
// core hosts, and has edge hosts dial back. Without edge hosts it sends nothing and sets no timer.
#pragma once

#include "engine/edge/directory.hpp"
#include "engine/edge/link.hpp"
#include "engine/edge/relay.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::edge {

// What a gateway needs from the rest of its agent.
struct CoreServices {
  std::function<std::vector<std::string>()> hosts;  // the other core hosts
  std::function<std::vector<Endpoint>(const std::string&)> paths;
  std::function<Rotation()> rotation;
  std::function<std::string(const std::string& certificate)> reissue;  // throws Error
};

class Gateway {
 public:
  static constexpr unsigned links_per_edge_max = 48;  // at once, including relayed connections

  // The references outlive the gateway.
  Gateway(platform::Platform& platform, const Config& config);

  Task<void> load() { return directory_.load(); }
  // Until it is cancelled. It must start before serve().
  Task<void> run(CoreServices services);
  // Serves an accepted link to its end.
  Task<void> serve(LinkPtr link);
  // A tunnel to an edge host. Throws Error(unreachable).
  Task<platform::Stream> dial(Endpoint tunnel, std::string requester);
  // Durably reserves the name in a new edge certificate. Throws Error.
  Task<void> enroll(std::string certificate);
  // Applies changes of the revocations, the core hosts and the CA. It also runs periodically.
  void refresh();

  const Directory& directory() const { return directory_; }
  Bytes relayed() const { return relays_.total(); }

 private:
  struct PendingDial {
    std::string edge;
    platform::Event attached;
    platform::Stream stream{};
  };
  using Links = std::map<std::string, LinkPtr>;

  const std::string& name() const { return config_.self->identity.node.text; }
  CoreHost own_entry(const Link& link) const { return {name(), advertised(config_.addresses, link), config_.gateway}; }
  bool is_core(const std::string& host) const;

  Task<void> maintain(platform::Scope& scope);
  Task<void> dispatch(LinkPtr link);
  Task<void> serve_uplink(LinkPtr link, Hello hello);
  Task<void> take_report(std::string edge, Message message);
  Task<void> serve_relay(LinkPtr link, std::string edge);
  void attach(Link& link, std::uint64_t token);
  Task<void> serve_feed(LinkPtr link, CoreHost sender);
  Task<void> keep_feed(std::string host);
  Task<void> send_feed(std::string host);

  void publish(Record record);
  void apply(const std::string& gateway, const Update& update);
  void send_roster(Link& uplink);

  platform::Platform& platform_;
  const Config& config_;
  CoreServices services_;
  Directory directory_;
  Relays relays_;
  Roster common_;  // the part of the roster that all sites share
  Links uplinks_, feeds_in_, feeds_out_;
  std::set<std::string> feeding_;
  std::map<std::string, unsigned> open_links_;
  std::map<std::uint64_t, std::weak_ptr<PendingDial>> pending_;
  bool has_published_ = false;
  platform::Event in_use_;
};

}  // namespace dwcp::edge
