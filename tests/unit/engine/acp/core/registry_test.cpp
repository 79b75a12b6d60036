// What each command does to a guest, a host, a setting. That verdicts and owners are single whatever happens is for
// tests/property/engine/acp/core.
#include <gmock/gmock.h>

#include "engine/acp/core/groups.hpp"
#include "engine/base/epochs.hpp"
#include "tests/unit/engine/acp/core/desk.hpp"

namespace dwcp::acp::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Optional;

constexpr Verdict over = Verdict::handed_over, off = Verdict::called_off;

class Guests : public testing::Test {
 protected:
  void SetUp() override { ASSERT_EQ(desk.claim("web", "a", 4).ruling, Ruling::done); }
  std::string owner() const {
    const Guest* guest = desk.registry.guest("web");
    return guest ? guest->owner.text : "nobody";
  }
  Desk desk;
};

TEST_F(Guests, BelongToWhoClaimsThemFirst) {
  const Answer other = desk.claim("web", "b", 9);
  EXPECT_EQ(other.ruling, Ruling::owned);
  EXPECT_EQ(other.owner, NodeId("a"));
  EXPECT_EQ(other.epoch, Epoch(4));
  EXPECT_EQ(desk.claim("web", "a", 4).ruling, Ruling::done);
}

TEST_F(Guests, MoveByAnIntentThatIsHandedOver) {
  ASSERT_EQ(desk.intend("web", "a", "b", 5).ruling, Ruling::done);
  EXPECT_EQ(owner(), "a");
  const Answer answer = desk.gives("web", "a", 5, over);
  EXPECT_THAT(answer.verdict, Optional(over));
  EXPECT_EQ(answer.owner, NodeId("b"));
  EXPECT_EQ(answer.epoch, Epoch(5));
}

TEST_F(Guests, StayWhenTheDestinationCallsItOffFirst) {
  desk.intend("web", "a", "b", 5);
  EXPECT_THAT(desk.takes("web", "b", 5, off).verdict, Optional(off));
  EXPECT_THAT(desk.gives("web", "a", 5, over).verdict, Optional(off));
  EXPECT_EQ(owner(), "a");
}

TEST_F(Guests, AreMovedByTheirOwnerOnlyAndUnderNewEpochs) {
  EXPECT_EQ(desk.intend("web", "b", "c", 5).ruling, Ruling::owned);
  const Answer used = desk.intend("web", "a", "b", 4);
  EXPECT_EQ(used.ruling, Ruling::used);
  EXPECT_EQ(used.highest, Epoch(4));
  ASSERT_EQ(desk.intend("web", "a", "b", 5).ruling, Ruling::done);
  EXPECT_EQ(desk.gives("web", "c", 5, over).ruling, Ruling::no_part);
  EXPECT_EQ(desk.takes("web", "c", 5, over).ruling, Ruling::no_part);
  EXPECT_EQ(owner(), "a");
}

TEST_F(Guests, HaveOneOpenIntent) {
  desk.intend("web", "a", "b", 5);
  desk.intend("web", "a", "c", 6);
  EXPECT_THAT(desk.takes("web", "b", 5, over).verdict, Optional(off));
  EXPECT_THAT(desk.takes("web", "c", 6, over).verdict, Optional(over));
}

TEST_F(Guests, AreNotMovedByAnIntentThatComesAfterItsVerdict) {
  EXPECT_THAT(desk.gives("web", "a", 5, over).verdict, Optional(off));
  const Answer late = desk.intend("web", "a", "b", 5);
  EXPECT_EQ(late.ruling, Ruling::used);
  EXPECT_EQ(late.highest, Epoch(5));
}

TEST_F(Guests, AreIntendedByAHostThatHasNotClaimedThem) {
  ASSERT_EQ(desk.intend("mail", "a", "b", 1).ruling, Ruling::done);
  EXPECT_EQ(desk.registry.guest("mail")->owner, NodeId("a"));
  EXPECT_EQ(desk.intend("mail", "b", "c", 2).ruling, Ruling::owned);
}

