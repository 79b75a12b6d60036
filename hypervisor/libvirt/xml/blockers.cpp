#include "hypervisor/libvirt/xml/blockers.hpp"

#include <pugixml.hpp>

namespace dwcp::libvirt {

std::string migration_blocker(const std::string& xml) {
  pugi::xml_document document;
  document.load_buffer(xml.data(), xml.size());
  const auto find = [&](const char* path) { return document.child("domain").select_node(path).node(); };
  if (const auto device = find("devices/shmem[not(@role='master')]"))
    return "its shared memory device '" + std::string(device.attribute("name").value()) +
           "' lacks role='master'; detach the device first";
  if (find("cpu/feature[@name='invtsc' and (@policy='require' or @policy='force')]") &&
      !find("clock/timer[@name='tsc' and @frequency>0]"))
    return "its CPU has invtsc without a fixed frequency; add <timer name='tsc' frequency='HZ'/> and restart the guest";
  if (const auto security = find("launchSecurity[@type='sev' or @type='sev-snp']"))
    return "QEMU cannot migrate encrypted memory (launchSecurity " + std::string(security.attribute("type").value()) +
           "); shut the guest down and define it on the destination";
  return {};
}

std::string encoding_blocker(const std::string& xml) {
  pugi::xml_document document;
  document.load_buffer(xml.data(), xml.size());
  // QEMU has the guest unplug a teamed VF, so its state does not travel.
  if (document.select_node("domain/devices/*[(self::hostdev[@type='pci' or @type='mdev'] or "
                           "self::interface[@type='hostdev']) and not(teaming/@type='transient')]"))
    return "the guest has a VFIO device";
  const std::string machine = document.child("domain").child("os").child("type").attribute("machine").value();
  if (machine.starts_with("pseries") || machine.starts_with("s390")) return "the guest has the machine type " + machine;
  return {};
}

std::string staging_blocker(const std::string& xml) {
  pugi::xml_document document;
  document.load_buffer(xml.data(), xml.size());
  if (document.select_node("domain/devices/*/teaming[@type='transient']"))
    return "QEMU would unplug the guest's teamed VF until the switchover";
  if (document.select_node("domain/devices/interface[@type='vdpa']"))
    return "QEMU would run the guest's vDPA NIC in software until the switchover";
  return {};
}

bool has_ovn_port(const std::string& live_xml) {
  pugi::xml_document document;
  document.load_buffer(live_xml.data(), live_xml.size());
  return document.select_node("domain/devices/interface[virtualport/@type='openvswitch' and source/@bridge='br-int']");
}

std::vector<RequiredSecret> required_secrets(const std::string& xml) {
  pugi::xml_document document;
  document.load_buffer(xml.data(), xml.size());
  std::vector<RequiredSecret> secrets;
  for (const auto& disk : document.child("domain").child("devices").children("disk"))
    for (const auto& found : disk.select_nodes(".//auth/secret | .//encryption/secret")) {
      const auto value = [&](const char* name) { return found.node().attribute(name).value(); };
      secrets.push_back({std::string("disk ") + disk.child("target").attribute("dev").value(), value("type"),
                         value("uuid"), value("usage")});
    }
  for (const auto& found : document.select_nodes("domain/devices/tpm/backend/encryption/@secret"))
    secrets.push_back({"the TPM", "passphrase", found.attribute().value(), {}});
  return secrets;
}

std::vector<std::string> required_host_nics(const std::string& xml) {
  pugi::xml_document document;
  document.load_buffer(xml.data(), xml.size());
  std::vector<std::string> names;
  for (const auto& found :
       document.select_nodes("domain/devices/interface[@type='direct']/source[not(@network)]/@dev | "
                             "domain/devices/interface[@type='ethernet']/target[@managed='no']/@dev"))
    names.emplace_back(found.attribute().value());
  return names;
}

}  // namespace dwcp::libvirt
