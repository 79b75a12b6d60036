// The destination's side of one migration, and its answers to a source that settles a former one.
#include "engine/base/assert.hpp"
#include "engine/base/epochs.hpp"
#include "engine/migration/agent_state.hpp"
#include "engine/migration/destination/answers.hpp"
#include "engine/migration/destination/edge_checks.hpp"
#include "engine/migration/destination/incoming_staging.hpp"
#include "engine/migration/destination/stream_receiver.hpp"
#include "engine/migration/handover/standstill.hpp"
#include "engine/migration/wire/stream_chunks.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr std::size_t staged_max = 256;  // more count as incoming migrations
constexpr Duration look_for_dead_every = std::chrono::seconds(1);
constexpr Duration rare_delay = std::chrono::seconds(12);  // longer than the source waits for an answer

Failure failure_of(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const Error& error) {
    return Failure(error.code(), error.detail());
  } catch (const boost::system::system_error& error) {
    return Failure(error.code(), error.what());
  } catch (const std::exception& error) {
    return Failure(Errc::internal, error.what());
  }
}

Failure check_epoch(const VmId& vm, Epoch said, Epoch highest) {
  if (said <= most_after(highest)) return {};
  return {Errc::bad_value, "epoch " + std::to_string(said.value) + " of VM '" + vm.text +
                               "' is implausibly high; epoch " + std::to_string(highest.value) + " was seen here"};
}

// The source says itself that it was refused.
Refuse refusal(const Failure& failure) {
  const bool plain = failure.code == Errc::refused;
  return {static_cast<std::uint32_t>(failure.code.value()), plain ? failure.detail : failure.message()};
}

// A source that is there and sends nothing would keep a session, and the place of a migration, that others could have.
Task<void> expect_progress(platform::Platform& platform, std::shared_ptr<Arrival> arrival) {
  Standstill standstill(platform.now());
  for (;;) {
    co_await platform::sleep_for(platform, standstill_max / 2);
    const amst::Stats session = arrival->session->stats();
    const bool is_starting = arrival->guest != nullptr && arrival->guest->is_starting();
    const Standstill::Look look{
        .moved = session.payload_received.value + session.payload_acknowledged.value + session.messages_received,
        .waiting = !arrival->all_here,
        .connected = arrival->session->state() == amst::State::connected,
        .limit = is_starting ? start_time_max(arrival->memory) : standstill_max};
    if (!standstill.too_long(look, platform.now())) continue;
    const char* const why = is_starting ? "the destination's QEMU has not started within "
                                        : "the source is connected but has sent nothing for ";
    arrival->session->abort(Failure(Errc::timed_out, why + to_string(look.limit)));
    co_return;
  }
}

// Nobody comes back to this session.
Task<void> expect_life(std::shared_ptr<Agent::State> agent, std::shared_ptr<amst::Session> session) {
  const NodeId source = session->peer().node;
  while (!agent->config.arbiter->is_dead(source)) co_await platform::sleep_for(agent->platform, look_for_dead_every);
  session->abort(Failure(Errc::session_lost, "node '" + source.text + "' is confirmed dead"));
}

// The guest's stream, as long as the session lives. What comes when nobody puts it together any more is of a migration
// that was given up.
Task<void> take_stream(std::shared_ptr<Arrival> arrival, amst::Channel channel) {
  try {
    for (;;) {
      amst::Delivery delivery = co_await arrival->session->receive(channel);
      if (arrival->receiver)
        arrival->receiver->take(std::move(delivery));
      else
        arrival->session->release(delivery.sequence);
    }
  } catch (const boost::system::system_error&) {
    // carry_pipes() sees the session's end, too, and tells it
  }
}

Task<void> carry_pipes(std::shared_ptr<Arrival> arrival) {
  Failure ended = co_await arrival->pipes.carry();
  const bool agent_ends = ended.code == asio::error::operation_aborted;
  if (agent_ends) ended = Failure(Errc::session_closed, "the agent on this host is shutting down");
  arrival->session->abort(ended);
  if (!agent_ends) co_return;
  // The source is not to wait for a host that will not come back to it.
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  co_await arrival->session->parted();
}

}  // namespace

