#include "hypervisor/libvirt/xml/domain_xml.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/fuzz/libvirt/check.hpp"

namespace dwcp::libvirt {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

TEST(Domain, TellsWhatMattersOfAGuest) {
  const DomainFacts facts = read_domain(testing::domain_xml()).value();
  EXPECT_EQ(facts.virt_type, "kvm");
  EXPECT_EQ(facts.arch, "x86_64");
  EXPECT_EQ(facts.machine, "pc-q35-10.0");
  EXPECT_EQ(facts.emulator, "/usr/bin/qemu-system-x86_64");
  EXPECT_EQ(facts.cpu_mode, "custom");
  EXPECT_EQ(facts.cpu_model, "Skylake-Client");
  EXPECT_THAT(facts.bridges, ElementsAre("br0"));
  EXPECT_THAT(facts.networks, ElementsAre("default"));
  EXPECT_THAT(facts.immobile, ElementsAre("a network device of the host"));
}

TEST(Domain, KnowsDisksThatAreNoFiles) {
  const DomainFacts facts = read_domain(R"(<domain><devices>
    <disk type='network' device='disk'><source protocol='nbd' name='x'/><target dev='vda'/></disk>
    <disk type='volume' device='disk'><source pool='default' volume='b.raw'/><target dev='vdb'/></disk>
    <disk type='nvme' device='disk'><source type='pci' namespace='1'/><target dev='vdc'/><shareable/></disk>
    <disk type='file' device='cdrom'><target dev='sda'/><readonly/></disk></devices></domain>)")
                                .value();
  EXPECT_THAT(facts.disks, IsEmpty());
  ASSERT_EQ(facts.remote_disks.size(), 2u);
  EXPECT_EQ(facts.remote_disks[0].kind, "nbd storage in the network");
  EXPECT_EQ(facts.remote_disks[0].use, DiskUse::own);
  EXPECT_EQ(facts.remote_disks[1].kind, "nvme storage");
  EXPECT_EQ(facts.remote_disks[1].use, DiskUse::shareable);
  ASSERT_EQ(facts.volumes.size(), 1u);
  EXPECT_EQ(facts.volumes[0].pool, "default");
  EXPECT_EQ(facts.volumes[0].volume, "b.raw");
}

TEST(Domain, FindsADiskByTheAliasThatLibvirtGivesIt) {
  const std::string xml = R"(<domain><devices>
    <disk type='file'><target dev='vdab' bus='virtio'/><address type='pci' bus='0x00' slot='0x02'/></disk>
    <disk type='file'><target dev='vda' bus='virtio'/></disk>
    <disk type='file'><target dev='vdb' bus='virtio'/><alias name='ua-data'/></disk>
    <disk type='file'><target dev='sda' bus='scsi'/><address type='drive' controller='0' bus='0' target='0' unit='1'/></disk>
    <disk type='file'><target dev='sdb' bus='scsi'/><address type='drive' controller='0' bus='0' target='1' unit='0'/></disk>
    <disk type='file'><target dev='sdc' bus='sata'/><address type='drive' controller='0' bus='0' target='0' unit='2'/></disk>
    </devices></domain>)";
  for (const auto& [alias, target] : {std::pair{"virtio-disk0", "vda"},
                                      {"virtio-disk27", "vdab"},
                                      {"ua-data", "vdb"},
                                      {"virtio-disk1", ""},
                                      {"scsi0-0-0-1", "sda"},
                                      {"scsi0-0-1-0", "sdb"},
                                      {"sata0-0-2", "sdc"},
                                      {"sata0-0-0-2", ""}})
    EXPECT_EQ(disk_with_alias(xml, alias), target) << alias;
  EXPECT_EQ(disk_with_alias("no XML", "virtio-disk0"), "");
}

TEST(Domain, KnowsWhatLiesBeneathADisk) {
  const DomainFacts facts = read_domain(R"(<domain><devices><disk type='file'><source file='/a'/><target dev='vda'/>
    <backingStore type='file'><source file='/b'/><backingStore type='block'><source dev='/dev/c'/><backingStore/>
    </backingStore></backingStore></disk></devices></domain>)")
                                .value();
  EXPECT_THAT(facts.disks.at(0).beneath, ElementsAre("/b", "/dev/c"));
}

