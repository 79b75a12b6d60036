// Whether whoever decides can be reached, as people and migrations are told.
#include "engine/node/registry/etcd_watch.hpp"

#include "engine/acp/core/alone.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::node {
namespace {

struct EtcdWatchTest : platform::native::NativeTest {
  Task<void> until(bool reached) {
    while (watch.status().no_majority_since.has_value() == reached)
      co_await platform::sleep_for(platform_, std::chrono::milliseconds(1));
  }
  const std::shared_ptr<acp::Alone> etcd = std::make_shared<acp::Alone>(platform_);
  EtcdWatch watch{platform_, etcd};
};

TEST_F(EtcdWatchTest, TellsSinceWhenNobodyDecidesAndWhy) {
  run([&]() -> Task<void> {
    EXPECT_TRUE(watch.status().no_majority_since);
    etcd->set_fates([](const acp::Command*) { return acp::Alone::Fate{.arrives = false, .heard = false}; });
    platform::Scope scope(platform_, platform_.control());
    scope.spawn(watch.run());
    while (watch.status().trouble.empty()) co_await platform::sleep_for(platform_, std::chrono::milliseconds(1));
    EXPECT_TRUE(watch.status().no_majority_since);
    etcd->set_fates({});
    co_await until(true);
    EXPECT_EQ(watch.status().trouble, "");
    EXPECT_EQ(watch.status().part, acp::Part::asks);
    scope.cancel();
    co_await scope.join();
  });
}

}  // namespace
}  // namespace dwcp::node
