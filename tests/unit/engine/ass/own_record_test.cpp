#include "engine/ass/own_record.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace dwcp::ass {
namespace {

using ::testing::HasSubstr;

struct OneHost {
  Guard guard{"test", "host-a", nullptr, {}, [] { return platform::WallTime(); }};
  Directory hosts{guard.self(), Random(1)};
  OwnRecord own{hosts, guard, {}};
  OneHost() { own.begin(100, TimePoint()); }
  const Record& record() const { return hosts.self()->record; }
  std::string refusal(std::string_view section, std::size_t size) {
    try {
      own.publish(section, ByteVector(size));
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), Errc::out_of_budget);
      return error.detail();
    }
    return "";
  }
};

TEST(OwnRecord, IsWrittenOnceForAllThatIsNew) {
  OneHost host;
  const std::uint32_t before = host.record().stamp.count;
  host.own.publish("host", ByteVector(10));
  host.own.publish("guests", ByteVector(20));
  host.own.renew(TimePoint());
  EXPECT_EQ(host.record().stamp, (Stamp{100, before + 1}));
  ASSERT_EQ(host.record().sections.size(), 2u);
  EXPECT_EQ(host.record().sections[0].name, "guests");
  host.own.renew(TimePoint());
  host.own.publish("host", ByteVector(10));  // the same
  host.own.renew(TimePoint());
  EXPECT_EQ(host.record().stamp.count, before + 1);
  host.own.publish("host", ByteVector(11));
  host.own.renew(TimePoint());
  EXPECT_EQ(host.record().sections[0].changed, before + 1);
  EXPECT_EQ(host.record().sections[1].changed, before + 2);
}

TEST(OwnRecord, SaysWhatIsTooMuch) {
  OneHost host;
  EXPECT_EQ(host.refusal("host", section_size_max), "");
  EXPECT_THAT(host.refusal("host", section_size_max + 1), HasSubstr("its size is 65537; at most 65536"));
  EXPECT_THAT(host.refusal(std::string(33, 'x'), 1), HasSubstr("its name's length is 33; at most 32"));
  for (std::size_t i = 1; i < sections_max; ++i) EXPECT_EQ(host.refusal("section-" + std::to_string(i), 1), "");
  EXPECT_THAT(host.refusal("another", 1), HasSubstr("the number of sections is 9; at most 8"));
}

TEST(OwnRecord, LearnsItsAddressesFromOthers) {
  OneHost host;
  const platform::Endpoint at{boost::asio::ip::make_address("10.0.0.1"), 4700};
  host.own.seen_at(at);
  host.own.seen_at(at);
  host.own.renew(TimePoint());
  EXPECT_THAT(host.record().endpoints, ::testing::ElementsAre(at));
  OwnRecord told(host.hosts, host.guard, {{boost::asio::ip::make_address("10.0.0.2"), 4700}});
  told.seen_at(at);
  told.reassure();
  told.renew(TimePoint());
  EXPECT_EQ(host.record().endpoints.size(), 1u);
  EXPECT_NE(host.record().endpoints.front(), at);
}

}  // namespace
}  // namespace dwcp::ass