TEST_F(Guests, GoAndComeBackUnderAnotherEpoch) {
  (void)desk(Forget{"web", NodeId("b")});  // is not its owner
  EXPECT_EQ(owner(), "a");
  (void)desk(Forget{"web", NodeId("a")});
  EXPECT_EQ(owner(), "nobody");
  EXPECT_THAT(desk.registry.guests(), IsEmpty());
  const Answer back = desk.claim("web", "b", 1);
  EXPECT_EQ(back.ruling, Ruling::done);
  EXPECT_GT(back.epoch, Epoch(4));
}

TEST_F(Guests, ThatMovedOutsideAreWhereTheyAre) {
  desk.intend("web", "a", "b", 5);
  EXPECT_EQ(desk.claim("web", "a", 8).epoch, Epoch(8));
  EXPECT_THAT(desk.takes("web", "b", 5, over).verdict, Optional(off));
}

TEST_F(Guests, OfTheDeadAreTakenOverWhenTheyMayBe) {
  EXPECT_EQ(desk.take_over("web", "a", "b", 5).ruling, Ruling::alive);
  (void)desk(Bury{NodeId("a")});
  EXPECT_THAT(desk.registry.dead(), ElementsAre(NodeId("a")));
  EXPECT_EQ(desk.take_over("web", "a", "b", 5).ruling, Ruling::not_protected);
  ASSERT_EQ(desk(Protect{"web", true}).ruling, Ruling::done);
  EXPECT_EQ(desk.take_over("web", "a", "b", 4).ruling, Ruling::used);
  EXPECT_EQ(desk.take_over("web", "a", "b", 5).ruling, Ruling::done);
  EXPECT_EQ(desk.take_over("web", "a", "b", 5).ruling, Ruling::done) << "asked again by a new command";
  EXPECT_EQ(desk.take_over("web", "a", "c", 6).ruling, Ruling::owned);
}

TEST_F(Guests, OfTheDeadAreTheirDestinationsThatHaveThemWhole) {
  desk.intend("web", "a", "b", 5);
  (void)desk(Bury{NodeId("a")});
  EXPECT_EQ(desk.take_over("web", "a", "c", 5).ruling, Ruling::not_protected);
  EXPECT_EQ(desk.take_over("web", "a", "b", 5).ruling, Ruling::done);
  EXPECT_THAT(desk.gives("web", "a", 5, off).verdict, Optional(over));
}

TEST_F(Guests, TakenFromAHostAreNotLeftWithItByACalledOffMove) {
  (void)desk(Protect{"web", true});
  desk.intend("web", "a", "b", 5);
  (void)desk(Bury{NodeId("a")});
  desk.take_over("web", "a", "c", 6);
  (void)desk(Revive{NodeId("a")});
  const Settle asked{"web", Epoch(5), NodeId("a"), Side::source, over};
  const Answer answer = desk(asked);
  EXPECT_THAT(answer.verdict, Optional(off));
  EXPECT_FALSE(is_left_with(asked, answer));
}

TEST_F(Guests, AreNeitherHadNorGotByTheDead) {
  (void)desk(Bury{NodeId("b")});
  EXPECT_EQ(desk.claim("mail", "b").ruling, Ruling::dead);
  EXPECT_EQ(desk.intend("web", "a", "b", 5).ruling, Ruling::dead);
  (void)desk(Revive{NodeId("b")});
  EXPECT_EQ(desk.intend("web", "a", "b", 5).ruling, Ruling::done);
  (void)desk(Bury{NodeId("b")});
  EXPECT_THAT(desk.gives("web", "a", 5, over).verdict, Optional(off)) << "the destination died before it had it";
}

