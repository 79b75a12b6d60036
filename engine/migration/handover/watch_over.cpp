#include "engine/migration/handover/watch_over.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration watch_every = std::chrono::seconds(1);
constexpr Duration migration_goes_first = std::chrono::seconds(5);  // it knows better what to do, when it notices

}  // namespace

Task<void> watch_over(std::shared_ptr<Agent::State> agent, Entry entry, std::shared_ptr<Watched> migration) {
  platform::Platform& platform = agent->platform;
  std::optional<TimePoint> still_since;
  bool told = false;
  while (!migration->over) {
    co_await platform::sleep_for(platform, watch_every);
    GuestState state = GuestState::absent;
    try {
      state = (co_await agent->look_at(entry)).state;
    } catch (const Error&) {
      continue;  // a hypervisor that says nothing shows nothing
    }
    if (state != GuestState::paused || migration->held) {
      still_since.reset();
      continue;
    }
    if (!still_since) still_since = platform.now();
    const Duration still = platform.now() - *still_since;
    if (migration->over || told || still < migration->may_stand + migration_goes_first) continue;
    const auto known = agent->ledger->find_outgoing(entry.vm, entry.epoch);
    const bool given_away =
        known && (known->step == Step::committed || known->step == Step::done || known->step == Step::asking);
    if (given_away || migration->pages_follow) {
      platform.record("migration.stands_still", {{"vm", entry.vm.text}, {"for_ns", still}, {"decided", given_away}});
      told = true;
      continue;
    }
    Entry aborted = known.value_or(entry);
    aborted.step = Step::aborted;
    try {
      co_await agent->ledger->record(aborted);
    } catch (const Error& error) {
      if (error.code() != Errc::ownership_conflict) throw;
      continue;  // it was decided at this very moment
    }
    platform.record("migration.rescued", {{"vm", entry.vm.text}, {"stood_ns", still}});
    migration->rescued.emplace(Errc::timed_out, "the migration stalled with the guest paused for " + to_string(still) +
                                                    "; the guest was resumed on the source");
    if (migration->on_rescue) migration->on_rescue();
    Agent::State::Act act = [agent, entry] { return agent->resume(entry); };
    co_await agent->at_once_or_later(entry.vm, "resume", std::move(act));
    co_return;
  }
}

}  // namespace dwcp::migration