Task<void> Agent::State::serve(std::shared_ptr<amst::Session> session, ByteVector opening) {
  const auto self = shared_from_this();
  const auto arrival = std::make_shared<Arrival>(platform, session);
  scope.spawn(take_stream(arrival, opaque_channel));
  scope.spawn(take_stream(arrival, pages_channel));
  scope.spawn(take_stream(arrival, lookup_channel));
  scope.spawn(carry_pipes(arrival));
  platform::Scope watching(platform, platform.control());
  watching.spawn(expect_progress(platform, arrival));
  if (config.arbiter) watching.spawn(expect_life(self, session));
  try {
    if (opening.empty()) opening = co_await session->receive_message();
    const Message first = decode(opening).value();
    check_speech(first);
    if (!std::holds_alternative<Offer>(first)) check_edge_message(*this, session->peer(), first);
    if (const auto* offer = std::get_if<Offer>(&first); offer && offer->guest.options.recover)
      co_await take_rest(arrival, *offer);
    else if (offer)
      co_await take_in(arrival, *offer);
    else if (const auto* check = std::get_if<Check>(&first))
      co_await answer_check(session, *check);
    else
      co_await answer_source(*this, *arrival, first);
    co_await answer_all(*this, *arrival);
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    if (error.code() != Errc::session_closed)
      platform.record("migration.session_ended", {{"peer", session->peer().node.text}, {"reason", error.what()}});
    session->abort(Failure(error.code(), error.what()));
  }
}

// A source that hears so offers it as older agents take it: encoded, or with nobody between the two journals.
void Agent::State::check_speech(const Message& first) const {
  const auto* offer = std::get_if<Offer>(&first);
  if (offer && offer->version >= version_by_cluster && !config.arbiter)
    throw Error(Errc::version_mismatch,
                "node '" + config.node.text + "' does not use a cluster registry for guest ownership");
  if (offer && offer->guest.options.movement == Movement::carried && !hypervisor.carries())
    throw Error(Errc::version_mismatch, "the hypervisor of node '" + config.node.text +
                                            "' does not support pass-through streams from the source's hypervisor");
}

Task<void> Agent::State::admit(const Offer& offer, const NodeId& from) {
  const std::string who = "VM '" + offer.vm.text + "'";
  check_access(from);
  const auto check_room = [this] {
    if (incoming.size() - std::min(staged.size(), staged_max) >= config.incoming_max)
      throw Error(Errc::refused, "node '" + config.node.text + "' has reached its limit of " +
                                     std::to_string(config.incoming_max) + std::string(too_many_incoming));
  };
  check_room();
  if (offer.guest.guest.memory.value == 0 || offer.delta_cache > delta_cache_max ||
      offer.match_window > match_window_max)
    throw Error(Errc::bad_value,
                who + " is offered with memory " + to_string(offer.guest.guest.memory) + ", a delta cache of " +
                    to_string(offer.delta_cache) + " and a match window of " + to_string(offer.match_window) +
                    "; expected non-zero memory, a delta cache of at most " + to_string(delta_cache_max) +
                    " and a match window of at most " + to_string(match_window_max));
  // An owner that offers a guest again has given up its former offers. Those of others only they can end.
  for (const Entry& entry : ledger->unsettled()) {
    if (entry.vm != offer.vm || entry.role != Role::destination) continue;
    if (!entry.partner.text.empty() && entry.partner != from)
      throw Error(Errc::already_exists, "a VM '" + offer.vm.text + "' of node '" + entry.partner.text +
                                            "' is being handed over to node '" + config.node.text +
                                            "'; only its source can resolve the hand-over");
    if (entry.epoch >= offer.epoch) continue;
    Abort former{entry.vm, entry.epoch};
    co_await on_abort(std::move(former), entry.partner);
  }
  const Epoch highest = ledger->highest_epoch(offer.vm, offer.guest.guest.uuid);
  if (const Failure wrong = check_epoch(offer.vm, offer.epoch, highest); wrong.code) throw Error(wrong);
  if (highest >= offer.epoch)
    throw Error(Errc::ownership_conflict,
                who + " is offered under epoch " + std::to_string(offer.epoch.value) + "; epoch " +
                    std::to_string(highest.value) +
                    " was seen here, so this is a stale copy. To keep the copy, give it a new UUID");
  if ((co_await hypervisor.find(offer.vm)).state != GuestState::absent)
    throw Error(Errc::already_exists, who + " exists on node '" + config.node.text + "'");
  // Offered twice at once: the second to fail would take the first one's guest along.
  if (std::ranges::any_of(incoming, [&](const auto& one) { return one.first.vm == offer.vm; }))
    throw Error(Errc::already_exists, who + " is already migrating to node '" + config.node.text + "'");
  check_room();  // others may have been admitted while the hypervisor was asked
}

