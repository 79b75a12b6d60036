// Counts, patterns, unit spellings, and keys that have no effect.
#include <gmock/gmock.h>

#include "scenarios/format/expand.hpp"
#include "scenarios/format/load.hpp"

namespace dwcp::scenarios {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Key;

Result<Scenario> fleet_with(const std::vector<std::string>& overrides) {
  auto document = parse_document(R"(name: test/fleet
topology:
  sites: [east, west, empty]
  hosts: {e1: {site: east, rack: r1}, e2: {site: east, rack: r2}, w1: {site: west, rack: r1}}
  switches: [core]
  links:
    - {name: port, between: ['e*', core], rate: 25Gbps, delay: 5us}
    - {name: wan, between: [w1, core], rate: 1Gbit/s, delay: 5ms}
vms:
  web: {host: e1}
)",
                                 "f.yaml")
                      .value();
  apply_overrides(document, overrides).value();
  return read_scenario(document, "f.yaml");
}

std::string fleet_error(const std::vector<std::string>& overrides) {
  const auto scenario = fleet_with(overrides);
  return scenario ? "valid" : scenario.error().detail;
}

std::vector<std::string> fleet_links(const std::vector<std::string>& overrides) {
  const Scenario scenario = fleet_with(overrides).value();
  std::vector<std::string> names;
  for (const Link& link : scenario.topology.links) names.push_back(link.name);
  return names;
}

TEST(VmCount, NumbersTheVmsOfEachHost) {
  EXPECT_THAT(fleet_with({"vms.web.count=2", "vms.web.name=www", "events=[{at: 1s, migrate: {vm: web-2, to: w1}}]"})
                  .value()
                  .vms,
              ElementsAre(Key("web-1"), Key("web-2")));
  EXPECT_THAT(fleet_with({"vms.web.count=2", "vms.web.host=e*"}).value().vms,
              ElementsAre(Key("web-e1-1"), Key("web-e1-2"), Key("web-e2-1"), Key("web-e2-2")));
}

TEST(VmCount, RejectsCollisionsAndExcess) {
  EXPECT_THAT(fleet_error({"vms.web.count=2", "vms.web-2.host=e2"}), HasSubstr("two VMs are named 'web-2'"));
  EXPECT_THAT(fleet_error({"vms.web.count=6000", "vms.web.host=e*"}), HasSubstr("more than 10000 VMs"));
  EXPECT_THAT(fleet_error({"vms.web.count=257"}), HasSubstr("does not fit"));
}

TEST(LinkPatterns, MakeStarsAndMeshes) {
  EXPECT_THAT(fleet_links({}), ElementsAre("port-e1", "port-e2", "wan"));
  EXPECT_THAT(fleet_links({"topology.switches=[]", "topology.links=[{between: ['*', '*'], rate: 1G, delay: 1ms}]"}),
              ElementsAre("e1--e2", "e1--w1", "e2--w1"));
}

TEST(LinkPatterns, ErrorsPointAtTheirEntry) {
  EXPECT_THAT(fleet_error({"topology.links.wan.jitter=1s"}), HasSubstr("--set topology.links.wan.jitter"));
  EXPECT_THAT(fleet_error({"topology.links.0.between=[x*, core]"}), HasSubstr("matches 'x*'"));
  EXPECT_THAT(fleet_error({"topology.links.0.between=[c*, core]"}), HasSubstr("'core' twice"));
  EXPECT_THAT(fleet_error({"faults=[{at: 1s, cut: up*}]"}), HasSubstr("no link matches 'up*'"));
  EXPECT_THAT(fleet_error({"topology.fabric={racks: 10, hosts: 100, rate: 1G}", "topology.links.0.between=[h*, h*]"}),
              HasSubstr("more than 20000 links"));
}

TEST(Lose, SelectsASiteOrARack) {
  const auto lost = [](const std::string& keys) {
    const Scenario scenario = fleet_with({"faults=[{at: 1s, lose: " + keys + "}]"}).value();
    return lost_hosts(scenario.topology, *scenario.faults.front().as<LoseFault>());
  };
  EXPECT_THAT(lost("{site: east}"), ElementsAre("e1", "e2"));
  EXPECT_THAT(lost("{rack: west/r1}"), ElementsAre("w1"));
  EXPECT_THAT(lost("e2"), ElementsAre("e2"));
  EXPECT_THAT(fleet_error({"faults=[{at: 1s, lose: {site: empty}}]"}), HasSubstr("has no host"));
  EXPECT_THAT(fleet_error({"faults=[{at: 1s, lose: {rack: r1}}]"}), HasSubstr("several sites"));
  EXPECT_THAT(fleet_error({"faults=[{at: 1s, lose: {site: east, host: w1}}]"}), HasSubstr("exactly one"));
}

