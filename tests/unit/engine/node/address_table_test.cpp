// Members' addresses, as they are kept on disk.
#include <gmock/gmock.h>

#include "engine/node/host/address_table.hpp"

namespace dwcp::node {
namespace {

TEST(AddressTableTest, AConfiguredAddressWinsUntilItsHostMovesAway) {
  const auto at = [](const char* text) { return AddressTable::Endpoints{platform::parse_endpoint(text).value()}; };
  const auto first = at("10.0.0.1:4700"), second = at("10.0.0.2:4700"), translated = at("192.0.2.1:4700");
  AddressTable table;
  table.announce("behind-nat", first, translated);
  table.announce("moved", first, first);
  table.announce("moved", second, first);
  ByteVector bytes = table.serialize();
  const AddressTable loaded = AddressTable::parse(bytes).value();
  EXPECT_EQ(loaded.find("behind-nat", translated), translated);
  EXPECT_EQ(loaded.find("moved", first), second);
  EXPECT_THAT(loaded.with_fallback("behind-nat", translated), testing::ElementsAre(translated[0], first[0]));
  EXPECT_EQ(loaded.with_fallback("moved", first), second);
  bytes.pop_back();
  EXPECT_FALSE(AddressTable::parse(bytes));
}

}  // namespace
}  // namespace dwcp::node
