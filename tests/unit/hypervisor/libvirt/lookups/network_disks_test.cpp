// The lab's own_index case reads an NBD disk from a real server.
#include "hypervisor/libvirt/lookups/network_disks.hpp"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace dwcp::libvirt {
namespace {

std::vector<NetworkDisk> network_disks_with(const std::string& elements, const std::string& device = "disk") {
  return network_disks_of("<domain><devices><disk type='network' device='" + device + "'>" + elements +
                          "<target dev='vdb'/></disk></devices></domain>");
}

nlohmann::json network_options(const std::string& elements) {
  return nlohmann::json::parse(network_disks_with(elements).at(0).options);
}

TEST(NetworkDisks, RbdNamesItsMonitorsAndItsUser) {
  const std::string disk = R"(<auth username='cinder'><secret type='ceph' usage='key'/></auth>
    <source protocol='rbd' name='vms/team/web'><host name='m1' port='6789'/><host name='m2'/></source>)";
  EXPECT_EQ(network_disks_with(disk).at(0).secret_usage, "key");
  EXPECT_EQ(network_options(disk), nlohmann::json::parse(R"({
    "driver": "rbd", "pool": "vms", "namespace": "team", "image": "web", "user": "cinder", "key-secret": "key0",
    "server": [{"host": "m1", "port": "6789"}, {"host": "m2", "port": "0"}],
    "auth-client-required": ["cephx", "none"]})"));
}

TEST(NetworkDisks, RbdWithoutAUserDoesNotGetTheHostsKeyring) {
  EXPECT_EQ(network_options("<source protocol='rbd' name='vms/web'/>")["auth-client-required"].dump(), R"(["none"])");
}

TEST(NetworkDisks, IscsiHasAPortalAndALun) {
  const auto options = network_options("<source protocol='iscsi' name='iqn.a:b/3'><host name='fd00::1'/></source>");
  EXPECT_EQ(options["portal"], "[fd00::1]:3260");
  EXPECT_EQ(options["target"], "iqn.a:b");
  EXPECT_EQ(options["lun"], 3);
}

TEST(NetworkDisks, NoOptionsReachThisHostsFilesOrSockets) {
  for (const char* elements : {"<source protocol='nbd'><host transport='unix' socket='/run/x'/></source>",
                               "<driver type='qcow2'/><source protocol='nbd'><host name='h'/></source>",
                               "<source protocol='rbd' name='a/b'><config file='/etc/ceph/../x'/></source>",
                               "<source protocol='file' name='/x'/>", "<source protocol='iscsi' name='a/'/>"}) {
    const NetworkDisk disk = network_disks_with(elements).at(0);
    EXPECT_EQ(disk.options, "") << elements;
    EXPECT_NE(disk.obstacle, "") << elements;
  }
}

TEST(NetworkDisks, EncryptedAndRemovableOnesAreLeftOut) {
  EXPECT_TRUE(network_disks_with("<source protocol='rbd' name='a/b'><encryption format='luks'/></source>").empty());
  EXPECT_TRUE(network_disks_with("<source protocol='rbd' name='a/b'/>", "cdrom").empty());
}

}  // namespace
}  // namespace dwcp::libvirt
