// What people write of their own networks: merged mappings, keys of their own, times of day, durations in parts.
#include <gmock/gmock.h>

#include <fstream>

#include "scenarios/format/load.hpp"

namespace dwcp::scenarios {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using namespace std::chrono_literals;

constexpr const char* office = R"(name: test/office
duration: 1h30min
starts: 22:00
x-common:
  small: &small {memory: 64MiB, vcpus: 1}
  busy: &busy {dirty: {pattern: zipf, rate: 1MB/s}}
topology:
  sites: [lyon, paris]
  hosts: {l1: {site: lyon}, l2: {site: lyon}, p1: {site: paris}}
  links:
    - {name: mpls, between: [l1, p1], rate: 1Gbit/s, delay: 4ms, x-contract: 4711}
    - {between: [l2, p1], rate: 1Gbit/s, delay: 4ms}
vms:
  x-ray: {<<: [*busy, *small], host: l1, vcpus: 3}
  mail:
    <<: *small
    host: l2
events:
  - at: 22:05
    evacuate: {site: lyon, by: 23:00}
faults:
  - {at: 22:30, change: {link: mpls, rate: 10%, for: 5min}}
traffic:
  - {from: l1, to: p1, rate: 50Mbit/s, at: 22:10, for: 20min}
expect:
  - migration.downtime_s of x-ray < 300ms
  - link.utilisation of mpls < 90%
)";

Result<Scenario> read_office(std::string text, const std::string& right = "", const std::string& instead = "") {
  if (!right.empty()) text.replace(text.find(right), right.size(), instead);
  const auto document = parse_document(text, "office.yaml");
  return document ? read_scenario(*document, "office.yaml") : Result<Scenario>(document.error());
}
std::string refused_office(const std::string& right, const std::string& instead) {
  const auto scenario = read_office(office, right, instead);
  return scenario ? "was accepted" : scenario.error().message();
}

TEST(OnesOwnNetwork, IsReadAsItIsMeant) {
  const auto loaded = read_office(office);
  ASSERT_TRUE(loaded) << loaded.error().message();
  const Scenario& s = *loaded;
  EXPECT_EQ(s.duration, 90min);
  EXPECT_EQ(s.vms.at("x-ray").memory, MiB(64));  // a VM, though it begins as a key of one's own does
  EXPECT_EQ(s.vms.at("x-ray").vcpus, 3u);        // what stands there wins
  EXPECT_EQ(s.vms.at("x-ray").dirty.pattern, DirtyPattern::zipf);
  EXPECT_EQ(s.vms.at("mail").vcpus, 1u);
  ASSERT_EQ(s.events.size(), 1u);
  EXPECT_EQ(s.events[0].at, 5min);
  EXPECT_EQ(s.events[0].as<EvacuateEvent>()->by, 1h);
  EXPECT_THAT(s.events[0].as<EvacuateEvent>()->emptied, ElementsAre("l1", "l2"));
  EXPECT_EQ(s.faults[0].at, 30min);
  EXPECT_EQ(s.faults[0].as<LinkChange>()->rate->of(BitRate(1'000'000'000)), BitRate(100'000'000));
  EXPECT_EQ(s.faults[0].as<LinkChange>()->lasting, 5min);
  EXPECT_EQ(s.traffic[0].at, 10min);
  EXPECT_EQ(s.expect[0].threshold.metric, "migration.downtime_s of x-ray");
  EXPECT_DOUBLE_EQ(s.expect[0].threshold.bound, 0.3);
  EXPECT_DOUBLE_EQ(s.expect[1].threshold.bound, 0.9);
}

TEST(OnesOwnNetwork, OfUtf16AndWindowsIsTheSame) {
  std::string utf16 = "\xff\xfe", windows = "\xef\xbb\xbf";
  for (const char* c = office; *c; ++c) {
    if (*c == '\n') windows += '\r';
    windows += *c;
    utf16 += *c;
    utf16 += '\0';
  }
  for (const std::string& text : {utf16, windows}) {
    const auto loaded = read_office(text);
    ASSERT_TRUE(loaded) << loaded.error().message();
    EXPECT_EQ(loaded->vms.size(), 2u);
  }
}

TEST(OnesOwnNetwork, WhatIsWrongIsToldWithWhatWouldBeRight) {
  EXPECT_THAT(refused_office("by: 23:00", "by: 21:00"),
              AllOf(HasSubstr("office.yaml:20:"), HasSubstr("starts at 22:00"), HasSubstr("'starts'")));
  EXPECT_THAT(refused_office("site: lyon, by", "site: lion, by"),
              HasSubstr("there is no site 'lion'; did you mean 'lyon'?"));
  EXPECT_THAT(refused_office("{site: lyon, by", "{site: lyon, host: l1, by"),
              HasSubstr("expected exactly one of host, site"));
  EXPECT_THAT(refused_office("starts: 22:00", "starts: 25:00"),
              HasSubstr("expected a time of day such as 22:30, got '25:00'"));
  EXPECT_THAT(refused_office("at: 22:05", "at: 22:65"), HasSubstr("events.0.at: duration '22:65'"));
  EXPECT_THAT(refused_office("of x-ray", "of x-rai"), HasSubstr("there is no VM 'x-rai'; did you mean 'x-ray'?"));
  EXPECT_THAT(refused_office("of mpls", "of mail"), HasSubstr("there is no link 'mail'"));
  EXPECT_THAT(refused_office("link.utilisation of", "sim.events of"),
              HasSubstr("'sim.events' is not available per VM or link"));
  EXPECT_THAT(refused_office("<<: *small", "<<: 7"),
              HasSubstr("office.yaml:16:9: '<<' takes a mapping or a list of them"));
  EXPECT_THAT(refused_office("from: l1, to: p1", "from: l1, to: l2"), HasSubstr("host 'l2' is unreachable from 'l1'"));
  EXPECT_THAT(refused_office("rate: 10%, for", "rate: 110%, for"), HasSubstr("is not between 0% and 100%"));
  EXPECT_THAT(refused_office("duration: 1h30min", "duration: 30min1h"), HasSubstr("duration '30min1h'"));
}

// A file that a VM names is missed with its place; so is one that holds nothing.
TEST(OnesOwnNetwork, FilesOfGuestsAreLookedAt) {
  EXPECT_THAT(refused_office("host: l1, vcpus: 3", "host: l1, vcpus: 3, image: no.img"),
              AllOf(HasSubstr("office.yaml:14:52: image: "), HasSubstr("no.img")));
  EXPECT_THAT(refused_office("pattern: zipf, rate: 1MB/s", "pattern: trace, trace: no.trace"),
              AllOf(HasSubstr("office.yaml:6:40: trace: "), HasSubstr("no.trace' does not exist")));
  EXPECT_THAT(refused_office("pattern: zipf, rate: 1MB/s", "pattern: trace, trace: /dev/null"),
              HasSubstr("no page was ever written"));
  const std::string beyond = testing::TempDir() + "dwcp-beyond.trace";
  std::ofstream(beyond) << "1 16384 16385\n";
  EXPECT_THAT(refused_office("pattern: zipf, rate: 1MB/s", "pattern: trace, trace: " + beyond),
              HasSubstr("writes pages from 16384 on, and the memory of VM 'x-ray' ends with page 16383"));
}

}  // namespace
}  // namespace dwcp::scenarios
