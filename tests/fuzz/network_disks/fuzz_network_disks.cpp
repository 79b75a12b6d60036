// libFuzzer target: any bytes as a domain's XML, from which network disks are read.
#include <filesystem>
#include <nlohmann/json.hpp>

#include "hypervisor/libvirt/lookups/network_disks.hpp"
#include "tests/fuzz/examples.hpp"

namespace dwcp::libvirt {
namespace {

bool is_confined(const nlohmann::json& options) {
  const std::string driver = options.at("driver");
  if (driver == "nbd") return options.at("server").at("type") == "inet";
  if (driver == "iscsi") return options.at("transport") == "tcp";
  const std::filesystem::path configuration = options.value("conf", "/etc/ceph/ceph.conf");
  const bool uses_own_key_or_none =
      options.contains("key-secret") || options.at("auth-client-required") == nlohmann::json::array({"none"});
  return driver == "rbd" && configuration.parent_path() == "/etc/ceph" && uses_own_key_or_none;
}

std::vector<ByteVector> examples() {
  std::vector<ByteVector> all;
  for (const std::string source :
       {"protocol='nbd' name='disk' tls='no'><host transport='tcp' name='store' port='10809'/>",
        "protocol='nbd'><host transport='unix' socket='/run/nbd'/><slices/>",
        "protocol='rbd' name='pool/space/image'><host name='mon'/><snapshot name='s'/><config file='/etc/ceph/a'/>",
        "protocol='iscsi' name='iqn.target/1'><host name='::1'/><initiator><iqn name='iqn.host'/></initiator>"}) {
    const std::string xml = "<domain><devices><disk type='network' device='disk'><driver type='raw'/><source " +
                            source +
                            "<auth username='user'><secret usage='key'/></auth></source>"
                            "<target dev='vda'/></disk></devices></domain>";
    const ByteSpan bytes = as_bytes(xml);
    all.emplace_back(bytes.begin(), bytes.end());
  }
  return all;
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzz::write_examples_if_asked(*argc, *argv, examples);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  for (const NetworkDisk& disk : network_disks_of(std::string(as_text(std::as_bytes(std::span(data, size)))))) {
    if (disk.options.empty() == disk.obstacle.empty()) std::abort();
    if (!disk.options.empty() && !is_confined(nlohmann::json::parse(disk.options))) std::abort();
  }
  return 0;
}

}  // namespace dwcp::libvirt
