// Guests whose stream cannot be encoded still move, and the result says what was lost.
#include "tests/simulation/migration/flow/moves.hpp"

namespace dwcp::migration::flow_test {
namespace {

const auto mentions = [](const char* text) { return ::testing::ElementsAre(::testing::HasSubstr(text)); };
constexpr std::string_view unknown_section("\1\0\0\0\11\4htab\0\0\0\0\0\0\0\1", 18), unknown_mark("\x33");

void begin_encoded_with(Moves& moves, std::string_view bytes) {
  moves.request.movement = Movement::pre_copy;
  std::ranges::copy(as_bytes(bytes), std::back_inserter(moves.begin().stream().bytes));
  moves.pass(2s);
}

TEST(Fallback, AKnownObstacleChoosesPassThroughUnlessEncodingWasRequested) {
  for (const Encoding encoding : {Encoding::by_path, Encoding::engine}) {
    Moves moves;
    moves.from.encoding_obstacle = "it has a VFIO device";
    moves.request.movement = Movement::pre_copy;
    moves.request.encoding = encoding;
    moves.begin();
    EXPECT_EQ(moves.from.out.back().movement, encoding == Encoding::engine ? Movement::pre_copy : Movement::carried);
    EXPECT_THAT(moves.call_off().warnings, mentions("VFIO"));
  }
}

TEST(Fallback, AnUnknownStreamIsRetriedInPassThrough) {
  Moves moves(quick_line);
  begin_encoded_with(moves, unknown_mark);
  ASSERT_EQ(moves.from.out.size(), 2U);
  EXPECT_THAT(moves.told.back().note, ::testing::HasSubstr("0x33"));
  moves.stop_guest();
  moves.to.load();
  const Report& report = moves.end();
  EXPECT_EQ(std::tuple(report.outcome, report.movement), std::tuple(Outcome::completed, Movement::carried));
  EXPECT_THAT(report.warnings, mentions("0x33"));
}

TEST(Fallback, AStreamThatWasCutOffIsNotRetried) {
  Moves moves(quick_line);
  begin_encoded_with(moves, "");
  moves.guest().ends();
  EXPECT_EQ(moves.end().outcome, Outcome::rolled_back);
  EXPECT_EQ(moves.from.out.size(), 1U);
}

TEST(Fallback, AnUnknownSectionIsShownAndTheMigrationContinues) {
  Moves moves(quick_line);
  begin_encoded_with(moves, unknown_section);
  EXPECT_EQ(moves.from.out.size(), 1U);
  EXPECT_THAT(moves.told.back().note, ::testing::HasSubstr("htab"));
  EXPECT_THAT(moves.call_off().warnings, mentions("htab"));
}

TEST(Fallback, StagingIsDeferredWhenRoundsCannotBeSeen) {
  for (const std::string_view bytes : {unknown_section, unknown_mark}) {
    Moves moves(quick_line);
    moves.request.policy.staging.emplace();
    begin_encoded_with(moves, bytes);
    EXPECT_EQ(moves.end().interruption, Interruption::unsupported);
    EXPECT_EQ(moves.from.out.size(), 1U);
  }
}

}  // namespace
}  // namespace dwcp::migration::flow_test
