// The state that all parts of one outgoing migration attempt share. Internal to this directory.
#pragma once

#include "engine/migration/agent_state.hpp"
#include "engine/migration/handover/watch_over.hpp"

namespace dwcp::migration {

inline std::string unencoded_warning(const std::string& obstacle) {
  return "memory is sent without deltas or disk lookups: " + obstacle;
}

struct Attempt {
  Attempt(std::shared_ptr<Agent::State> state, Request wanted, unsigned divisor)
      : agent(std::move(state)),
        request(std::move(wanted)),
        caution(divisor),
        movement(request.movement),
        changed(agent->platform, agent->platform.control()) {
    report.vm = entry.vm = request.vm;
    staged = began_staged = request.policy.staging && !request.policy.staging->is_due(agent->platform.now());
    watched->may_stand = request.policy.switchover_timeout;
  }

  // Throws if the user has cancelled.
  void heed_user() const;
  // Logs a policy decision, and shows it in the progress.
  void tell(std::string reason);
  // The same for a lost optimisation, which the report lists too. Repetitions are ignored.
  void warn(const std::string& warning);
  // Runs `step` within the migration's timeout.
  Task<void> while_in_time(Task<void> step);
  // Runs `step`, and throws as soon as the user cancels.
  Task<void> until_cancelled(Task<void> step);
  // The two parts of the downtime.
  Duration fixed_cost() const;
  Duration time_for_pages() const;
  MoveOptions options() const;
  // A guest that needs throttling must then start again, unstaged and through the agents.
  bool cannot_throttle() const { return began_staged || avoids_throttling || report.direct; }
  // The copy is unusable, and the attempt can still be rolled back.
  bool may_miss_writes() const { return !watched->pages_follow && guest->status().may_miss_writes; }
  // Throws if so.
  void check_writes();

  std::shared_ptr<Agent::State> agent;
  std::weak_ptr<void> owner;
  Request request;
  const unsigned caution;  // divides the time for pages; grows with each abandoned switchover
  Movement movement;       // as requested, or as chosen for the path
  Report report;
  platform::Event changed;
  Entry entry;
  TimePoint started{};
  std::optional<TimePoint> stopped;  // when the guest was paused
  Duration journal_cost{0};          // of one durable record
  Duration setup{0};                 // hypervisor time outside transfer and downtime

  std::shared_ptr<amst::Session> session;
  std::shared_ptr<PipeBoard> pipes;
  EncodingConfig encoding;  // reduced to the available memory
  std::unique_ptr<OutgoingGuest> guest;
  Bytes memory{0};
  GuestInfo described;
  std::string encoding_obstacle;  // as in GuestOffer
  std::string agreed;             // IncomingGuest::agreed()
  const std::shared_ptr<Watched> watched = std::make_shared<Watched>();
  std::string note;           // the last one
  Progress told;              // the last one
  bool staged = false;        // the guest must not be paused or handed over
  bool began_staged = false;  // it is never throttled: QEMU would have to be told at the start
  bool avoids_throttling = false, missed_writes = false;
  Hooks::Handle hooks;
  bool warnings_follow = false;  // from the destination
  bool all_sent = false, prepared = false, cancelled = false;
};

}  // namespace dwcp::migration
