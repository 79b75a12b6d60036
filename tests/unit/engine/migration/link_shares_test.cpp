#include "engine/migration/path/link_shares.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace dwcp::migration {
namespace {

using namespace std::chrono_literals;

constexpr BitRate megabits(std::uint64_t n) { return BitRate(n * 1'000'000); }

// Migrations over one line of 1 Gbit/s, each of which takes what it may, as long as others leave something.
class Line {
 public:
  explicit Line(std::map<std::string, LinkConfig> links) : shares_(std::move(links)) {}

  // `written`: what its guest adds.
  void join(const std::string& name, Bytes size, LinkShares::Wish wish, BitRate written = BitRate(0)) {
    wish.to = "host-b";
    shares_.join(VmId(name), std::move(wish));
    moves_.push_back({VmId(name), size, written});
  }
  BitRate rate(const std::string& name) const { return find(name).rate; }
  Duration ended(const std::string& name) const { return find(name).ended; }
  bool in_time(const std::string& name) const { return shares_.in_time(VmId(name)); }
  BitRate path{0};                  // as it is known
  BitRate most{~std::uint64_t{0}};  // that the first can use
  BitRate busiest = megabits(0);    // all together, at most, once the first shares were made

  void run(Duration time) {
    for (const TimePoint end = now_ + time; now_ < end; now_ += step) {
      const double left_alone = carry();
      for (Move& move : moves_) {
        if (move.ended > Duration(0)) continue;
        if (move.carried >= move.size) {
          move.ended = now_ - TimePoint{};
          shares_.leave(move.vm);
          continue;
        }
        move.size += bytes_in(step, move.written);
        const LinkShares::Standing standing{
            .left = move.size - move.carried, .written = move.written, .carried = move.carried, .path = path};
        move.rate = shares_.look(move.vm, standing, now_);
      }
      if (now_ - TimePoint{} > 2s) busiest = std::max(busiest, megabits(static_cast<std::uint64_t>(1000 - left_alone)));
    }
  }

 private:
  static constexpr Duration step = 50ms;
  struct Move {
    VmId vm;
    Bytes size;
    BitRate written;
    Bytes carried{0};
    BitRate rate{0};
    Duration ended{0};
  };
  const Move& find(const std::string& name) const { return *std::ranges::find(moves_, VmId(name), &Move::vm); }
  // Equal parts, as TCP shares, of which nobody takes more than he may. What is left, in Mbit/s.
  double carry() {
    double left = 1000;
    std::vector<Move*> hungry;
    for (Move& move : moves_)
      if (move.ended == Duration(0)) hungry.push_back(&move);
    std::ranges::sort(hungry, {}, [&](const Move* move) { return limit(*move); });
    for (std::size_t i = 0; i < hungry.size(); ++i) {
      const double got = std::min(limit(*hungry[i]), left / static_cast<double>(hungry.size() - i));
      left -= got;
      hungry[i]->carried += bytes_in(step, megabits(1) * static_cast<std::uint64_t>(got));
    }
    return left;
  }
  double limit(const Move& move) const {
    const BitRate rate = move.rate == BitRate(0) ? BitRate(~std::uint64_t{0}) : move.rate;
    return static_cast<double>((&move == &moves_.front() ? std::min(rate, most) : rate).value) / 1e6;
  }

