// The other hosts, asked by HTTP over TLS: all that this one knows of.
#pragma once

#include <map>

#include "engine/amst/options.hpp"
#include "engine/api/channel.hpp"
#include "engine/api/response_reader.hpp"
#include "engine/node/assembly/node.hpp"
#include "engine/node/state/others.hpp"

namespace dwcp::api {

class EdgeView;

// Removes what `host` claims about other hosts.
void keep_own(node::ClusterState& part, const std::string& host);

class HttpPeers final : public node::Others {
 public:
  static constexpr Duration patience = std::chrono::seconds(2);         // for a host's part
  static constexpr Duration order_patience = std::chrono::seconds(10);  // its hypervisor is asked
  static constexpr std::size_t kept_max = 2;                            // connections to one host that wait

  // The node outlives it.
  explicit HttpPeers(node::Node& node);

  std::vector<std::string> names() const override;
  Task<node::ClusterStatePtr> part_of(std::string host, node::ClusterStatePtr before) override;
  Task<node::ClusterMigration> migrate(std::string host, node::Order order) override;
  Task<node::Foretold> forecast(std::string host, node::Order order, unsigned beside) override;
  Task<void> take_guests(std::string host, bool yes, std::string asked_by) override;
  Task<bool> hold(std::string host, bool held, node::Hold hold) override;
  Task<node::ClusterMigration> switch_over(std::string host, std::string id, Duration delay,
                                           std::string asked_by) override;
  Task<node::ClusterMigration> cancel(std::string host, std::string id, std::string asked_by) override;
  void add_edge_parts(std::vector<node::HostPart>& parts) override;
  // Before an order is passed on to `host`: see EdgeView::authorize().
  Task<void> authorize(std::string host, node::Order order);
  // Returns the body of the response. Throws Error if the host is unreachable or refuses.
  Task<std::string> request(std::string host, std::string method, std::string target, std::string body = {});
  // Any other request, as "?here"; the answer is the host's own, whatever its status.
  Task<Answer> pass_on(std::string host, const Request& request, std::string asked_by);

 private:
  struct Question;
  struct Connection {
    std::shared_ptr<ByteChannel> channel;
    TimePoint used{};
  };
  Task<Answer> ask(std::string host, Question question, Duration limit);
  Task<Answer> ask_within(std::string host, Question question, Duration limit);
  Task<Answer> ask_now(std::string host, Question question);
  Task<Answer> ask_on(Connection& connection, const std::string& question);
  Task<Connection> connect(std::string host);
  Task<std::shared_ptr<ByteChannel>> connect_at(std::string host, platform::Endpoint to);
  std::optional<Connection> kept(const std::string& host);

  node::Node& node_;
  platform::Platform& platform_;
  const std::shared_ptr<const amst::Self> self_;
  std::map<std::string, std::vector<Connection>> kept_;
  std::map<std::string, platform::Endpoint> preferred_;  // for hosts with several addresses: the last that worked
  // What hosts called their parts (RFC 9110, section 8.8.3), as long as those are in use.
  std::map<std::string, std::pair<std::weak_ptr<const node::ClusterState>, std::string>> tags_;
  unsigned next_lane_ = 0;
  std::shared_ptr<EdgeView> edge_;  // null unless this is a core host
};

}  // namespace dwcp::api