TEST_F(Guests, GoBackWhenTheDestinationCannotRunThem) {
  desk.intend("web", "a", "b", 5);
  EXPECT_EQ(desk.give_back("web", "a", "b", 5).ruling, Ruling::owned) << "it is not there yet";
  desk.gives("web", "a", 5, over);
  EXPECT_EQ(desk.give_back("web", "c", "b", 5).ruling, Ruling::owned);
  const Answer back = desk.give_back("web", "a", "b", 5);
  EXPECT_EQ(back.owner, NodeId("a"));
  EXPECT_EQ(back.epoch, Epoch(6));
  EXPECT_EQ(desk.give_back("web", "a", "b", 5).epoch, Epoch(6));
  EXPECT_THAT(desk.takes("web", "b", 5, over).verdict, Optional(over));
  EXPECT_EQ(owner(), "a");
}

TEST_F(Guests, DoNotGoBackFromWhereTheyWereMovedOn) {
  desk.intend("web", "a", "b", 5);
  desk.gives("web", "a", 5, over);
  desk.intend("web", "b", "c", 6);
  EXPECT_EQ(desk.give_back("web", "a", "b", 5).ruling, Ruling::owned);
}

// Both sides of the longest silence: after more changes than are kept, who asks still hears the truth.
TEST_F(Guests, AreSettledForThoseWhoAskMuchLater) {
  desk.intend("web", "a", "b", 5);
  desk.takes("web", "b", 5, over);  // a never hears it
  desk.intend("web", "b", "d", 6);
  desk.gives("web", "b", 6, off);  // d never hears it
  std::string from = "b", to = "c";
  for (std::uint64_t epoch = 7; epoch < 7 + 8 * Verdicts::runs_max; ++epoch) {
    desk.intend("web", from, to, epoch);
    if (desk.gives("web", from, epoch, epoch % 2 ? over : off).verdict == over) std::swap(from, to);
  }
  ASSERT_EQ(desk.registry.guest("web")->verdicts.runs().size(), Verdicts::runs_max);
  EXPECT_THAT(desk.gives("web", "a", 5, off).verdict, Optional(over));
  EXPECT_THAT(desk.takes("web", "d", 6, over).verdict, Optional(off));
}

// Else no number would be left for moves to come, nor for guests that are not known yet.
TEST_F(Guests, LoseNoEpochsToHostsThatLie) {
  const std::uint64_t far = epoch_max.value - 1;
  const auto is_as_before = [&] { return owner() == "a" && desk.registry.highest("web") == Epoch(4); };
  EXPECT_EQ(desk.gives("web", "b", far, off).ruling, Ruling::used);
  EXPECT_EQ(desk.takes("mail", "b", far, off).ruling, Ruling::used);
  const Answer meant = desk.intend("web", "a", "b", far);
  EXPECT_EQ(meant.ruling, Ruling::used);
  EXPECT_TRUE(is_as_before());
  EXPECT_EQ(explain(Intend{"web", NodeId("a"), NodeId("b"), Epoch(far)}, meant).detail,
            "guest \"web\" has reached epoch 4, and epoch 4611686018427387903 is implausibly high; a migration needs "
            "the next epoch");
  desk(Protect{"web", true});
  desk(Bury{NodeId("a")});
  EXPECT_EQ(desk.take_over("web", "a", "b", far).ruling, Ruling::used);
  EXPECT_TRUE(is_as_before());
}

// Of years without the registry, and of a host outside that lied to the one that has the guest.
TEST_F(Guests, ComeFromOutsideWithEpochsOfTheirOwn) {
  const Epoch most = most_after(Epoch(0));
  EXPECT_EQ(desk.claim("mail", "a", most.value).epoch, most);
  EXPECT_EQ(desk.claim("news", "a", epoch_max.value).epoch, most);
  EXPECT_EQ(desk.claim("web", "a", most_after(Epoch(4)).value).epoch, most_after(Epoch(4)));
  EXPECT_EQ(desk.intend("web", "a", "b", most_after(most_after(Epoch(4))).value).ruling, Ruling::done);
}

