// Runs the operator's hooks. Each attempt that begins on a host ends there with one closing event, also after a crash
// of the agent. The ledger says when that event is due, and the guest's present state says which one it is.
#pragma once

#include "engine/migration/agent.hpp"
#include "engine/migration/handover/ledger.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::migration {

class Hooks {
 public:
  // A closing event that this host owes.
  struct Pending {
    Entry entry;
    std::string definition;
    unsigned attempts = 0;
    std::string failure = {};    // of the last attempt
    bool is_superseded = false;  // another migration of the guest waits, so a failure is not retried
  };
  using Handle = std::shared_ptr<const Pending>;  // null: this host has no hooks

  Hooks(Agent::State& agent, platform::Platform& platform) : agent_(agent), changed_(platform, platform.control()) {}

  // After the ledger has been opened: takes up the events that an earlier process left.
  Task<void> recover();
  // On the source after the intent is recorded. On the destination before that, because recovery from an intent
  // discards the guest; there it runs the `prepare` hooks, and throws Error(refused) if one fails. Throws Error(busy)
  // if the guest's previous event does not end in time.
  Task<Handle> begin(Entry entry, GuestOffer offer);
  // Waits a bounded time for the first attempt of the closing event. Returns a warning, or nothing after a success.
  Task<std::string> warning_of(Handle pending);

 private:
  struct Event {
    std::string name;
    const std::vector<HookConfig::Program>* programs;
  };

  Task<void> finish_previous(VmId vm);
  std::shared_ptr<Pending> follow(Entry entry, std::string definition);
  Task<void> close(std::shared_ptr<Pending> pending);
  Task<Event> closing_event(Entry entry);
  // Returns the failure; empty: none.
  Task<std::string> run(Event event, Handle pending);
  Step step_of(const Entry& entry) const;
  TimePoint deadline() const;

  Agent::State& agent_;
  platform::Event changed_;
  std::map<VmId, std::shared_ptr<Pending>> pending_;
};

}  // namespace dwcp::migration
