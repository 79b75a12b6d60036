// What a guest's XML demands of a host's CPU, huge pages and secrets.
#include <gmock/gmock.h>

#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/offer/description.hpp"
#include "hypervisor/libvirt/xml/blockers.hpp"

namespace dwcp::libvirt {
namespace {

TEST(HostCpu, MustHaveEveryKnownFeatureThatTheGuestSees) {
  const CpuFeatures own = read_cpu_features(
      "<cpu><vendor>Intel</vendor><feature policy='require' name='aes'/><feature policy='require' name='sse'/>"
      "<feature policy='disable' name='avx'/></cpu>");
  const auto is_known = [](const std::string& name) { return name != "future"; };
  const auto objection = [&](const CpuFeatures& used) { return cpu_objection(used, own, is_known); };
  EXPECT_EQ(objection({"Intel", {"aes", "future"}}), "");
  EXPECT_THAT(objection({"Intel", {"aes", "avx", "vmx"}}), ::testing::HasSubstr("avx, vmx"));
  EXPECT_THAT(objection({"AMD", {"aes"}}), ::testing::HasSubstr("AMD"));
  EXPECT_NE(cpu_objection(own, {}, is_known), "");
  EXPECT_EQ(objection(without_disabled({"Intel", {"aes", "vmx", "vmx-ept"}},
                                       "<domain><cpu><feature policy='disable' name='vmx'/></cpu></domain>")),
            "");
}

TEST(HostCpu, TravelsInTheDescriptionWithinALimit) {
  Description described;
  described.token = "0123456789abcdef";
  described.host_cpu = {"AMD", {"aes"}};
  const CpuFeatures read = parse_description(to_text(described)).value().host_cpu;
  EXPECT_EQ(std::tie(read.vendor, read.names), std::tie(described.host_cpu.vendor, described.host_cpu.names));
  described.host_cpu.names.resize(CpuFeatures::names_max + 1);
  EXPECT_FALSE(parse_description(to_text(described)));
}

TEST(HugePages, AreCountedByNumaNode) {
  const auto objection = [](const std::string& other_nodes, Bytes gigantic, Bytes huge, Bytes ordinary) {
    std::string xml = "<domain><memoryBacking><hugepages><page size='1048576' unit='KiB' nodeset='0-1,3'/>" +
                      other_nodes + "</hugepages></memoryBacking><cpu><numa>";
    for (int node = 0; node < 4; ++node) xml += "<cell id='" + std::to_string(node) + "' memory='1048576'/>";
    xml +=
        "</numa></cpu><devices><memory model='dimm'><target><size>1048576</size><node>3</node></target></memory>"
        "</devices></domain>";
    const HostMemory host{.available = ordinary, .free_huge = {{GiB(1), gigantic}, {MiB(2), huge}}};
    return memory_objection("db", GiB(5), read_domain(xml).value(), host);
  };
  EXPECT_EQ(objection("<page size='2048'/>", GiB(4), GiB(1), MiB(100)), "");
  EXPECT_NE(objection("<page size='2048'/>", GiB(3), GiB(9), GiB(9)), "");
  EXPECT_NE(objection("<page size='2048'/>", GiB(9), MiB(512), GiB(9)), "");
  EXPECT_EQ(objection("", GiB(4), Bytes(0), GiB(2)), "");
  EXPECT_NE(objection("<page size='4'/>", GiB(9), GiB(9), MiB(512)), "");
}

TEST(RequiredSecrets, AreFoundInBackingChainsAndTheTpm) {
  const auto secrets = required_secrets(
      "<domain><devices><disk><auth><secret type='iscsi' usage='san'/></auth><target dev='vda'/><backingStore><source>"
      "<auth><secret type='ceph' uuid='1'/></auth></source></backingStore></disk>"
      "<tpm><backend><encryption secret='2'/></backend></tpm></devices></domain>");
  std::vector<std::string> names;
  for (const RequiredSecret& secret : secrets) names.push_back(secret.type + " " + secret.uuid + secret.usage);
  EXPECT_THAT(names, ::testing::UnorderedElementsAre("iscsi san", "ceph 1", "passphrase 2"));
}

}  // namespace
}  // namespace dwcp::libvirt
