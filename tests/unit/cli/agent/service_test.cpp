// The agent as a system service.
#include <gmock/gmock.h>

#include "cli/agent/fence_check.hpp"
#include "cli/agent/log_limit.hpp"

namespace dwcp::cli {
namespace {

TEST(LogLimitTest, CountsRepeatedErrorsAndPassesEverythingElse) {
  LogLimit limit;
  const auto admit = [&](int second, const char* key, const std::string& text) {
    platform::Record record;
    record.time = TimePoint(std::chrono::seconds(second));
    record.name = "amst.refused";
    record.fields = {{key, text}};
    return limit.admit(record);
  };
  for (unsigned i = 0; i < 10; ++i) {
    EXPECT_EQ(admit(1, "reason", "10.0.0.1:" + std::to_string(5000 + i)).has_value(), i < LogLimit::burst);
    EXPECT_EQ(admit(1, "vm", "web"), 0U);
  }
  EXPECT_EQ(admit(2, "reason", "10.0.0.2:5000"), 0U);
  EXPECT_EQ(admit(61, "reason", "10.0.0.1:5000"), 7U);
}

TEST(Sandbox, HasTheUnitsRestrictionsWithItsDropInsAndNoLifecycle) {
  EXPECT_THAT(
      sandbox_properties(
          "[Unit]\nAfter=x\n[Service]\nType=notify\nExecStart=x\nRuntimeDirectory=dwcp\n# note\nProtectHome=yes\n"
          "[Install]\nWantedBy=y\n\n[Service]\n  ReadWritePaths=/a\\\n/b\n"),
      testing::ElementsAre("--property=ProtectHome=yes", "--property=ReadWritePaths=/a /b"));
}

}  // namespace
}  // namespace dwcp::cli