TEST(Registry, ForgetsWhoWasGoneForLongestAndUsesNoEpochAgain) {
  Desk desk;
  desk.intend("web", "a", "b", 100);
  desk.gives("web", "a", 100, over);
  (void)desk(Forget{"web", NodeId("b")});
  for (std::size_t i = 0; i < Registry::gone_max; ++i) {
    EXPECT_TRUE(desk.registry.changed_since(Revision(3)).has_value());
    const std::string guest = "guest-" + std::to_string(i);
    desk.claim(guest, "b");
    (void)desk(Forget{guest, NodeId("b")});
  }
  EXPECT_FALSE(desk.registry.changed_since(Revision(1)).has_value());
  EXPECT_EQ(desk.gives("web", "a", 100, off).ruling, Ruling::expired) << "it may run elsewhere";
  EXPECT_THAT(desk.takes("web", "c", 99, over).verdict, Optional(off));
  EXPECT_GT(desk.registry.highest("web"), Epoch(100));
  EXPECT_GT(desk.claim("web", "c", 1).epoch, Epoch(100));
}

TEST(Registry, SetsAValueOfTheVersionThatWasSeen) {
  Desk desk;
  const auto set = [&](std::string_view value, std::uint64_t version) {
    const ByteSpan bytes = as_bytes(value);
    return desk(Set{"name", ByteVector(bytes.begin(), bytes.end()), Version(version)});
  };
  EXPECT_EQ(set("one", 0).version, Version(1));
  const Answer late = set("two", 0);
  EXPECT_EQ(late.ruling, Ruling::changed);
  EXPECT_EQ(late.version, Version(1));
  EXPECT_EQ(set("two", 1).version, Version(2));
  EXPECT_EQ(as_text(desk.registry.setting("name")->value), "two");
}

// Of a domain: the registry of all may have it already (engine/acp/domain).
TEST_F(Guests, ThatLeaveTheirDomainGoNowhereElse) {
  const std::string outside = outside_domain().text;
  desk(Protect{"web", true});
  ASSERT_EQ(desk.intend("web", "a", outside, 5).ruling, Ruling::done);
  EXPECT_EQ(desk.intend("web", "a", "b", 6).ruling, Ruling::no_part);
  desk(Bury{NodeId("a")});
  EXPECT_EQ(desk.take_over("web", "a", "b", 6).ruling, Ruling::no_part);
  EXPECT_THAT(desk.gives("web", "a", 5, off).verdict, Optional(off));
  EXPECT_EQ(desk.take_over("web", "a", "b", 6).ruling, Ruling::done);
}

TEST_F(Guests, AreNoDomainsThatWasNotGivenThem) {
  EXPECT_EQ(desk.intend("mail", "domain/north", "a", 5).ruling, Ruling::owned);
  desk.intend("web", "a", "domain/north", 5);
  desk.gives("web", "a", 5, over);
  EXPECT_EQ(desk.intend("web", "domain/north", "a", 7).ruling, Ruling::done);
}

TEST(Registry, TellsWhichGuestsChanged) {
  Desk desk;
  desk.claim("web", "a");
  const Revision seen = desk.registry.revision();
  desk.claim("mail", "a");
  EXPECT_EQ(desk.registry.last_changed(), "mail");
  desk.claim("web", "b");
  EXPECT_EQ(desk.registry.last_changed(), "");
  EXPECT_THAT(desk.registry.changed_since(seen), Optional(ElementsAre("mail")));
}

TEST(Registry, AnswersWhatItDoesNotUnderstand) {
  Registry registry;
  const ByteVector answer = registry.apply(Revision(1), as_bytes("from the future"));
  EXPECT_EQ(parse_answer(answer)->ruling, Ruling::not_understood);
  EXPECT_EQ(registry.revision(), Revision(1));
}

}  // namespace
}  // namespace dwcp::acp::test
