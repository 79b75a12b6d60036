// The source's side of one migration.
#include "engine/migration/outgoing.hpp"
#include "engine/base/assert.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration accept_timeout = std::chrono::seconds(30);
constexpr BitRate path_unlimited(100'000'000'000);
constexpr Duration abort_answer_timeout = std::chrono::seconds(5);

}  // namespace

bool Outgoing::cancel() {
  if (decided_ || watched_->pages_follow) return false;
  cancelled_ = true;
  changed_.notify_all();
  return true;
}

void Outgoing::heed_user() const {
  if (cancelled_) throw Error(Errc::cancelled, "the user asked for it");
}

Task<Report> Outgoing::run() {
  const auto self = shared_from_this();
  platform::Platform& platform = agent_->platform;
  started_ = platform.now();
  watched_->on_rescue = [weak = weak_from_this()] {
    if (const auto outgoing = weak.lock()) outgoing->changed_.notify_all();
  };
  std::optional<Failure> failed;
  try {
    co_await begin();
    co_await move();
    agent_->leave_line(request_.vm);  // what is left to say takes no room
    path_watch_.reset();
    co_await decide();
  } catch (const Error& error) {
    failed = Failure(error.code(), error.detail());
  } catch (const boost::system::system_error& error) {
    failed = Failure(error.code() == asio::error::operation_aborted ? make_error_code(Errc::cancelled) : error.code(),
                     error.code() == asio::error::operation_aborted ? "the agent ends" : error.what());
  }
  if (failed && entry_.step == Step::asking) {
    // Whoever ends this task ends no hand-over: the agent goes on with it, or its next life does.
    report_.outcome = Outcome::undecided;
    report_.reason = failed->message();
    guest_.reset();
    agent_->scope.spawn(agent_->settle_and_conclude(entry_));
  } else if (failed) {
    failure_ = failed->code;
    // A rollback is not cut short: the guest must run when this task ends.
    co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
    co_await roll_back(*failed);
    co_await asio::this_coro::reset_cancellation_state(asio::enable_terminal_cancellation());
  } else {
    co_await hand_over();
  }
  report_.total_time = platform.now() - started_;
  fill_report();
  platform.record("migration.ended", {{"vm", report_.vm.text},
                                      {"completed", report_.outcome == Outcome::completed},
                                      {"reason", report_.reason},
                                      {"total_time_ns", report_.total_time},
                                      {"downtime_ns", report_.downtime},
                                      {"bytes_wire", report_.bytes_wire}});
  if (session_) session_->abort(Failure(Errc::session_closed, "the migration ended"));
  co_return report_;
}

MoveOptions Outgoing::options() const {
  return {.movement = movement_,
          .copy_disks = request_.copy_disks,
          .throttle_max = request_.policy.throttle_max,
          .disks = request_.disks,
          .agreed = agreed_,
          .downtime = std::max(request_.policy.downtime_max - fixed_cost(), Convergence::time_for_pages_least)};
}

// The journal is written three times while the guest stands still: prepared, committed or asking, owned. A cluster is
// asked once.
Duration Outgoing::fixed_cost() const {
  const Duration cluster = agent_->config.arbiter ? agent_->cluster_takes : Duration(0);
  return 3 * journal_cost_ + agent_->switchover.expected() + cluster;
}