TEST(UnitSpellings, AreReadAsTyped) {
  for (const std::string rate : {"25Gbps", "25 Gb/s", "25G", "25000mbit", "3125MBps"})
    EXPECT_EQ(fleet_with({"topology.links.0.rate=" + rate}).value().topology.links[0].rate.value, 25'000'000'000u);
  for (const std::string week : {"7d", "1w", "7 days", "6d23h60m"})
    EXPECT_EQ(fleet_with({"duration=" + week}).value().duration, std::chrono::days(7));
  EXPECT_EQ(fleet_with({"vms.web.memory=4G"}).value().vms.at("web").memory, GiB(4));
  EXPECT_EQ(fleet_with({"vms.web.memory=6000MB", "topology.hosts.e1.memory=6GB"}).value().vms.at("web").memory,
            page_size * 1'464'843);
}

TEST(IneffectiveKeys, ADirtyRateImpliesAPattern) {
  const auto pattern = [](const std::string& keys) {
    const Scenario scenario = fleet_with({"vms.web.dirty=" + keys}).value();
    EXPECT_THAT(scenario.warnings, IsEmpty());
    return scenario.vms.at("web").dirty.pattern;
  };
  EXPECT_EQ(pattern("{rate: 1MB/s}"), DirtyPattern::constant);
  EXPECT_EQ(pattern("{rate: 1MB/s, exponent: 2}"), DirtyPattern::zipf);
  EXPECT_EQ(pattern("{rate: 1MB/s, burst: 10%}"), DirtyPattern::bursty);
  EXPECT_EQ(pattern("{rate: 0MB/s, working_set: 1MiB}"), DirtyPattern::none);
}

TEST(IneffectiveKeys, AreReportedOnceUntilTheyApply) {
  const std::string migrate = "events=[{at: 1s, migrate: {vm: web, ";
  const std::vector<std::array<std::string, 3>> cases{
      {"rate", "vms.web.dirty={pattern: none, rate: 1MB/s}", "vms.web.dirty.pattern=zipf"},
      {"working_set", "vms.web={host: e*, count: 3, dirty: {working_set: 1MiB}}", "vms.web.dirty.rate=1MB/s"},
      {"period", "vms.web.dirty={rate: 1MB/s, period: 1s}", "vms.web.dirty.pattern=sinusoidal"},
      {"priority", "vms.web.priority=3", "events=[{at: 1s, evacuate: e1}]"},
      {"loss_burst", "topology.links.0.loss_burst=3", "faults=[{at: 1s, change: {link: port-e2, loss: 1%}}]"},
      {"shared_storage", "topology.shared_storage=site", "vms.web.disks.vda={size: 1G, shared: true}"},
      {"dscp", "engine.dscp=10", "world=live"},
      {"recovery_bound", "cluster.recovery_bound=1min", "vms.web.protect=true"},
      {"after", "expect=[{that: vms.lost == 0, after: 1s}]", "expect.0.abort=true"},
      {"at", "faults=[{at: 1h, cut: wan}]", "duration=1d"},
      {"change", "faults=[{at: 1s, change: {link: wan}}]", "faults.0.change.rate=10%"},
      {"by", "faults=[{at: 1s, hypervisor: {host: e1, answers: never, by: 1s}}]", "faults.0.hypervisor.answers=late"},
      {"on_timeout", migrate + "policy: {on_timeout: pause}}}]", "agent.migration.timeout=1min"},
      {"post_copy", migrate + "post_copy: true, carry: true}}]", "events.0.migrate.carry=false"},
      {"copy_disks", migrate + "copy_disks: true}}]", "vms.web.disks.vda.size=1G"}};
  for (const auto& [key, mistake, remedy] : cases) {
    EXPECT_THAT(fleet_with({mistake}).value().warnings,
                ElementsAre(AllOf(HasSubstr("'" + key + "'"), HasSubstr("no effect"))))
        << mistake;
    EXPECT_THAT(fleet_with({mistake, remedy}).value().warnings, IsEmpty()) << remedy;
  }
}

}  // namespace
}  // namespace dwcp::scenarios
