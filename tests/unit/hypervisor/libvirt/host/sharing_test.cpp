// Whether two hosts see the same storage: marks beside files, and the names of block devices.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <fstream>

#include "hypervisor/libvirt/host/device_names.hpp"
#include "hypervisor/libvirt/host/libvirt_setup.hpp"
#include "hypervisor/libvirt/host/shared_marks.hpp"

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;
using ::testing::Contains;
using ::testing::IsEmpty;

const std::string random_name = "0123456789abcdef";

class Folders : public ::testing::Test {
 protected:
  Folders() : root_(fs::path(::testing::TempDir()) / ("sharing-" + std::to_string(getpid()))) {
    fs::remove_all(root_);
    fs::create_directories(root_);
  }
  ~Folders() override { fs::remove_all(root_); }

  fs::path write(const fs::path& name, const std::string& text = "x") const {
    fs::create_directories((root_ / name).parent_path());
    std::ofstream(root_ / name) << text;
    return root_ / name;
  }
  std::size_t files_in(const fs::path& folder) const {
    return static_cast<std::size_t>(std::distance(fs::directory_iterator(root_ / folder), fs::directory_iterator()));
  }
  const fs::path root_;
};

using Marks = Folders;

TEST_F(Marks, ShowThatAFolderIsShared) {
  const fs::path disk = write("images/a.raw"), elsewhere = write("other/a.raw");
  std::vector<Disk> disks{{.target = "vda", .path = disk.string()}, {.target = "vdb", .path = disk.string()}};
  {
    const SharedMarks marks(disks, random_name, root_ / "state");
    EXPECT_EQ(look_for_mark(disks[0], disk), Sharing::one);
    EXPECT_EQ(look_for_mark(disks[1], disk), Sharing::one);
    EXPECT_EQ(look_for_mark(disks[0], elsewhere), Sharing::apart);
    EXPECT_EQ(look_for_mark(disks[0], root_ / "nowhere/a.raw"), Sharing::apart);
    EXPECT_TRUE(marks.missing().empty());
    fs::remove(disk.parent_path() / disks[0].mark);
    EXPECT_FALSE(marks.missing().empty()) << "taken away by somebody: the destination may have missed it";
  }
  EXPECT_EQ(files_in("images"), 1u) << "the disk alone";
  EXPECT_EQ(files_in("state"), 0u);
}

TEST_F(Marks, LieWhereLinksLead) {
  const fs::path disk = write("pool/a.raw");
  fs::create_directories(root_ / "images");
  fs::create_symlink(disk, root_ / "images/a.raw");
  std::vector<Disk> disks{{.target = "vda", .path = (root_ / "images/a.raw").string()}};
  const SharedMarks marks(disks, random_name, root_ / "state");
  EXPECT_TRUE(fs::exists(root_ / "pool" / disks[0].mark));
}

TEST_F(Marks, ThatCannotBeWrittenLeaveItUnknown) {
  std::vector<Disk> disks{{.target = "vda", .path = "/proc/self/status"},
                          {.target = "vdb", .path = (root_ / "missing.raw").string()}};
  const SharedMarks marks(disks, random_name, root_ / "state");
  EXPECT_EQ(disks[0].mark, "");
  EXPECT_EQ(look_for_mark(disks[0], disks[0].path), Sharing::unknown);
  EXPECT_EQ(disks[1].mark, "");
}

TEST_F(Marks, OfAFormerLifeGoAndNoOthers) {
  const fs::path left = write("images/.dwcp-seen-" + random_name), others = write("images/.dwcp-seen-1111111111111111"),
                 file = write("images/a.raw");
  write("state/" + random_name, left.string() + "\n" + file.string() + "\nrelative\n");
  SharedMarks::remove_left(root_ / "state");
  EXPECT_FALSE(fs::exists(left));
  EXPECT_TRUE(fs::exists(others)) << "another host may need it just now";
  EXPECT_TRUE(fs::exists(file)) << "no mark, whatever the record says";
  EXPECT_EQ(files_in("state"), 0u);
}

using LibvirtSetup = Folders;

TEST_F(LibvirtSetup, HasAHookOnlyIfItIsExecutable) {
  for (const char* name : {"etc/libvirt/hooks/qemu", "etc/libvirt/hooks/qemu.d/volumes"}) {
    const fs::path hook = write(name);
    EXPECT_FALSE(has_qemu_hook(root_));
    fs::permissions(hook, fs::perms::owner_all);
    EXPECT_TRUE(has_qemu_hook(root_));
    fs::remove(hook);
  }
}