Task<void> Outgoing::begin() {
  platform::Platform& platform = agent_->platform;
  if (movement_ == Movement::carried && !agent_->hypervisor.carries())
    throw Error(Errc::refused, "the hypervisor of node '" + agent_->config.node.text +
                                   "' cannot have its own streams carried; its guests go encoded");
  MoveOptions wanted = options();
  GuestOffer guest = co_await agent_->hypervisor.describe(request_.vm, std::move(wanted));
  setup_ = platform.now() - started_;
  const std::string uuid = guest.guest.uuid;
  report_.memory = memory_ = guest.guest.memory;
  const Epoch highest = co_await highest_epoch(uuid);
  entry_ = {request_.vm, Epoch(highest.value + 1), Role::source, Step::intent, request_.destination, {}, uuid};
  entry_.by_cluster = agent_->config.arbiter != nullptr;
  platform.record("migration.started", {{"vm", request_.vm.text},
                                        {"epoch", entry_.epoch.value},
                                        {"destination", platform::to_string(request_.destination.front())},
                                        {"memory_bytes", guest.guest.memory}});
  const TimePoint before = platform.now();
  co_await agent_->ledger->record(entry_);
  journal_cost_ = platform.now() - before;
  agent_->scope.spawn(watch_over(agent_, entry_, watched_));
  encoding_ = agent_->config.encoding;
  if (movement_ != Movement::post_copy) {
    encoding_.delta_cache = agent_->budget(request_.vm, "delta_cache", encoding_.delta_cache);
    encoding_.match_window = agent_->budget(request_.vm, "match_window", encoding_.match_window);
    encoding_.hot_pages = agent_->budget(request_.vm, "hot_pages", encoding_.hot_pages);
  }
  Offer terms{request_.vm,      entry_.epoch,          agent_->config.node,
              std::move(guest), encoding_.delta_cache, encoding_.match_window};
  co_await while_in_time(reach());
  co_await take_turn();
  co_await while_in_time(agree(std::move(terms)));
}

Task<void> Outgoing::while_in_time(Task<void> step) {
  const Duration timeout = request_.policy.timeout;
  if (timeout == Duration(0)) co_return co_await std::move(step);
  const Duration left = timeout - std::min(timeout, agent_->platform.now() - started_);
  co_await platform::with_deadline(agent_->platform, left, "reaching the destination", std::move(step));
}

Task<void> Outgoing::reach() {
  co_await connect();
  co_await choose();
}

Task<void> Outgoing::agree(Offer terms) {
  std::optional<KeptWindows::Kept> kept;
  Accept accepted;
  // The next life of this agent is to know whom it may have offered the guest to: that host may be dead by then.
  if (entry_.by_cluster) co_await agent_->ledger->record(entry_);
  terms.guest.options.movement = movement_;
  for (terms.version = entry_.by_cluster ? version_by_cluster : version_for(movement_);;) {
    const std::optional<Message> answer = co_await offer(terms, kept);
    if (!answer) {
      // Who asks no cluster may speak all else.
      terms.version = std::exchange(entry_.by_cluster, false) ? version_for(movement_) : terms.version - 1;
      if (terms.version < version_for(movement_)) encode_for_older_peer(terms);
      co_await connect();
      continue;
    }
    if (const auto* refuse = std::get_if<Refuse>(&*answer)) throw Error(Errc::refused, refuse->reason);
    const auto* accept = std::get_if<Accept>(&*answer);
    if (accept == nullptr)
      throw Error(Errc::protocol_error, "the destination answered an offer with " + std::string(name_of(*answer)));
    accepted = *accept;
    break;
  }
  if (entry_.by_cluster) co_await intend();
  agreed_ = std::move(accepted.agreed);
  if (!kept || !accepted.window_from) co_return;
  kept->window.drop_below(hde::BatchId(*accepted.window_from));
  window_ = std::move(kept->window);
  agent_->platform.record("migration.window_kept", {{"vm", request_.vm.text}, {"bytes", window_.size()}});
}

void Outgoing::encode_for_older_peer(Offer& terms) {
  if (movement_ != Movement::carried) return;
  if (request_.movement == Movement::carried)
    throw Error(Errc::refused, "node '" + entry_.partner.text +
                                   "' takes no migrations that carry the hypervisors' own "
                                   "streams; its agent is older, or has another hypervisor");
  movement_ = terms.guest.options.movement = Movement::pre_copy;
}