// Brings the guest to the point where only the source's word is missing.
Task<void> Agent::State::load(std::shared_ptr<Arrival> arrival, Offer offer, Entry& entry) {
  auto guest = co_await hypervisor.start_incoming(offer.vm, offer.guest, arrival->pipes);
  const NodeId source = arrival->session->peer().node;
  hde::KeptWindow window;
  Accept accepted;
  if (offer.version >= 4) accepted.agreed = guest->agreed();
  if (offer.window) {
    auto held = kept.take(source, offer.window->name, offer.vm, config.encoding.share_windows, platform.now());
    if (platform.maybe("migration.forget_window")) held.reset();
    if (held && held->window.last.value == offer.window->last_batch && !held->window.batches.empty()) {
      window = std::move(held->window);
      accepted.window_from = window.batches.front().id.value;
    }
  }
  // With less than the source counts on, what it refers to is asked for in full: that costs bytes, and nothing else.
  if (offer.guest.options.movement == Movement::pre_copy) {
    const Bytes delta_cache = budget(offer.vm, "delta_cache", offer.delta_cache);
    const Bytes match_window = budget(offer.vm, "match_window", offer.match_window);
    if (std::string warning = cache_warning(delta_cache, offer.delta_cache, offer.guest.guest.memory); !warning.empty())
      arrival->warnings.push_back(std::move(warning));
    arrival->receiver = std::make_shared<StreamReceiver>(platform, arrival->session, delta_cache, match_window, window);
    if (const auto disks = config.encoding.disk_lookups ? guest->readable_disks() : nullptr)
      scope.spawn(arrival->receiver->look_up_on(disks, offer.vm, offer.guest.guest.uuid));
  }
  // While a guest that failed to come is discarded, its source may call it off again: there is no scope to cancel then.
  const Coming key{offer.vm, offer.epoch, source};
  const auto leave = std::shared_ptr<void>(nullptr, [self = shared_from_this(), arrival, key](void*) {
    arrival->receiver.reset();
    arrival->all_here = false;
    arrival->guest = nullptr;
    if (const auto it = self->incoming.find(key); it != self->incoming.end()) it->second = [] {};
  });
  arrival->guest = guest.get();
  arrival->memory = offer.guest.guest.memory;
  // It is not told when they begin to follow.
  if (offer.guest.options.movement == Movement::post_copy) arrival->session->hold_on(in_between_patience);
  Message accept = accepted;
  co_await send(*arrival->session, std::move(accept));
  bool complete = false;
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& loading) -> Task<void> {
    if (arrival->called_off) co_return;
    incoming[key] = [&loading] { loading.cancel(); };
    loading.spawn(listen_while_loading(*this, arrival, key, loading));
    if (arrival->receiver) {
      loading.spawn(guest->watch());
      co_await arrival->receiver->run(*guest);
      arrival->all_here = true;
      if (const std::string why = arrival->receiver->lookup_failure(); !why.empty())
        arrival->warnings.push_back("disk lookups failed on node '" + config.node.text + "': " + why);
      keep_window(source, {offer.vm, offer.epoch}, arrival->receiver->kept_window());
    }
    co_await guest->finish();
    complete = true;
    loading.cancel();
  };
  co_await platform::in_scope(platform, std::move(body));
  incoming[key] = [] {};
  if (!complete) throw Error(Errc::cancelled, "the source aborted the migration");
  if (awaiting_order.contains(key)) refuse_in_maintenance(*this);
  entry.step = Step::prepared;
  entry.whole = offer.guest.options.movement != Movement::post_copy && guest->shares_no_disk();
  co_await ledger->record(entry);
  platform.record("migration.prepared", {{"vm", offer.vm.text}, {"epoch", offer.epoch.value}});
  if (const auto disks = guest->readable_disks())
    scope.spawn(indexes.discard_after_arrival(offer.guest.guest.uuid, disks));
}

