// Scenarios that went through word processors, chats and other systems' editors.
#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "config/document.hpp"

namespace dwcp::config {
namespace {

using testing::HasSubstr;

const std::string typed_office = R"(name: test/typed
duration: 60s
topology:
  hosts: {a: {}, b: {}}
  links:
    - {between: [a, b], rate: 1 Gbit/s, delay: 5ms}
)";

Result<Document> load_typed(std::string text, const std::string& right = "", const std::string& instead = "") {
  if (!right.empty()) text.replace(text.find(right), right.size(), instead);
  // Each case is a process, and several run at once.
  const auto file =
      std::filesystem::path(testing::TempDir()) / ("dwcp-typed-text-" + std::to_string(::getpid()) + ".yaml");
  std::ofstream(file, std::ios::binary) << text;
  auto document = load_document(file);
  std::filesystem::remove(file);
  return document;
}

std::string told_of_typed(const std::string& right, const std::string& instead) {
  const auto document = load_typed(typed_office, right, instead);
  return document ? "was accepted" : document.error().detail;
}

TEST(TypedText, BlanksAndQuotationMarksOfWordProcessorsMeanWhatTheyLookLike) {
  const Json right = load_typed(typed_office).value().root;
  for (const auto& [plain, typed] :
       std::initializer_list<std::pair<const char*, const char*>>{{"1 Gbit/s", "1\u00a0Gbit/s"},
                                                                  {"  hosts", "\u00a0\u00a0hosts"},
                                                                  {"duration: 60s", "duration:\u00a060s"},
                                                                  {"hosts", "\u200bhosts"},
                                                                  {"duration: 60s", "duration: “60s”"},
                                                                  {"duration: 60s", "‘duration’: „60s“  # a minute"},
                                                                  {"[a, b]", "[“a”, ‚b‘]"},
                                                                  {"{a: {}, b: {}}", "{“a”: {}, ‘b’: {}}"}}) {
    const auto document = load_typed(typed_office, plain, typed);
    ASSERT_TRUE(document) << typed << ": " << document.error().message();
    EXPECT_EQ(document->root, right) << typed;
  }
}

TEST(TypedText, MarksWithinATextStay) {
  for (const char* about : {"It is “quickly” done", "“One” and “two”", "\"Said: “quickly”\"", "It's ‘here’"}) {
    const auto document = load_typed(typed_office + "about: " + about + "\n");
    ASSERT_TRUE(document) << about << ": " << document.error().message();
    const std::string text = document->root["about"];
    EXPECT_THAT(about, HasSubstr(text));
  }
}

TEST(TypedText, WhatTheParserCannotReadIsToldWithItsCause) {
  EXPECT_THAT(told_of_typed("  hosts", "\thosts"), HasSubstr("line 4 begins with a tab; indent YAML with spaces"));
  EXPECT_THAT(told_of_typed("    - {", "    – {"), HasSubstr("line 6 begins with a character that looks like '-'"));
  EXPECT_THAT(told_of_typed("name", "```yaml\nname"), HasSubstr("line 1 is a Markdown code fence; remove it"));
  EXPECT_THAT(told_of_typed("topology:", "---\ntopology:"), HasSubstr(".yaml:3:1: a second document begins here"));
  EXPECT_TRUE(load_typed("# mine\n---\n" + typed_office + "...\n"));
}

}  // namespace
}  // namespace dwcp::config
