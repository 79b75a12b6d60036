#include "config/anchors.hpp"

#include <gtest/gtest.h>

namespace dwcp::config {
namespace {

Document with_anchors() {
  return parse_document(R"(
x-port: &port {rate: 1, delay: 2}
x-fast: &fast {<<: *port, mtu: 9000}
x-size: &size 4
x-unused: {rate: 1}
whole: *port
merged: {<<: *port, name: m}
own: {<<: *port, rate: 1}
nested: [{<<: *fast}]
size: *size
)",
                        "test.yaml")
      .value();
}

Json after(const std::vector<std::string>& assignments, Document document = with_anchors()) {
  EXPECT_TRUE(apply_overrides(document, assignments));
  return document.root;
}

TEST(Anchors, AnOverrideReachesAliasesMergesAndOtherAnchors) {
  const Json root = after({"x-port.rate=7", "x-size=5"});
  EXPECT_EQ(root["whole"], Json::parse(R"({"rate":7,"delay":2})"));
  EXPECT_EQ(root["merged"]["rate"], 7);
  EXPECT_EQ(root["nested"][0]["rate"], 7);
  EXPECT_EQ(root["size"], 5);
}

TEST(Anchors, AKeyOfTheUseStays) {
  EXPECT_EQ(after({"x-port.rate=7"})["own"]["rate"], 1);
  EXPECT_EQ(after({"merged.rate=3", "x-port.rate=7"})["merged"]["rate"], 3);
}

TEST(Anchors, KeysAreAddedAndRemoved) {
  EXPECT_EQ(after({"x-port.loss=3"})["own"]["loss"], 3);
  const Json root = after({"x-port={rate: 9}"});
  EXPECT_EQ(root["whole"], Json::parse(R"({"rate":9})"));
  EXPECT_EQ(root["merged"]["name"], "m");
}

TEST(Anchors, AnOverrideThatReachesNothingIsAnError) {
  for (const char* assignment : {"x-unused.rate=7", "x-prot.rate=7"}) {
    Document document = with_anchors();
    EXPECT_FALSE(apply_override(document, assignment)) << assignment;
  }
}

TEST(Anchors, UsesSurviveJson) {
  Document stored = parse_document(with_anchor_uses(with_anchors()).dump(), "test.json").value();
  take_anchor_uses(stored);
  const nlohmann::json expected = after({"x-port.rate=7"}), actual = after({"x-port.rate=7"}, stored);
  EXPECT_EQ(actual, expected);
}

TEST(Anchors, MalformedStoredUsesAreIgnored) {
  Document stored =
      parse_document(R"({"x-a": 1, "b": 1, "x-anchor-uses": [1, [], ["/x-a", 2, 3, "/~9", "/c/d", "/b"]]})", "t.json")
          .value();
  take_anchor_uses(stored);
  EXPECT_EQ(after({"x-a=2"}, stored), Json::parse(R"({"x-a":2,"b":2})"));
}

}  // namespace
}  // namespace dwcp::config
