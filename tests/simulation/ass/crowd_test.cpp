// What a hundred hosts come to know, over the pure core.
#include <gtest/gtest.h>

#include "tests/simulation/ass/credentials.hpp"
#include "tests/simulation/ass/day.hpp"

namespace dwcp::ass::test {
namespace {

ByteVector some_bytes(std::size_t size, Random& random) {
  ByteVector bytes(size);
  for (std::byte& byte : bytes) byte = static_cast<std::byte>(random());
  return bytes;
}

void publish_all(Crowd& crowd, std::size_t size, std::uint64_t seed) {
  Random random(seed);
  for (unsigned i = 0; i < crowd.size(); ++i) crowd.core(i).publish("host", some_bytes(size, random));
}

TEST(Crowd, FindsItselfFromNothing) {
  Crowd crowd({});
  crowd.start_all();
  const Duration took = crowd.until([&] { return crowd.agree(); }, 60s);
  std::printf("100 hosts agree after %.2f s\n", to_seconds(took));
  EXPECT_LT(took, 10s);
}

// What fits into no single datagram comes in several, and in any order: nothing is waited for that is there.
TEST(Crowd, FindsItselfAsSoonWhenAllHaveMuchToTell) {
  Crowd crowd({});
  crowd.start_all();
  Random random(1);
  for (unsigned i = 0; i < crowd.size(); ++i)
    for (const char* section : {"guests", "host", "paths"}) crowd.core(i).publish(section, some_bytes(1000, random));
  const Duration took = crowd.until([&] { return crowd.agree(); }, 60s);
  std::printf("100 hosts of three sections agree after %.2f s\n", to_seconds(took));
  EXPECT_LT(took, 3s);
}

// Host 1 has answered at a second address, which it does not announce. Host 0 cannot reach the announced one.
TEST(Crowd, GreetsAKnownAddressUntilItsHostIsHeardDirectly) {
  Crowd crowd({.hosts = 3});
  bool is_cut = true;
  unsigned to_second_address = 0;
  crowd.reaches = [&](unsigned from, unsigned to) {
    if (to >= crowd.size()) ++to_second_address;
    return to < crowd.size() && !(is_cut && from + to == 1);
  };
  const auto greetings_after_settling = [&] {
    crowd.run(20s);
    to_second_address = 0;
    crowd.run(30s);
    return to_second_address;
  };
  crowd.start_all();
  const platform::Endpoint second(asio::ip::make_address("10.0.0.99"), 4700);
  crowd.core(0).join({second});
  crowd.core(0).greeted({.host = key_of("host-1")}, second, crowd.now());
  EXPECT_GT(greetings_after_settling(), 0U);
  EXPECT_EQ(crowd.seen(0, 1)->state, State::alive);
  is_cut = false;
  EXPECT_EQ(greetings_after_settling(), 0U);
}

TEST(Crowd, AgreesSoonAfterAPartition) {
  Crowd crowd({});
  crowd.start_all();
  crowd.until([&] { return crowd.agree(); }, 60s);
  publish_all(crowd, 1000, 1);
  crowd.run(10s);
  crowd.reaches = [](unsigned from, unsigned to) { return from % 2 == to % 2; };
  crowd.run(300s);
  publish_all(crowd, 1000, 2);
  crowd.run(300s);
  for (unsigned i = 0; i < crowd.size(); ++i)
    for (unsigned k = 0; k < crowd.size(); ++k)
      ASSERT_EQ(crowd.seen(i, k)->state, i % 2 == k % 2 ? State::alive : State::dead);
  crowd.reaches = {};
  crowd.traffic = {};
  TimePoint last_difference = crowd.now();
  const TimePoint healed = crowd.now();
  crowd.until(
      [&] {
        if (!crowd.agree()) last_difference = crowd.now();
        return false;
      },
      20s);
  const Duration took = last_difference - healed;
  // What had to travel: of each host that changed, record and section, to each that was on the other side.
  std::uint64_t changed = 0;
  for (unsigned i = 0; i < crowd.size(); ++i) changed += 50 * (crowd.seen(i, i)->signed_record.size() + 1000);
  std::printf("agree after %.2f s; %llu bytes of records, %.2f of what changed; %llu of digests\n", to_seconds(took),
              static_cast<unsigned long long>(crowd.traffic.records),
              static_cast<double>(crowd.traffic.records) / static_cast<double>(changed),
              static_cast<unsigned long long>(crowd.traffic.told));
  EXPECT_LT(took, 5s);
  EXPECT_LT(static_cast<double>(crowd.traffic.records), 1.2 * static_cast<double>(changed));
}

// As many changes a second as a thousand hosts make that are told anew every 30 s.
TEST(Crowd, KeepsUpWithTheNewsOfAThousandHosts) {
  Crowd crowd({.hosts = 200});
  crowd.start_all();
  crowd.until([&] { return crowd.agree(); }, 60s);
  Random random(1);
  crowd.each_second = [&] {
    for (int i = 0; i < 33; ++i)
      crowd.core(static_cast<unsigned>(random.below(crowd.size()))).publish("host", some_bytes(200, random));
  };
  crowd.run(30s);
  crowd.each_second = {};
  const Duration took = crowd.until([&] { return crowd.agree(); }, 60s);
  std::printf("all is known %.2f s after the last of 33 changes a second\n", to_seconds(took));
  EXPECT_LT(took, 5s);
}

TEST(Crowd, FindsItselfAgainAfterAFullOutage) {
  Crowd crowd({.hosts = 30});
  crowd.start_all();
  crowd.until([&] { return crowd.agree(); }, 60s);
  // The network is gone for an hour; everybody is dead to everybody.
  crowd.reaches = [](unsigned, unsigned) { return false; };
  crowd.run(1h);
  for (unsigned i = 1; i < crowd.size(); ++i) ASSERT_TRUE(crowd.all_see(i, State::dead));
  crowd.reaches = {};
  EXPECT_LT(crowd.until([&] { return crowd.agree(); }, 60s), 5s);
  // The power is gone, and nobody remembers anything.
  for (unsigned i = 0; i < crowd.size(); ++i) crowd.stop(i);
  crowd.run(1h);
  crowd.start_all();
  EXPECT_LT(crowd.until([&] { return crowd.agree(); }, 60s), 10s);
}

TEST(Crowd, TakesAHostBackWhoseClockWentBack) {
  for (const bool is_plain : {true, false}) {
    Crowd::Options options{.hosts = 5};
    if (!is_plain) options.credentials = [](const std::string& host) { return credentials(host); };
    Crowd crowd(options);
    crowd.clock_error = 3600;
    crowd.start_all();
    EXPECT_LT(crowd.until([&] { return crowd.agree(); }, 60s), 5s);
    crowd.clock_error = 0;
    crowd.stop(3);
    crowd.run(5s);
    crowd.start(3);
    EXPECT_LT(crowd.until([&] { return crowd.agree(); }, 60s), 5s) << is_plain;
  }
}

TEST(Crowd, TakesNobodyForDeadWhoLives) {
  Crowd crowd({.loss = 0.05});
  const Day day = live_through(crowd, 30min);
  std::printf("%u deaths, known after %.2f s at most, returns after %.2f s; %u s of wrong deaths, %u s of suspicions\n",
              day.deaths, to_seconds(day.death_known_latest), to_seconds(day.return_known_latest), day.taken_for_dead,
              day.suspected);
  EXPECT_EQ(day.taken_for_dead, 0u);
  EXPECT_LT(day.death_known_latest, 10s);
}

}  // namespace
}  // namespace dwcp::ass::test
