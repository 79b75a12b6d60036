// Where guests may go, by room alone.
#include <gtest/gtest.h>

#include "engine/base/random.hpp"
#include "engine/itp/plan.hpp"

namespace dwcp::itp {
namespace {

FleetHost host(std::string name, Bytes memory, Bytes free, unsigned processors) {
  return {.name = std::move(name), .memory = memory, .free = free, .processors = processors};
}
FleetGuest guest(std::string name, Bytes memory, unsigned vcpus = 1) {
  return {.name = std::move(name), .memory = memory, .vcpus = vcpus};
}

struct Choice {
  std::string host, why;
};

// Of guests that leave a host beside these.
std::vector<Choice> choose_hosts(std::vector<FleetHost> hosts, std::vector<FleetGuest> guests) {
  hosts.insert(hosts.begin(), FleetHost{.name = "a"});
  const Fleet fleet{std::move(hosts), std::move(guests), {}};
  const FleetPlan plan = empty(fleet, {0});
  std::vector<Choice> choices(fleet.guests.size());
  for (const Move& move : plan.moves) choices[move.guest] = {fleet.hosts[move.to].name, move.why};
  for (const Stay& stay : plan.stay) choices[stay.guest] = {"", stay.why};
  return choices;
}

TEST(Room, SpreadsGuestsOverHosts) {
  const auto choices = choose_hosts({host("b", GiB(64), GiB(64), 16), host("c", GiB(64), GiB(64), 16)},
                                    {guest("1", GiB(4)), guest("2", GiB(4)), guest("3", GiB(4)), guest("4", GiB(4))});
  ASSERT_EQ(choices.size(), 4u);
  EXPECT_EQ(choices[0].host + choices[1].host + choices[2].host + choices[3].host, "bcbc");
  EXPECT_EQ(choices[0].why, "64 GiB of memory free, 0 vCPUs on 16 CPUs");
  EXPECT_EQ(choices[2].why, "60 GiB of memory free, 1 vCPU on 16 CPUs");
}

TEST(Room, TheLargestGuestChoosesFirst) {
  const auto choices = choose_hosts({host("b", GiB(16), GiB(16), 8), host("c", GiB(64), GiB(20), 8)},
                                    {guest("small", GiB(6)), guest("large", GiB(18))});
  EXPECT_EQ(choices[1].host, "c");
  EXPECT_EQ(choices[0].host, "b");
}

TEST(Room, SaysWhatIsMissing) {
  const auto choices =
      choose_hosts({host("b", GiB(64), GiB(12), 8), {.name = "c", .objection = "stays empty"}, {.name = "d"}},
                   {guest("db", GiB(32)), guest("wide", GiB(1), 12), guest("web", GiB(1))});
  EXPECT_EQ(choices[0].host, "");
  EXPECT_EQ(
      choices[0].why,
      "no host has 32 GiB of memory free; b has the most, 12 GiB (c stays empty, d does not report its capacity)");
  EXPECT_EQ(choices[1].why,
            "no host with enough free memory has 12 CPUs (c stays empty, d does not report its capacity)");
  EXPECT_EQ(choices[2].host, "b");
  EXPECT_EQ(choose_hosts({}, {guest("a", GiB(1))})[0].why, "no other host is known");
  EXPECT_EQ(choose_hosts({{.name = "c", .objection = "does not answer"}}, {guest("a", GiB(1))})[0].why,
            "no host accepts it: c does not answer");
}

// In any world: nobody is promised memory that is not there, and nobody stays where one host has room for him alone.
TEST(Room, NeverPromisesMemoryTwice) {
  Random random(7);
  for (int world = 0; world < 500; ++world) {
    std::vector<FleetHost> hosts;
    for (std::uint64_t i = 0, n = random.below(6); i < n; ++i) {
      const Bytes memory = GiB(1 + random.below(64));
      hosts.push_back(host("h" + std::to_string(i), memory, Bytes(random.below(memory.value + 1)),
                           static_cast<unsigned>(1 + random.below(32))));
    }
    std::vector<FleetGuest> guests;
    for (std::uint64_t i = 0, n = random.below(20); i < n; ++i)
      guests.push_back(guest(std::to_string(i), GiB(1 + random.below(16)), static_cast<unsigned>(1 + random.below(8))));
    const auto choices = choose_hosts(hosts, guests);
    for (FleetHost& h : hosts)
      for (std::size_t i = 0; i < guests.size(); ++i) {
        if (choices[i].host != h.name) continue;
        ASSERT_GE(*h.free, guests[i].memory);
        *h.free = *h.free - guests[i].memory;
      }
    for (std::size_t i = 0; i < guests.size(); ++i)
      for (const FleetHost& h : hosts)
        if (choices[i].host.empty()) {
          EXPECT_TRUE(*h.free < guests[i].memory || h.processors < guests[i].vcpus);
        }
  }
}

}  // namespace
}  // namespace dwcp::itp
