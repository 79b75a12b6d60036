// Keeps one sink up to date with one guest: when rounds run, retries, the last round of a stopped guest, requests for
// a point, and the status.
#pragma once

#include <map>

#include "engine/platform/scope.hpp"
#include "engine/replication/source.hpp"

namespace dwcp::replication {

enum class Progress : std::uint8_t { syncing, catching_up, committed };

// A replica or a bucket. Calls that return a task do not overlap, except for is_guest_active().
class Sink {
 public:
  virtual ~Sink() = default;
  // False if the guest is shut off. Throws if this host must not replicate it now.
  virtual Task<bool> is_guest_active() = 0;
  // Asks for the newest point, and calls Source::point_found().
  virtual Task<void> find_newest_point() = 0;
  // Runs one pass, and calls Source::point_added() if that completes a round.
  virtual Task<Progress> advance() = 0;
  // After any failure.
  virtual void abandon_round() {}
  // Whether the next round is due now, as for a repair.
  virtual bool needs_round() const { return false; }
  // Why a call that is in progress cannot succeed; empty if nothing is known.
  virtual std::string outage() const { return {}; }
};

// A request for a recovery point that holds every write made before the request.
struct SyncRequest {
  enum class State : std::uint8_t { running, succeeded, failed };
  TimePoint asked = {};
  bool last = false;  // the guest must be shut off; an earlier point counts if nothing has changed since
  State state = State::running;
  std::string problem = {};
};

// The problem of a `last` request that has failed for this reason. Other hosts compare it.
constexpr const char* guest_is_active = "the guest is active";

class Loop {
 public:
  // The references outlive this object.
  Loop(platform::Platform& platform, Replicating& hypervisor, Source& source, Sink& sink, Duration backoff_max);

  // Runs in `scope` until that is cancelled.
  void start(platform::Scope& scope);
  // About every second: counts RPO misses, and ends requests that cannot be served.
  void tick();
  SourceStatus status() const;

  // Returns the request's id. Throws Error(out_of_budget) if too many are running.
  std::uint64_t request_sync(bool last);
  // Null if the id is unknown. Only the latest requests are remembered.
  const SyncRequest* find_sync(std::uint64_t id) const;

 private:
  Task<void> run(const platform::Scope& scope);
  Task<void> step();
  Task<bool> is_final();
  void record_outcome(const Failure& failure);
  Task<void> wait_until_due(Duration backoff, bool failed);
  Task<void> watch(const platform::Scope& scope);
  Task<void> look_at_guest();
  bool has_request(TimePoint since, bool last) const;
  void resolve_requests();
  bool misses_rpo() const;

  platform::Platform& platform_;
  Replicating& hypervisor_;
  Source& source_;
  Sink& sink_;
  const Duration backoff_max_;
  const TimePoint started_;
  platform::Event wake_;
  TimePoint step_began_, round_began_, healthy_at_;
  std::optional<TimePoint> unchanged_at_;  // the stopped guest equalled the newest point then
  std::optional<TimePoint> final_at_;      // and the sink has confirmed that point since
  bool in_round_ = false, guest_changed_ = false, checking_ = false;
  std::map<std::uint64_t, SyncRequest> requests_;
};

}  // namespace dwcp::replication
