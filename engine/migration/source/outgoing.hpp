// One migration attempt at its source, from the intent to the hand-over or the rollback. Internal to this directory.
#pragma once

#include "engine/migration/source/outgoing_watch.hpp"

namespace dwcp::migration {

// Whether and why a failed attempt is repeated.
enum class Retry {
  none,
  encoded,
  uncompressed,
  overrun,
  relayed,
  throttled,
  unthrottled,
  edited,
  pass_through,
  post_copy_failed
};

class Outgoing : public std::enable_shared_from_this<Outgoing> {
 public:
  // `may_compress`: the hypervisors may compress pass-through streams. `caution`: see Attempt.
  Outgoing(std::shared_ptr<Agent::State> agent, Request request, bool may_compress, unsigned caution)
      : attempt_(std::move(agent), std::move(request), caution), strategy_(attempt_, may_compress) {}

  // Before run(). An empty reason allows the direct path.
  void avoid_direct_path(std::string reason) { attempt_.report.direct_obstacle = std::move(reason); }
  void avoid_throttling() { attempt_.avoids_throttling = true; }
  void warn(const std::string& warning) { attempt_.warn(warning); }
  void prefer_pre_copy() { switchover_.prefer_pre_copy(); }
  Task<Report> run();
  bool cancel();
  void tune(const Tuning& tuning);
  // Nobody waits for it any more.
  void leave() { attempt_.watched->over = true; }
  Retry retry() const;
  // As tuned and escalated.
  const Policy& policy() const { return attempt_.request.policy; }

 private:
  Task<void> begin();
  Task<void> reach();
  Task<void> negotiate(Offer terms);
  Task<void> move();
  Task<void> carry_stream();
  Task<void> listen();
  Task<void> decide();
  Task<void> hand_over();
  Task<void> fetch_rest();
  Task<void> roll_back(Failure why);

  Attempt attempt_;
  Strategy strategy_;
  Handshake handshake_{attempt_};
  LinkShare share_{attempt_, handshake_};
  ClusterVote vote_{attempt_};
  DataPath data_{attempt_, strategy_};
  Switchover switchover_{attempt_, data_, vote_};
  Stager stager_{attempt_, data_};
  Monitor monitor_{attempt_, strategy_, share_, data_, switchover_, stager_};
  bool decided_ = false, destination_cannot_ = false;
  Duration expected_deciding_{0};  // of the downtime that is forecast: the cluster's part
  ErrorCode failure_;              // what ended it
};

}  // namespace dwcp::migration
