// Whose word of his paths is false, and that no honest host's ever is.
#include "engine/acp/council/distances.hpp"

#include <gmock/gmock.h>

#include "engine/acp/council/standing.hpp"
#include "engine/base/random.hpp"

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

const NodeId here("here"), there("there"), third("third");

// What one host has said of its paths, and what another measures.
struct Ends {
  Registry registry;
  Distances distances;
  Caller caller{there, 1};

  void say(const RoundTrips& trips) {
    const Setting* const before = registry.setting("paths/there");
    const Order order = Set{"paths/there", write(trips), before ? before->version : Version(0)};
    ASSERT_EQ(registry.apply(registry.revision() + Revision(1), caller.command(order)).ruling, Ruling::done);
  }
  RoundTrips stretch(Duration measured) {
    distances.see(there, measured + 3ms);
    distances.see(there, measured);
    distances.see(there, measured * 4);
    return distances.end(registry, here);
  }
};

TEST(CouncilDistances, AreFalseWhenTheyAreForLong) {
  Ends ends;
  ends.say({{here, 1ms}, {third, 80ms}});
  for (unsigned i = 1; i < Distances::lasting; ++i) EXPECT_EQ(ends.stretch(60ms), RoundTrips({{there, 240ms}}));
  EXPECT_THAT(ends.distances.refuted(), IsEmpty());
  ends.stretch(60ms);
  EXPECT_THAT(ends.distances.refuted(), ElementsAre(there));
  ends.stretch(5ms);  // once true is enough
  EXPECT_THAT(ends.distances.refuted(), IsEmpty());
}

TEST(CouncilDistances, AreForgottenOfHostsThatWent) {
  Ends ends;
  ends.say({{here, 5ms}});
  for (unsigned i = 1; i < Distances::lasting; ++i) ends.stretch(60ms);
  ends.distances.lose(there);
  for (unsigned i = 1; i < Distances::lasting; ++i) ends.stretch(60ms);
  ends.distances.forgive();
  ends.stretch(60ms);
  EXPECT_THAT(ends.distances.refuted(), IsEmpty());
}

TEST(CouncilDistances, DifferAsLittleAsMachinesMakeThem) {
  EXPECT_FALSE(is_refuted(100us, 9ms));
  EXPECT_FALSE(is_refuted(50ms, 99ms));
  EXPECT_TRUE(is_refuted(50ms, 101ms));
  EXPECT_FALSE(is_refuted(500ms, 1ms)) << "it may have been busy";
}

TEST(CouncilDistances, AreSaidAnewWhenTheyHaveChanged) {
  const RoundTrips said{{here, 100ms}, {third, 1ms}};
  EXPECT_EQ(renewed(said, {{here, 149ms}, {third, 5ms}}), said);
  EXPECT_EQ(renewed(said, {{here, 40ms}}), RoundTrips({{here, 40ms}, {third, 1ms}}));
  EXPECT_EQ(renewed({}, {{here, 100us}}), RoundTrips({{here, 100us}}));
}

// An answer waits for both machines, whoever asked. One is always, often or now and then late, by up to two seconds;
// and paths become longer and shorter all the time.
TEST(CouncilDistances, OfBusyHostsAndChangingPathsAreBelieved) {
  Random random(1, "busy hosts");
  const auto up_to = [&](std::uint64_t most) { return Duration(static_cast<std::int64_t>(random.below(most)) * 1ms); };
  Ends ends;
  Distances theirs;
  RoundTrips said;
  Duration path{}, late{}, ours_smoothed{}, theirs_smoothed{};
  double share = 0;
  for (unsigned stretch = 0; stretch < 5000; ++stretch) {
    if (stretch % 5 == 0) path = 1ms + up_to(200);
    if (stretch % 40 == 0) late = up_to(1000);
    if (stretch % 40 == 0) share = std::vector{0.02, 0.3, 1.0}[random.below(3)];
    const auto answer = [&](Duration& smoothed) {
      const double times = random.chance(share) ? random.uniform() + random.uniform() : 0;
      smoothed = (7 * smoothed + path + from_seconds(to_seconds(late) * times)) / 8;
    };
    for (Duration time{}; time < Distances::stretch; time += Distances::look_every) {
      for (Duration beat{}; beat < Distances::look_every; beat += 500ms) answer(ours_smoothed), answer(theirs_smoothed);
      ends.distances.see(there, ours_smoothed);
      theirs.see(here, theirs_smoothed);
    }
    ends.distances.end(ends.registry, here);
    ASSERT_THAT(ends.distances.refuted(), IsEmpty()) << "stretch " << stretch;
    if (const RoundTrips next = renewed(said, theirs.end({}, there)); next != said) ends.say(said = next);
  }
}

TEST(CouncilDistances, AreFoundFalseWithinAnHourOrNot) {
  const platform::WallTime when = std::chrono::sys_days(std::chrono::year(2026) / 12 / 22);
  const Finders one = with({}, here, when);
  EXPECT_EQ(with(one, third, when + 1h), Finders({{here, when}, {third, when + 1h}}));
  EXPECT_EQ(with(one, third, when + 61min), Finders({{third, when + 61min}}));
  EXPECT_EQ(with(one, here, when + 5min).size(), 1u);
}

TEST(CouncilDistances, OfForeignBytesAreNone) {
  Registry registry;
  const ByteVector good = write(RoundTrips{{here, 1ms}});
  ByteVector cut = good, longer = good;
  cut.pop_back();
  longer.push_back(std::byte{0});
  std::uint64_t version = 0;
  for (const ByteVector& value : {cut, longer, ByteVector{}, ByteVector{std::byte{255}}}) {
    const Order order = Set{"paths/there", value, Version(version++)};
    registry.apply(Revision(version), Caller(there, version).command(order));
    EXPECT_THAT(round_trips_of(registry, there), IsEmpty());
  }
}

// As of a voter that contradicts itself, and in words of its own.
TEST(CouncilStanding, WhoseWordIsRefutedGetsNoGuestsForAWhile) {
  const platform::WallTime when = std::chrono::sys_days(std::chrono::year(2026) / 12 / 22);
  const Standing first = after_refutation({}, when);
  EXPECT_EQ(after_refutation(first, when + 23h), first) << "it is in quarantine";
  EXPECT_EQ(after_refutation(first, when + 25h).caught, 2u);
  Registry registry;
  registry.apply(Revision(1), Caller(here, 1).command(Set{"caught/there", write(first), Version(0)}));
  EXPECT_EQ(standing_of(registry, there), first);
  EXPECT_EQ(why_no_guests(registry, there, when),
            "host 'there' reports lower latencies than its peers measure, and is quarantined (gets no guests) until "
            "2026-12-23 "
            "00:00 UTC: it may be compromised; inspect it");
  EXPECT_EQ(write(Standing{1, when, {}}).size(), 28u) << "of votes it is as it always was";
}

}  // namespace
}  // namespace dwcp::acp
