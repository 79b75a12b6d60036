// What the registry keeps of protected guests.
#include "engine/node/ha/restart_book.hpp"

#include <gmock/gmock.h>

namespace dwcp::node {
namespace {

using testing::HasSubstr;

RestartRecord record_of(const std::string& guest, Epoch epoch = Epoch(1)) {
  RestartRecord record{.guest = guest, .vm = VmId("web"), .memory = MiB(512), .vcpus = 2, .epoch = epoch};
  record.packed = pack_definition(record.vm, "<domain>" + guest + "</domain>").value();
  return record;
}

// A registry to which sets are put, as any host does.
struct Desk {
  acp::Ruling put(acp::Set set) {
    return registry.apply(registry.revision() + acp::Revision(1), caller.command(std::move(set))).ruling;
  }
  RestartBook read() const {
    RestartBook book;
    book.read(registry);
    return book;
  }
  std::size_t places() const {
    std::size_t count = 0;
    for (const std::string& key : registry.cells()) count += key.starts_with("settings/restart/");
    return count;
  }
  acp::Registry registry;
  acp::Caller caller{NodeId("a"), 1};
};

TEST(RestartBook, KeepsWhatAGuestIsStartedFrom) {
  Desk desk;
  const RestartRecord record = record_of("uuid-1");
  EXPECT_EQ(desk.put(desk.read().keep(record).value()), acp::Ruling::done);
  const RestartBook book = desk.read();
  ASSERT_NE(book.find("uuid-1"), nullptr);
  EXPECT_EQ(*book.find("uuid-1"), record);
  EXPECT_EQ(unpack_definition(book.find("uuid-1")->packed).value(), "<domain>uuid-1</domain>");
  EXPECT_EQ(book.find("uuid-2"), nullptr);
}

TEST(RestartBook, GivesAFreePlaceToTheNextGuest) {
  Desk desk;
  for (const char* guest : {"uuid-1", "uuid-2"}) desk.put(desk.read().keep(record_of(guest)).value());
  EXPECT_EQ(desk.put(desk.read().drop("uuid-1").value()), acp::Ruling::done);
  EXPECT_EQ(desk.read().guests().size(), 1u);
  EXPECT_FALSE(desk.read().drop("uuid-1"));
  EXPECT_EQ(desk.put(desk.read().keep(record_of("uuid-3")).value()), acp::Ruling::done);
  EXPECT_EQ(desk.places(), 2u);
  EXPECT_EQ(desk.read().guests().size(), 2u);
}

TEST(RestartBook, OfTwoWhoWriteAtOnceOneIsToldToLookAgain) {
  Desk desk;
  const acp::Set first = desk.read().keep(record_of("uuid-1")).value(),
                 second = desk.read().keep(record_of("uuid-2")).value();
  EXPECT_EQ(desk.put(first), acp::Ruling::done);
  EXPECT_EQ(desk.put(second), acp::Ruling::changed);
  EXPECT_EQ(desk.put(desk.read().keep(record_of("uuid-2")).value()), acp::Ruling::done);
}

TEST(RestartBook, OfTwoRecordsOfAGuestTheLaterEpochCounts) {
  Desk desk;
  desk.put(desk.read().keep(record_of("uuid-1", Epoch(2))).value());
  desk.put({std::string(RestartBook::keys) + "0001", write(record_of("uuid-1", Epoch(1))).value(), Version(0)});
  EXPECT_EQ(desk.read().find("uuid-1")->epoch, Epoch(2));
  desk.put(desk.read().keep(record_of("uuid-9")).value());
  EXPECT_EQ(desk.places(), 2u);
  EXPECT_EQ(desk.read().guests().size(), 2u);
}

TEST(RestartBook, RefusesWhatDoesNotFitWithItsSize) {
  RestartRecord record = record_of("uuid-1");
  record.packed.resize(acp::value_size_max);
  EXPECT_THAT(write(record).error().detail, HasSubstr("takes 4096 bytes compressed"));
  const std::string huge(definition_max.value + 1, 'x');
  EXPECT_THAT(pack_definition(VmId("web"), huge).error().detail, HasSubstr("at most 256 KiB"));
}

TEST(RestartBook, LeavesAloneWhatItCannotRead) {
  Desk desk;
  const ByteVector newer{std::byte{9}, std::byte{1}};
  desk.put({std::string(RestartBook::keys) + "0000", newer, Version(0)});
  EXPECT_TRUE(desk.read().guests().empty());
  desk.put(desk.read().keep(record_of("uuid-1")).value());
  EXPECT_EQ(desk.registry.setting(std::string(RestartBook::keys) + "0000")->value, newer);
  ByteVector cut = write(record_of("uuid-1")).value();
  while (!cut.empty()) {
    cut.pop_back();
    EXPECT_FALSE(parse_restart(cut));
  }
  EXPECT_FALSE(unpack_definition(newer));
}

}  // namespace
}  // namespace dwcp::node
