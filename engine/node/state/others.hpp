// The other hosts of the cluster, whoever knows of them.
#pragma once

#include <string>
#include <vector>

#include "engine/node/state/foretold.hpp"
#include "engine/platform/task.hpp"

namespace dwcp::node {

struct HostPart;

class Others {
 public:
  virtual ~Others() = default;
  // All that are known of, without this host.
  virtual std::vector<std::string> names() const = 0;
  // What a host says of itself: its part of the cluster. `before` is what it said last, or null; it is returned again
  // when nothing but figures changed. Throws Error, also timed_out: soon.
  virtual Task<ClusterStatePtr> part_of(std::string host, ClusterStatePtr before) = 0;
  // Orders that are its to take. Throw Error as it says.
  virtual Task<ClusterMigration> migrate(std::string host, Order order) = 0;
  virtual Task<ClusterMigration> cancel(std::string host, std::string id, std::string asked_by) = 0;
  // What moving a guest of its own would take; `beside` as of Forecaster::forecast().
  virtual Task<Foretold> forecast(std::string host, Order order, unsigned beside) {
    throw Error(ErrorKind::not_supported, "host '" + host + "' cannot be queried from here for a forecast of '" +
                                              order.vm.text + "' alongside " + std::to_string(beside) +
                                              " other migrations");
  }
  // Whether it takes guests from now on, through its agent's restarts.
  virtual Task<void> take_guests(std::string host, bool yes, std::string asked_by) {
    throw Error(ErrorKind::not_supported, "host '" + host + "' cannot be " +
                                              (yes ? "released" : "put in maintenance mode") + " from here" +
                                              (asked_by.empty() ? "" : " by " + asked_by));
  }
  virtual Task<ClusterMigration> switch_over(std::string host, std::string /*id*/, Duration /*delay*/,
                                             std::string /*asked_by*/) {
    throw Error(ErrorKind::not_supported, "host '" + host + "' cannot be asked for a switchover from here");
  }
  // Places or ends one owner's hold. Returns whether the host takes guests now.
  virtual Task<bool> hold(std::string host, bool held, Hold hold) {
    co_await take_guests(std::move(host), !held, std::move(hold.asked_by));
    co_return !held;
  }
  // Appends the edge hosts. They report by themselves, and are not among names().
  virtual void add_edge_parts(std::vector<HostPart>& /*parts*/) {}
};

}  // namespace dwcp::node