Task<void> Outgoing::connect() {
  platform::Platform& platform = agent_->platform;
  amst::SessionConfig config = agent_->config.session;
  config.streams = streams_.value_or(config.streams);
  config.streams_min = std::min(config.streams_min, config.streams);
  session_ = co_await amst::connect(platform, request_.destination, agent_->self(), config, request_.destination_node);
  entry_.partner = session_->peer().node;
  // Named, here and below: g++ 12 destroys an aggregate twice that is made within a co_await expression.
  pipes_ = std::make_shared<PipeBoard>(platform, session_, true);
  agent_->scope.spawn(lend_to_pipes(session_, pipes_));
}

// A destination that does not speak the offer's version ends the session.
Task<std::optional<Message>> Outgoing::offer(const Offer& terms, std::optional<KeptWindows::Kept>& kept) {
  platform::Platform& platform = agent_->platform;
  if (movement_ == Movement::pre_copy && !kept)
    kept = agent_->kept.take_for(entry_.partner, request_.vm, encoding_.share_windows, platform.now());
  Offer said = terms;
  if (kept) said.window = {kept->name, kept->window.last.value};
  Message message = std::move(said);
  co_await send(*session_, std::move(message));
  try {
    std::optional<Message> answer =
        co_await platform::with_deadline(platform, accept_timeout, "the destination's answer", receive(*session_));
    co_return answer;
  } catch (const boost::system::system_error& error) {
    // The end of its session may come before its word why.
    const bool ended = error.code() == Errc::version_mismatch || error.code() == Errc::session_lost ||
                       error.code() == Errc::session_closed;
    if (!ended || terms.version == conversation_oldest) throw;
  }
  platform.record("migration.older_peer", {{"vm", request_.vm.text}, {"node", entry_.partner.text}});
  co_return std::nullopt;
}

// Returns when the destination holds the whole guest and has promised to keep it.
Task<void> Outgoing::move() {
  platform::Platform& platform = agent_->platform;
  if (agent_->config.arbiter) expected_deciding_ = agent_->cluster_takes;
  convergence_.emplace(request_.policy, fixed_cost(), movement_ == Movement::pre_copy ? encoding_.hot_pages : Bytes(0));
  if (movement_ == Movement::pre_copy)
    sender_ = std::make_unique<StreamSender>(platform, session_, encoding_, std::move(window_));
  MoveOptions agreed = options();
  if (movement_ == Movement::carried) {
    const std::optional<BitRate> rate = rate_worth_compressing();
    agreed.compress = may_compress_ && rate.has_value();
    pipe_link_ = rate.value_or(path_unlimited);  // until more is known
    pipes_->set_link(pipe_link_);
  }
  // Pipes may carry before the hypervisor has said that they do.
  if (!sender_) pipes_->set_bulk_limit(pipe_line_);
  transfer_began_ = platform.now();
  guest_ = co_await agent_->hypervisor.start_outgoing(request_.vm, std::move(agreed), *pipes_);
  compressed_ = guest_->status().compresses;
  if (compressed_) platform.record("migration.hypervisors_compress", {{"vm", request_.vm.text}});
  setup_ += platform.now() - transfer_began_;
  if (sender_) transfer_began_ = platform.now();
  agent_->line.begin(request_.vm, transfer_began_);
  agent_->on_line[request_.vm] = session_;
  std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
    scope.spawn(listen());
    scope.spawn(steer());
    if (sender_) scope.spawn(carry_stream());
    co_await wait_until_prepared();
    scope.cancel();
  };
  co_await platform::in_scope(platform, std::move(body));
  if (!prepared_) throw Error(Errc::cancelled, "the user asked for it");
}

Task<void> Outgoing::carry_stream() {
  std::function<Task<void>(StreamEnd)> on_end = [this](StreamEnd end) {
    watch_transfer(measure());
    notice_stop();
    all_sent_ = true;
    return send(*session_, end);
  };
  co_await sender_->run(*guest_, std::move(on_end));
}

