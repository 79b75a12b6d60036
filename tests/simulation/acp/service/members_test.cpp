// Hosts that come and go: who votes then, and what a host does whose disk fails, is full, or has forgotten.
#include <gmock/gmock.h>

#include "tests/simulation/acp/service/hosts.hpp"

namespace dwcp::acp::test {
namespace {

using testing::HasSubstr;

Order claim_of(unsigned host, const std::string& guest, std::uint64_t epoch = 1) {
  return Claim{guest, NodeId(Hosts::name(host)), Epoch(epoch)};
}

Part part_of(Hosts& hosts, unsigned i) { return hosts.service(i).status().part; }

void call(Hosts& hosts, unsigned i, std::function<Task<void>(Service&)> what, Duration limit = 60s) {
  const auto done = std::make_shared<bool>(false);
  hosts.programs[i]->spawn([&hosts, i, what = std::move(what), done](platform::Platform&) -> Task<void> {
    co_await what(hosts.service(i));
    *done = true;
  });
  hosts.until([&] { return *done; }, limit);
}

// All that a member has written.
void forget(Hosts& hosts, unsigned i) {
  sim::Disk& disk = hosts.programs[i]->disk();
  for (const std::string& file : disk.list("acp")) disk.remove("acp/" + file);
}

TEST(Members, AVoterThatIsGoneForLongIsReplaced) {
  Hosts hosts({.hosts = 4, .voters = 3, .replace_after = 20s});
  hosts.begin();
  hosts.run(3s);
  unsigned asks = 0;
  while (part_of(hosts, asks) == Part::votes) ++asks;
  const unsigned lost = (*hosts.leader() + 1) % 4 == asks ? (*hosts.leader() + 2) % 4 : (*hosts.leader() + 1) % 4;
  hosts.crash(lost);
  hosts.run(15s);
  EXPECT_NE(part_of(hosts, asks), Part::votes);
  hosts.until([&] { return part_of(hosts, asks) == Part::votes; }, 30s);
  hosts.run(3s);
  // One more may go now; and who comes back asks the others.
  const unsigned next = (lost + 1) % 4 == asks ? (lost + 2) % 4 : (lost + 1) % 4;
  hosts.crash(next);
  hosts.say(asks, claim_of(asks, "web"));
  hosts.boot(next);
  hosts.boot(lost);
  hosts.until([&] { return part_of(hosts, lost) == Part::asks && hosts.service(lost).known().guest("web"); }, 60s);
  EXPECT_EQ(hosts.voters(), 3u);
}

TEST(Members, AHostThatLostItsDiskComesBackAsANewMember) {
  Hosts hosts({.hosts = 3});
  hosts.begin();
  hosts.say(0, claim_of(0, "web"));
  for (unsigned lost = 0; lost < 3; ++lost) {
    hosts.crash(lost);
    forget(hosts, lost);
    hosts.run(3s);
    hosts.boot(lost);
    hosts.run(1s);
    hosts.until([&] { return hosts.voters() == 3; }, 60s);
    hosts.say(lost, claim_of(lost, "guest-" + std::to_string(lost)));
    EXPECT_NE(hosts.service(lost).known().guest("web"), nullptr);
  }
}

TEST(Members, WhoLeavesGivesItsVoteToAnother) {
  Hosts hosts({.hosts = 4, .voters = 3});
  hosts.begin();
  hosts.run(3s);
  const unsigned leaves = *hosts.leader();
  call(hosts, leaves, [](Service& service) { return service.leave(); });
  EXPECT_EQ(part_of(hosts, leaves), Part::none);
  hosts.until([&] { return hosts.voters() == 3; }, 30s);
  const unsigned other = (leaves + 1) % 4;
  hosts.say(other, claim_of(other, "web"));
  hosts.run(10s);
  EXPECT_EQ(part_of(hosts, leaves), Part::none);
  hosts.service(leaves).join({NodeId(Hosts::name(other))});
  hosts.until([&] { return hosts.service(leaves).known().guest("web") != nullptr; }, 30s);
}

TEST(Members, AMajorityThatIsLostForGoodIsRecoveredFromOneHost) {
  Hosts hosts({.hosts = 3});
  hosts.begin();
  hosts.say(0, claim_of(0, "web"));
  hosts.until([&] { return hosts.service(2).known().guest("web") != nullptr; }, 5s);
  const auto error = std::make_shared<std::string>();
  const auto try_it = [error](Service& service) -> Task<void> {
    try {
      co_await service.recover();
    } catch (const Error& refused) {
      *error = refused.what();
    }
  };
  call(hosts, 2, try_it);
  EXPECT_THAT(*error, HasSubstr("there is nothing to recover"));
  hosts.crash(0);
  hosts.crash(1);
  hosts.until([&] { return hosts.service(2).status().no_majority_since.has_value(); }, 20s);
  call(hosts, 2, [](Service& service) { return service.recover(); });
  const Answer answer = hosts.say(2, claim_of(2, "mail"));
  EXPECT_EQ(answer.ruling, Ruling::done);
  EXPECT_NE(hosts.service(2).known().guest("web"), nullptr);
  // They come back with what they had, which does not count any more.
  hosts.boot(0);
  hosts.boot(1);
  hosts.until([&] { return hosts.voters() == 3 && hosts.service(0).known().guest("mail"); }, 60s);
  hosts.say(0, claim_of(0, "web", 2));
}

TEST(Members, WhoseDiskIsFullStepsBackAndSaysSo) {
  Hosts hosts({.hosts = 3});
  hosts.begin();
  hosts.run(3s);
  const unsigned full = *hosts.leader(), other = (full + 1) % 3;
  sim::Disk& disk = hosts.programs[full]->disk();
  sim::DiskOptions options = disk.options();
  const Bytes before = options.capacity;
  options.capacity = disk.used();
  disk.set_options(options);
  std::uint64_t number = 0;
  const ByteVector value(4000);
  while (hosts.service(full).status().trouble.empty() && number < 500)
    hosts.say(other, Set{"key-" + std::to_string(number++), value, Version()});
  EXPECT_THAT(hosts.service(full).status().trouble, HasSubstr("needs"));
  hosts.until([&] { return hosts.leader() && *hosts.leader() != full; }, 5s);
  hosts.say(full, claim_of(full, "web"));  // it asks the others meanwhile
  options.capacity = before;
  disk.set_options(options);
  hosts.until([&] { return part_of(hosts, full) == Part::votes; }, 20s);
  EXPECT_EQ(hosts.service(full).status().trouble, "");
}

TEST(Members, ADamagedLogIsNamedWithTheRemedyAndTheOthersGoOn) {
  Hosts hosts({.hosts = 3});
  hosts.begin();
  for (std::uint64_t epoch = 1; epoch < 20; ++epoch) hosts.say(0, claim_of(0, "web", epoch));
  hosts.crash(1);
  hosts.programs[1]->disk().corrupt("acp/snapshot", 30);
  hosts.boot(1);
  hosts.run(8s);
  EXPECT_THAT(hosts.service(1).status().trouble, HasSubstr("'acp/snapshot' is damaged; remove the directory 'acp'"));
  hosts.say(0, claim_of(0, "mail"));
  forget(hosts, 1);
  hosts.until([&] { return hosts.voters() == 3; }, 60s);
}

}  // namespace
}  // namespace dwcp::acp::test