  LinkShares shares_;
  std::vector<Move> moves_;
  TimePoint now_{};
};

const std::map<std::string, LinkConfig> uplink{{"uplink", {.rate = megabits(1000)}}};
constexpr Bytes seconds_of_line(std::uint64_t n) { return Bytes(n * 125'000'000); }

// Half of what it sends was written since it began: with what is left now alone it would get too little at first.
TEST(LinkShares, what_its_guest_will_write_counts) {
  Line line(uplink);
  line.join("busy", seconds_of_line(4), {.due = TimePoint{} + 10s}, megabits(400));
  for (const char* idle : {"one", "two", "three", "four"}) line.join(idle, seconds_of_line(20), {});
  line.run(20s);
  EXPECT_GT(line.ended("busy"), 0s);
  EXPECT_LE(line.ended("busy"), 10s);
}

// Equal shares would have the second end after 24 s.
TEST(LinkShares, all_that_can_be_in_time_are) {
  Line line(uplink);
  line.join("long", seconds_of_line(20), {.due = TimePoint{} + 60s});
  line.join("soon", seconds_of_line(8), {.due = TimePoint{} + 11s});
  line.join("later", seconds_of_line(8), {.due = TimePoint{} + 21s});
  line.join("whenever", seconds_of_line(8), {});
  line.run(60s);
  EXPECT_LE(line.ended("soon"), 11s);
  EXPECT_LE(line.ended("later"), 21s);
  EXPECT_LE(line.ended("long"), 60s);
  EXPECT_LE(line.ended("whenever"), 46s) << "the line was not always busy";
}

TEST(LinkShares, whoever_cannot_be_in_time_is_told_and_goes_on) {
  Line line(uplink);
  line.join("too-long", seconds_of_line(30), {.due = TimePoint{} + 20s});
  line.join("fits", seconds_of_line(10), {.due = TimePoint{} + 20s});
  line.run(5s);
  EXPECT_FALSE(line.in_time("too-long"));
  EXPECT_TRUE(line.in_time("fits"));
  line.run(40s);
  EXPECT_LE(line.ended("fits"), 20s);
  EXPECT_GT(line.ended("too-long"), 20s);
}

TEST(LinkShares, what_is_reserved_stays_free) {
  Line line({{"uplink", {.rate = megabits(1000), .reserve = megabits(300)}}});
  line.join("one", seconds_of_line(30), {});
  line.join("two", seconds_of_line(30), {.priority = 3});
  line.run(10s);
  EXPECT_LE(line.busiest, megabits(701));
  EXPECT_GT(line.rate("two"), line.rate("one") * 3);
}

TEST(LinkShares, what_one_does_not_use_the_others_have) {
  Line line({{"uplink", {.rate = megabits(1000), .reserve = megabits(100)}}});
  line.most = megabits(50);
  line.join("slow", seconds_of_line(30), {});
  line.join("fast", seconds_of_line(30), {});
  line.run(10s);
  EXPECT_GT(line.rate("fast"), megabits(750));
}

// 0 would be any rate.
TEST(LinkShares, whoever_gives_way_on_the_slowest_line_is_still_held_back) {
  LinkShares shares({{"uplink", {.rate = BitRate(8), .reserve = BitRate(1)}}});
  const VmId stands("stands"), runs("runs");
  TimePoint now{};
  for (const VmId& vm : {stands, runs}) shares.join(vm, {.to = "host-b"});
  for (; now < TimePoint(3s); now += 1s)
    for (const VmId& vm : {stands, runs}) shares.look(vm, {.left = MiB(1)}, now);
  EXPECT_LT(shares.look(runs, {.left = MiB(1)}, now), BitRate(8));
  shares.stop(stands);
  EXPECT_EQ(shares.look(stands, {.left = MiB(1)}, now), BitRate(0));
  EXPECT_EQ(shares.look(runs, {.left = MiB(1)}, now), BitRate(1));
}

TEST(LinkShares, nobody_is_held_back_where_nothing_is_asked_for) {
  Line line(uplink);
  line.join("one", seconds_of_line(30), {});
  line.join("two", seconds_of_line(30), {});
  line.run(5s);
  EXPECT_EQ(line.rate("one"), BitRate(0));
  EXPECT_EQ(line.rate("two"), BitRate(0));
}

TEST(LinkShares, a_path_that_is_known_needs_no_configuration) {
  Line line({});
  line.path = megabits(1000);
  line.join("soon", seconds_of_line(8), {.due = TimePoint{} + 11s});
  line.join("whenever", seconds_of_line(20), {});
  line.run(30s);
  EXPECT_LE(line.ended("soon"), 11s);
}

// As when it was measured while processors were busy.
TEST(LinkShares, a_path_that_was_taken_for_slow_is_found_to_be_fast) {
  Line line({});
  line.path = megabits(50);
  line.join("soon", seconds_of_line(8), {.due = TimePoint{} + 12s});
  line.join("one", seconds_of_line(8), {});
  line.join("two", seconds_of_line(8), {});
  line.run(30s);
  EXPECT_LE(line.ended("soon"), 12s);
  EXPECT_LE(std::max(line.ended("one"), line.ended("two")), 26s);
}

// Then the others would be held back for nothing.
TEST(LinkShares, nobody_gives_way_to_one_that_is_late_anyway) {
  Line line({});
  line.path = megabits(1000);
  line.join("late", seconds_of_line(30), {.due = TimePoint{} + 5s});
  line.join("other", seconds_of_line(30), {});
  line.run(3s);
  EXPECT_EQ(line.rate("other"), BitRate(0));
}

TEST(LinkShares, links_to_other_hosts_do_not_count) {
  Line line({{"elsewhere", {.rate = megabits(1), .to = {"host-c"}}}});
  line.join("one", seconds_of_line(2), {.due = TimePoint{} + 5s});
  line.join("two", seconds_of_line(2), {});
  line.run(2s);
  EXPECT_EQ(line.rate("one"), BitRate(0));
}

// Migrations that say what the test wants them to, once a second.
struct Sharers {
  explicit Sharers(std::map<std::string, LinkConfig> links = {}) : shares(std::move(links)) {}
  void join(const std::string& name, LinkShares::Wish wish, BitRate path = BitRate(0)) {
    shares.join(VmId(name), std::move(wish));
    standing[name] = {.left = MiB(1), .path = path};
    rate(name);
  }
  // In Mbit/s.
  double rate(const std::string& name) {
    return static_cast<double>(shares.look(VmId(name), standing.at(name), now).value) / 1e6;
  }
  // A second in which they carry so many Mbit/s.
  void second(const std::map<std::string, std::uint64_t>& carried = {}) {
    for (const auto& [name, speed] : carried) {
      standing.at(name).carried += bytes_in(1s, megabits(speed));
      rate(name);
    }
    now += 1s;
    rate(standing.begin()->first);
  }
  LinkShares shares;
  std::map<std::string, LinkShares::Standing> standing;
  TimePoint now = TimePoint{} + 1h;
};

TEST(LinkShares, are_made_once_a_second_by_weight_of_the_lines_that_name_the_host) {
  Sharers all({{"to-b", {.rate = megabits(100), .to = {"x", "b"}}}, {"to-c", {.rate = megabits(7), .to = {"c"}}}});
  all.join("plain", {.to = "b"});
  all.join("preferred", {.to = "b", .priority = 3});
  all.join("unnamed", {.to = "d"});
  all.now += 999ms;
  EXPECT_EQ(all.rate("plain"), 0);
  all.now += 1ms;
  EXPECT_EQ(all.rate("plain"), 20);
  EXPECT_EQ(all.rate("preferred"), 80);
  EXPECT_EQ(all.rate("unnamed"), 0);
  all.shares.stop(VmId("gone"));
  all.shares.leave(VmId("gone"));
  EXPECT_EQ(all.rate("plain"), 20);
  all.shares.stop(VmId("preferred"));
  EXPECT_EQ(all.rate("plain"), 5);
  EXPECT_EQ(all.rate("unnamed"), 0);
  all.shares.leave(VmId("preferred"));
  all.now += 999ms;
  EXPECT_EQ(all.rate("plain"), 20);
}

TEST(LinkShares, whoever_is_alone_is_held_back_only_by_a_reserve) {
  for (const std::uint64_t reserve : {0u, 30u}) {
    Sharers all({{"uplink", {.rate = megabits(100), .reserve = megabits(reserve)}}});
    all.join("one", {.to = "b", .priority = 3});
    all.standing["one"].left = Bytes(0);
    all.second();
    EXPECT_EQ(all.rate("one"), reserve > 0 ? 70 : 0);
  }
}

TEST(LinkShares, whoever_gives_way_keeps_a_twentieth_of_an_equal_share_of_his_narrowest_line) {
  Sharers all({{"a-narrow", {.rate = megabits(100)}}, {"b-wide", {.rate = megabits(1000)}}});
  all.join("other", {.to = "b"});
  all.join("tight", {.to = "b", .due = all.now + 11s});
  all.standing["tight"].left = Bytes(100'000'000);
  all.second({{"tight", 0}});
  EXPECT_EQ(all.rate("tight"), 100);
  EXPECT_EQ(all.rate("other"), 2.5);
}

TEST(LinkShares, of_two_that_cannot_both_be_in_time_the_lesser_is_late_and_stays_so) {
  Sharers all(uplink);
  all.join("large", {.to = "b", .due = all.now + 11s, .priority = 1});
  all.join("small", {.to = "b", .due = all.now + 11s});
  all.standing["large"].left = seconds_of_line(7);
  all.standing["small"].left = seconds_of_line(6);
  all.second({{"large", 0}, {"small", 0}});
  EXPECT_TRUE(all.shares.in_time(VmId("large")));
  EXPECT_FALSE(all.shares.in_time(VmId("small")));
  all.join("later", {.to = "b", .due = all.now + 10s, .priority = 0});
  all.shares.leave(VmId("large"));
  all.standing.erase("large");
  all.standing["later"].left = seconds_of_line(7);
  all.second({{"later", 0}});
  EXPECT_TRUE(all.shares.in_time(VmId("later")));
  EXPECT_FALSE(all.shares.in_time(VmId("small")));
}

TEST(LinkShares, on_a_path_without_a_name_the_one_who_comes_first_is_not_held_back) {
  const auto due = [](Duration in) { return std::optional(TimePoint{} + 1h + in); };
  using Wish = LinkShares::Wish;
  for (const auto& [first, behind] :
       {std::pair(Wish{.priority = 1}, Wish{}), std::pair(Wish{.priority = 2}, Wish{.priority = 1}),
        std::pair(Wish{.due = due(50s)}, Wish{.priority = 9}),
        std::pair(Wish{.due = due(50s)}, Wish{.due = due(60s), .priority = 9})})
    for (const std::string name : {"a", "z"}) {
      Sharers all;
      all.join(name, {"b", first.due, first.priority}, megabits(100));
      all.join("m", {"b", behind.due, behind.priority}, megabits(100));
      all.join("elsewhere", {"c", due(10s), 9}, megabits(100));
      all.second();
      EXPECT_EQ(all.rate(name), 0) << name << first.priority << behind.priority;
      EXPECT_GT(all.rate("m"), 0) << name << first.priority << behind.priority;
    }
}

TEST(LinkShares, a_path_without_a_name_is_slowly_forgotten_and_tried_for_more_every_fourth_time) {
  Sharers all;
  all.join("first", {.to = "b", .priority = 2}, megabits(400));
  all.join("other", {.to = "b"});
  all.join("third", {.to = "c"}, megabits(400));
  double quarter = 100;
  for (const double tried : {1.25, 1.0, 1.0, 1.0, 1.25}) {
    all.second();
    EXPECT_NEAR(all.rate("other"), (quarter *= 0.99) * tried, 0.01);
  }
  all.shares.leave(VmId("first"));
  all.join("first", {.to = "b", .priority = 2}, megabits(40));
  all.second();
  EXPECT_NEAR(all.rate("other"), quarter * 0.99, 0.01) << "somebody still uses it";
  for (const char* name : {"first", "other"}) all.shares.leave(VmId(name));
  all.join("first", {.to = "b", .priority = 2}, megabits(40));
  all.join("other", {.to = "b"});
  all.second();
  EXPECT_NEAR(all.rate("other"), 9.9, 0.01) << "nobody did for a moment";
}

TEST(LinkShares, a_path_without_a_name_carries_what_it_was_seen_to) {
  Sharers all;
  all.join("first", {.to = "b", .priority = 2});
  all.join("other", {.to = "b"});
  all.second();
  EXPECT_EQ(all.rate("other"), 0) << "nothing is known of it";
  all.second({{"first", 300}, {"other", 100}});
  EXPECT_NEAR(all.rate("other"), 100, 0.01);
  all.second({{"first", 800}, {"other", 100}});
  EXPECT_NEAR(all.rate("other"), 150, 0.01) << "a burst counts in part";
  all.standing["first"].carried = Bytes(1);
  all.second({{"first", 0}});
  EXPECT_LT(all.rate("other"), 200) << "a count that falls is no flood";
}

TEST(LinkShares, all_may_take_more_step_by_step_while_the_fullest_line_has_room) {
  Sharers all({{"to-b", {.rate = megabits(110), .reserve = megabits(10), .to = {"b"}}},
               {"to-c", {.rate = megabits(1010), .reserve = megabits(10), .to = {"c"}}}});
  all.join("one", {.to = "b"});
  all.join("two", {.to = "c"});
  all.second({{"one", 80}, {"two", 100}});
  EXPECT_NEAR(all.rate("one"), 100 * 95.0 / 80, 0.01);
  all.second({{"one", 0}, {"two", 100}});
  EXPECT_NEAR(all.rate("one"), 100 * 95.0 / 80 * 1.25, 0.01);
  all.second({{"one", 500}, {"two", 100}});
  EXPECT_NEAR(all.rate("one"), 100 * 95.0 / 80, 0.01);
  all.second({{"one", 500}, {"two", 100}});
  EXPECT_NEAR(all.rate("one"), 100, 0.01) << "never less than his share";
}

TEST(LinkShares, a_line_must_leave_something_to_migrations) {
  EXPECT_EQ(objection_to(LinkConfig{}), "the link has no bandwidth; expected a rate such as 1Gbit/s");
  EXPECT_EQ(objection_to(LinkConfig{megabits(10), megabits(9)}), "");
  EXPECT_NE(objection_to(LinkConfig{megabits(10), megabits(10)}), "");
  EXPECT_EQ(objection_to(LinkConfig{megabits(10), megabits(20)}),
            "a reserve of 20 Mbit/s leaves no bandwidth for migrations; expected less than 10 Mbit/s");
}

TEST(LinkShares, APathThatCarriedOnlyHandshakesStarvesNoMigration) {
  LinkShares shares({});
  const VmId starting("starting"), staged("staged");
  shares.join(starting, {.to = "b"});
  shares.join(staged, {.to = "b", .background = true});
  const LinkShares::Standing standing{.left = MiB(1), .carried = Bytes(10)};
  shares.look(staged, standing, TimePoint{});
  for (Duration time = 1s; time < 10min; time += 1s)
    ASSERT_GE(shares.look(staged, standing, TimePoint{} + time), BitRate(100'000));
}

}  // namespace
}  // namespace dwcp::migration
