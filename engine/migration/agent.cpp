#include "engine/migration/agent.hpp"

#include "engine/migration/agent_state.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/memory_budget.hpp"

namespace dwcp::migration {

Task<Message> receive(amst::Session& session) {
  const ByteVector bytes = co_await session.receive_message();
  auto message = decode(bytes);
  if (!message) throw Error(message.error());
  co_return std::move(*message);
}

Task<void> send(amst::Session& session, Message message) { return session.send_message(encode(message)); }

std::string_view name_of(Movement movement) {
  switch (movement) {
    case Movement::post_copy:
      return "post-copy";
    case Movement::carried:
      return "carried";
    case Movement::pre_copy:
      break;
  }
  return "pre-copy";
}

Agent::Agent(platform::Platform& platform, Hypervisor& hypervisor, AgentConfig config)
    : state_(std::make_shared<State>(platform, hypervisor, std::move(config))) {}

// Its tasks share the state: without this they would keep each other alive.
Agent::~Agent() { state_->scope.cancel(); }

Task<void> Agent::run() {
  const auto state = state_;
  state->ledger = co_await Ledger::open(state->platform);
  if (!state->config.listen.empty())
    state->acceptor.emplace(state->platform, state->config.listen, state->self(), state->config.session,
                            state->take_http);
  co_await state->recover();
  if (!state->config.hooks.empty()) co_await state->hooks.recover();
  state->ready = true;
  state->platform.record("agent.ready", {{"node", state->config.node.text}});
  std::exception_ptr ended;
  try {
    co_await state->accept_sessions();
  } catch (...) {
    ended = std::current_exception();
  }
  // What came in and was not promised is given back, and its sources are told.
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  state->ready = false;
  state->scope.cancel();
  try {
    co_await state->scope.join();
  } catch (...) {
    // what ended the agent is the one that is told
  }
  co_await asio::this_coro::reset_cancellation_state(asio::enable_terminal_cancellation());
  if (ended) std::rethrow_exception(ended);
}

Task<Report> Agent::migrate(Request request) {
  const auto state = state_;
  if (!state->ledger) throw Error(Errc::internal, "migrate() before run() has opened the ledger");
  if (request.destination.empty())
    throw Error(Errc::bad_value, "no destination endpoint was given for VM '" + request.vm.text + "'");
  if (state->outgoing.contains(request.vm))
    throw Error(ErrorKind::busy, "VM '" + request.vm.text + "' is already being migrated");
  for (const Entry& entry : state->ledger->unsettled())
    if (entry.vm == request.vm && entry.step == Step::asking)
      throw Error(Errc::ownership_conflict,
                  "the owner of VM '" + request.vm.text + "' after its migration under epoch " +
                      std::to_string(entry.epoch.value) + " has not yet been committed by a majority of the cluster");
    else if (entry.vm == request.vm && entry.step == Step::committed)
      throw Error(Errc::ownership_conflict, "VM '" + request.vm.text + "' was handed over under epoch " +
                                                std::to_string(entry.epoch.value) +
                                                "; the destination has not confirmed it yet");
  state->outgoing[request.vm] = [] { return false; };
  GuestInfo guest;
  try {
    guest = co_await state->hypervisor.find(request.vm);
  } catch (...) {
    state->outgoing.erase(request.vm);
    throw;
  }
  // A guest that a hand-over has paused is not this host's to give away.
  const bool in_hand_over =
      state->deferred.contains(request.vm) || std::ranges::any_of(state->ledger->latest(), [&](const Entry& entry) {
        return entry.vm == request.vm && entry.role == Role::destination &&
               (!is_settled(entry) || entry.step == Step::owned);
      });
  const bool allowed = guest.state == GuestState::paused ? request.paused : request.offline && !guest.uuid.empty();
  if (guest.state != GuestState::running && request.movement == Movement::post_copy)
    request.movement = Movement::pre_copy;
  if (guest.state != GuestState::running && (in_hand_over || !allowed)) {
    state->outgoing.erase(request.vm);
    throw Error(Errc::not_found,
                "VM '" + request.vm.text + "' is not running on node '" + state->config.node.text + "'");
  }
  request.paused = guest.state == GuestState::paused;
  request.offline = guest.state == GuestState::absent;
  co_return co_await move_out(state, std::move(request));
}

Bytes Agent::State::budget(const VmId& vm, std::string_view of, Bytes wanted) {
  const Bytes available = platform.memory_available(), granted = platform::budget_within(wanted, available);
  if (granted < wanted)
    platform.record("migration.memory_short", {{"vm", vm.text},
                                               {"budget", std::string(of)},
                                               {"wanted_bytes", wanted},
                                               {"granted_bytes", granted},
                                               {"available_bytes", available}});
  return granted;
}

std::string Agent::State::cache_warning(Bytes granted, Bytes wanted, Bytes guest_memory) const {
  if (granted >= std::min(wanted, guest_memory)) return {};
  return "node '" + config.node.text + "' is short of memory, so its delta cache has " + to_string(granted) +
         " instead of " + to_string(wanted);
}

void Agent::State::keep_window(const NodeId& peer, const WindowName& name, hde::KeptWindow window) {
  if (!platform::may_grow(Bytes(0), platform.memory_available())) return;
  kept.keep(peer, name, std::move(window), platform.now());
  if (kept.held() > Bytes(0)) scope.spawn(forget_windows_later());
}

Task<void> Agent::State::forget_windows_later() {
  const auto self = shared_from_this();
  co_await platform::sleep_for(platform, config.encoding.keep_window);
  kept.forget_old(platform.now());
}

// Ends only by cancellation, or when a task of the agent failed in a way that it must not live on with (its journal).
Task<void> Agent::State::accept_sessions() {
  const auto self = shared_from_this();
  while (!acceptor && !fatal) co_await task_failed.wait();
  while (!fatal) {
    try {
      auto session = co_await acceptor->accept();
      scope.spawn(take_session ? sort(std::move(session)) : serve(std::move(session), {}));
    } catch (const Error& error) {
      if (!fatal) throw;
    }
  }
  std::rethrow_exception(fatal);
}

void Agent::State::on_task_failure(std::exception_ptr thrown) {
  fatal = thrown;
  if (acceptor) acceptor->close();
  task_failed.notify_all();
}

bool Agent::cancel(const VmId& vm) {
  const auto it = state_->outgoing.find(vm);
  return it != state_->outgoing.end() && it->second();
}

void Agent::tune(const VmId& vm, const Tuning& tuning) {
  const auto tuner = state_->tuners.find(vm);
  if (tuner == state_->tuners.end())
    throw Error(ErrorKind::busy, "the migration of VM '" + vm.text + "' has not started yet; try again");
  tuner->second(tuning);
}

std::vector<VmId> Agent::incoming() const {
  std::vector<VmId> vms;
  for (const auto& [key, cancel] : state_->incoming) vms.push_back(key.vm);
  return vms;
}

std::uint64_t Agent::arrivals() const { return state_->arrivals; }

std::vector<HandOver> Agent::unsettled() const {
  std::vector<HandOver> all;
  if (!state_->ledger) return all;
  for (const Entry& entry : state_->ledger->unsettled()) {
    const bool decided = entry.step != Step::intent && entry.step != Step::aborted;
    const auto asked = state_->cluster_asked.find({entry.vm, entry.epoch});
    const Duration awaited =
        asked == state_->cluster_asked.end() ? Duration(0) : state_->platform.now() - asked->second;
    all.push_back({entry.vm, entry.epoch, entry.role == Role::source, decided, entry.peer, awaited});
    if (entry.role == Role::destination && state_->awaiting_order.contains({entry.vm, entry.epoch, entry.partner}))
      all.back().staged_by = entry.partner;
  }
  return all;
}

const mode::Paths& Agent::paths() const { return state_->paths; }

bool Agent::ready() const { return state_->ready; }

void Agent::on_http(amst::TakeHttp callback) { state_->take_http = std::move(callback); }

void Agent::on_session(std::function<void(std::shared_ptr<amst::Session>, ByteVector)> callback) {
  state_->take_session = std::move(callback);
}

void Agent::on_progress(std::function<void(const Progress&)> callback) { state_->on_progress = std::move(callback); }

void Agent::on_phase(std::function<void(const PhaseChange&)> callback) { state_->on_phase = std::move(callback); }

void Agent::State::enter_phase(const Entry& entry, std::string_view phase, std::string failure,
                               std::optional<TimePoint> at) const {
  if (!on_phase) return;
  const NodeId source = entry.role == Role::destination ? entry.partner : NodeId();
  on_phase({entry.vm, entry.epoch, source, phase, at.value_or(platform.now()), std::move(failure)});
}

}  // namespace dwcp::migration
