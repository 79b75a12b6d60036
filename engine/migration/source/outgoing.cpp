#include "engine/migration/source/outgoing.hpp"

#include "engine/amst/edge_gate.hpp"
#include "engine/base/assert.hpp"
#include "engine/migration/source/outgoing_warnings.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration abort_answer_timeout = std::chrono::seconds(5);

}  // namespace

bool Outgoing::cancel() {
  if (decided_ || attempt_.watched->pages_follow) return false;
  attempt_.cancelled = true;
  attempt_.changed.notify_all();
  return true;
}

Task<Report> Outgoing::run() {
  const auto self = shared_from_this();
  platform::Platform& platform = attempt_.agent->platform;
  const TimePoint began = attempt_.started = platform.now();
  attempt_.owner = self;
  attempt_.agent->enter_phase(attempt_.entry, "prepare");
  attempt_.watched->on_rescue = [weak = weak_from_this()] {
    if (const auto outgoing = weak.lock()) outgoing->attempt_.changed.notify_all();
  };
  std::optional<Failure> failed;
  try {
    co_await begin();
    co_await move();
    attempt_.agent->leave_line(attempt_.request.vm);  // what is left to say takes no room
    monitor_.stop_watching_path();
    co_await decide();
  } catch (const Error& error) {
    failed = Failure(error.code(), error.detail());
  } catch (const boost::system::system_error& error) {
    failed = Failure(error.code() == asio::error::operation_aborted ? make_error_code(Errc::cancelled) : error.code(),
                     error.code() == asio::error::operation_aborted ? "the agent is stopping" : error.what());
  }
  if (failed && attempt_.entry.step == Step::asking) {
    // Whoever ends this task ends no hand-over: the agent goes on with it, or its next life does.
    attempt_.report.outcome = Outcome::undecided;
    attempt_.report.reason = failed->message();
    attempt_.guest.reset();
    attempt_.agent->scope.spawn(attempt_.agent->settle_and_conclude(attempt_.entry));
  } else if (failed) {
    failure_ = failed->code;
    attempt_.report.interruption = stager_.interruption(*failed);
    // A rollback is not cut short: the guest must run when this task ends.
    co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
    co_await roll_back(*failed);
    if (attempt_.report.interruption == Interruption::unsupported) attempt_.report.reason = failed->detail;
    co_await asio::this_coro::reset_cancellation_state(asio::enable_terminal_cancellation());
  } else {
    co_await hand_over();
  }
  if (attempt_.report.outcome != Outcome::undecided) co_await add_closing_warnings(attempt_);
  attempt_.report.total_time = platform.now() - began;
  data_.fill_report();
  platform.record("migration.ended", {{"vm", attempt_.report.vm.text},
                                      {"completed", attempt_.report.outcome == Outcome::completed},
                                      {"reason", attempt_.report.reason},
                                      {"total_time_ns", attempt_.report.total_time},
                                      {"downtime_ns", attempt_.report.downtime},
                                      {"bytes_wire", attempt_.report.bytes_wire}});
  if (attempt_.session) attempt_.session->abort(Failure(Errc::session_closed, "the migration ended"));
  co_return attempt_.report;
}