// A hypervisor that moves the guest by itself may say later than the destination that it stands still; while it runs,
// nobody else has all of it, whatever is said. From the moment at which its pages follow it there is no way back:
// however long the destination takes, the guest can run there only.
Task<void> Outgoing::wait_until_prepared() {
  while (!prepared_ || !stopped_) {
    heed_user();
    if (watched_->rescued) throw Error(*watched_->rescued);
    if (!stopped_ || watched_->pages_follow) {
      co_await changed_.wait();
    } else if (const TimePoint limit = *stopped_ + watched_->may_stand;
               !co_await changed_.wait_until(limit) && !prepared_) {
      throw Error(Errc::timed_out, "the guest has stood still for " + to_string(watched_->may_stand) +
                                       " and the destination is not prepared");
    }
  }
}

Task<void> Outgoing::listen() {
  for (;;) {
    Message message = co_await receive(*session_);
    if (const auto* missing = std::get_if<Missing>(&message); missing && sender_) {
      sender_->resend(*missing);
    } else if (const auto* refuse = std::get_if<Refuse>(&message)) {
      // Where it is this host's hypervisor that gave up, that says why.
      co_await guest_->allow_switchover(Bytes(0));
      throw Error(Errc::refused, refuse->reason);
    } else if (const auto* prepared = std::get_if<Prepared>(&message); prepared && prepared->epoch == entry_.epoch) {
      if (sender_ && !all_sent_)
        throw Error(Errc::protocol_error, "the destination says that it holds the guest, and was not sent all of it");
      notice_stop();
      prepared_ = true;
      changed_.notify_all();
    } else {
      throw Error(Errc::protocol_error, std::string(name_of(message)) + " came while the guest was being moved");
    }
  }
}

// From the durable `committed` on the guest belongs to the destination, unless that says that it cannot run it. A
// journal that cannot be written decides nothing: the destination has not been told, and never will be.
Task<void> Outgoing::decide() {
  DWCP_ASSERT(entry_.step == Step::intent, request_.vm, entry_.epoch, entry_.step);
  heed_user();  // who called it off a moment ago, and was told that it is
  decided_ = true;
  if (entry_.by_cluster) co_return co_await ask_cluster();
  if (agent_->config.arbiter) co_await give_away();
  Entry committed = entry_;
  committed.step = Step::committed;
  co_await agent_->ledger->record(committed);
  entry_ = committed;
  agent_->platform.record("migration.decided", {{"vm", request_.vm.text}, {"epoch", entry_.epoch.value}});
}

Task<void> Outgoing::hand_over() {
  DWCP_ASSERT(entry_.step == Step::committed, request_.vm, entry_.epoch, entry_.step);
  platform::Platform& platform = agent_->platform;
  Settlement settlement = Settlement::destination_runs;
  bool answered = false;
  try {
    Message word = Commit{request_.vm, entry_.epoch};
    co_await send(*session_, std::move(word));
    if (entry_.by_cluster) co_await write_verdict();
    const Message answer = co_await platform::with_deadline(
        platform, request_.policy.switchover_timeout, "the destination's word that the guest runs", receive(*session_));
    const auto settled = settled_by(answer, entry_);
    answered = settled.has_value();
    settlement = settled.value_or(settlement);
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    platform.record("migration.settling", {{"vm", request_.vm.text}, {"failure", error.what()}});
  }
  if (entry_.by_cluster) co_await write_verdict();
  if (!answered) settlement = co_await agent_->settle(entry_);
  report_.downtime = platform.now() - *stopped_;
  if (settlement == Settlement::destination_runs && sender_)
    agent_->keep_window(entry_.partner, {request_.vm, entry_.epoch}, sender_->kept_window());
  if (answered && sender_ && !report_.forced_stop)
    agent_->switchover.observe(report_.downtime_predicted - expected_deciding_, report_.downtime - report_.deciding);
  if (request_.movement == Movement::post_copy && switched_ && settlement == Settlement::destination_runs)
    co_await fetch_rest();
  std::string not_concluded;
  const TimePoint concluding = platform.now();
  try {
    report_.outcome = co_await agent_->conclude(entry_, settlement);
  } catch (const Error& error) {
    if (!may_be_mended(error)) throw;
    not_concluded = Failure(error.code(), error.detail()).message();
  }
  guest_.reset();
  if (!not_concluded.empty()) {
    report_.outcome = Outcome::undecided;
    report_.reason = not_concluded;
    agent_->scope.spawn(agent_->settle_and_conclude(entry_));
    co_return;
  }
  if (answered && report_.outcome == Outcome::completed)
    agent_->setup_takes = (agent_->setup_takes + setup_ + (platform.now() - concluding)) / 2;
  const bool runs_here = report_.outcome == Outcome::rolled_back;
  if (settlement == Settlement::destination_cannot)
    report_.reason =
        std::string("the destination could not run the guest") + (runs_here ? "" : ", and it is not here any more");
  if (settlement == Settlement::destination_dead)
    report_.reason = "node '" + entry_.partner.text + "' was confirmed dead, and the guest may have run there; " +
                     (runs_here      ? "it goes on here from where it was stopped"
                      : entry_.whole ? "it is not here any more"
                                     : "it is off here, to be started anew from its disks");
}

