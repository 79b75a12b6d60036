#include "scenarios/format/rate_trace.hpp"

#include <gmock/gmock.h>

namespace dwcp::scenarios {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using namespace std::chrono_literals;

TEST(RateTrace, SecondsAndMegabits) {
  const auto trace = parse_rate_trace("0.0\t2.29\n1.01 0\r\n\n2.5   1e2  \n");
  ASSERT_TRUE(trace) << trace.error().message();
  EXPECT_THAT(*trace, ElementsAre(RateSample{0s, BitRate(2'290'000)}, RateSample{1010ms, traced_rate_min},
                                  RateSample{2500ms, BitRate(100'000'000)}));
  EXPECT_EQ(length_of(*trace), 3990ms);
  EXPECT_EQ(length_of(parse_rate_trace("3 1").value()), 4s);
}

TEST(RateTrace, WhatIsWrongIsToldWithItsLine) {
  for (const auto& [text, told] :
       std::initializer_list<std::pair<const char*, const char*>>{{"", "no sample"},
                                                                  {"0 1\nx 2", "line 2: expected two numbers"},
                                                                  {"0 1 2", "line 1: expected two numbers"},
                                                                  {"0", "line 1: expected two numbers"},
                                                                  {"1.5.5", "line 1: expected two numbers"},
                                                                  {"0 -1", "line 1: expected Mbit/s from 0"},
                                                                  {"-1 1", "line 1: expected seconds from 0"},
                                                                  {"nan 1", "line 1: expected two numbers"},
                                                                  {"1 nan", "line 1: expected Mbit/s from 0"},
                                                                  {"0 inf", "line 1: expected Mbit/s from 0"},
                                                                  {"1 1\n1 2", "line 2: times must ascend"}}) {
    const auto trace = parse_rate_trace(text);
    ASSERT_FALSE(trace) << text;
    EXPECT_THAT(trace.error().detail, HasSubstr(told)) << text;
  }
  EXPECT_THAT(load_rate_trace("/dev/null").error().detail, HasSubstr("'/dev/null', there is no sample"));
  EXPECT_THAT(load_rate_trace("/").error().detail, HasSubstr("'/' cannot be read"));
  EXPECT_THAT(load_rate_trace("/nowhere/x.log").error().detail, HasSubstr("'/nowhere/x.log' cannot be read"));
}

std::vector<double> megabits(const std::string& text) {
  const auto trace = parse_rate_trace(text);
  EXPECT_TRUE(trace) << text << ": " << trace.error().detail;
  std::vector<double> rates;
  if (trace)
    for (const RateSample& sample : *trace) rates.push_back(static_cast<double>(sample.rate.value) / 1e6);
  return rates;
}

// The same two samples, as people and their programs write them.
TEST(RateTrace, OfAnySpreadsheet) {
  for (const std::string text :
       {"0;1.5\n1;2.25\n", "0;1,5\n1;2,25\n", "0,1.5\n1,2.25\n", "0, 1.5\n1, 2.25\n", "0,0 1,5\n1,0 2,25\n",
        "\"0\",\"1,5\"\n\"1\",\"2,25\"\n",
        "\xef\xbb\xbf"
        "0;1.5;\r\n;;\r\n1;2.25;\r\n",
        "# of a train\n0 1.5 # slow\n1 2.25", "time,throughput\n0,1.5\n1,2.25\n",
        "Line of the office\n\nZeit;Mbit/s\n0;1,5\n1;2,25\n", "t_ms,kbps\n0,1500\n1000,2250\n",
        "# ms kbit/s\n0 1500\n1000 2250\n", "time (s)\trate (Mbit/s)\n0\t1.5\n1\t2.25\n", "Mbit/s;s\n1,5;0\n2,25;1\n",
        "n;time (s);latency;rate (MB/s)\n1;0;9;0.1875\n2;1;9;0.28125\n", "1700000000 1.5\n1700000001 2.25\n",
        "1700000000000 1.5\n1700000001000 2.25\n"}) {
    const auto trace = parse_rate_trace(text);
    ASSERT_TRUE(trace) << text << ": " << trace.error().detail;
    EXPECT_THAT(*trace, ElementsAre(RateSample{0s, BitRate(1'500'000)}, RateSample{1s, BitRate(2'250'000)})) << text;
  }
}

TEST(RateTrace, OfMahimahi) {
  // 12 Mbit/s for 200 ms, half of it for 100 ms.
  std::string text;
  for (int ms = 1; ms <= 300; ++ms)
    if (ms <= 200 || ms % 2 == 0) text += std::to_string(ms) + "\n";
  const auto trace = parse_rate_trace(text).value();
  ASSERT_EQ(trace.size(), 3u);
  EXPECT_EQ(length_of(trace), 300ms);
  EXPECT_NEAR(static_cast<double>(trace[0].rate.value), 12e6, 0.2e6);
  EXPECT_NEAR(static_cast<double>(trace[2].rate.value), 6e6, 0.2e6);
  EXPECT_THAT(parse_rate_trace("5\n3\n").error().detail, HasSubstr("line 2: packet times"));
}

// Bytes over the milliseconds in which they came.
TEST(RateTrace, OfHsdpaLogs) {
  const auto trace = parse_rate_trace(
                         "1289406399 549692 59.851754 10.781778 248069 1008\n"
                         "1289406400 550772 59.851864 10.781833 191698 1080\n")
                         .value();
  ASSERT_EQ(trace.size(), 2u);
  EXPECT_EQ(trace[1].at, 1008ms);
  EXPECT_NEAR(static_cast<double>(trace[0].rate.value), 248069 * 8 / 1.008, 1);
  EXPECT_NEAR(static_cast<double>(trace[1].rate.value), 191698 * 8 / 1.080, 1);
}

TEST(RateTrace, OfIperf) {
  const std::string first = R"({"start": 0, "end": 1.0001, "bits_per_second": 1.5e6})";
  const std::string second = R"({"start": 1, "end": 2, "bits_per_second": 2250000.4})";
  EXPECT_THAT(megabits("{\n \"intervals\": [{\"sum\": " + first + "}, {\"sum\": " + second + "}]\n}"),
              ElementsAre(1.5, 2.25));
  EXPECT_THAT(
      megabits("{\"event\": \"start\", \"data\": {}}\n{\"event\": \"interval\", \"data\": {\"sum\": " + first + "}}\n"),
      ElementsAre(1.5));
  const std::string warming = R"({"start": 0, "end": 1, "bits_per_second": 9e6, "omitted": true})";
  const std::string rest = R"({"start": 2, "end": 2.01, "seconds": 0.01, "bits_per_second": 9e6})";
  const std::string whole = R"({"start": 0, "end": 1, "seconds": 1, "bits_per_second": 1.5e6, "omitted": false})";
  EXPECT_THAT(
      megabits("{\"intervals\": [{\"sum\": " + warming + "}, {\"sum\": " + whole + "}, {\"sum\": " + rest + "}]}"),
      ElementsAre(1.5));
  EXPECT_THAT(parse_rate_trace("{\n\"intervals\": [\n}").error().detail, HasSubstr("line 3: invalid JSON"));
  EXPECT_THAT(parse_rate_trace("{\"intervals\": [1e600]}").error().detail, HasSubstr("1e600"));
  EXPECT_THAT(parse_rate_trace("{}").error().detail, HasSubstr("iperf3 --json"));
}

// The same two samples again.
TEST(RateTrace, OfAnyClock) {
  for (const std::string text :
       {"2024-01-31 23:59:59 1.5\n2024-02-01 00:00:00 2.25\n",
        "2024-01-31T23:59:59Z,1.5\n2024-02-01T01:00:00+01:00,2.25\n",
        "2024-01-31 23:59:59,1.5\n2024-02-01 00:00:00,2.25\n",
        "Zeit;Mbit/s\n31.01.2024 23:59:59;1,5\n01.02.2024 00:00:00;2,25\n",
        "Time,Mbps\n1/31/2024 11:59:59 PM,1.5\n2/1/2024 12:00:00 AM,2.25\n", "23:59:59 1.5\n00:00:00 2.25\n",
        "02/01/2024 23:59:59 1.5\n03/01/2024 00:00:00 2.25\n",
        "date,time,Mbit/s\n2024-01-31,23:59:59,1.5\n2024-02-01,00:00:00,2.25\n",
        "20240131235959 1.5\n20240201000000 2.25\n", "2024-01-31 23:59:59.250 1.5\n2024-02-01 00:00:00.250 2.25\n"}) {
    const auto trace = parse_rate_trace(text);
    ASSERT_TRUE(trace) << text << ": " << trace.error().detail;
    EXPECT_THAT(*trace, ElementsAre(RateSample{0s, BitRate(1'500'000)}, RateSample{1s, BitRate(2'250'000)})) << text;
  }
  EXPECT_THAT(parse_rate_trace("01/02/2024 1:00:00 1\n02/03/2024 1:00:00 2\n").error().detail,
              HasSubstr("line 2: ambiguous day and month in '02/03/2024 1:00:00'"));
  EXPECT_THAT(parse_rate_trace("2024-01-31 12:00:00 1\nsoon 2\n").error().detail,
              HasSubstr("line 2: 'soon' is not a valid time"));
  EXPECT_THAT(parse_rate_trace("2024-02-30 12:00:00 1\n").error().detail, HasSubstr("line 1: "));
}

TEST(RateTrace, OfColumnsThatSayTheirUnits) {
  for (const std::string text :
       {"s,bits/s\n0,1500000\n1,2250000\n", "s,bytes/s\n0,187500\n1,281250\n",
        "seconds bytes_sec\n0 187500\n1 281250\n", "time,bits per second\n0,1500000\n1,2250000\n",
        "Time;Download (kB/s);RTT (ms)\n0;187.5;9\n1;281.25;9\n",
        "timestamp,rtt_ms,speed (km/h),throughput\n0,9,50,1.5\n1,9,50,2.25\n", "t,Mbits/sec\n0,1.5\n1,2.25\n"})
    EXPECT_THAT(megabits(text), ElementsAre(1.5, 2.25)) << text;
}

// As the logs of phones have it: words, cells that are empty, several rates without a unit.
TEST(RateTrace, OfWideTables) {
  const std::string log =
      "Timestamp,Operator,Speed,CellID,State,DL_bitrate,UL_bitrate,PINGAVG\n"
      "2019.12.16_13.40.04,A,0,11,I,1500,7,-\n2019.12.16_13.40.04,A,0,11,I,2500,7,-\n"
      "2019.12.16_13.40.05,A,0,11,D,-,,\n2019.12.16_13.40.06,B,0,11,D,2250,7,30.5\n";
  TraceWishes wishes{.rate_column = "dl_bitrate", .rate_scale = 1e3};
  EXPECT_THAT(read_rate_trace(log, wishes).error().detail,
              HasSubstr("line 3: times must ascend, and 0 s comes after 0 s"));
  wishes.same_times = true;
  const auto trace = read_rate_trace(log, wishes);
  ASSERT_TRUE(trace) << trace.error().detail;
  EXPECT_THAT(trace->samples, ElementsAre(RateSample{0s, BitRate(2'000'000)}, RateSample{2s, BitRate(2'250'000)}));
  EXPECT_EQ(trace->left_out, 1u);
  EXPECT_EQ(trace->taken, "'Timestamp' as date and time and 'DL_bitrate' as kbit/s");
  EXPECT_THAT(read_rate_trace(log, {.rate_column = "downlink"}).error().detail,
              HasSubstr("there is no column 'downlink'; available: 'Timestamp', 'Operator'"));
  EXPECT_THAT(megabits("Net,s,Mbit/s\nA,0,1.5\nA,1,2.25\n"), ElementsAre(1.5, 2.25));
  EXPECT_THAT(megabits(",time,mbps\n0,0,1.5\n1,1,nan\n2,2,2.25\n"), ElementsAre(1.5, 2.25));  // of pandas
  EXPECT_THAT(megabits(" \tNet\ts\tMbit/s\nA B\t0\t1.5\n \tA B\t1\t2.25 \t\n"), ElementsAre(1.5, 2.25));
  EXPECT_THAT(parse_rate_trace("Net\ts\tMbit/s\nA\t0\t1\n\t1\t2\n").error().detail,
              HasSubstr("line 3: expected two numbers: seconds and Mbit/s; it has 2, but earlier lines have 3"));
  EXPECT_THAT(parse_rate_trace("[12:00:01] 5 Mbps\n").error().detail, HasSubstr("line 1: expected two numbers"));
}

TEST(RateTrace, WhatAFileDoesNotSayMayBeWished) {
  EXPECT_EQ(read_rate_trace("0 1\n1000 2\n", {.time_scale = 1e-3}).value().samples[1].at, 1s);
  EXPECT_EQ(read_rate_trace("0 1 5 2\n1 1 6 2\n", {.time_column = "1", .rate_column = "3"}).value().samples[1].rate,
            BitRate(6'000'000));
  const auto alone = read_rate_trace("1.5\n2\n", {.every = 500ms}).value();
  EXPECT_THAT(alone.samples, ElementsAre(RateSample{0s, BitRate(1'500'000)}, RateSample{500ms, BitRate(2'000'000)}));
  EXPECT_EQ(read_rate_trace("0 0\n1 0\n", {.least = BitRate(0)}).value().samples[1].rate, BitRate(0));
}

TEST(RateTrace, WhatNobodyCanTellIsAskedFor) {
  EXPECT_THAT(parse_rate_trace("1;1,234\n2;5,678\n").error().detail, HasSubstr("'1,234' may have a decimal comma"));
  EXPECT_THAT(parse_rate_trace("0 1 2 3\n").error().detail, HasSubstr("4 columns, a header"));
  const auto doubts = [](const std::string& text, std::uint64_t line) {
    return doubts_about(read_rate_trace(text).value(), BitRate(line * 1'000'000)).value_or("none");
  };
  EXPECT_THAT(doubts("0 5.2\n1003 4.8\n2001 5\n", 100),
              HasSubstr("times are 1003 apart: are they milliseconds? If so, add the header line 'ms Mbit/s'"));
  EXPECT_THAT(doubts("0 5200\n1 4800\n2 5000\n", 100),
              HasSubstr("rates are about 5000 on a link of 100 Mbit/s: are they kbit/s?"));
  EXPECT_THAT(doubts("0 5200\n1000 4800\n", 100), HasSubstr("'ms kbit/s'"));
  EXPECT_EQ(doubts("ms kbit/s\n0 5200\n1000 4800\n", 100), "none");
  EXPECT_EQ(doubts("s Mbit/s\n0 5200\n1000 4800\n", 100), "none");
  EXPECT_EQ(doubts("0 5\n300 4\n600 4\n", 100), "none");  // five minutes, as routers keep them
  EXPECT_EQ(doubts("0 9400\n1 9300\n", 10'000), "none");  // a line of the datacenter
  EXPECT_EQ(doubts("0 150\n1 120\n", 100), "none");       // more than the line has: cut off there
}

}  // namespace
}  // namespace dwcp::scenarios
