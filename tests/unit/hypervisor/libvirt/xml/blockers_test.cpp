#include "hypervisor/libvirt/xml/blockers.hpp"

#include <gmock/gmock.h>

namespace dwcp::libvirt {
namespace {

TEST(Blockers, AreFoundOnlyWhereLibvirtOrQemuWouldRefuse) {
  const auto blocker = [](const std::string& part) { return migration_blocker("<domain>" + part + "</domain>"); };
  const std::string invtsc = "<cpu><feature policy='require' name='invtsc'/></cpu>";
  EXPECT_THAT(blocker("<devices><shmem name='ring'/></devices>"), ::testing::HasSubstr("ring"));
  EXPECT_THAT(blocker(invtsc + "<clock><timer name='tsc'/></clock>"), ::testing::HasSubstr("invtsc"));
  EXPECT_THAT(blocker("<launchSecurity type='sev-snp'/>"), ::testing::HasSubstr("sev-snp"));
  EXPECT_EQ(blocker("<devices><shmem name='ring' role='master'/></devices>"), "");
  EXPECT_EQ(blocker(invtsc + "<clock><timer name='tsc' frequency='2000000000'/></clock>"), "");
  EXPECT_EQ(blocker("<cpu><feature policy='disable' name='invtsc'/></cpu>"), "");
}

TEST(Blockers, OfEncodingAndOfStagingDependOnTheDevice) {
  const auto blocks = [](const std::string& device, const std::string& machine = "q35") {
    const std::string xml =
        "<domain><os><type machine='" + machine + "'/></os><devices>" + device + "</devices></domain>";
    return std::pair(!encoding_blocker(xml).empty(), !staging_blocker(xml).empty());
  };
  const std::pair neither(false, false), encoding(true, false), staging(false, true);
  EXPECT_EQ(blocks("<hostdev type='usb'/><interface type='bridge'><teaming type='persistent'/></interface>"), neither);
  EXPECT_EQ(blocks("<hostdev type='mdev'/>"), encoding);
  EXPECT_EQ(blocks("<interface type='hostdev'/>"), encoding);
  EXPECT_EQ(blocks("", "pseries-10.0"), encoding);
  EXPECT_EQ(blocks("", "s390-ccw-virtio-10.0"), encoding);
  EXPECT_EQ(blocks("<interface type='hostdev'><teaming type='transient'/></interface>"), staging);
  EXPECT_EQ(blocks("<interface type='vdpa'/>"), staging);
}

TEST(Blockers, OnlyNicsThatLibvirtDoesNotProvideAreRequired) {
  EXPECT_THAT(required_host_nics(R"(<domain><devices>
      <interface type='direct'><source dev='eno1'/><target dev='macvtap0'/></interface>
      <interface type='direct'><source network='pool' dev='eno2'/></interface>
      <interface type='ethernet'><target dev='own0' managed='no'/></interface>
      <interface type='ethernet'><target dev='tap7'/></interface></devices></domain>)"),
              ::testing::UnorderedElementsAre("eno1", "own0"));
}

}  // namespace
}  // namespace dwcp::libvirt
