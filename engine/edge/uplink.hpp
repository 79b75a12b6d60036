// An edge host's side of the edge network: a link to each of two gateways. It only ever dials.
#pragma once

#include "engine/edge/link.hpp"
#include "engine/edge/site.hpp"
#include "engine/edge/tunnel.hpp"

namespace dwcp::edge {

class Uplink {
 public:
  static constexpr std::size_t links_wanted = 2;

  // The references outlive the uplink.
  Uplink(platform::Platform& platform, const Config& config);

  // Until it is cancelled.
  Task<void> run();
  // The newest report is also sent after each reconnection.
  void report_state(ByteVector state);
  void report_rotation(std::string stage);
  // A tunnel to a partner through a gateway. Throws Error(unreachable).
  Task<platform::Stream> relay_to(Endpoint tunnel);
  // A new certificate from that core host. Throws Error.
  Task<std::string> renew_at(std::string core);

  Site& site() { return site_; }
  // For a core host, the address that worked last comes instead of those that it advertises.
  std::vector<Endpoint> paths(const std::string& host) const;
  const std::shared_ptr<Backlog>& backlog() const { return backlog_; }
  std::vector<std::string> gateways() const;  // that are connected
  const std::string& last_failure() const { return last_failure_; }
  const Rotation& rotation() const { return rotation_; }
  const std::string& rotation_stage() const { return report_.rotation_stage; }

 private:
  struct Slot {
    std::string gateway;  // that is connected or being dialled
    LinkPtr link;         // set once the gateway has answered
  };

  std::string next_gateway(std::size_t failures) const;
  Task<LinkPtr> dial(std::string core);
  Task<void> keep_connected(std::size_t index, platform::Scope& scope);
  Task<void> connect(Slot& slot, platform::Scope& scope);
  Task<void> take_roster(Slot& slot, LinkPtr link, Roster roster);
  Task<void> rebalance();
  Task<void> answer(DialBack request);
  Task<void> dial_back(DialBack request);
  void send_report();

  platform::Platform& platform_;
  const Config& config_;
  Site site_;
  std::shared_ptr<Backlog> backlog_;
  std::array<Slot, links_wanted> slots_;
  std::map<std::string, Endpoint> reached_at_;
  platform::Event roster_changed_;
  Random random_;
  Report report_;
  Rotation rotation_;
  std::deque<std::uint64_t> recent_tokens_;
  std::size_t dialling_back_ = 0, relay_turn_ = 0;
  std::string last_failure_ = "not connected yet";
};

}  // namespace dwcp::edge
