// What the registry keeps of plans that are carried out.
#include "engine/node/plans/plan_book.hpp"

#include <gmock/gmock.h>

namespace dwcp::node {
namespace {

KeptPlan plan_of(const std::string& id, const std::string& host = "a") {
  return {id, host, {PlanWish::What::rack, "paris/r1"}, "2026-12-21T22:30:00.000Z", "ann", "2026-12-21T22:00:00.000Z"};
}

struct PlanDesk {
  acp::Ruling put(acp::Set set) {
    return registry.apply(registry.revision() + acp::Revision(1), caller.command(std::move(set))).ruling;
  }
  PlanBook read() const {
    PlanBook book;
    book.read(registry);
    return book;
  }
  acp::Registry registry;
  acp::Caller caller{NodeId("a"), 1};
};

TEST(PlanBook, KeepsWhatWasWantedAndWhoIsAtIt) {
  PlanDesk desk;
  EXPECT_EQ(desk.put(desk.read().keep(plan_of("a.1.p1")).value()), acp::Ruling::done);
  EXPECT_EQ(desk.put(desk.read().keep(plan_of("a.1.p2")).value()), acp::Ruling::done);
  ASSERT_EQ(desk.read().plans().size(), 2u);
  EXPECT_EQ(*desk.read().find("a.1.p1"), plan_of("a.1.p1"));
  EXPECT_EQ(desk.put(desk.read().drop("a.1.p1").value()), acp::Ruling::done);
  EXPECT_EQ(desk.read().find("a.1.p1"), nullptr);
  EXPECT_EQ(desk.put(desk.read().keep(plan_of("a.1.p3")).value()), acp::Ruling::done);
  EXPECT_EQ(desk.registry.setting("plans/3"), nullptr) << "the first place was free";
}

TEST(PlanBook, OneOfTwoHeirsGetsIt) {
  PlanDesk desk;
  desk.put(desk.read().keep(plan_of("a.1.p1")).value());
  const acp::Set one = desk.read().keep(plan_of("a.1.p1", "b")).value(),
                 other = desk.read().keep(plan_of("a.1.p1", "c")).value();
  EXPECT_EQ(desk.put(one), acp::Ruling::done);
  EXPECT_NE(desk.put(other), acp::Ruling::done);
  EXPECT_EQ(desk.read().find("a.1.p1")->host, "b");
}

TEST(PlanBook, HasBounds) {
  PlanDesk desk;
  for (unsigned i = 0; i < PlanBook::plans_max; ++i)
    ASSERT_EQ(desk.put(desk.read().keep(plan_of("p" + std::to_string(i))).value()), acp::Ruling::done);
  EXPECT_EQ(desk.read().keep(plan_of("more")).error().code, Errc::out_of_budget);
  KeptPlan large = plan_of("large");
  large.wish.name = std::string(5000, 'x');
  EXPECT_EQ(write(large).error().code, Errc::bad_value);
  EXPECT_FALSE(parse_plan({}));
}

}  // namespace
}  // namespace dwcp::node