// Whatever fails before `prepared` leaves the guest with the source: the incoming one is discarded, and the source
// told.
Task<void> Agent::State::take_in(std::shared_ptr<Arrival> arrival, Offer offer) {
  const auto self = shared_from_this();
  const auto session = arrival->session;
  const Coming key{offer.vm, offer.epoch, session->peer().node};
  Entry entry{offer.vm, offer.epoch, Role::destination, Step::intent, {}, key.from, offer.guest.guest.uuid};
  entry.by_cluster = offer.version >= version_by_cluster;
  std::exception_ptr failed, unwritten;
  bool admitted = false, begun = false;
  enter_phase(entry, "receive");
  try {
    check_edge_message(*this, session->peer(), offer);
    co_await admit(offer, key.from);
    incoming.emplace(key, [arrival] { arrival->called_off = true; });
    admitted = true;
    arrival->hooks = co_await hooks.begin(entry, offer.guest);
    offer.guest.is_prepared_by_hook = !config.hooks.prepare.empty();
    co_await ledger->record(entry);
    begun = true;
    co_await load(arrival, offer, entry);
  } catch (...) {
    failed = std::current_exception();
  }
  enter_phase(entry, {}, failed ? failure_of(failed).message() : "");
  if (failed && begun) {
    // Even when the agent ends, or its journal cannot be written: nothing half-loaded stays behind. The intent does
    // until then, so that a restart in between finds it, and does the same.
    co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
    try {
      Act act = [this, entry] { return clear_away(entry); };
      co_await at_once_or_later(entry.vm, "discard", std::move(act));
    } catch (const boost::system::system_error&) {
      unwritten = std::current_exception();
    }
    co_await asio::this_coro::reset_cancellation_state(asio::enable_terminal_cancellation());
  }
  if (admitted) incoming.erase(key);
  if (admitted) staged.erase(key);
  if (admitted) awaiting_order.erase(key);
  incoming_changed.notify_all();
  // A Refuse would say that it is recorded; without one the source asks until it is settled.
  if (unwritten) std::rethrow_exception(unwritten);
  if (!failed) {
    if (entry.by_cluster) look_after_orphan(offer.vm, offer.epoch, key.from, session);
    Message prepared = Prepared{offer.epoch};
    co_await send(*session, std::move(prepared));
    co_return;
  }
  const Failure failure = failure_of(failed);
  if (failure.code == asio::error::operation_aborted) std::rethrow_exception(failed);
  platform.record("migration.refused", {{"vm", offer.vm.text}, {"reason", failure.message()}});
  Message refuse = refusal(failure);
  // Also in a session that waits for its streams: on this side they may come after the offer.
  co_await send(*session, std::move(refuse));
}

Task<void> Agent::State::clear_away(Entry entry) {
  DWCP_ASSERT(entry.role == Role::destination && !is_settled(entry), entry.vm, entry.epoch, entry.role, entry.step);
  co_await discard(entry);
  entry.step = Step::aborted;
  co_await ledger->record(entry);
}

// The hypervisors bring what is missing; this side only lends them the session.
Task<void> Agent::State::take_rest(std::shared_ptr<Arrival> arrival, Offer offer) {
  const auto self = shared_from_this();
  const NodeId source = arrival->session->peer().node;
  const auto known = ledger->find_incoming(offer.vm, offer.epoch, source);
  if (!known || known->step != Step::serving) {
    Message refuse = refusal(Failure(Errc::refused, "node '" + config.node.text + "' did not receive VM '" +
                                                        offer.vm.text + "' from '" + source.text + "' under epoch " +
                                                        std::to_string(offer.epoch.value)));
    co_return co_await send(*arrival->session, std::move(refuse));
  }
  const auto guest = co_await hypervisor.start_incoming(offer.vm, offer.guest, arrival->pipes);
  arrival->all_here = true;  // how long it takes is the hypervisors' affair
  Accept accepted;
  accepted.agreed = guest->agreed();
  Message accept = std::move(accepted);
  co_await send(*arrival->session, std::move(accept));
  co_await guest->finish();
}

