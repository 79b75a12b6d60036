// Balloon sizes and their records, on libvirt's test driver. tests/lab/migration/case_balloon.py has real guests.
#include "hypervisor/libvirt/guest/balloons.hpp"

#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

TEST(BalloonTarget, LeavesAReserveAndIgnoresSmallGains) {
  EXPECT_EQ(balloon_target(GiB(1), MiB(600)), MiB(1024 - 600 + 64));
  EXPECT_EQ(balloon_target(GiB(16), GiB(8)), GiB(9));
  EXPECT_EQ(balloon_target(GiB(1), MiB(90)), GiB(1));
  EXPECT_EQ(balloon_target(GiB(1), GiB(2)), GiB(1));
}

using BalloonRecords = platform::native::NativeTest;

TEST_F(BalloonRecords, OutliveTheAgentAndTravelOnWhileMemoryIsOwed) {
  Calls calls("test:///default");
  const Connection connection = open_connection(calls.uri());
  const VmId vm("test");
  const Balloons first(platform_, calls, folder_.path() / "balloons", true);
  EXPECT_EQ(first.size_to_restore(connection.get(), vm), Bytes(0));  // it has no autodeflate
  first.record(vm, uuid_of(must_find(connection.get(), vm).get()), GiB(1));
  first.record(VmId("never came"), "uuid", GiB(1));

  Balloons restarted(platform_, calls, folder_.path() / "balloons", false);
  run([&] { return restarted.deflate(VmId("never came")); });
  EXPECT_EQ(restarted.guests(), std::vector{vm});
  EXPECT_EQ(restarted.size_to_restore(connection.get(), vm), GiB(1));
}

}  // namespace
}  // namespace dwcp::libvirt
