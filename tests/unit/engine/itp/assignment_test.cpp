#include "engine/itp/assignment.hpp"

#include <gtest/gtest.h>

#include <set>

#include "tests/unit/engine/itp/worlds.hpp"

namespace dwcp::itp {
namespace {

// Everybody on a host that its group is not on: the one thing that always holds.
bool are_apart(const Model& model, const Places& places) {
  std::set<std::pair<Index, Index>> taken;
  for (std::size_t guest = 0; guest < places.size(); ++guest)
    if (!taken.emplace(model.guest_group[guest], places[guest]).second) return false;
  return true;
}

// Tries changes at random. Whatever may be is done, and everything is then computed again from scratch.
class Walk {
 public:
  Walk(const Model& model, Random& random) : model_(model), random_(random), now_(model) {}

  void step() {
    const Index guest = any(model_.guests()), to = any(model_.hosts()), other = any(model_.guests());
    if (random_.chance(0.5)) {
      if (to != now_.places()[guest]) move(guest, to);
    } else if (now_.places()[guest] != now_.places()[other]) {
      swap(guest, other);
    }
    ASSERT_EQ(now_.is_sound(), broken_by(model_, now_.places()).empty()) << broken_by(model_, now_.places());
    const auto plainly = static_cast<double>(cost_of(model_, now_.places()));
    if (!priced_) {
      ASSERT_EQ(now_.cost(), plainly);
    } else if (now_.is_sound()) {
      ASSERT_NEAR(now_.cost(), plainly, 1e-3);
    } else {
      ASSERT_GT(now_.cost(), plainly);
    }
    sound += now_.is_sound();
    unsound += !now_.is_sound();
  }
  // From now on what is broken has a price, which changes.
  void price() {
    if (!priced_) now_.price_broken(random_.chance(0.5) ? Assignment::usual : Assignment::forbidden);
    now_.price_room_again(1.5, 0.9);
    now_.price_relations_again(1.5);
    priced_ = true;
  }

  std::size_t moves = 0, swaps = 0, sound = 0, unsound = 0;

 private:
  Index any(std::size_t count) { return static_cast<Index>(random_.below(count)); }

  void move(Index guest, Index to) {
    Places after = now_.places();
    after[guest] = to;
    const double change = now_.change_by_move(guest, to);
    ASSERT_EQ(change != Assignment::never, are_apart(model_, after));
    if (change == Assignment::never) return;
    ASSERT_EQ(now_.change_by_move(guest, to, change), change);
    ASSERT_EQ(now_.change_by_move(guest, to, change - 1), Assignment::never);
    now_.move(guest, to, change);
    ASSERT_EQ(now_.places(), after);
    ++moves;
  }
  void swap(Index one, Index other) {
    Places after = now_.places();
    std::swap(after[one], after[other]);
    const double change = now_.change_by_swap(one, other);
    ASSERT_EQ(change != Assignment::never, are_apart(model_, after));
    if (change == Assignment::never) return;
    ASSERT_EQ(now_.change_by_swap(one, other, change), change);
    ASSERT_EQ(now_.change_by_swap(one, other, change - 1), Assignment::never);
    now_.swap(one, other, change);
    ASSERT_EQ(now_.places(), after);
    ++swaps;
  }

  const Model& model_;
  Random& random_;
  Assignment now_;
  bool priced_ = false;
};

TEST(Assignment, KnowsItsCostAndWhatIsBrokenInTenThousandWorlds) {
  Random random(1);
  std::size_t moves = 0, swaps = 0, sound = 0, unsound = 0;
  for (int world = 0; world < 10'000; ++world) {
    const Model model = random_world(random, {});
    ASSERT_EQ(objection_to(model), "") << "world " << world;
    ASSERT_EQ(broken_by(model, model.origin), "") << "world " << world;
    Walk walk(model, random);
    for (int i = 0; i < 20; ++i) {
      walk.step();
      if (HasFatalFailure()) FAIL() << "world " << world << ", step " << i;
    }
    moves += walk.moves;
    swaps += walk.swaps;
    sound += walk.sound;
    unsound += walk.unsound;
    // From here on what is broken has a price as well.
    for (int i = 0; i < 20; ++i) {
      if (i % 5 == 0) walk.price();
      walk.step();
      if (HasFatalFailure()) FAIL() << "world " << world << ", priced step " << i;
    }
  }
  EXPECT_GT(moves, 50'000U);
  EXPECT_GT(swaps, 10'000U);
  EXPECT_GT(sound, 10'000U);
  EXPECT_GT(unsound, 10'000U);
}

TEST(Model, SaysWhatIsWrongWithIt) {
  Random random(1);
  const Model sound = random_world(random, {});
  Model model = sound;
  model.origin[0] = 99;
  EXPECT_EQ(objection_to(model),
            "guest 0 names host 99: there are " + std::to_string(model.hosts()) + ", counted from 0");
  model = sound;
  model.needs.pop_back();
  EXPECT_NE(objection_to(model).find("the guests' tables differ in length"), std::string::npos);
  model = sound;
  model.capacity[0] = Amount{1} << 62;
  EXPECT_EQ(objection_to(model), "costs could exceed 4e18: use larger units for resources, or smaller weights");
}

}  // namespace
}  // namespace dwcp::itp
