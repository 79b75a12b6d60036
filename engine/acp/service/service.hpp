// One host's part in the cluster's registry. Some hosts vote on what is decided, and keep it on their disks; the others
// follow it, and ask them. Which is which settles itself: the first 1, 3, 5 or 7 hosts vote, witnesses before others,
// and who is gone for long is replaced.
//
//   acp::ServiceConfig config;
//   config.self = NodeId("host-a");
//   config.hosts[NodeId("host-b")] = {endpoint_of_b};  // those that know of a registry are asked for it
//   config.listen = {here};
//   acp::Service decisions(platform, config);
//   scope.spawn(decisions.run());
//   co_await decisions.found();  // once in the cluster's life, on one host; the others find it
//   const acp::Answer answer = co_await decisions.decide(command);
//
// Any host may ask; the order goes to the leader. Everything on Platform::control().
#pragma once

#include <memory>
#include "engine/acp/service/host.hpp"

namespace dwcp::acp {

class QuorumMarkStore;

// A leader is missed after 10 to 20 ticks, and says that it is there every fourth one.
struct ServiceConfig : HostConfig {
  std::string folder = "acp";                         // of Platform::storage()
  unsigned voters = 5;                                // at most so many vote: 1, 3, 5 or 7
  bool witness = false;                               // has no guests, and is here to vote
  Duration replace_after = std::chrono::minutes(10);  // a voter that is silent for so long loses its vote to another
  std::shared_ptr<QuorumMarkStore> quorum_mark = {};
};

class Service final : public Log {
 public:
  // The platform outlives the service. Throws Error(bad_configuration).
  Service(platform::Platform& platform, ServiceConfig config);
  ~Service() override;
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;

  // Serves until cancelled. Once in a service's life. A disk that fails or is full does not end it: the host takes no
  // part meanwhile, and status() says why. Throws when `listen` cannot be had.
  Task<void> run() override;
  void accept(std::shared_ptr<amst::Session> session, ByteVector first) override;

  // Makes a new registry, with this host as its first. Throws Error(already_exists) when one is known here.
  Task<void> found();
  // More hosts that may know of a registry.
  void join(std::vector<NodeId> hosts);
  // Gives up this host's vote, if it has one, to another, and forgets the registry. Throws Error(timed_out) without a
  // majority, and while no other host can keep the log in this one's place.
  Task<void> leave();
  // Takes another host, which is dead, off the roster. Throws Error(timed_out) without a quorum.
  Task<void> remove(NodeId host);
  // Goes on with what this host has, when the majority of the voters is lost for good. RISK: what only they had decided
  // is forgotten, so that two hosts may believe to own one guest: look where each guest runs before. Voters of the old
  // registry that come back give up what they have, and follow. Throws Error(refused) while there is a majority.
  Task<void> recover();

  // Makes this host's disk that of one of those that begin the log after `config.legacy`; nothing where it is none of
  // them. Once, before this host is known to have left the log before.
  static Task<void> succeed(platform::Platform& platform, const ServiceConfig& config);

  ServiceStatus status() const override;
  const Reign& reign() const override;
  std::uint64_t identity() const override;
  Task<Answer> end(ByteVector entry) override;
  Slice legacy() const override;
  void hand_on() override;
  Task<void> forget() override;

  // Throws Error(timed_out) after `patience`: what became of the command is not known. Throws Error(out_of_budget) when
  // too many wait.
  Task<Answer> decide(Command command) override;
  Task<void> refresh() override;
  const Registry& known() const override;

  struct Inside;  // internal: inside.hpp

 private:
  std::shared_ptr<Inside> inside_;  // shared with the tasks of run()
};

}  // namespace dwcp::acp
