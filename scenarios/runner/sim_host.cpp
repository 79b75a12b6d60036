#include "scenarios/runner/sim_host.hpp"

#include "engine/platform/scope.hpp"
#include "scenarios/runner/sample.hpp"

namespace dwcp::scenarios {

SimHost::SimHost(sim::World& world, sim::Machine& machine, const std::string& name, Experiment& experiment)
    : world_(world), machine_(machine), name_(name), experiment_(experiment) {}

void SimHost::place(model::Catalogue catalogue, model::HostOptions options) {
  guests_ = std::make_unique<model::GuestHost>(std::move(catalogue), options, [this] { return world_.now(); });
  guests_->observe([this](const VmId& vm, migration::GuestState state) {
    constexpr std::string_view states[] = {"absent", "running", "paused"};
    world_.record("guest.changed",
                  {{"host", name_}, {"vm", vm.text}, {"state", std::string(states[static_cast<int>(state)])}});
    experiment_.guest_changed({world_.now().time_since_epoch(), name_, vm.text, state});
  });
}

void SimHost::start(migration::AgentConfig config) {
  config_ = std::move(config);
  program_ = &world_.start(machine_, name_ + "/agent", [this](platform::Platform& platform) { return live(platform); });
}

// One life of the agent. When it is killed, its frame is destroyed with everything in it.
Task<void> SimHost::live(platform::Platform& platform) {
  const auto frame = experiment_.leaks().frame();
  const auto hypervisor = guests_->attach(platform);
  migration::AgentConfig config = config_;
  const auto registry = take_part_ ? take_part_(platform, *hypervisor) : nullptr;
  if (registry) registry->serve(config);
  migration::Agent agent(platform, *hypervisor, config);
  const auto leave = std::shared_ptr<void>(nullptr, [this](void*) { ended(); });
  Foreteller foreteller(platform, agent, *guests_, common_, machine_.options().weight);
  agent_ = &agent;
  foreteller_ = &foreteller;
  registry_ = registry.get();
  agent.on_progress([this](const migration::Progress& progress) {
    foreteller_->goes_on(progress);
    for (std::size_t i = 0; i < experiment_.attempts().size(); ++i) {
      const Attempt& attempt = experiment_.attempts()[i];
      if (attempt.under_way && attempt.from == name_ && experiment_.name_of_guest(attempt) == progress.vm)
        experiment_.progress(i, world_.now().time_since_epoch(), whole(progress, machine_.options().weight));
    }
  });
  if (!registry) co_return co_await agent.run();
  registry->serve(agent);
  std::function<Task<void>(platform::Scope&)> both = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(registry->run());
    co_await agent.run();
  };
  co_await platform::in_scope(platform, std::move(both));
}

void SimHost::confirm_loss(const std::string& host) {
  if (!registry_) return;
  program_->spawn([this, host](platform::Platform&) { return registry_->bury(NodeId(host)); });
}

void SimHost::ended() {
  agent_ = nullptr;
  foreteller_ = nullptr;
  registry_ = nullptr;
  ready_ = false;
}

void SimHost::heard(const platform::Record& record) {
  if (record.name == "agent.ready") ready_ = true;
}

void SimHost::migrate(std::size_t attempt, migration::Request request) {
  // When the process is killed, nothing is run but this; held here, because a kill may come before the task has begun.
  const auto leave = std::shared_ptr<void>(nullptr, [this, attempt](void*) {
    if (!experiment_.attempts()[attempt].over) experiment_.give_up(attempt, "the agent of " + name_ + " ended");
  });
  program_->spawn([this, attempt, leave, request = std::move(request)](platform::Platform& platform) {
    return migrate_in(platform, attempt, request);
  });
}

Task<void> SimHost::migrate_in(platform::Platform& platform, std::size_t attempt, migration::Request request) {
  const auto frame = experiment_.leaks().frame();
  foreteller_->begins(experiment_.attempts()[attempt].event->vm, request);
  const VmId vm = request.vm;
  try {
    migration::Report report = co_await agent_->migrate(std::move(request));
    auto foretold = foreteller_->ended(report);
    experiment_.report(attempt, platform.now().time_since_epoch(), whole(std::move(report), machine_.options().weight),
                       std::move(foretold));
  } catch (const Error& error) {
    foreteller_->forget(vm);
    experiment_.give_up(attempt, Failure(error.code(), error.detail()).message());
  }
}

void SimHost::try_path(const std::string& to, std::vector<platform::Endpoint> at) {
  if (!ready())
    return world_.record("path.not_tried", {{"peer", to}, {"reason", "the agent of " + name_ + " is not there"}});
  program_->spawn(
      [this, to, at = std::move(at)](platform::Platform&) { return foreteller_->try_path(NodeId(to), at); });
}

void SimHost::kill() {
  program_->kill();
  ended();
  guests_->agent_died();
}

void SimHost::crash() {
  world_.crash(machine_);
  ended();
  guests_->agent_died();
}

// The guests first: an agent that ends lets those run on that it was about to move.
void SimHost::lose_power() {
  for (const VmId& vm : guests_->guests())
    if (guests_->is_running(vm)) ran_.push_back(vm);
  guests_->power_off();
  crash();
}

void SimHost::revive() {
  if (!machine_.powered()) world_.boot(machine_);
  for (const VmId& vm : std::exchange(ran_, {})) guests_->boot(vm);
  if (!program_->alive()) program_->start();
}

}  // namespace dwcp::scenarios
