// Properties of the failover decision, over random inputs.
#include <gmock/gmock.h>

#include "engine/base/random.hpp"
#include "engine/node/ha/reconcile.hpp"

namespace dwcp::node {
namespace {

GuestFacts random_facts(Random& random) {
  GuestFacts facts{NodeId("b"), NodeId(random.chance(0.6) ? "b" : "c")};
  for (bool* flag : {&facts.is_protected, &facts.wanted, &facts.newly_owned, &facts.migrated_in, &facts.can_fence,
                     &facts.local.defined})
    *flag = random.chance(0.6);
  for (bool* flag : {&facts.owner_dead, &facts.source_may_undo, &facts.given_back, &facts.abandoned,
                     &facts.in_hand_over, &facts.migrating, &facts.host_shutting_down, &facts.byzantine})
    *flag = random.chance(0.15);
  facts.local.state = static_cast<migration::GuestState>(random.below(3));
  facts.local.cause = static_cast<migration::StopCause>(random.below(6));
  facts.local.quarantined = facts.local.state == migration::GuestState::paused && random.chance(0.5);
  facts.local.awaits_hand_over = facts.local.state == migration::GuestState::paused && random.chance(0.3);
  facts.crashes.restarts = static_cast<unsigned>(random.below(7));
  facts.now += std::chrono::seconds(random.below(900));
  facts.unchanged_for = std::chrono::seconds(random.below(120));
  Evidence evidence{.owner_answered = random.chance(0.5), .absent_everywhere = random.chance(0.5)};
  if (random.chance(0.4)) evidence.copies.push_back({NodeId("c"), random.chance(0.7)});
  if (random.chance(0.4)) evidence.silent.emplace_back("d");
  if (random.chance(0.8)) facts.evidence = evidence;
  return facts;
}

TEST(Reconcile, EveryActionHasItsEvidence) {
  using Kind = GuestAction::Kind;
  Random random(1, "reconcile");
  std::set<Kind> seen;
  for (int i = 0; i < 100'000; ++i) {
    const GuestFacts facts = random_facts(random);
    const Kind kind = reconcile(facts).kind;
    const Evidence evidence = facts.evidence.value_or(Evidence());
    const bool owns = facts.owner == facts.self, only_copy = facts.evidence && evidence.copies.empty();
    const auto cause = facts.local.cause;
    seen.insert(kind);
    if (kind == Kind::start) {
      ASSERT_TRUE(only_copy && owns && facts.is_protected && !facts.owner_dead && !facts.given_back && !facts.migrating)
          << i;
      ASSERT_TRUE(!facts.can_fence || evidence.silent.empty() || cause == migration::StopCause::crashed) << i;
      ASSERT_TRUE(facts.newly_owned || facts.local.quarantined ||
                  (cause != migration::StopCause::shut_down && cause != migration::StopCause::departed))
          << i;
    }
    ASSERT_TRUE(kind != Kind::adopt ||
                (only_copy && !facts.local.quarantined && (facts.owner_dead || evidence.owner_answered)))
        << i;
    const bool runs_twice =
        facts.local.state == migration::GuestState::running && !evidence.copies.empty() && evidence.copies[0].running;
    ASSERT_EQ(kind == Kind::quarantine, runs_twice && !owns && !facts.in_hand_over) << i;
  }
  EXPECT_EQ(seen.size(), static_cast<std::size_t>(Kind::cede) + 1);
}

}  // namespace
}  // namespace dwcp::node
