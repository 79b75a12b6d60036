#include "engine/pba/shares.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <bit>

#include "engine/base/random.hpp"

namespace dwcp::pba {
namespace {

using namespace std::chrono_literals;

constexpr BitRate megabits(std::uint64_t n) { return BitRate(n * 1'000'000); }
// What a line of 1 Gbit/s carries in so many seconds.
constexpr Bytes seconds_of_line(double n) { return Bytes(static_cast<std::uint64_t>(n * 125e6)); }
const std::vector<SharedLink> one_line{{.rate = megabits(1000)}};

std::vector<double> rates(const std::vector<SharedLink>& links, const std::vector<Transfer>& transfers) {
  std::vector<double> all;
  for (const Share& share : shares_of(links, transfers)) all.push_back(static_cast<double>(share.rate.value) / 1e6);
  return all;
}

using testing::DoubleNear;
using testing::ElementsAre;
auto near_to(double value) { return DoubleNear(value, 0.001); }

TEST(Shares, go_by_weight_and_leave_the_floor) {
  const std::vector<SharedLink> shared{{.rate = megabits(1000), .floor = megabits(100)}};
  const Transfer one{.links = {0}, .left = GiB(1)}, two{.links = {0}, .left = GiB(1), .weight = 2};
  EXPECT_THAT(rates(shared, {one, two}), ElementsAre(near_to(300), near_to(600)));
}

TEST(Shares, what_one_cannot_use_the_others_have) {
  const Transfer slow{.links = {0}, .left = GiB(1), .most = megabits(100)}, over{.links = {0}},
      other{.links = {0}, .left = GiB(1)};
  EXPECT_THAT(rates(one_line, {slow, over, other}), ElementsAre(near_to(100), near_to(0), near_to(900)));
}

TEST(Shares, over_several_links_are_those_of_the_narrowest) {
  const std::vector<SharedLink> links{{.rate = megabits(1000)}, {.rate = megabits(200)}};
  const Transfer both{.links = {0, 1}, .left = GiB(1)}, first{.links = {0}, .left = GiB(1)},
      second{.links = {1}, .left = GiB(1)};
  EXPECT_THAT(rates(links, {both, first, second}), ElementsAre(near_to(100), near_to(900), near_to(100)));
}

// Until all are through, with new shares each second and when one has ended. How long each took.
std::vector<double> carried_out(std::vector<Transfer> transfers, bool equal = false) {
  std::vector<double> took(transfers.size());
  const auto goes_on = [](const Transfer& one) { return one.left > Bytes(0); };
  for (Duration now(0); std::ranges::any_of(transfers, goes_on);) {
    auto asked = transfers;
    if (equal) {
      for (Transfer& one : asked) one.due.reset();
    }
    const auto shares = shares_of(one_line, asked);
    const auto rest = [&](std::size_t i) {
      return shares[i].rate > BitRate(0) ? transfer_time(transfers[i].left, shares[i].rate) : Duration::max();
    };
    Duration step = 1s;
    for (std::size_t i = 0; i < transfers.size(); ++i)
      if (goes_on(transfers[i])) step = std::min(step - 1ns, rest(i)) + 1ns;
    now += step;
    for (std::size_t i = 0; i < transfers.size(); ++i) {
      Transfer& one = transfers[i];
      if (!goes_on(one)) continue;
      const bool ends = rest(i) <= step;
      one.left = ends ? Bytes(0) : one.left - std::min(one.left, bytes_in(step, shares[i].rate));
      if (ends) took[i] = to_seconds(now);
      if (one.due) *one.due -= step;
      one.late = !shares[i].in_time;
    }
  }
  return took;
}

TEST(Shares, four_with_deadlines_are_in_time_where_equal_shares_miss_some) {
  const std::vector<Transfer> four{{.links = {0}, .left = seconds_of_line(20), .due = 30s},
                                   {.links = {0}, .left = seconds_of_line(15), .due = 50s},
                                   {.links = {0}, .left = seconds_of_line(30), .due = 90s},
                                   {.links = {0}, .left = seconds_of_line(20), .due = 120s}};
  const auto ours = carried_out(four), equal = carried_out(four, true);
  unsigned missed = 0;
  for (std::size_t i = 0; i < four.size(); ++i) {
    EXPECT_LE(ours[i], to_seconds(*four[i].due)) << i;
    missed += equal[i] > to_seconds(*four[i].due);
  }
  EXPECT_GE(missed, 1U);
}

// As many as can be in time, by trying all sets.
std::size_t most_in_time(std::vector<Transfer> jobs) {
  std::ranges::sort(jobs, {}, [](const Transfer& t) { return *t.due; });
  std::size_t best = 0;
  for (unsigned set = 0; set < 1U << jobs.size(); ++set) {
    double sum = 0;
    bool fits = true;
    for (std::size_t i = 0; i < jobs.size(); ++i) {
      if ((set >> i & 1) == 0) continue;
      sum += 1.05 * static_cast<double>(jobs[i].left.value) / 125e6;
      fits &= sum <= to_seconds(*jobs[i].due);
    }
    if (fits) best = std::max(best, static_cast<std::size_t>(std::popcount(set)));
  }
  return best;
}

TEST(Shares, as_many_as_can_be_are_in_time_and_keep_being_so) {
  Random random(11);
  for (int round = 0; round < 200; ++round) {
    std::vector<Transfer> jobs(1 + random.below(7));
    for (Transfer& one : jobs)
      one = {.links = {0},
             .left = seconds_of_line(1 + 30 * random.uniform()),
             .due = 1s * (5 + static_cast<int>(random.below(80)))};
    const auto shares = shares_of(one_line, jobs);
    const auto in_time = static_cast<std::size_t>(std::ranges::count(shares, true, &Share::in_time));
    ASSERT_EQ(in_time, most_in_time(jobs)) << round;
    const auto took = carried_out(jobs);
    for (std::size_t i = 0; i < jobs.size(); ++i) {
      if (!shares[i].in_time) continue;
      ASSERT_LE(took[i], to_seconds(*jobs[i].due)) << round << ' ' << i;
    }
  }
}

TEST(Shares, of_two_that_cannot_both_be_in_time_priority_decides) {
  const Transfer small{.links = {0}, .left = seconds_of_line(8), .due = 10s};
  Transfer large{.links = {0}, .left = seconds_of_line(9), .due = 10s};
  EXPECT_TRUE(shares_of(one_line, {small, large})[0].in_time);
  large.priority = 1;
  EXPECT_FALSE(shares_of(one_line, {small, large})[0].in_time);
  EXPECT_TRUE(shares_of(one_line, {small, large})[1].in_time);
}

TEST(Shares, do_not_swing) {
  std::vector<Transfer> jobs{{.links = {0}, .left = seconds_of_line(30), .due = 100s},
                             {.links = {0}, .left = seconds_of_line(200)},
                             {.links = {0}, .left = seconds_of_line(100), .weight = 3}};
  std::vector<double> last = rates(one_line, jobs);
  for (int second = 0; second < 40; ++second) {
    for (std::size_t i = 0; i < jobs.size(); ++i)
      jobs[i].left = jobs[i].left - std::min(jobs[i].left, bytes_in(1s, megabits(static_cast<std::uint64_t>(last[i]))));
    *jobs[0].due -= 1s;
    const auto now = rates(one_line, jobs);
    for (std::size_t i = 0; i < jobs.size(); ++i) ASSERT_NEAR(now[i], last[i], 0.05 * last[i]) << second;
    last = now;
  }
}

TEST(Shares, never_more_than_a_link_has_and_nothing_is_left_that_somebody_could_use) {
  Random random(12);
  for (int round = 0; round < 500; ++round) {
    std::vector<SharedLink> links(1 + random.below(6));
    for (SharedLink& link : links) link = {megabits(1 + random.below(10'000)), megabits(random.below(500))};
    std::vector<Transfer> transfers(random.below(20));
    for (Transfer& one : transfers) {
      for (std::size_t link = 0; link < links.size(); ++link)
        if (random.chance(0.4)) one.links.push_back(link);
      one.left = Bytes(random.below(1) + random.below(std::uint64_t{1} << 36));
      one.weight = 0.1 + 5 * random.uniform();
      if (random.chance(0.4)) one.due = random.between(Duration(0), 1000s);
      if (random.chance(0.3)) one.most = megabits(random.below(2000));
    }
    const auto shares = shares_of(links, transfers);
    std::vector<std::uint64_t> used(links.size());
    for (std::size_t i = 0; i < transfers.size(); ++i) {
      ASSERT_LE(shares[i].rate, transfers[i].most);
      for (const std::size_t link : transfers[i].links) used[link] += shares[i].rate.value;
    }
    const auto room = [&](std::size_t l) {
      return links[l].rate.value - std::min(links[l].rate, links[l].floor).value;
    };
    for (std::size_t l = 0; l < links.size(); ++l) ASSERT_LE(used[l], room(l)) << round;
    for (std::size_t i = 0; i < transfers.size(); ++i) {
      const Transfer& one = transfers[i];
      if (one.left == Bytes(0) || one.most.value - shares[i].rate.value < 100) continue;
      ASSERT_TRUE(std::ranges::any_of(one.links, [&](std::size_t l) { return room(l) - used[l] < 100; })) << round;
    }
  }
}

}  // namespace
}  // namespace dwcp::pba