Task<void> Outgoing::begin() {
  platform::Platform& platform = attempt_.agent->platform;
  if (attempt_.movement == Movement::carried && !attempt_.agent->hypervisor.carries())
    throw Error(ErrorKind::not_supported, "the hypervisor of node '" + attempt_.agent->config.node.text +
                                              "' does not support pass-through; use --encode");
  MoveOptions wanted = attempt_.options();
  GuestOffer guest = co_await attempt_.agent->hypervisor.describe(attempt_.request.vm, std::move(wanted));
  attempt_.setup = platform.now() - attempt_.started;
  attempt_.watched->held = guest.guest.state == GuestState::paused;
  attempt_.described = guest.guest;
  attempt_.encoding_obstacle = guest.encoding_obstacle;
  const std::string uuid = guest.guest.uuid;
  attempt_.report.memory = attempt_.memory = guest.guest.memory;
  const Epoch highest = co_await vote_.highest_epoch(uuid);
  attempt_.entry = {attempt_.request.vm,
                    Epoch(highest.value + 1),
                    Role::source,
                    Step::intent,
                    attempt_.request.destination,
                    {},
                    uuid};
  // Edge hosts have no registry: the two journals decide.
  attempt_.entry.by_cluster =
      attempt_.agent->config.arbiter != nullptr && !amst::crosses_uplink(platform, attempt_.request.destination_node);
  platform.record("migration.started", {{"vm", attempt_.request.vm.text},
                                        {"epoch", attempt_.entry.epoch.value},
                                        {"destination", platform::to_string(attempt_.request.destination.front())},
                                        {"memory_bytes", guest.guest.memory}});
  const TimePoint before = platform.now();
  co_await attempt_.agent->ledger->record(attempt_.entry);
  attempt_.journal_cost = platform.now() - before;
  attempt_.agent->scope.spawn(watch_over(attempt_.agent, attempt_.entry, attempt_.watched));
  attempt_.encoding = attempt_.agent->config.encoding;
  if (attempt_.movement != Movement::post_copy) {
    attempt_.encoding.delta_cache =
        attempt_.agent->budget(attempt_.request.vm, "delta_cache", attempt_.encoding.delta_cache);
    attempt_.encoding.match_window =
        attempt_.agent->budget(attempt_.request.vm, "match_window", attempt_.encoding.match_window);
    attempt_.encoding.hot_pages = attempt_.agent->budget(attempt_.request.vm, "hot_pages", attempt_.encoding.hot_pages);
  }
  Offer terms{attempt_.request.vm, attempt_.entry.epoch,          attempt_.agent->config.node,
              std::move(guest),    attempt_.encoding.delta_cache, attempt_.encoding.match_window};
  attempt_.agent->enter_phase(attempt_.entry, "negotiate");
  co_await attempt_.while_in_time(attempt_.until_cancelled(reach()));
  co_await share_.take_turn();
  attempt_.hooks = co_await attempt_.agent->hooks.begin(attempt_.entry, terms.guest);
  co_await attempt_.while_in_time(negotiate(std::move(terms)));
}

Task<void> Outgoing::reach() {
  co_await handshake_.connect();
  stager_.check_destination();
  co_await strategy_.choose();
}

// Returns when the destination holds the whole guest and has promised to keep it.
Task<void> Outgoing::move() {
  platform::Platform& platform = attempt_.agent->platform;
  if (attempt_.agent->config.arbiter) expected_deciding_ = attempt_.agent->cluster_takes;
  attempt_.agent->enter_phase(attempt_.entry, "transfer");
  share_.limit_rate();
  hde::KeptWindow window = handshake_.take_window();
  co_await data_.start(std::move(window));
  switchover_.begin();
  attempt_.agent->line.begin(attempt_.request.vm, data_.began());
  attempt_.agent->on_line[attempt_.request.vm] = attempt_.session;
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
    scope.spawn(listen());
    scope.spawn(monitor_.steer());
    if (data_.sender()) scope.spawn(carry_stream());
    co_await switchover_.wait_until_prepared();
    scope.cancel();
  };
  co_await platform::in_scope(platform, std::move(body));
  if (!attempt_.prepared) throw Error(Errc::cancelled, "requested by the user");
  attempt_.check_writes();
  stager_.check_guest();
  attempt_.staged = false;
}

Task<void> Outgoing::carry_stream() {
  std::function<Task<void>(StreamEnd)> on_end = [this](StreamEnd end) {
    data_.watch_transfer(data_.measure());
    switchover_.notice_stop();
    stager_.check_guest();
    attempt_.all_sent = true;
    return send(*attempt_.session, end);
  };
  co_await data_.sender()->run(*attempt_.guest, std::move(on_end));
}

