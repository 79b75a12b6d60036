// What ties a guest to its host, so that no other could start it.
#include "hypervisor/libvirt/failover/restart.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <libvirt/virterror.h>

namespace dwcp::libvirt {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

// What lies in /shared is a file server's.
std::string by_folder(const Disk& disk) { return disk.path.starts_with("/shared/") ? "nfs" : ""; }

std::string with(const std::string& devices) {
  return "<domain type='kvm'><name>web</name><devices>" + devices + "</devices></domain>";
}

std::string tie(const std::string& devices) { return tie_of("web", read_domain(with(devices)).value(), by_folder); }

const std::string cd =
    "<disk type='file' device='cdrom'><source file='/iso/tools.iso'/><target dev='sda'/><readonly/></disk>";

TEST(RestartOfAGuest, NeedsDisksThatOthersReach) {
  EXPECT_THAT(tie("<disk type='file' device='disk'><source file='/shared/a.raw'/><target dev='vda'/></disk>"),
              IsEmpty());
  EXPECT_THAT(tie("<disk type='network'><source protocol='rbd' name='x'/><target dev='vda'/></disk>"), IsEmpty());
  EXPECT_THAT(tie("<disk type='file' device='disk'><source file='/images/a.raw'/><target dev='vda'/></disk>"),
              HasSubstr("disk vda (/images/a.raw) of guest 'web' appears to be on local storage"));
  EXPECT_THAT(tie("<disk type='file'><source file='/shared/a.qcow2'/><target dev='vda'/><backingStore type='file'>"
                  "<source file='/images/base.raw'/></backingStore></disk>"),
              HasSubstr("backing file /images/base.raw"));
  EXPECT_THAT(tie("<disk type='nvme'><source type='pci' namespace='1'/><target dev='vdc'/></disk>"),
              HasSubstr("nvme storage local to this host"));
  EXPECT_THAT(tie("<hostdev mode='subsystem' type='pci'/>"), HasSubstr("a pci device of the host"));
}

TEST(RestartOfAGuest, IsToldFromOneWhoseDisksAreLocked) {
  const int any = VIR_ERR_INTERNAL_ERROR;
  EXPECT_TRUE(says_locked(any,
                          "internal error: process exited while connecting to monitor: qemu-system-x86_64: -device "
                          "{\"driver\":\"virtio-blk-pci\"}: Failed to get \"write\" lock\nIs another process using "
                          "the image [/srv/web.raw]?"));
  EXPECT_TRUE(says_locked(any, "Failed to get shared \"write\" lock"));
  EXPECT_TRUE(says_locked(VIR_ERR_RESOURCE_BUSY, "resource busy: Lockspace resource '4a2b' is locked"));
  EXPECT_FALSE(says_locked(any, "Failed to get a device for the block"));
}

TEST(RestartOfAGuest, LeavesAMediumBehind) {
  EXPECT_THAT(tie(cd), IsEmpty());
  const std::string left = without_own_media(with(cd), by_folder);
  EXPECT_THAT(left, Not(HasSubstr("tools.iso")));
  EXPECT_THAT(left, HasSubstr("<target dev=\"sda\""));
  const std::string shared =
      with("<disk type='file' device='cdrom'><source file='/shared/tools.iso'/><target dev='sda'/><readonly/></disk>");
  EXPECT_THAT(without_own_media(shared, by_folder), HasSubstr("/shared/tools.iso"));
}

}  // namespace
}  // namespace dwcp::libvirt
