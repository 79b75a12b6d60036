#include "scenarios/runner/sim_host.hpp"

namespace dwcp::scenarios {

SimHost::SimHost(sim::World& world, sim::Machine& machine, const std::string& name, Experiment& experiment,
                 MigrationTracker& tracker)
    : world_(world), machine_(machine), name_(name), experiment_(experiment), tracker_(tracker) {}

void SimHost::place(model::Catalogue catalogue, model::HostOptions options) {
  guests_ = std::make_unique<model::GuestHost>(std::move(catalogue), options, [this] { return world_.now(); });
  guests_->observe([this](const VmId& vm, migration::GuestState state) {
    constexpr std::string_view states[] = {"absent", "running", "paused"};
    world_.record("guest.changed",
                  {{"host", name_}, {"vm", vm.text}, {"state", std::string(states[static_cast<int>(state)])}});
    experiment_.guest_changed({world_.now().time_since_epoch(), name_, vm.text, state});
  });
  guests_->observe_commands([this](const VmId& vm, model::GuestCommand command) {
    OperatorState& expected = experiment_.operator_state();
    switch (command) {
      case model::GuestCommand::start:
        // A failover of a modelled guest starts from its original definition.
        if (experiment_.protected_vms().contains(vm.text) || experiment_.replication().follows(vm.text))
          expected.forget_edits(vm.text);
        return expected.started(vm.text);
      case model::GuestCommand::suspend:
        experiment_.owners().shut_down(vm.text);
        return expected.suspended(vm.text);
      case model::GuestCommand::resume:
        return expected.resumed(vm.text);
      case model::GuestCommand::edit:
        return expected.edited(vm.text);
    }
  });
}

void SimHost::install(Provisioning& provisioning, const GuestIds& ids, const CommonKnowledge& knowledge) {
  const auto on_migration = [this](MigrationUpdate update) {
    tracker_.update(name_, world_.now().time_since_epoch(), std::move(update));
  };
  const HostAgent::Context context{name_, provisioning, *guests_, ids, knowledge, on_migration};
  program_ = &world_.add_program(machine_, name_ + "/agent",
                                 [this, context](platform::Platform& platform) { return live(platform, context); });
}

void SimHost::enable(std::optional<JoinTicket> ticket) {
  enabled_ = true;
  ticket_ = std::move(ticket);
  if (machine_.powered() && !alive()) program_->start();
}

void SimHost::disable() {
  enabled_ = false;
  terminate();
}

Task<void> SimHost::live(platform::Platform& platform, HostAgent::Context context) {
  const auto frame = experiment_.leaks().frame();
  agent_ = std::make_unique<HostAgent>(platform, std::move(context));
  std::exception_ptr failure;
  try {
    co_await agent_->run(ticket_);
  } catch (...) {
    failure = std::current_exception();
  }
  ready_ = false;
  world_.at(world_.now(), [this, life = program_->lives()] {
    if (program_->lives() == life) kill();  // the process exits
  });
  if (failure) std::rethrow_exception(failure);
}

Duration SimHost::cpu_time() const {
  return program_->alive() ? dynamic_cast<sim::Compute&>(program_->process().compute()).busy() : Duration(0);
}

void SimHost::heard(const platform::Record& record) {
  if (record.name == "agent.ready") ready_ = true;
}

void SimHost::call(Call call, OnReply then) {
  calls_[++last_call_] = std::move(then);
  program_->spawn([this, number = last_call_, call = std::move(call)](platform::Platform&) -> Task<void> {
    const auto frame = experiment_.leaks().frame();
    Reply reply = co_await agent_->execute(call);
    answer(number, std::move(reply));
  });
}

// The caller continues outside of the agent's coroutine.
void SimHost::answer(std::uint64_t number, Reply reply) {
  world_.at(world_.now(),
            [then = std::move(calls_.extract(number).mapped()), reply = std::move(reply)] { then(reply); });
}

void SimHost::ended() {
  agent_.reset();
  ready_ = false;
  guests_->agent_died();
  tracker_.agent_stopped(name_);
  while (!calls_.empty()) answer(calls_.begin()->first, {});
}

void SimHost::terminate() {
  ready_ = false;
  if (!agent_) return kill();
  asio::post(program_->process().control(), [this] { agent_->terminate(); });
}

void SimHost::kill() {
  if (!program_) return;
  program_->kill();
  ended();
}

void SimHost::crash() {
  world_.crash(machine_);
  guests_->lose_unflushed();
  ended();
}

void SimHost::stop_guests() {
  for (const VmId& vm : guests_->guests())
    if (guests_->is_running(vm) && !experiment_.protected_vms().contains(vm.text) &&
        !experiment_.replication().follows(vm.text))
      ran_.push_back(vm);
  guests_->begin_shutdown();
}

// The guests first: an agent that ends lets those run on that it was about to move.
void SimHost::lose_power() {
  stop_guests();
  guests_->power_off();
  crash();
}

void SimHost::revive() {
  if (!machine_.powered()) world_.boot(machine_);
  for (const VmId& vm : std::exchange(ran_, {}))
    if (guests_->state(vm) == migration::GuestState::absent) guests_->boot(vm);
  if (enabled_ && !program_->alive()) program_->start();
}

}  // namespace dwcp::scenarios
