#include "cli/agent/log.hpp"

#include <gmock/gmock.h>

#include <sstream>

namespace dwcp::cli {
namespace {

platform::Record record() {
  return {TimePoint(std::chrono::seconds(3)),
          "host-a",
          "migration.ended",
          {{"vm", "web 1"},
           {"completed", true},
           {"reason", ""},
           {"downtime_ns", Duration(std::chrono::milliseconds(84))},
           {"memory_bytes", GiB(4)},
           {"link_bps", BitRate(1'000'000'000)},
           {"epoch", 3}}};
}

TEST(Log, IsReadByPeople) {
  EXPECT_EQ(text_line(record()),
            "migration.ended vm=\"web 1\" completed=true reason=\"\" downtime=84ms memory=4GiB link=1Gbit/s epoch=3");
}

TEST(Log, NeverCarriesWhatATerminalObeys) {
  const platform::Record hostile{{}, "a", "x", {{"reason", std::string("\x1b[2Jgone\n")}}};
  EXPECT_EQ(text_line(hostile), "x reason=\"\\u001b[2Jgone\\n\"");
}

TEST(Log, IsReadByPrograms) {
  const WallTime time{std::chrono::milliseconds(1'000'000'000'007)};
  EXPECT_EQ(json_line(record(), time),
            R"({"time":"2001-09-09T01:46:40.007Z","name":"migration.ended","node":"host-a","vm":"web 1",)"
            R"("completed":true,"reason":"","downtime_ns":84000000,"memory_bytes":4294967296,)"
            R"("link_bps":1000000000,"epoch":3})");
}

TEST(Log, LeavesDetailsOutUnlessAskedFor) {
  std::ostringstream out;
  const platform::Record detail{{}, "a", "migration.progress", {}};
  Log(out, {.format = LogFormat::text, .detail = false}, false).write(detail);
  EXPECT_EQ(out.str(), "");
  Log(out, {.format = LogFormat::text, .detail = true}, false).write(detail);
  EXPECT_EQ(out.str(), "migration.progress\n");
}

TEST(Log, QuotesWhatWouldNotStandForItself) {
  const std::pair<std::string, std::string> cases[] = {
      {"a!~", "a!~"}, {"a=b", R"("a=b")"}, {"a\"b", R"("a\"b")"}, {"a\\b", R"("a\\b")"}, {"a\x7f", "\"a\x7f\""}};
  for (const auto& [text, shown] : cases) EXPECT_EQ(text_line({{}, "a", "x", {{"v", text}}}), "x v=" + shown);
}

TEST(Log, GivesUnitsOnlyToWholeNumbersFromZeroOn) {
  const platform::Record odd{
      {}, "a", "x", {{"early_ns", -5}, {"none_ns", 0}, {"said_bytes", "many"}, {"half_bps", 0.5}, {"done", false}}};
  EXPECT_EQ(text_line(odd), "x early_ns=-5 none=0ns said_bytes=many half_bps=0.500000 done=false");
}

TEST(Log, BeginsWithTheTimeUnlessAJournalKeepsIt) {
  const auto line = [](LogFormat format, bool stamped) {
    std::ostringstream out;
    Log(out, {.format = format, .detail = false}, stamped).write({{}, "a", "agent.ready", {}});
    return out.str();
  };
  const std::string time = "20[0-9-]{8}T[0-9:]{8}\\.[0-9]{3}Z";
  EXPECT_EQ(line(LogFormat::text, false), "agent.ready\n");
  EXPECT_THAT(line(LogFormat::text, true), testing::MatchesRegex(time + " agent.ready\n"));
  EXPECT_THAT(line(LogFormat::json, false),
              testing::MatchesRegex("\\{\"time\":\"" + time + "\",\"name\":\"agent.ready\",\"node\":\"a\"\\}\n"));
  EXPECT_EQ(utc_text(WallTime(std::chrono::microseconds(59'999'999))), "1970-01-01T00:00:59.999Z");
}

TEST(Log, KnowsWhatIsADetail) {
  for (const char* name : {"migration.progress", "amst.stream_joined", "node.request_refused", "libvirt.call"})
    EXPECT_TRUE(is_detail(name)) << name;
  EXPECT_FALSE(is_detail("migration.ended"));
}

}  // namespace
}  // namespace dwcp::cli
