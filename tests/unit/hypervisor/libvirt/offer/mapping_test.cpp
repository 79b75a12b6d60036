#include "hypervisor/libvirt/offer/mapping.hpp"

#include <gmock/gmock.h>

namespace dwcp::libvirt {
namespace {

using migration::NameMap;

TEST(Mapping, AppliesTheFirstMatchingRuleOnce) {
  const NameMap map({"bridge:a=b", "bridge:b=a", "bridge:a=c", "path:/data=/srv/"});
  EXPECT_EQ(map.apply("bridge", "a"), "b");
  EXPECT_EQ(map.apply("bridge", "ab"), "ab");
  EXPECT_EQ(map.apply("network", "a"), "a");
  EXPECT_EQ(map.apply("path", "/data/x/disk"), "/srv/x/disk");
  EXPECT_EQ(map.apply("path", "/data2/disk"), "/data2/disk");
  EXPECT_EQ(map.apply("path", "/data"), "/data");
}

TEST(Mapping, RejectsInvalidRules) {
  for (const char* rule : {"", "a=b", "bridge:a", "bridge:=b", "bridge:a=", "disk:a=b", "path:a=/b", "pool:a=b,c=d"})
    EXPECT_THROW(NameMap{std::vector<std::string>{rule}}, Error) << rule;
}

TEST(Mapping, LeavesTheUsersTextAndRemoteNamesAlone) {
  const std::string xml =
      "<domain><description>/data/a</description><os><cmdline>/data/b</cmdline></os><devices>"
      "<disk><source protocol='nfs' name='/data/c'/></disk><filesystem><target "
      "dir='/data/d'/></filesystem></devices></domain>";
  EXPECT_EQ(mapped_xml(xml, NameMap({"path:/data=/srv"})), xml);
}

TEST(Vfio, DevicesAreNamedAsInSysfs) {
  const auto facts = read_domain(
      "<domain><devices><hostdev type='pci'><source><address domain='0x0000' bus='0x3b' slot='0x0a' function='0x2'/>"
      "</source></hostdev><hostdev type='usb'><source><address bus='1'/></source></hostdev></devices></domain>");
  EXPECT_THAT(facts.value().vfio, ::testing::ElementsAre("pci/devices/0000:3b:0a.2"));
}

}  // namespace
}  // namespace dwcp::libvirt
