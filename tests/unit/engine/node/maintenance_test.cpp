#include <gmock/gmock.h>

#include <fstream>

#include "engine/node/host/door.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::node {
namespace {

using testing::ElementsAre;

class MaintenanceHolds : public platform::native::NativeTest {
 protected:
  void hold(const Hold& one) {
    run([&] { return door_.hold(one); });
  }
  void release_all() {
    run([&] { return door_.open(); });
  }
  // The holds that a restarted agent finds.
  std::vector<Hold> stored() {
    Door restarted(platform_, "a");
    run([&] { return restarted.load(); });
    EXPECT_EQ(restarted.is_open(), restarted.holds().empty());
    return restarted.holds();
  }

  Door door_{platform_, "a"};
  const Hold by_hand_{Hold::by_operator, "admin", "new fans"}, by_rollout_{Hold::by_rollout};
};

TEST_F(MaintenanceHolds, TheHostIsClosedUntilTheLastOwnerReleasesIt) {
  hold({});
  hold(by_rollout_);
  hold(by_hand_);
  EXPECT_THAT(stored(), ElementsAre(by_rollout_, by_hand_));
  run([&] { return door_.release([](const Hold& one) { return one.owner == Hold::by_rollout; }); });
  EXPECT_THAT(door_.objection(), testing::HasSubstr(by_hand_.reason));
  EXPECT_THAT(stored(), ElementsAre(by_hand_));
  release_all();
  EXPECT_TRUE(door_.is_open());
  EXPECT_THAT(stored(), ElementsAre());
}

TEST_F(MaintenanceHolds, ARunningHookKeepsItsHold) {
  hold({Hold::by_hook});
  door_.set_hook_running(true);
  release_all();
  EXPECT_THAT(stored(), ElementsAre(Hold{Hold::by_hook}));
  door_.set_hook_running(false);
  release_all();
  EXPECT_TRUE(door_.is_open());
}

TEST_F(MaintenanceHolds, TheHostStaysClosedIfItsHoldsAreDamagedOrLost) {
  hold(by_hand_);
  std::ofstream(folder_.path() / "maintenance-holds") << "damaged";
  EXPECT_THAT(stored(), ElementsAre(Hold{Hold::by_unknown}));
  std::filesystem::remove(folder_.path() / "maintenance-holds");
  EXPECT_THAT(stored(), ElementsAre(Hold{Hold::by_unknown}));
}

}  // namespace
}  // namespace dwcp::node
