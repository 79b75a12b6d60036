// Voters whose round trips or disks are slower than the default election timeouts.
#include "tests/simulation/acp/service/hosts.hpp"

namespace dwcp::acp::test {
namespace {

void expect_linearizable_read(Hosts& hosts, unsigned host) {
  const auto answered = std::make_shared<std::optional<bool>>();
  const auto service = hosts.services[host];
  hosts.programs[host]->spawn([service, answered](platform::Platform&) -> Task<void> {
    try {
      co_await service->refresh();
      *answered = true;
    } catch (const Error&) {
      *answered = false;
    }
  });
  hosts.until([&] { return answered->has_value(); }, 20s);
  EXPECT_EQ(*answered, true) << Hosts::name(host);
}

void survive_the_leaders_loss(Hosts::Options options) {
  for (options.seed = 1; options.seed <= 5 && !testing::Test::HasFailure(); ++options.seed) {
    SCOPED_TRACE("seed " + std::to_string(options.seed));
    Hosts hosts(options);
    hosts.begin();
    hosts.run(10s);
    ASSERT_TRUE(hosts.leader());
    const unsigned lost = *hosts.leader(), survivor = (lost + 1) % options.hosts;
    hosts.crash(lost);
    hosts.say(survivor, Claim{"web", NodeId(Hosts::name(survivor)), Epoch(1)}, 20s);
    const std::uint64_t term = hosts.service(survivor).status().term;
    for (unsigned host = 0; host < options.hosts; ++host)
      if (host != lost) expect_linearizable_read(hosts, host);
    hosts.run(30s);
    EXPECT_EQ(hosts.service(survivor).status().term, term) << "the new leader did not last";
  }
}

TEST(SlowVoters, AnIntercontinentalRoundTrip) { survive_the_leaders_loss({.hosts = 3, .one_way = 150ms}); }
TEST(SlowVoters, ASatellitesRoundTrip) { survive_the_leaders_loss({.hosts = 3, .one_way = 300ms}); }
TEST(SlowVoters, FiveOverSatellites) { survive_the_leaders_loss({.hosts = 5, .one_way = 300ms}); }
TEST(SlowVoters, OverloadedDisks) { survive_the_leaders_loss({.hosts = 3, .sync = 400ms}); }

// With slow disks, a new voter catches up by a snapshot that no entry follows. It then alone receives an entry.
TEST(SlowVoters, OneThatInstalledASnapshotCanBeElected) {
  for (const unsigned behind : {1u, 2u}) {
    Hosts hosts({.hosts = 3, .sync = 400ms});
    hosts.begin();
    hosts.run(10s);
    ASSERT_EQ(hosts.leader(), 0u);
    hosts.cut(behind);
    hosts.programs[0]->spawn([&hosts](platform::Platform&) -> Task<void> {
      co_await hosts.until_answered(0, hosts.command(0, Claim{"web", NodeId(Hosts::name(0)), Epoch(1)}));
    });
    hosts.run(100ms);
    hosts.crash(0);
    hosts.mend(behind);
    hosts.until([&] { return hosts.leader() == 3 - behind; }, 30s);
  }
}

}  // namespace
}  // namespace dwcp::acp::test
