#include "hypervisor/libvirt/host/objections.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;
using ::testing::Contains;
using ::testing::HasSubstr;

TEST(HostMemory, IsWhatTheKernelSaysIsAvailable) {
  const fs::path root = fs::path(::testing::TempDir()) / ("memory-" + std::to_string(getpid()));
  fs::create_directories(root / "kernel/mm/hugepages/hugepages-2048kB");
  std::ofstream(root / "meminfo")
      << "MemTotal:  16000000 kB\nMemFree: 9000000 kB\nMemAvailable: 1048576 kB\nCached: 7000000 "
         "kB\nShmem: 7000000 kB\nHugepagesize: 2048 kB\n";
  std::ofstream(root / "kernel/mm/hugepages/hugepages-2048kB/free_hugepages") << "512\n";
  std::ofstream(root / "kernel/mm/hugepages/hugepages-2048kB/resv_hugepages") << "256\n";
  const HostMemory memory = read_host_memory(root, root);
  EXPECT_EQ(memory.available, GiB(1)) << "not what files in memory hold";
  EXPECT_EQ(memory.huge_page, MiB(2));
  EXPECT_EQ(memory.free_huge.at(MiB(2)), MiB(512)) << "some are promised to others";
  fs::remove_all(root);
}

TEST(HostMemory, HugePagesAreCountedWhereTheGuestUsesThem) {
  const HostMemory host{.available = GiB(1), .huge_page = MiB(2), .free_huge = {{MiB(2), GiB(8)}, {GiB(1), GiB(2)}}};
  DomainFacts plain, huge, gigantic;
  huge.huge_pages = gigantic.huge_pages = true;
  gigantic.huge_page = GiB(1);
  EXPECT_EQ(memory_objection("a", MiB(512), plain, host), "");
  EXPECT_THAT(memory_objection("a", GiB(4), plain, host), HasSubstr("needs 4 GiB of memory; the host has 1 GiB"));
  EXPECT_EQ(memory_objection("a", GiB(4), huge, host), "");
  EXPECT_THAT(memory_objection("a", GiB(4), gigantic, host), HasSubstr("huge pages of 1 GiB; the host has 2 GiB"));
}

TEST(Displays, ListenWhereTheHostHasAnAddress) {
  const std::vector<std::string> own{"127.0.0.1", "10.0.0.2"};
  for (const char* address : {"0.0.0.0", "127.0.0.1", "::", "::1", "10.0.0.2", "localhost"})
    EXPECT_EQ(display_objection({{"vnc", address}}, own), "") << address;
  EXPECT_THAT(display_objection({{"spice", "0.0.0.0"}, {"vnc", "10.0.0.1"}}, own),
              HasSubstr("vnc display listens on 10.0.0.1"));
  EXPECT_THAT(addresses_of_this_host(), Contains("127.0.0.1"));
}

TEST(HostMemory, FreeHugePagesAreCapacity) {
  EXPECT_EQ(free_for_guests({.available = MiB(10), .free_huge = {{MiB(2), GiB(8)}, {GiB(1), GiB(2)}}}), GiB(10));
}

TEST(HostMemory, UnpluggedVirtioMemIsNotNeeded) {
  const auto objection = [](const std::string& model, const std::string& plugged) {
    const auto facts =
        read_domain("<domain><devices><memory model='" + model + "'><target><size unit='KiB'>67108864</size>" +
                    plugged + "</target></memory></devices></domain>");
    return memory_objection("a", GiB(65), facts.value(), {.available = GiB(2)});
  };
  EXPECT_EQ(objection("virtio-mem", "<requested>0</requested>"), "");
  EXPECT_THAT(objection("virtio-mem", "<requested>2097152</requested><current>0</current>"), HasSubstr("needs 3 GiB"));
  EXPECT_THAT(objection("virtio-mem", "<requested>0</requested><current>2097152</current>"), HasSubstr("needs 3 GiB"));
  EXPECT_THAT(objection("dimm", ""), HasSubstr("needs 65 GiB"));
}

}  // namespace
}  // namespace dwcp::libvirt
