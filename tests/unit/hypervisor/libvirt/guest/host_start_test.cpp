// Which host starts a guest that is on its way, on libvirt's own pretended host (test:///default): it has one running
// guest.
#include "hypervisor/libvirt/guest/host_start.hpp"

#include <gtest/gtest.h>

#include "hypervisor/libvirt/daemon/guests.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

using migration::GuestState;

class StartsWithHost : public ::testing::Test {
 protected:
  const VmId vm_{"test"};
  const platform::native::TemporaryFolder folder_;
  const Connection connection_ = open_connection("test:///default");
  const Domain domain_ = must_find(connection_.get(), vm_);
  const HostStart before_{folder_.path(), "first"}, after_{folder_.path(), "second"};  // a start of the host in between

  void SetUp() override { ASSERT_EQ(virDomainSetAutostart(domain_.get(), 1), 0); }
  bool starts_with_host() const {
    int starts = 0;
    EXPECT_EQ(virDomainGetAutostart(domain_.get(), &starts), 0);
    return starts != 0;
  }
  bool runs() const { return state_of(domain_.get()) == GuestState::running; }
  void go_off() const { ASSERT_EQ(virDomainDestroy(domain_.get()), 0); }
};

TEST_F(StartsWithHost, NotWhileItLeavesAndAgainWhenItStays) {
  before_.suspend(connection_.get(), vm_);
  before_.suspend(connection_.get(), vm_);  // as when the daemon went away in the middle of it
  EXPECT_FALSE(starts_with_host());
  before_.settle(connection_.get(), vm_);
  EXPECT_TRUE(starts_with_host());
}

TEST_F(StartsWithHost, IsStartedWhereTheHostCameBackWithoutIt) {
  before_.suspend(connection_.get(), vm_);
  go_off();
  after_.settle(connection_.get(), vm_);
  EXPECT_TRUE(runs());
  EXPECT_TRUE(starts_with_host());
}

TEST_F(StartsWithHost, StaysOffWhenItWasTurnedOff) {
  before_.suspend(connection_.get(), vm_);
  go_off();
  before_.settle(connection_.get(), vm_);
  EXPECT_FALSE(runs());
  EXPECT_TRUE(starts_with_host());
}

TEST_F(StartsWithHost, OneThatCameDoesAsAtItsSource) {
  const std::string uuid = uuid_of(domain_.get());
  ASSERT_EQ(virDomainSetAutostart(domain_.get(), 0), 0);
  before_.expect(vm_, uuid, true);
  before_.expect(vm_, uuid, false);
  EXPECT_TRUE(before_.recover(connection_.get()).empty());
  EXPECT_FALSE(starts_with_host());
  before_.expect(vm_, uuid, true);
  EXPECT_TRUE(after_.recover(connection_.get()).empty());
  EXPECT_TRUE(starts_with_host());
}

TEST_F(StartsWithHost, IsForgottenWithTheGuest) {
  before_.suspend(connection_.get(), vm_);
  before_.forget(vm_);
  before_.settle(connection_.get(), vm_);
  EXPECT_FALSE(starts_with_host());
}

}  // namespace
}  // namespace dwcp::libvirt
