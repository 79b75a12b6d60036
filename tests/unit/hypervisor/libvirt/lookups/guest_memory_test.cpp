#include "hypervisor/libvirt/lookups/guest_memory.hpp"

#include <gtest/gtest.h>

namespace dwcp::libvirt {
namespace {

TEST(GuestMemory, TakesNoDeviceOrCodeForRam) {
  const std::vector<lookup::Range> ram = ram_mappings(
      "100000000-140000000 rw-p 00000000 00:00 0 \n"
      "200000000-240000000 rwxp 00000000 00:00 0 \n"
      "300000000-300800000 rw-p 00000000 00:00 0 \n"
      "400000000-440000000 rw-s 00000000 00:01 7      /memfd:memory-backend-memfd (deleted)\n"
      "500000000-540000000 rw-s 00000000 00:0e 9      anon_inode:[vfio-device]\n"
      "600000000-640000000 rw-s 00000000 00:05 9      /dev/vfio/devices/vfio0\n"
      "700000000-740000000 rw-p 00000000 00:21 9      /dev/hugepages/libvirt/qemu/1-web/ram (deleted)\n");
  std::string starts;
  for (const lookup::Range& range : ram) {
    starts += std::to_string(range.offset >> 32);
    EXPECT_EQ(range.length, GiB(1).value);
  }
  EXPECT_EQ(starts, "147");
}

TEST(GuestMemory, FindsRamOnlyIfOneMappingHasTheGuestsSize) {
  const std::string one = "100000000-140000000 rw-p 00000000 00:00 0 \n";
  const std::string two = one + "200000000-240000000 rw-p 00000000 00:00 0 \n";
  EXPECT_EQ(address_of_ram(one, GiB(1)), GiB(4).value);
  EXPECT_THROW(address_of_ram(two, GiB(1)), Error);
  EXPECT_THROW(address_of_ram(two, GiB(2)), Error);
}

}  // namespace
}  // namespace dwcp::libvirt
