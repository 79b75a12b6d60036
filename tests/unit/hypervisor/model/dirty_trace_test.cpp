// Traces of which pages a guest wrote, as its tracers, scripts and spreadsheets save them.
#include <gmock/gmock.h>

#include "hypervisor/model/dirty_trace.hpp"

namespace dwcp::model {
namespace {

using namespace std::chrono_literals;

TEST(DirtyTrace, SaysWhatWasWrittenWhen) {
  const auto trace = DirtyTrace::parse("# a remark\n1.0 7 3+2\n\n3 # nothing\n4\t9\n");
  ASSERT_TRUE(trace) << trace.error().message();
  EXPECT_EQ(trace->length(), 4s);
  EXPECT_EQ(trace->pages(), 5u);
  EXPECT_EQ(trace->written_by(0s), 0u);
  EXPECT_EQ(trace->written_by(500ms), 2u);
  EXPECT_EQ(trace->written_by(1s), 4u);
  EXPECT_EQ(trace->written_by(3s), 4u);
  EXPECT_EQ(trace->written_by(4s), 5u);
  EXPECT_EQ(trace->written_by(9s), 14u);
  EXPECT_EQ(trace->page(0), 7u);
  EXPECT_EQ(trace->page(3), 5u);
  EXPECT_EQ(trace->page(9), 9u);
}

TEST(DirtyTrace, WhatIsWrongIsToldWithItsLine) {
  for (const auto& [text, told] : std::initializer_list<std::pair<const char*, const char*>>{
           {"", "no page"},
           {"1", "no page"},
           {"x 1", "line 1: expected a time followed by pages"},
           {"x 1\n1 2", "line 1: expected a time followed by pages"},
           {"1 2\nx 1", "line 2: 'x' is not a time"},
           {"-1 1", "line 1: expected seconds"},
           {"nan 1", "line 1: expected a time"},
           {"1 2\n0.9 2", "line 2: times must not decrease"},
           {"2000000 1", "line 1: expected seconds"},
           {"1 -2", "line 1: expected pages"},
           {"1 2+", "line 1: expected pages"},
           {"1 2+x", "line 1: expected pages"},
           {"1 2.5", "line 1: expected pages"},
           {"1,5;2,5", "line 1: expected pages"},
           {"page;ms\n5;1", "line 1: times must be in the first column"},
           {"1 2147483648", "line 1: expected pages"},
           {"1 2147483647+1", "line 1: expected pages"},
           {"1 0+16000000", "line 1: more than"},
           {"1 0+99999999999999999999", "line 1: expected pages"}}) {
    const auto trace = DirtyTrace::parse(text);
    ASSERT_FALSE(trace) << text;
    EXPECT_NE(trace.error().detail.find(told), std::string::npos) << text << ": " << trace.error().detail;
  }
  EXPECT_EQ(DirtyTrace::load("/dev/null").error().detail, "'/dev/null', no page was ever written");
  EXPECT_EQ(DirtyTrace::load("/").error().code, Errc::storage_failed);
  EXPECT_EQ(DirtyTrace::load("/nowhere/x.trace").error().code, Errc::not_found);
}

// Two intervals that end after 500 and 1500 ms: pages 17 and 18, and 19.
void expect_the_trace(const char* text) {
  const auto trace = DirtyTrace::parse(text);
  ASSERT_TRUE(trace) << text << ": " << trace.error().message();
  EXPECT_EQ(trace->length(), 1500ms) << text;
  ASSERT_EQ(trace->pages(), 3u) << text;
  EXPECT_EQ(trace->written_by(500ms), 2u) << text;
  for (std::uint32_t i = 0; i < 3; ++i) EXPECT_EQ(trace->page(i), 17 + i) << text;
}

TEST(DirtyTrace, IsReadAsPeopleSaveIt) {
  for (const char* text : {
           "0.5 17 18\n1.5 19\n",
           "0.5\t17\t18\r\n1.5\t19\t\r\n",
           "\xef\xbb\xbf\"0.5\",\"17\",\"18\"\n\"1.5\",\"19\",\n",
           "0,5 17 18\n1,5 19\n",
           "0,5;17;18\r\n1,5;19;\r\n",
           "\"0,5\",17,18\n\"1,5\",19\n",
           "0.5\u00a017\u00a018\n1.5 19",
           "time_ms,pages\n500,17 18\n1500,19\n",
           "Guest web-1, at night\nZeit (ms);Seite\n500;17\n500;18\n1500;19\n",
           "# ms pages\n500 17+1\n1500 19\n",
           "t [s],pages\n0.5,\"[17, 18]\"\n1.5,[19]\n",
           "s;pages\n0,5;17,0;18,0\n1,5;19,0\n",
           "timestamp,pfn\n0.5,17.0\n0.5003,18.0\n1.5,19.0\n",
       })
    expect_the_trace(text);
}

TEST(DirtyTrace, IgnoresBlanksAfterAnUnclosedQuote) {
  for (const char* text : {"\"0\n1.5,18\n", "\"0 \r\n1.5,18\n"}) EXPECT_TRUE(DirtyTrace::parse(text)) << text;
}

TEST(DirtyTrace, TimesThatBeginAtZeroAreBegins) {
  for (const char* text :
       {"0 17 18\n2 19\n", "1700000000 17 18\n1700000002 19\n", "1700000000000;17;18\n1700000002000;19\n"}) {
    const auto trace = DirtyTrace::parse(text);
    ASSERT_TRUE(trace) << text << ": " << trace.error().message();
    EXPECT_EQ(trace->length(), 4s) << text;
    EXPECT_EQ(trace->written_by(2s), 2u) << text;
    EXPECT_EQ(trace->written_by(4s), 3u) << text;
  }
  EXPECT_EQ(DirtyTrace::parse("0 17")->length(), 1s);
}

TEST(DirtyTrace, MillisecondsAreAskedAboutWhereNothingSaysSo) {
  const auto asked = DirtyTrace::parse("# web-1\n250 17\n500 18\n750 19\n");
  ASSERT_FALSE(asked);
  EXPECT_THAT(asked.error().detail,
              testing::StartsWith("line 2: times are at least 100 s apart: are they milliseconds?"));
  EXPECT_EQ(DirtyTrace::parse("ms pages\n250 17\n500 18\n750 19\n")->length(), 750ms);
  EXPECT_EQ(DirtyTrace::parse("s pages\n250 17\n500 18\n750 19\n")->length(), 750s);
  EXPECT_EQ(DirtyTrace::parse("300 17\n600 18\n900 19\n")->length(), 900s);  // every five minutes
}

}  // namespace
}  // namespace dwcp::model
