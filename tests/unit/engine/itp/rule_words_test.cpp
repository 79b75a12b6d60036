// Rules for guests, as people type them.
#include "engine/itp/rule_words.hpp"

#include <gmock/gmock.h>

namespace dwcp::itp {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using Kind = Rule::Kind;

std::string refusal(const std::string& text) {
  try {
    parse_rule(text);
  } catch (const Error& error) {
    return error.what();
  }
  return "taken";
}

TEST(RuleWords, ReadsWhatPeopleType) {
  const RuleWords spread = parse_rule("  spread db-1  db-2 over racks at most 2 ");
  EXPECT_THAT(spread.guests, ElementsAre("db-1", "db-2"));
  EXPECT_EQ(spread.rule.kind, Kind::apart);
  EXPECT_EQ(spread.rule.level, Level::rack);
  EXPECT_EQ(spread.rule.most, 2u);
  EXPECT_EQ(parse_rule("near app db").rule.level, Level::rack);
  EXPECT_EQ(parse_rule("together app db").rule.level, Level::host);
  EXPECT_EQ(parse_rule("keep in in paris").rule.place, "paris");
  EXPECT_THAT(parse_rule("keep in in paris").guests, ElementsAre("in"));
  EXPECT_EQ(parse_rule(" apart  web-* ").rule.text, "apart web-*");
}

TEST(RuleWords, SaysWhatWouldBeRight) {
  EXPECT_THAT(refusal(""), HasSubstr("'apart GUEST GUEST'"));
  EXPECT_THAT(refusal("seperate a b"), HasSubstr("'seperate' is not a rule type"));
  EXPECT_THAT(refusal("apart a"), HasSubstr("at least two guests"));
  EXPECT_THAT(refusal("spread a b"), HasSubstr("'over racks'"));
  EXPECT_THAT(refusal("spread a b over moons"), HasSubstr("'over racks'"));
  EXPECT_THAT(refusal("spread a b over racks at most 0"), HasSubstr("'at most 2'"));
  EXPECT_THAT(refusal("spread a b over racks now"), HasSubstr("'at most 2'"));
  EXPECT_THAT(refusal("keep a"), HasSubstr("'in paris'"));
  EXPECT_THAT(refusal("keep in paris"), HasSubstr("names no guest"));
}

TEST(RuleWords, AStarStandsForAnyPart) {
  const auto means = [](std::string wanted) { return RuleWords{{}, {std::move(wanted)}}.means("web-12-eu", "7c-*"); };
  for (const char* wanted : {"web-12-eu", "7c-*", "*", "web-*", "*-eu", "w*12*eu", "web-12-eu*", "*2*-*u"})
    EXPECT_TRUE(means(wanted)) << wanted;
  for (const char* wanted : {"web", "web-*-us", "eb-*", "7c", "web-12-eu-*"}) EXPECT_FALSE(means(wanted)) << wanted;
}

}  // namespace
}  // namespace dwcp::itp