Task<Failure> Agent::State::let_run(Entry entry) {
  DWCP_ASSERT(entry.role == Role::destination && entry.step == Step::owned, entry.vm, entry.epoch, entry.role,
              entry.step);
  enter_phase(entry, "resume");
  Failure failure;
  try {
    co_await resume(entry);
    entry.step = Step::serving;
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
    failure = Failure(error.code(), error.detail());
    entry.step = Step::refused;
  }
  enter_phase(entry, {}, failure.detail);
  co_await ledger->record(entry);
  if (!failure.code) ++arrivals;
  if (!failure.code) platform.record("migration.owner", {{"vm", entry.vm.text}, {"epoch", entry.epoch.value}});
  if (!failure.code && config.arbiter && !entry.by_cluster) claim_later(entry);
  co_return failure;
}

Task<Message> Agent::State::on_commit(Commit commit, NodeId from) {
  const auto turn = co_await deciding.take(commit.vm);
  const auto known = ledger->find_incoming(commit.vm, commit.epoch, from);
  GuestInfo guest;
  if (known)
    guest = co_await look_at(*known);
  else
    guest = co_await hypervisor.find(commit.vm);
  const CommitAnswer answer = answer_commit(known, guest.state);
  if (answer == CommitAnswer::unknown && guest.state == GuestState::running && config.arbiter) {
    // The journal may come from a backup. The cluster still knows the verdict.
    const Move move{guest.uuid.empty() ? commit.vm.text : guest.uuid, commit.vm, commit.epoch, from, config.node};
    const auto verdict = co_await config.arbiter->settled(move, false);
    if (verdict == Verdict::handed_over) co_return Running{commit.epoch};
  }
  if (answer == CommitAnswer::unknown)
    co_return refusal(Failure(Errc::ownership_conflict, "a VM '" + commit.vm.text + "' is on node '" +
                                                            config.node.text + "', whose journal has no record that '" +
                                                            from.text + "' sent it under epoch " +
                                                            std::to_string(commit.epoch.value)));
  if (answer == CommitAnswer::refuse) {
    if (known && known->step != Step::refused) {
      Entry entry = *known;
      // What is left of it.
      if (entry.step == Step::prepared || entry.step == Step::asked) co_await discard(entry);
      entry.step = Step::refused;
      co_await ledger->record(entry);
    }
    co_return CannotRun{commit.epoch, "node '" + config.node.text + "' does not hold the guest" +
                                          std::string(known || !config.arbiter ? "" : hand_over_unknown)};
  }
  if (known->step != Step::serving) {
    Entry entry = *known;
    if (entry.step == Step::prepared || entry.step == Step::asked) {
      entry.step = Step::owned;
      co_await ledger->record(entry);
    }
    if (const Failure failure = co_await let_run(entry); failure.code)
      co_return CannotRun{commit.epoch, failure.message()};
  }
  if (platform.maybe("migration.word_late")) co_await platform::sleep_for(platform, rare_delay);
  co_return Running{commit.epoch};
}

// Whoever speaks ends its own hand-over: one of the same name and number that another node began goes on.
Task<Message> Agent::State::on_abort(Abort abort, NodeId from) {
  const auto turn = co_await deciding.take(abort.vm);
  const Coming key{abort.vm, abort.epoch, from};
  if (const auto unfinished = incoming.find(key); unfinished != incoming.end()) unfinished->second();
  while (incoming.contains(key)) co_await incoming_changed.wait();

  const auto known = ledger->find_incoming(abort.vm, abort.epoch, from);
  if (known && (known->step == Step::owned || known->step == Step::serving))
    co_return refusal(Failure(Errc::ownership_conflict, "VM '" + abort.vm.text + "' was handed over to node '" +
                                                            config.node.text + "' under epoch " +
                                                            std::to_string(abort.epoch.value)));
  if (known && !is_settled(*known)) co_await clear_away(*known);
  co_return Aborted{abort.epoch};
}

}  // namespace dwcp::migration
