#include "hypervisor/libvirt/disks/media.hpp"

#include <algorithm>
#include <pugixml.hpp>
#include <sstream>

#include "hypervisor/libvirt/daemon/domain.hpp"

namespace dwcp::libvirt {
namespace {

std::string xml_of(const pugi::xml_node& node) {
  std::ostringstream text;
  node.print(text, "", pugi::format_raw);
  return text.str();
}

std::string target_of(const pugi::xml_node& disk) { return disk.child("target").attribute("dev").value(); }

// In the running guest, and in what it is started with next.
void update_drive(virDomainPtr domain, const std::string& drive, const std::string& what) {
  require(update_device(domain, drive), what);
}

}  // namespace

std::vector<std::string> media_in(virDomainPtr domain, const std::vector<std::string>& targets) {
  if (targets.empty()) return {};
  pugi::xml_document document;
  document.load_string(read_xml(domain, 0).c_str());
  std::vector<std::string> drives;
  for (const auto& disk : document.child("domain").child("devices").children("disk"))
    if (std::find(targets.begin(), targets.end(), target_of(disk)) != targets.end()) drives.push_back(xml_of(disk));
  return drives;
}

std::string without_medium(const std::string& drive) {
  pugi::xml_document document;
  document.load_string(drive.c_str());
  auto disk = document.child("disk");
  disk.remove_child("source");
  disk.remove_child("backingStore");
  return xml_of(disk);
}

void take_out(virDomainPtr domain, const std::string& drive) {
  pugi::xml_document document;
  document.load_string(drive.c_str());
  update_drive(
      domain, without_medium(drive),
      "ejecting the medium from drive " + target_of(document.child("disk")) + " (unmount it within the guest)");
}

void put_in(virDomainPtr domain, const std::string& drive) { update_drive(domain, drive, "reinserting a medium"); }

}  // namespace dwcp::libvirt
