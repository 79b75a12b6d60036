#include "scenarios/checkers/operator_state.hpp"

#include <gtest/gtest.h>

namespace dwcp::scenarios {
namespace {

std::size_t findings_for(OperatorState checker, const std::vector<OperatorState::Copy>& copies) {
  checker.check("web", Duration(0), copies);
  return checker.findings().size();
}

TEST(OperatorStateChecker, ExpectsOneCopyWithTheLastRunStateAndEveryEdit) {
  OperatorState checker;
  checker.edited("web");
  checker.suspended("web");
  EXPECT_EQ(findings_for(checker, {{"b", false, 1}}), 0U);
  EXPECT_EQ(findings_for(checker, {{"b", true, 1}}), 1U);
  EXPECT_EQ(findings_for(checker, {{"b", false, 0}}), 1U);
  EXPECT_EQ(findings_for(checker, {}), 1U);
  EXPECT_EQ(findings_for(checker, {{"a", false, 1}, {"b", false, 1}}), 1U);
  checker.resumed("web");
  EXPECT_EQ(findings_for(checker, {{"b", true, 1}}), 0U);
  EXPECT_EQ(findings_for(checker, {{"b", false, 1}}), 1U);
  checker.forget_edits("web");
  EXPECT_EQ(findings_for(checker, {{"b", true, 0}}), 0U);
}

TEST(OperatorStateChecker, SuspendedGuestMustNotRunForAMomentUnlessItIsRestarted) {
  const GuestChange runs{Duration(1), "a", "web", migration::GuestState::running};
  OperatorState checker;
  checker.suspended("web");
  checker.on_guest(runs);
  EXPECT_EQ(checker.findings().size(), 1U);
  checker.started("web");
  checker.on_guest(runs);
  EXPECT_EQ(checker.findings().size(), 1U);
}

TEST(OperatorStateChecker, ChecksOnlyGuestsThatWereChangedAndNotLeftOut) {
  OperatorState checker;
  checker.started("db");
  checker.leave_out("mail");
  checker.edited("mail");
  checker.edited("web");
  EXPECT_EQ(checker.vms(), std::set<std::string>{"web"});
}

}  // namespace
}  // namespace dwcp::scenarios