// The guest runs at the destination, and its last pages are still here: nothing may be discarded before they are there.
// When this session does not bring them all, others do.
Task<void> Outgoing::fetch_rest() {
  fetching_ = true;
  try {
    std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
      scope.spawn(steer());
      co_await guest_->emptied();
      scope.cancel();
    };
    co_await platform::in_scope(agent_->platform, std::move(body));
    co_return;
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    agent_->platform.record("migration.fetching_broke", {{"vm", request_.vm.text}, {"failure", error.what()}});
  }
  co_await agent_->bring_rest(entry_);
}

// The guest runs first; the destination is told afterwards, for as long as it takes, by a task of the agent.
Task<void> Outgoing::roll_back(Failure why) {
  // After `asking` or `committed` the destination may run the guest: resuming it here would run it twice.
  DWCP_ASSERT(entry_.step == Step::intent || entry_.step == Step::aborted, request_.vm, entry_.epoch, entry_.step);
  guest_.reset();
  report_.outcome = Outcome::rolled_back;
  report_.reason = why.message();
  try {
    Agent::State::Act act = [agent = agent_, entry = entry_] { return agent->resume(entry); };
    co_await agent_->at_once_or_later(request_.vm, "resume", std::move(act));
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
    report_.outcome = Outcome::guest_ended;
    report_.reason = "it was shut down or destroyed here while it was being moved (" + why.message() + ")";
  }
  if (stopped_) report_.downtime = agent_->platform.now() - *stopped_;
  if (entry_.epoch == Epoch(0)) co_return;                  // nothing was begun
  entry_.step = session_ ? Step::aborted : Step::rejected;  // a destination that was never reached knows nothing
  co_await agent_->ledger->record(entry_);
  if (intended_) agent_->scope.spawn(agent_->call_off(entry_));
  if (given_away_) agent_->claim_later(entry_);
  if (!session_) co_return;
  if (session_->state() == amst::State::connected) {
    try {
      Message word = Abort{request_.vm, entry_.epoch};
      co_await send(*session_, std::move(word));
      const TimePoint deadline = agent_->platform.now() + abort_answer_timeout;
      while (agent_->platform.now() < deadline) {
        const Message answer = co_await platform::with_deadline(agent_->platform, deadline - agent_->platform.now(),
                                                                "the destination's answer", receive(*session_));
        // A Refuse is sent after the destination has recorded that it gave up.
        if (!settled_by(answer, entry_) && !std::holds_alternative<Refuse>(answer)) continue;
        co_await agent_->conclude(entry_, Settlement::aborted);
        co_return;
      }
    } catch (const boost::system::system_error& error) {
      agent_->platform.record("migration.settling", {{"vm", request_.vm.text}, {"failure", error.what()}});
    }
  }
  agent_->scope.spawn(agent_->settle_and_conclude(entry_));
}

}  // namespace dwcp::migration
