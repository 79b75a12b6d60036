// Locked domains need a real daemon, and are in the Hypervisor port's contract suite.
#include "hypervisor/libvirt/daemon/inventory.hpp"

#include <gmock/gmock.h>

#include <semaphore>

#include "hypervisor/libvirt/daemon/workers.hpp"
#include "hypervisor/libvirt/disks/disk_users.hpp"
#include "tests/unit/hypervisor/libvirt/test_driver.hpp"

namespace dwcp::libvirt {
namespace {

class InventoryOfDomains : public ::testing::Test {
 protected:
  bool is_used(const std::string& path, Freshness freshness) {
    return user_of(path, disk_users(guest_.connection.get(), inventory_, freshness)).has_value();
  }

  std::counting_semaphore<> events_{0};
  const testing::TestDomain guest_;
  Inventory inventory_{testing::test_driver_uri};
};

TEST_F(InventoryOfDomains, FollowsAnEditByItsEvent) {
  EXPECT_TRUE(is_used("/images/first.raw", Freshness::cached));
  EXPECT_FALSE(is_used("/images/second.raw", Freshness::cached));
  inventory_.set_listener([this](const VmId& vm) {
    if (vm == guest_.vm) events_.release();
  });
  guest_.edit("/images/second.raw");
  ASSERT_TRUE(events_.try_acquire_for(std::chrono::minutes(1)));
  EXPECT_TRUE(is_used("/images/second.raw", Freshness::cached));
  EXPECT_TRUE(is_used("/images/first.raw", Freshness::cached)) << "the running guest still has it";
}

TEST_F(InventoryOfDomains, IsCurrentWithoutWaitingForAnEvent) {
  EXPECT_FALSE(is_used("/images/second.raw", Freshness::current));
  guest_.edit("/images/second.raw");
  EXPECT_TRUE(is_used("/images/second.raw", Freshness::current));
}

TEST_F(InventoryOfDomains, ForgetsADomainThatIsGone) {
  EXPECT_TRUE(is_used("/images/first.raw", Freshness::cached));
  require(destroy_domain(guest_.domain.get()), "destroying");
  ASSERT_EQ(virDomainUndefine(guest_.domain.get()), 0);
  EXPECT_FALSE(is_used("/images/first.raw", Freshness::cached));
}

TEST(Workers, AreAskedAtTheDaemonsAdminSocket) {
  EXPECT_EQ(admin_socket_of("/run/libvirt/libvirt-sock"), "/run/libvirt/libvirt-admin-sock");
  EXPECT_EQ(admin_socket_of("/run/libvirt/virtqemud-sock"), "/run/libvirt/virtqemud-admin-sock");
  EXPECT_THROW(read_worker_pool(::testing::TempDir() + "/no-such-admin-sock"), Error);
}

}  // namespace
}  // namespace dwcp::libvirt
