// The whole service between hosts of ns-3: datagrams, certificates, times.
#include <gmock/gmock.h>

#include "tests/simulation/ass/town.hpp"

namespace dwcp::ass::test {
namespace {

using testing::Contains;
using testing::HasSubstr;

ByteVector bytes_of(std::string_view text) {
  const ByteSpan bytes = as_bytes(text);
  return {bytes.begin(), bytes.end()};
}

bool all_know_all(Town& town) {
  for (unsigned i = 0; i < town.services.size(); ++i)
    if (!town.all_see(town.name(i), State::alive, ~0u)) return false;
  return true;
}

TEST(SoftState, HostsFindEachOtherThroughOneOfThem) {
  Town town({});
  town.start_all();
  EXPECT_LT(town.until([&] { return all_know_all(town); }, 5s), 3s);
  town.service(1).publish("guests", bytes_of("web-1"));
  town.until([&] { return town.section(3, "host-1", "guests") == "web-1"; }, 5s);
  town.run(20s);
  const auto member = town.seen(3, "host-2");
  ASSERT_TRUE(member);
  EXPECT_THAT(member->endpoints, testing::ElementsAre(town.world.endpoint(*town.machines[2], port)));
  ASSERT_TRUE(member->rtt);
  EXPECT_NEAR(to_seconds(*member->rtt), 0.004, 0.001);  // two links there and two back
  EXPECT_LT(town.world.now() - member->known, 5s);
}

TEST(SoftState, SectionsThatAreLongerThanADatagramTravelInPieces) {
  Town::Options options;
  options.plain = true;
  options.wire.loss = sim::LossOptions::independent(0.05);
  Town town(options);
  town.start_all();
  std::string text;
  for (int i = 0; text.size() < section_size_max - 8; ++i) text += std::to_string(i) + ",";
  town.run(3s);
  town.service(0).publish("guests", bytes_of(text));
  for (const unsigned i : {1u, 2u, 3u}) town.until([&] { return town.section(i, "host-0", "guests") == text; }, 10s);
}

TEST(SoftState, ADeathIsKnownSoonAndAReturnToo) {
  Town town({});
  town.start_all();
  town.until([&] { return all_know_all(town); }, 5s);
  town.world.crash(*town.machines[2]);
  EXPECT_LT(town.until([&] { return town.all_see("host-2", State::dead, 2); }, 20s), 10s);
  town.run(60s);
  town.world.boot(*town.machines[2]);
  town.until([&] { return all_know_all(town); }, 5s);
}

TEST(SoftState, WhoLeavesIsGoneAtOnce) {
  Town town({});
  town.start_all();
  town.until([&] { return all_know_all(town); }, 5s);
  bool done = false;
  town.programs[1]->spawn([&](platform::Platform&) -> Task<void> {
    co_await town.service(1).leave();
    done = true;
  });
  town.until([&] { return done && town.programs[1]->finished(); }, 3s);
  town.until([&] { return town.all_see("host-1", State::dead, 1); }, 1s);
  EXPECT_TRUE(town.seen(0, "host-1")->left);
}

TEST(SoftState, NobodyElseIsTaken) {
  Town town({.hosts = 5});
  town.start(0);
  town.start(1);
  town.start(2, credentials("host-2", {.role = security::Role::admin}));
  town.start(3, credentials("host-3", {.cluster = "another"}));
  town.start(4, credentials("host-4", {.authority = 2}));
  town.until([&] { return town.seen(0, "host-1") && town.seen(1, "host-0"); }, 5s);
  town.run(10s);
  EXPECT_EQ(town.service(0).members().size(), 2u);
  EXPECT_EQ(town.service(1).members().size(), 2u);
  for (const unsigned i : {2u, 3u, 4u}) EXPECT_EQ(town.service(i).members().size(), 1u) << i;
  EXPECT_THAT(town.records, Contains(HasSubstr("dwcp://test/admin/host-2 is not a host identity")));
}

TEST(SoftState, ANewCertificateNeedsNoRestart) {
  Town town({.hosts = 3});
  const auto store = credentials("host-1");
  town.start(0);
  town.start(1, store);
  town.start(2);
  town.until([&] { return all_know_all(town); }, 5s);
  store->replace(credentials("host-1")->current());
  town.run(5s);
  EXPECT_TRUE(all_know_all(town));
  town.service(1).publish("host", bytes_of("idle"));
  town.until([&] { return town.section(2, "host-1", "host") == "idle"; }, 5s);
}

}  // namespace
}  // namespace dwcp::ass::test