Task<void> Outgoing::listen() {
  for (;;) {
    Message message = co_await receive(*attempt_.session);
    if (const auto* missing = std::get_if<Missing>(&message); missing && data_.sender()) {
      data_.sender()->resend(*missing);
    } else if (const auto* refuse = std::get_if<Refuse>(&message)) {
      // Where it is this host's hypervisor that gave up, that says why.
      co_await attempt_.guest->allow_switchover(Bytes(0));
      throw Error(Errc::refused, refuse->reason);
    } else if (const auto* prepared = std::get_if<Prepared>(&message);
               prepared && prepared->epoch == attempt_.entry.epoch) {
      if (data_.sender() && !attempt_.all_sent)
        throw Error(Errc::protocol_error,
                    "the destination reports that it is prepared before it has received the whole guest");
      switchover_.notice_stop();
      attempt_.prepared = true;
      attempt_.changed.notify_all();
    } else if (std::holds_alternative<Accept>(message) && stager_.take_acceptance()) {
      attempt_.changed.notify_all();
    } else {
      throw Error(Errc::protocol_error, std::string(name_of(message)) + " was received during the transfer");
    }
  }
}

// From the durable `committed` on the guest belongs to the destination, unless that says that it cannot run it. A
// journal that cannot be written decides nothing: the destination has not been told, and never will be.
Task<void> Outgoing::decide() {
  DWCP_ASSERT(attempt_.entry.step == Step::intent, attempt_.request.vm, attempt_.entry.epoch, attempt_.entry.step);
  const std::optional<Staging>& staging = attempt_.request.policy.staging;
  DWCP_ASSERT(!staging || staging->is_due(attempt_.agent->platform.now()), attempt_.request.vm, attempt_.entry.epoch);
  attempt_.heed_user();  // who called it off a moment ago, and was told that it is
  decided_ = true;
  attempt_.agent->enter_phase(attempt_.entry, attempt_.entry.by_cluster ? "consensus.commit" : "commit");
  if (attempt_.entry.by_cluster) co_return co_await vote_.ask_cluster();
  if (attempt_.agent->config.arbiter) co_await vote_.give_away();
  Entry committed = attempt_.entry;
  committed.step = Step::committed;
  co_await attempt_.agent->ledger->record(committed);
  attempt_.entry = committed;
  attempt_.agent->platform.record("migration.decided",
                                  {{"vm", attempt_.request.vm.text}, {"epoch", attempt_.entry.epoch.value}});
}