TEST_F(LibvirtSetup, ForcesTlsOnlyOnceTheDaemonHasReadTheSetting) {
  const auto started = fs::last_write_time(write("run/libvirt/qemu/driver.pid"));
  const auto forces = [&](const std::string& text, int age_s) {
    fs::last_write_time(write("etc/libvirt/qemu.conf", text), started - std::chrono::seconds(age_s));
    return forces_migration_tls(root_);
  };
  EXPECT_FALSE(forces_migration_tls(root_));
  EXPECT_TRUE(forces("#migrate_tls_force = 0\r\n\tmigrate_tls_force = 1 # policy\r\n", 1));
  EXPECT_FALSE(forces("#migrate_tls_force = 1\nmigrate_tls_force=0", 1));
  EXPECT_FALSE(forces("migrate_tls_force = 1", -1));
}

// sysfs as kernels show it, as far as device_facts() reads it.
class Devices : public Folders {
 protected:
  Devices() {
    write("proc/sys/kernel/random/boot_id", "boot-1\n");
    fs::create_directories(root_ / "sys/dev/block");
  }
  void add(const std::string& number, const std::string& folder) const {
    fs::create_directories(root_ / "sys/devices" / folder);
    fs::create_directory_symlink(root_ / "sys/devices" / folder, root_ / "sys/dev/block" / number);
  }
  DeviceFacts facts(unsigned major, unsigned minor) const {
    return device_facts(makedev(major, minor), root_ / "sys", root_ / "proc");
  }
};

TEST_F(Devices, OfASanAreKnownByTheirWorldWideName) {
  add("8:16", "platform/host2/session1/target2:0:0/2:0:0:1/block/sdb");
  write("sys/devices/platform/host2/session1/target2:0:0/2:0:0:1/block/sdb/device/wwid", "naa.6001405aaaa\n");
  EXPECT_THAT(facts(8, 16).names, Contains("wwid naa.6001405aaaa"));
  EXPECT_EQ(facts(8, 16).network, "iscsi");
}

TEST_F(Devices, APartitionIsPartOfItsDisk) {
  add("8:0", "pci/block/sda");
  write("sys/devices/pci/block/sda/device/wwid", "naa.5000c500\n");
  add("8:2", "pci/block/sda/sda2");
  write("sys/devices/pci/block/sda/sda2/partition", "2\n");
  EXPECT_THAT(facts(8, 2).names, Contains("wwid naa.5000c500 part 2"));
  EXPECT_EQ(facts(8, 2).network, "");
}

TEST_F(Devices, SeveralPathsToOneLunHaveItsNameAndAVolumeOnItHasNot) {
  add("8:16", "host2/rport-2:0-1/block/sdb");
  write("sys/devices/host2/rport-2:0-1/block/sdb/device/wwid", "naa.6001405aaaa\n");
  for (const auto& [number, name, uuid] :
       {std::tuple{"253:0", "dm-0", "mpath-36001405aaaa"}, {"253:1", "dm-1", "LVM-abc"}}) {
    add(number, std::string("virtual/block/") + name);
    write(std::string("sys/devices/virtual/block/") + name + "/dm/uuid", uuid);
    const fs::path slaves = root_ / "sys/devices/virtual/block" / name / "slaves";
    fs::create_directories(slaves);
    fs::create_directory_symlink(root_ / "sys/devices/host2/rport-2:0-1/block/sdb", slaves / "sdb");
  }
  EXPECT_THAT(facts(253, 0).names, Contains("wwid naa.6001405aaaa"));
  EXPECT_THAT(facts(253, 1).names, Contains("dm LVM-abc"));
  EXPECT_THAT(facts(253, 1).names, ::testing::Not(Contains("wwid naa.6001405aaaa")));
  EXPECT_EQ(facts(253, 1).network, "fc") << "what it lies on is reached so";
}

TEST_F(Devices, OfMultipathNvmeAreRemoteIfAControllerIs) {
  add("259:1", "virtual/nvme-subsystem/nvme-subsys0/nvme0n1");
  const fs::path subsystem = root_ / "sys/devices/virtual/nvme-subsystem/nvme-subsys0";
  fs::create_directory_symlink(subsystem, subsystem / "nvme0n1/device");
  write(subsystem / "nvme0/transport", "pcie\n");
  EXPECT_EQ(facts(259, 1).network, "");
  write(subsystem / "nvme0/transport", "tcp\n");
  EXPECT_EQ(facts(259, 1).network, "nvme-tcp");
}

TEST_F(Devices, OfDrbdAreRemoteAlthoughTheirBackingDiskIsLocal) {
  add("147:0", "virtual/block/drbd0");
  write("sys/devices/virtual/block/drbd0/slaves/sda/device/wwid", "naa.1\n");
  EXPECT_EQ(facts(147, 0).network, "drbd");
}

TEST_F(Devices, WithManyPathsListEachNameOnce) {
  add("253:0", "dm-0");
  write("sys/devices/dm-0/dm/uuid", "mpath-31");
  const std::string slaves = "sys/devices/dm-0/slaves/sd";
  for (char path = 'a'; path <= 'p'; ++path) write(slaves + path + "/device/wwid", "naa.1");
  EXPECT_THAT(facts(253, 0).names, Contains("wwid naa.1").Times(1));
}

