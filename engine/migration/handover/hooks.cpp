#include "engine/migration/handover/hooks.hpp"

#include "engine/base/backoff.hpp"
#include "engine/base/checksum.hpp"
#include "engine/migration/agent_state.hpp"
#include "engine/platform/state_file.hpp"

namespace dwcp::migration {
namespace {

// A file per guest: the ledger's entry and the guest's definition, each as text.
constexpr const char* hook_directory = "pending-hooks";
constexpr std::uint8_t hook_file_version = 1;

constexpr unsigned hook_attempts_max = 10;
constexpr Duration hook_retry_first = std::chrono::seconds(1), hook_retry_longest = std::chrono::minutes(1);
constexpr Duration hook_wait_margin = std::chrono::seconds(3);

std::string hook_file_of(const VmId& vm) {
  return std::string(hook_directory) + "/" + std::to_string(hash64(as_bytes(vm.text)));
}

// Whether the guest's copy on this host has been resumed or discarded for good.
bool is_locally_final(Step step) {
  return step == Step::aborted || step == Step::rejected || step == Step::refused || step == Step::taken_back ||
         step == Step::done || step == Step::serving;
}

}  // namespace

Task<void> Hooks::recover() {
  agent_.ledger->observe([this] { changed_.notify_all(); });
  platform::Storage& storage = agent_.platform.storage();
  const std::vector<std::string> files = co_await storage.list(hook_directory);
  for (const std::string& file : files) {
    if (file.contains('.')) continue;  // an unfinished write, before any hook has run
    const std::string name = std::string(hook_directory) + "/" + file;
    try {
      const std::optional<ByteVector> bytes = co_await platform::read_state_file(storage, name, hook_file_version);
      if (!bytes) continue;
      FieldReader in(*bytes);
      Entry entry = decode_entry(as_bytes(in.get_text())).value();
      if (name == hook_file_of(entry.vm)) follow(std::move(entry), std::string(in.get_text()));
    } catch (const Error& error) {
      agent_.platform.record("migration.hook_failed", {{"reason", error.detail()}});
    }
  }
}

TimePoint Hooks::deadline() const { return agent_.platform.now() + agent_.config.hooks.timeout + hook_wait_margin; }

Task<void> Hooks::finish_previous(VmId vm) {
  const auto found = pending_.find(vm);
  if (found == pending_.end()) co_return;
  found->second->is_superseded = true;
  changed_.notify_all();
  const TimePoint until = deadline();
  while (pending_.contains(vm) && agent_.platform.now() < until) co_await changed_.wait_until(until);
  if (!pending_.contains(vm)) co_return;
  pending_.at(vm)->is_superseded = false;
  throw Error(ErrorKind::busy, "the hooks of the previous migration of VM '" + vm.text + "' have not ended on node '" +
                                   agent_.config.node.text + "'; try again");
}

Task<Hooks::Handle> Hooks::begin(Entry entry, GuestOffer offer) {
  if (agent_.config.hooks.empty()) co_return nullptr;
  co_await finish_previous(entry.vm);
  const Handle pending = follow(entry, agent_.hypervisor.definition_in(offer));
  ByteVector bytes = FieldWriter().put_text(as_text(encode(entry))).put_text(pending->definition).take();
  const std::string file = hook_file_of(entry.vm);
  co_await platform::write_state_file(agent_.platform.storage(), file, hook_file_version, std::move(bytes));
  if (entry.role == Role::source) co_return pending;
  const Event prepare{"prepare", &agent_.config.hooks.prepare};
  const std::string failure = co_await run(prepare, pending);
  if (!failure.empty()) throw Error(Errc::refused, failure);
  co_return pending;
}

Task<std::string> Hooks::warning_of(Handle pending) {
  if (!pending) co_return std::string();
  const TimePoint until = deadline();
  while (pending->attempts == 0 && !agent_.scope.cancelled() && agent_.platform.now() < until)
    co_await changed_.wait_until(until);
  if (pending->attempts == 0) co_return "the hooks on node '" + agent_.config.node.text + "' have not ended yet";
  std::string warning = pending->failure;
  if (!warning.empty()) warning += "; it is being retried, so check that agent's log";
  co_return warning;
}

std::shared_ptr<Hooks::Pending> Hooks::follow(Entry entry, std::string definition) {
  auto pending = std::make_shared<Pending>(Pending{std::move(entry), std::move(definition)});
  if (!pending_.emplace(pending->entry.vm, pending).second)
    throw Error(ErrorKind::busy, "another migration of VM '" + pending->entry.vm.text + "' has just begun");
  agent_.scope.spawn(close(pending));
  return pending;
}

// The ledger forgets an incoming migration that was aborted.
Step Hooks::step_of(const Entry& entry) const {
  const std::optional<Entry> known = entry.role == Role::source
                                         ? agent_.ledger->find_outgoing(entry.vm, entry.epoch)
                                         : agent_.ledger->find_incoming(entry.vm, entry.epoch, entry.partner);
  return known ? known->step : Step::aborted;
}

// The state is read before each attempt, so that a late hook never attracts the traffic of a guest that has left.
Task<Hooks::Event> Hooks::closing_event(Entry entry) {
  bool is_active = false;
  Agent::State::Act look = [&]() -> Task<void> {
    const GuestInfo guest = co_await agent_.look_at(entry);
    is_active = guest.state != GuestState::absent;
  };
  co_await agent_.until_done(entry.vm, "hooks", std::move(look));
  const HookConfig& hooks = agent_.config.hooks;
  const Event resume{"resume", &hooks.resume}, release{"release", &hooks.release};
  const Event rollback{"rollback", &hooks.rollback};
  if (entry.role == Role::source) co_return is_active ? rollback : release;
  if (is_active) co_return resume;
  co_return step_of(entry) == Step::serving ? release : rollback;
}

Task<void> Hooks::close(std::shared_ptr<Pending> pending) {
  const auto owner = agent_.shared_from_this();
  platform::Platform& platform = agent_.platform;
  const VmId vm = pending->entry.vm;
  const Agent::State::Coming arrival{vm, pending->entry.epoch, pending->entry.partner};
  while (agent_.incoming.contains(arrival)) co_await agent_.incoming_changed.wait();
  while (!is_locally_final(step_of(pending->entry))) co_await changed_.wait();
  try {
    Backoff backoff(hook_retry_first, hook_retry_longest);
    do {
      const Event event = co_await closing_event(pending->entry);
      pending->failure = co_await run(event, pending);
      ++pending->attempts;
      changed_.notify_all();
      if (pending->failure.empty() || pending->attempts == hook_attempts_max) break;
      const TimePoint retry_at = platform.now() + backoff.pause();
      while (!pending->is_superseded && platform.now() < retry_at) co_await changed_.wait_until(retry_at);
      backoff.grow();
    } while (!pending->is_superseded);
    const std::string file = hook_file_of(vm);
    if (pending->failure.empty()) co_await platform.storage().remove(file);
  } catch (const Error& error) {
    pending->failure = error.detail();
  }
  // Its file stays, so the next start of the agent tries again.
  if (!pending->failure.empty())
    platform.record("migration.hook_abandoned", {{"vm", vm.text}, {"reason", pending->failure}});
  pending_.erase(vm);
  changed_.notify_all();
}

Task<std::string> Hooks::run(Event event, Handle pending) {
  const Entry& entry = pending->entry;
  const AgentConfig& config = agent_.config;
  const bool is_source = entry.role == Role::source;
  const HookConfig::Variables variables{{"DWCP_EVENT", "migration-" + event.name},
                                        {"DWCP_ROLE", is_source ? "source" : "destination"},
                                        {"DWCP_VM", entry.vm.text},
                                        {"DWCP_UUID", entry.uuid},
                                        {"DWCP_HOST", config.node.text},
                                        {"DWCP_SITE", config.hooks.site},
                                        {"DWCP_FROM", is_source ? config.node.text : entry.partner.text},
                                        {"DWCP_TO", is_source ? entry.partner.text : config.node.text},
                                        {"DWCP_DEFINITION", pending->definition}};
  const TimePoint began = agent_.platform.now();
  Duration used{0};
  std::string failure;
  try {
    for (const HookConfig::Program& program : *event.programs) {
      const Duration left = std::max(config.hooks.timeout - used, Duration(0));
      co_await program(variables, left);
      used = agent_.platform.now() - began;
    }
    if (!event.programs->empty())
      agent_.platform.record("migration.hook", {{"vm", entry.vm.text}, {"hook", event.name}, {"took_ns", used}});
  } catch (const Error& error) {
    failure = "the " + event.name + " hook failed on node '" + config.node.text + "': " + error.detail();
    agent_.platform.record("migration.hook_failed", {{"vm", entry.vm.text}, {"reason", failure}});
  }
  co_return failure;
}

}  // namespace dwcp::migration