Task<void> Outgoing::hand_over() {
  DWCP_ASSERT(attempt_.entry.step == Step::committed, attempt_.request.vm, attempt_.entry.epoch, attempt_.entry.step);
  platform::Platform& platform = attempt_.agent->platform;
  attempt_.agent->enter_phase(attempt_.entry, "hand_over");
  Settlement settlement = Settlement::destination_runs;
  bool answered = false;
  try {
    Message word = Commit{attempt_.request.vm, attempt_.entry.epoch};
    co_await send(*attempt_.session, std::move(word));
    if (attempt_.entry.by_cluster) co_await vote_.write_verdict();
    const Message answer = co_await platform::with_deadline(platform, attempt_.request.policy.switchover_timeout,
                                                            "the destination's confirmation that the guest runs",
                                                            receive(*attempt_.session));
    const auto settled = settled_by(answer, attempt_.entry);
    answered = settled.has_value();
    if (const auto* running = std::get_if<Running>(&answer)) attempt_.warnings_follow = running->warnings_follow;
    settlement = settled.value_or(settlement);
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    platform.record("migration.settling", {{"vm", attempt_.request.vm.text}, {"failure", error.what()}});
  }
  if (attempt_.entry.by_cluster) co_await vote_.write_verdict();
  if (!answered) settlement = co_await attempt_.agent->settle(attempt_.entry);
  if (!attempt_.watched->held) attempt_.report.downtime = platform.now() - *attempt_.stopped;
  if (const auto& staging = attempt_.request.policy.staging) {
    if (!attempt_.report.staged) attempt_.report.staged.emplace();
    attempt_.report.staged->switchover = platform.now() - *staging->switchover_at;
  }
  if (settlement == Settlement::destination_runs && data_.sender())
    attempt_.agent->keep_window(attempt_.entry.partner, {attempt_.request.vm, attempt_.entry.epoch},
                                data_.sender()->kept_window());
  if (answered && data_.sender() && !attempt_.report.forced_stop && !attempt_.watched->held)
    attempt_.agent->switchover.observe(attempt_.report.downtime_predicted - expected_deciding_,
                                       attempt_.report.downtime - attempt_.report.deciding);
  if (attempt_.request.movement == Movement::post_copy && attempt_.watched->pages_follow &&
      settlement == Settlement::destination_runs)
    co_await fetch_rest();
  attempt_.agent->switching.erase(attempt_.request.vm);
  attempt_.agent->enter_phase(attempt_.entry, "cleanup");
  std::string not_concluded;
  const TimePoint concluding = platform.now();
  try {
    attempt_.report.outcome = co_await attempt_.agent->conclude(attempt_.entry, settlement);
  } catch (const Error& error) {
    if (!may_be_mended(error)) throw;
    not_concluded = Failure(error.code(), error.detail()).message();
  }
  attempt_.guest.reset();
  if (!not_concluded.empty()) {
    attempt_.report.outcome = Outcome::undecided;
    attempt_.report.reason = not_concluded;
    attempt_.agent->scope.spawn(attempt_.agent->settle_and_conclude(attempt_.entry));
    co_return;
  }
  if (answered && attempt_.report.outcome == Outcome::completed)
    attempt_.agent->setup_takes = (attempt_.agent->setup_takes + attempt_.setup + (platform.now() - concluding)) / 2;
  const bool runs_here = attempt_.report.outcome == Outcome::rolled_back;
  destination_cannot_ = settlement == Settlement::destination_cannot;
  if (destination_cannot_)
    attempt_.report.reason =
        std::string("the destination could not run the guest") + (runs_here ? "" : ", and it is not here any more");
  if (destination_cannot_ && attempt_.request.policy.staging) attempt_.report.interruption = Interruption::fault;
  if (settlement == Settlement::destination_dead)
    attempt_.report.reason =
        "node '" + attempt_.entry.partner.text +
        (attempt_.agent->partner_is_dead(attempt_.entry) ? "' was confirmed dead"
                                                         : "' has lost its record of the migration") +
        ", and the guest may have run there; " +
        (runs_here              ? "it resumes here from where it was paused"
         : attempt_.entry.whole ? "it is not here any more"
                                : "it is shut off here, and must be restarted from its disks");
}

// The guest runs at the destination, and its last pages are still here: nothing may be discarded before they are there.
// When this session does not bring them all, others do.
Task<void> Outgoing::fetch_rest() {
  attempt_.agent->enter_phase(attempt_.entry, "post_copy");
  monitor_.begin_fetching();
  try {
    std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
      scope.spawn(monitor_.steer());
      co_await attempt_.guest->emptied();
      scope.cancel();
    };
    co_await platform::in_scope(attempt_.agent->platform, std::move(body));
    co_return;
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    attempt_.agent->platform.record("migration.fetching_broke",
                                    {{"vm", attempt_.request.vm.text}, {"failure", error.what()}});
  }
  co_await attempt_.agent->bring_rest(attempt_.entry);
}

