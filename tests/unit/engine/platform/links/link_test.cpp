#include "engine/platform/links/link.hpp"

#include <gmock/gmock.h>

namespace dwcp::platform::links {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

TimePoint at(Duration time) { return TimePoint(time); }

TEST(Link, PassesOneThingAfterTheOther) {
  Link link({.rate = BitRate(8'000'000), .delay = 5ms}, Random(1));  // 1 byte in 1 us
  EXPECT_EQ(link.pass(Bytes(1000), at(10ms)), at(11ms));
  EXPECT_EQ(link.pass(Bytes(1000), at(10ms)), at(12ms));
  EXPECT_EQ(link.queue(at(10500us)), 1500us);
  EXPECT_EQ(link.pass(Bytes(1000), at(20ms)), at(21ms));
  EXPECT_EQ(link.queue(at(1h)), 0ns);
}

TEST(Link, LosesItsShare) {
  Link link({.loss = 0.01}, Random(1));
  std::uint64_t lost = 0;
  for (int i = 0; i < 1000; ++i) lost += link.lose(1000);
  EXPECT_NEAR(static_cast<double>(lost), 10'000, 500);
  EXPECT_EQ(Link({}, Random(1)).lose(~std::uint64_t{0}), 0u);
}

TEST(Link, IsReadFromText) {
  const LinkOptions link = parse_link("100Mbit/s,20ms,0.5%").value();
  EXPECT_EQ(link.rate, BitRate(100'000'000));
  EXPECT_EQ(link.delay, 20ms);
  EXPECT_DOUBLE_EQ(link.loss, 0.005);
  EXPECT_EQ(to_string(link), "100 Mbit/s, 20 ms, 0.5 % lost");
  EXPECT_EQ(to_string(parse_link("1Gbit/s,0ms").value()), "1 Gbit/s, 0 ns");
}

TEST(Link, TextThatIsNoneIsRefusedWithWhatWouldBeRight) {
  const auto why = [](const char* text) { return parse_link(text).error().message(); };
  EXPECT_THAT(why("1Gbit/s"), HasSubstr("RATE,DELAY or RATE,DELAY,LOSS"));
  EXPECT_THAT(why("1Gbit/s,1ms,1%,2"), HasSubstr("RATE,DELAY or RATE,DELAY,LOSS"));
  EXPECT_THAT(why("1,1ms"), HasSubstr("no unit"));
  EXPECT_THAT(why("1Gbit/s,1"), HasSubstr("no unit"));
  EXPECT_THAT(why("1bit/s,1ms"), HasSubstr("at least 8 kbit/s"));
  EXPECT_THAT(why("1Gbit/s,1h"), HasSubstr("at most 10 s"));
  for (const char* loss : {"0.1", "100%", "-1%", "x%", "nan%", ""})
    EXPECT_THAT(why((std::string("1Gbit/s,1ms,") + loss).c_str()), HasSubstr("0% to less than 100%"));
}

}  // namespace
}  // namespace dwcp::platform::links
