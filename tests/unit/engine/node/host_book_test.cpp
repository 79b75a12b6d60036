// What the registry keeps of hosts, and of those that could not start a guest.
#include "engine/node/ha/host_book.hpp"

#include <gmock/gmock.h>

#include "engine/node/ha/restart_book.hpp"

namespace dwcp::node {
namespace {

using testing::HasSubstr;

HostRecord host_record(const std::string& name) {
  HostRecord record{.host = NodeId(name), .place = {.site = "paris", .rack = "r1", .has = {"gpu", "ssd"}}};
  record.takes_guests = false;
  record.processors = 16;
  record.vcpus = 7;
  record.memory = GiB(64);
  record.room = GiB(20);
  record.in_rules = {{1, 2}, {77, 1}};
  record.watchdog = std::chrono::seconds(60);
  return record;
}

acp::Ruling put_into(acp::Registry& registry, acp::Caller& caller, acp::Set set) {
  return registry.apply(registry.revision() + acp::Revision(1), caller.command(std::move(set))).ruling;
}

TEST(HostBook, KeepsWhatHostsSayOfThemselves) {
  acp::Registry registry;
  acp::Caller caller(NodeId("a"), 1);
  HostBook book;
  EXPECT_EQ(put_into(registry, caller, book.keep(host_record("a")).value()), acp::Ruling::done);
  EXPECT_EQ(put_into(registry, caller, book.keep(host_record("b")).value()), acp::Ruling::changed)
      << "a has that place";
  book.read(registry);
  EXPECT_EQ(put_into(registry, caller, book.keep(host_record("b")).value()), acp::Ruling::done);
  book.read(registry);
  ASSERT_NE(book.find(NodeId("a")), nullptr);
  EXPECT_EQ(*book.find(NodeId("a")), host_record("a"));
  HostRecord changed = host_record("a");
  changed.room = GiB(1);
  EXPECT_EQ(put_into(registry, caller, book.keep(changed).value()), acp::Ruling::done);
  book.read(registry);
  EXPECT_EQ(book.find(NodeId("a"))->room, GiB(1));
  EXPECT_EQ(book.hosts().size(), 2u);
}

TEST(HostBook, ReadsNothingThatIsCut) {
  ByteVector bytes = write(host_record("a")).value();
  EXPECT_TRUE(parse_host(bytes));
  bytes.resize(bytes.size() - 4);  // without a watchdog's count
  ASSERT_TRUE(parse_host(bytes));
  EXPECT_EQ(parse_host(bytes)->watchdog, Duration(0));
  while (!bytes.empty()) {
    bytes.pop_back();
    EXPECT_FALSE(parse_host(bytes));
  }
  HostRecord wordy = host_record("a");
  wordy.place.has.assign(200, std::string(100, 'x'));
  EXPECT_THAT(write(wordy).error().detail, HasSubstr("'place.has'"));
}

TEST(Refusals, AreKeptShorterWhereThereAreMany) {
  Refusals refusals{.guest = "uuid-1", .given_back = Epoch(0)};
  for (int i = 0; i < 60; ++i) refusals.add({NodeId("host-" + std::to_string(i)), std::string(500, 'w'), i % 2 == 0});
  const ByteVector bytes = write(refusals).value();
  EXPECT_LE(bytes.size(), acp::value_size_max);
  const Refusals read = parse_refusals(bytes).value();
  EXPECT_EQ(read.given_back, Epoch(0));
  EXPECT_TRUE(read.has(NodeId("host-59")));
  EXPECT_GT(read.hosts.front().reason.size(), 30u);
  EXPECT_TRUE(read.hosts.front().seen);
  for (int i = 60; i < 500; ++i) refusals.add({NodeId("host-" + std::to_string(i)), ""});
  EXPECT_THAT(write(refusals).error().detail, HasSubstr("500 hosts could not start the guest"));
  for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(parse_refusals(ByteSpan(bytes).first(size)));
}

TEST(Refusals, OfAPlacesFormerGuestSayNothing) {
  acp::Registry registry;
  acp::Caller caller(NodeId("a"), 1);
  RestartBook book;
  RestartRecord record{.guest = "uuid-1", .vm = VmId("web")};
  put_into(registry, caller, book.keep(record).value());
  book.read(registry);
  Refusals refusals{.guest = "uuid-1", .given_back = Epoch(3), .hosts = {{NodeId("b"), "no room"}}};
  EXPECT_EQ(put_into(registry, caller, book.keep(refusals).value()), acp::Ruling::done);
  book.read(registry);
  EXPECT_EQ(*book.refusals("uuid-1"), refusals);
  EXPECT_TRUE(book.is_given_back({.id = "uuid-1", .epoch = Epoch(3)}));
  EXPECT_FALSE(book.is_given_back({.id = "uuid-1", .epoch = Epoch(4)})) << "somebody has taken it since";
  put_into(registry, caller, *book.drop("uuid-1"));
  book.read(registry);
  record.guest = "uuid-2";
  put_into(registry, caller, book.keep(record).value());
  book.read(registry);
  EXPECT_EQ(book.refusals("uuid-2"), nullptr);
}

}  // namespace
}  // namespace dwcp::node
