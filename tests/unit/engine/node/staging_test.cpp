// The stored requests of staged migrations, and the order in which a staged plan switches over.
#include <gtest/gtest.h>

#include "engine/node/messages/control_request.hpp"
#include "engine/node/plans/plan_book.hpp"
#include "engine/node/plans/plan_staging.hpp"
#include "engine/node/staging/stored_orders.hpp"
#include "engine/node/staging/time_of_day.hpp"
#include "engine/node/view/replications.hpp"

namespace dwcp::node {
namespace {

using namespace std::chrono_literals;

constexpr platform::WallTime noon(std::chrono::seconds(1'800'000'000));

StoredOrder stored_order() {
  StoredOrder stored{parse_order(R"({"guest":"db","to":"b","stage":true,"priority":3})").value(), noon + 1h};
  stored.order.uuid = "uuid";
  stored.order.asked_by = "ann";
  return stored;
}

TEST(StoredOrders, ComeBackWholeOrNotAtAll) {
  StoredOrder scheduled = stored_order();
  scheduled.switchover_at = noon + 2h;
  const ByteVector one = serialize({scheduled});
  const ByteVector two = serialize({scheduled, stored_order()});
  EXPECT_EQ(serialize(parse_stored_orders(two).value()), two);
  EXPECT_EQ(parse_stored_orders(one).value().at(0).order.asked_by, "ann");
  for (std::size_t length = 1; length < one.size(); ++length)
    EXPECT_FALSE(parse_stored_orders(ByteSpan(one).first(length))) << length;
}

TEST(StoredOrders, ResumeWithTheTimeThatIsLeft) {
  StoredOrder stored = stored_order();
  EXPECT_EQ(resumed_order(stored, noon + 20min)->stage_limit, 40min);
  EXPECT_FALSE(resumed_order(stored, noon + 1h));
  EXPECT_EQ(resumed_order(stored, platform::WallTime())->stage_limit, std::chrono::weeks(1));
  stored.switchover_at = noon + 2h;
  EXPECT_EQ(resumed_order(stored, noon + 90min)->switchover_in, 30min);
}

TEST(StoredOrders, ASwitchoverThatWasLongMissedDoesNotHappen) {
  StoredOrder stored = stored_order();
  stored.switchover_at = noon;
  EXPECT_EQ(resumed_order(stored, noon + 4min)->switchover_in, 0s);
  EXPECT_EQ(resumed_order(stored, noon + 6min)->switchover_in, std::nullopt);
}

TEST(StoredOrders, KeepTheKindOfTheirSchedule) {
  StoredOrder stored = stored_order();
  stored.switchover_at = noon + 2h;
  const auto resumed = [&] { return resumed_order(parse_stored_orders(serialize({stored})).value().at(0), noon); };
  EXPECT_EQ(resumed()->switchover_at, to_text(noon + 2h));
  stored.order.switchover_in = 0s;
  EXPECT_EQ(resumed()->switchover_at, "");
  EXPECT_EQ(resumed()->switchover_in, 2h);
}

TEST(StagedOrders, TakeATimeOfDayWithinAWeek) {
  EXPECT_EQ(delay_until(noon + 1h, noon), 1h);
  EXPECT_EQ(delay_until(noon - 1min, noon), 0s);
  EXPECT_THROW(delay_until(noon - 1h, noon), Error);
  EXPECT_THROW(delay_until(noon + std::chrono::days(8), noon), Error);
}

TEST(StagedOrders, ExcludeWhatCannotBeHeld) {
  for (const std::string options :
       {R"("stage":true,"carry":true)", R"("stage":true,"post_copy":true)", R"("stage":true,"allow_post_copy":true)",
        R"("stage":true,"stage_limit_s":0)", R"("switchover_in_s":5)", R"("switchover_at":"2027-01-01T00:00:00Z")",
        R"("stage":true,"switchover_at":"22:30")",
        R"("stage":true,"switchover_at":"2027-01-01T00:00:00Z","switchover_in_s":5)"})
    EXPECT_FALSE(parse_order(R"({"guest":"db",)" + options + "}")) << options;
}

TEST(StagedPlans, SwitchOverInStartOrder) {
  Plan plan;
  for (const char* guest : {"app", "db", "dns", "web"})
    plan.moves.push_back(
        {.guest = guest, .uuid = guest, .from = "a", .to = "b", .why = "", .state = MoveState::running});
  std::vector<ClusterReplication> copies(1);
  copies[0].uuid = "app";
  copies[0].settings.start_order = 1;
  ClusterState cluster;
  cluster.replications = share(std::move(copies));
  const SwitchoverRanks ranks = switchover_ranks(cluster, plan, {.first = {"dns"}});
  const auto due = [&] {
    std::string guests;
    for (PlannedMove& move : plan.moves)
      if (!(move.state == MoveState::completed) &&
          switchover_time(plan, move, ranks) == calendar_time(plan.switchover_at))
        guests += move.guest + " ";
    for (PlannedMove& move : plan.moves)
      if (guests.find(move.guest) != std::string::npos) move.state = MoveState::completed;
    return guests;
  };
  EXPECT_FALSE(switchover_time(plan, plan.moves[2], ranks));
  plan.switchover_at = "2026-12-21T22:30:00.000Z";
  EXPECT_EQ(due(), "dns ");
  EXPECT_EQ(due(), "db web ");
  EXPECT_EQ(due(), "app ");
}

TEST(StagedPlans, KeepTheirScheduleInTheRegistry) {
  KeptPlan plan{"a.1.p1", "a", {PlanWish::What::cluster, "", {.migration = "{}", .consolidate = true}}};
  plan.staged = true;
  plan.switchover_at = "2026-12-21T22:30:00.000Z";
  EXPECT_EQ(parse_plan(write(plan).value()).value(), plan);
}

}  // namespace
}  // namespace dwcp::node