TEST(Domain, KnowsWhereDisplaysListenAndWhatMemoryItNeeds) {
  const DomainFacts facts = read_domain(R"(<domain><uuid>u</uuid>
    <memoryBacking><hugepages><page size='2' unit='MiB'/></hugepages></memoryBacking><devices>
    <graphics type='vnc' port='-1'><listen type='address' address='10.0.0.1'/></graphics>
    <graphics type='spice' listen='0.0.0.0'/><graphics type='vnc'><listen type='socket' socket='/x'/></graphics>
    </devices></domain>)")
                                .value();
  EXPECT_EQ(facts.uuid, "u");
  EXPECT_TRUE(facts.huge_pages);
  EXPECT_EQ(facts.huge_page, MiB(2));
  ASSERT_EQ(facts.displays.size(), 2u);
  EXPECT_EQ(facts.displays[0].address, "10.0.0.1");
  EXPECT_EQ(facts.displays[1].type, "spice");
}

// QEMU takes such a device out of the guest by itself, before it moves.
TEST(Domain, LetsDevicesGoThatLeaveByThemselves) {
  EXPECT_THAT(read_domain(R"(<domain><devices>
    <interface type='hostdev'><teaming type='transient' persistent='ua-1'/></interface>
    <hostdev type='pci'><teaming type='transient' persistent='ua-1'/></hostdev><hostdev type='usb'/></devices></domain>)")
                  ->immobile,
              IsEmpty());
  EXPECT_THAT(read_domain("<domain><devices><hostdev type='pci'/></devices></domain>")->immobile,
              ElementsAre("a pci device of the host"));
}

TEST(Domain, KnowsDisksWithALocalSource) {
  const auto disks = read_domain(testing::domain_xml())->disks;
  ASSERT_EQ(disks.size(), 3u) << "neither the empty drive nor the one in the network";
  EXPECT_EQ(disks[0].target, "vda");
  EXPECT_EQ(disks[0].path, "/var/lib/libvirt/images/web-1.qcow2");
  EXPECT_EQ(disks[0].format, "qcow2");
  EXPECT_TRUE(disks[0].file);
  EXPECT_EQ(disks[0].use, DiskUse::own);
  EXPECT_EQ(disks[1].path, "/dev/vg/data");
  EXPECT_EQ(disks[1].format, "raw") << "where no driver says so";
  EXPECT_FALSE(disks[1].file);
  EXPECT_EQ(disks[1].use, DiskUse::shareable);
  EXPECT_EQ(disks[2].target, "sda");
  EXPECT_EQ(disks[2].use, DiskUse::read_only);
  EXPECT_TRUE(disks[2].removable);
}

TEST(Domain, OfLittleIsReadAllTheSame) {
  const DomainFacts facts = read_domain("<domain/>").value();
  EXPECT_EQ(facts.virt_type, "");
  EXPECT_THAT(facts.disks, IsEmpty());
  EXPECT_THAT(facts.immobile, IsEmpty());
}

TEST(Domain, ThatIsNoneIsRefused) {
  for (const char* xml : {"", "web-1", "<domain>", "<network/>", "<domain><devices></domain>"}) {
    const auto facts = read_domain(xml);
    ASSERT_TRUE(facts.has_error()) << xml;
    EXPECT_EQ(facts.error().code, make_error_code(Errc::protocol_error));
    EXPECT_THAT(facts.error().detail, HasSubstr("a domain's XML cannot be read")) << xml;
  }
}

TEST(MainMemory, IsToldFromThatOfFirmwareAndDevices) {
  for (const char* main :
       {"pc.ram", "mach-virt.ram", "/objects/pc.ram", "ram-node0", "/objects/ram-node12", "memdimm0"})
    EXPECT_TRUE(is_main_memory(main)) << main;
  for (const char* other :
       {"pc.bios", "pc.rom", "vga.vram", "0000:00:02.0/vga.vram", "/rom@etc/acpi/tables", "/ram@etc/tables.ram",
        "0000:00:03.0/virtio-net-pci.rom", "memnvdimm0", "system.flash0", ""})
    EXPECT_FALSE(is_main_memory(other)) << other;
}

TEST(MainMemory, InFilesIsKnown) {
  const auto with = [](const char* source) {
    const std::string xml =
        std::string("<domain type='kvm'><name>a</name><uuid>00000000-0000-4000-8000-000000000001</uuid>") +
        "<memoryBacking>" + source + "</memoryBacking></domain>";
    return read_domain(xml).value().memory_in_files;
  };
  EXPECT_TRUE(with("<source type='file'/>"));
  EXPECT_FALSE(with("<source type='memfd'/><access mode='shared'/>"));
  EXPECT_TRUE(with("<access mode='shared'/>"));
  EXPECT_FALSE(with("<hugepages/><access mode='shared'/>"));
  EXPECT_FALSE(with("<locked/>"));
}

}  // namespace
}  // namespace dwcp::libvirt