// The guest runs first; the destination is told afterwards, for as long as it takes, by a task of the agent.
Task<void> Outgoing::roll_back(Failure why) {
  // After `asking` or `committed` the destination may run the guest: resuming it here would run it twice.
  DWCP_ASSERT(attempt_.entry.step == Step::intent || attempt_.entry.step == Step::aborted, attempt_.request.vm,
              attempt_.entry.epoch, attempt_.entry.step);
  attempt_.guest.reset();
  attempt_.agent->switching.erase(attempt_.request.vm);
  attempt_.report.outcome = Outcome::rolled_back;
  attempt_.report.reason = why.message();
  attempt_.agent->enter_phase(attempt_.entry, "rollback", why.message());
  try {
    Agent::State::Act act = [agent = attempt_.agent, entry = attempt_.entry] { return agent->resume(entry); };
    // Before describe(), the hypervisor does not know that a paused guest must stay paused.
    if (!attempt_.request.paused || attempt_.watched->held)
      co_await attempt_.agent->at_once_or_later(attempt_.request.vm, "resume", std::move(act));
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
    attempt_.report.outcome = Outcome::guest_ended;
    attempt_.report.reason = "the guest was shut down or destroyed during the migration (" + why.message() + ")";
  }
  if (attempt_.stopped && !attempt_.watched->held)
    attempt_.report.downtime = attempt_.agent->platform.now() - *attempt_.stopped;
  if (attempt_.entry.epoch == Epoch(0)) co_return;  // nothing was begun
  attempt_.entry.step =
      attempt_.session ? Step::aborted : Step::rejected;  // a destination that was never reached knows nothing
  co_await attempt_.agent->ledger->record(attempt_.entry);
  vote_.withdraw();
  if (!attempt_.session) co_return;
  if (attempt_.session->state() == amst::State::connected) {
    try {
      Message word = Abort{attempt_.request.vm, attempt_.entry.epoch};
      co_await send(*attempt_.session, std::move(word));
      const TimePoint deadline = attempt_.agent->platform.now() + abort_answer_timeout;
      while (attempt_.agent->platform.now() < deadline) {
        const Message answer =
            co_await platform::with_deadline(attempt_.agent->platform, deadline - attempt_.agent->platform.now(),
                                             "the destination's answer", receive(*attempt_.session));
        // A Refuse is sent after the destination has recorded that it gave up.
        if (!settled_by(answer, attempt_.entry) && !std::holds_alternative<Refuse>(answer)) continue;
        co_await attempt_.agent->conclude(attempt_.entry, Settlement::aborted);
        co_return;
      }
    } catch (const boost::system::system_error& error) {
      attempt_.agent->platform.record("migration.settling",
                                      {{"vm", attempt_.request.vm.text}, {"failure", error.what()}});
    }
  }
  attempt_.agent->scope.spawn(attempt_.agent->settle_and_conclude(attempt_.entry));
}

Task<void> Outgoing::negotiate(Offer terms) {
  co_await handshake_.agree(std::move(terms));
  if (attempt_.entry.by_cluster) co_await vote_.intend();
}

void Outgoing::tune(const Tuning& tuning) {
  if (attempt_.stopped)
    throw Error(ErrorKind::busy, "the switchover of VM '" + attempt_.request.vm.text + "' has already begun");
  if (tuning.bandwidth_max) attempt_.request.policy.bandwidth_max = *tuning.bandwidth_max;
  if (tuning.downtime_max) switchover_.set_downtime(*tuning.downtime_max);
  if (tuning.post_copy) switchover_.demand_post_copy();
  if (std::optional<Staging>& staging = attempt_.request.policy.staging;
      tuning.switchover_at && staging && !staging->is_due(attempt_.agent->platform.now())) {
    staging->switchover_at = tuning.switchover_at;
    attempt_.changed.notify_all();
  }
}

Retry Outgoing::retry() const {
  if (attempt_.staged) return Retry::none;  // Report::interruption is for the caller
  if (strategy_.direct_path_failed(failure_)) return Retry::relayed;
  if (strategy_.begins_anew(failure_)) return Retry::encoded;
  if (strategy_.compression_failed(failure_)) return Retry::uncompressed;
  const bool resumed = !attempt_.cancelled && attempt_.report.outcome == Outcome::rolled_back;
  if (resumed && attempt_.missed_writes) return Retry::unthrottled;
  if (resumed && data_.needs_pass_through() && attempt_.agent->hypervisor.carries()) return Retry::pass_through;
  if (resumed && attempt_.cannot_throttle() && failure_ == Errc::not_converging && policy().throttle_max > 0)
    return Retry::throttled;
  if (resumed && kind_of(failure_) == kind_of(code_of(ErrorKind::changed))) return Retry::edited;
  // Either hypervisor may be the first to report a failed switch.
  const bool by_hypervisor = destination_cannot_ || failure_ == Errc::refused || failure_ == Errc::hypervisor_failed;
  if (resumed && attempt_.watched->pages_follow && by_hypervisor) return Retry::post_copy_failed;
  return resumed && switchover_.overran() ? Retry::overrun : Retry::none;
}

}  // namespace dwcp::migration