TEST_F(Devices, WithEqualVolumeUuidsAreOneOnlyOnTheSameStorage) {
  unsigned hosts = 0;
  const auto volume_on = [&](const std::string& bus, const std::string& wwid) {
    const std::string host = std::to_string(++hosts), volume = "sys/devices/dm-" + host;
    write("proc/sys/kernel/random/boot_id", "boot-" + host);
    add("253:" + host, "dm-" + host);
    write(volume + "/dm/uuid", "LVM-abc");
    const fs::path disk = write("sys/devices/" + bus + host + "/sda/wwid", wwid).parent_path();
    fs::create_directories(root_ / volume / "slaves");
    fs::create_directory_symlink(disk, root_ / volume / "slaves/sda");
    return facts(253, hosts);
  };
  const auto compare = [&](const char* bus, const char* here, const char* there) {
    return compare_devices(volume_on(bus, here), volume_on(bus, there));
  };
  EXPECT_EQ(compare("pci", "naa.1", "naa.2"), Sharing::unknown) << "cloned hosts";
  EXPECT_EQ(compare("pci", "t10.ATA QEMU", "t10.ATA QEMU"), Sharing::unknown) << "cloned virtual hosts";
  EXPECT_EQ(compare("pci", "", ""), Sharing::unknown);
  EXPECT_EQ(compare("rport-", "naa.1", "naa.2"), Sharing::unknown) << "a cloned LUN";
  EXPECT_EQ(compare("rport-", "naa.1", "naa.1"), Sharing::one);
  EXPECT_EQ(compare("rport-", "t10.ARRAY 7", "t10.ARRAY 7"), Sharing::one);
  EXPECT_EQ(compare("pci", "naa.1", "naa.1"), Sharing::one) << "a shared SAS enclosure";
  const std::vector<std::string> of_older_agent{"kernel other 253:0", "dm LVM-abc"};
  EXPECT_EQ(compare_devices(volume_on("pci", "naa.1"), {of_older_agent, ""}), Sharing::unknown);
  EXPECT_EQ(compare_devices(volume_on("rport-", "naa.1"), {of_older_agent, "fc"}), Sharing::one);
}

TEST_F(Devices, AreKnownToTheirKernelByNumber) {
  EXPECT_THAT(facts(7, 3).names, ::testing::ElementsAre("kernel boot-1 7:3"));
}

TEST(DeviceNames, TellSharedDevicesFromOthers) {
  using Names = std::vector<std::string>;
  const struct {
    Names here, there;
    Sharing sharing;
    const char* what;
  } cases[] = {
      {{"kernel a 8:0", "wwid naa.1"}, {"kernel b 8:16", "wwid naa.1"}, Sharing::one, "a LUN"},
      {{"kernel a 8:0", "wwid naa.1"}, {"kernel b 8:0", "wwid naa.2"}, Sharing::apart, "two disks"},
      {{"kernel a 8:0", "dm mpath-31", "wwid naa.1"},
       {"kernel b 8:0", "wwid naa.1"},
       Sharing::one,
       "many paths, one path"},
      {{"kernel a 253:0", "dm LVM-1"}, {"kernel b 253:0", "dm LVM-1"}, Sharing::one, "a volume group on a LUN"},
      {{"kernel a 253:0", "dm LVM-1"}, {"kernel b 253:0", "dm LVM-2"}, Sharing::apart, "two volume groups of one name"},
      {{"kernel a 8:0", "label t10.ATA QEMU"},
       {"kernel b 8:0", "label t10.ATA QEMU"},
       Sharing::unknown,
       "emulated disks"},
      {{"kernel a 8:0", "label 12"}, {"kernel b 8:0", "label 13"}, Sharing::apart, "two serial numbers"},
      {{"kernel a 7:0"}, {"kernel a 7:0"}, Sharing::one, "one kernel, one number"},
      {{"kernel a 7:0"}, {"kernel a 7:1"}, Sharing::apart, "one kernel, two numbers"},
      {{"kernel a 7:0", "loop a 1 2"}, {"kernel a 7:1", "loop a 1 2"}, Sharing::one, "two loop devices on one file"},
      {{"kernel a 147:0"}, {"kernel b 147:0"}, Sharing::unknown, "nothing that says more"},
      {{}, {"kernel b 8:0", "wwid naa.1"}, Sharing::unknown, "nothing here"},
  };
  for (const auto& one : cases) {
    EXPECT_EQ(compare_names(one.here, one.there), one.sharing) << one.what;
    EXPECT_EQ(compare_names(one.there, one.here), one.sharing) << one.what;
  }
}

}  // namespace
}  // namespace dwcp::libvirt
