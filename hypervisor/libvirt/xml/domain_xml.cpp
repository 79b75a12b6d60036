#include "hypervisor/libvirt/xml/domain_xml.hpp"

#include <algorithm>
#include <cstdio>
#include <pugixml.hpp>

#include "hypervisor/libvirt/xml/huge_pages.hpp"

namespace dwcp::libvirt {
namespace {

constexpr int chain_read_max = 64;  // images one beneath the other

bool has_value(const pugi::xml_attribute& attribute, const char* value) {
  return std::string(attribute.value()) == value;
}

DiskUse use_of(const pugi::xml_node& disk) {
  if (disk.child("readonly")) return DiskUse::read_only;
  return disk.child("shareable") ? DiskUse::shareable : DiskUse::own;
}

std::vector<std::string> read_backing(pugi::xml_node node) {
  std::vector<std::string> files;
  for (int depth = 0; depth < chain_read_max && (node = node.child("backingStore")); ++depth) {
    const auto source = node.child("source");
    const std::string file = source.attribute("file").value(), device = source.attribute("dev").value();
    if (!file.empty() || !device.empty()) files.push_back(file.empty() ? device : file);
  }
  return files;
}

// libvirt accepts <encryption> inside and beside <source>.
DiskEncryption read_encryption(pugi::xml_node disk) {
  const auto inner = disk.child("source").child("encryption");
  const auto element = inner ? inner : disk.child("encryption");
  DiskEncryption encryption{.format = element.attribute("format").value(),
                            .secret_uuid = element.child("secret").attribute("uuid").value(),
                            .secret_usage = element.child("secret").attribute("usage").value()};
  while ((disk = disk.child("backingStore")))
    if (disk.child("source").child("encryption")) encryption.in_backing_chain = true;
  return encryption;
}

std::string kind_of(const pugi::xml_node& disk, const pugi::xml_node& source) {
  if (has_value(disk.attribute("type"), "network"))
    return std::string(source.attribute("protocol").as_string("unknown")) + " storage in the network";
  return std::string(disk.attribute("type").as_string("unknown")) + " storage";
}

void read_disks(const pugi::xml_node& devices, DomainFacts& facts) {
  for (const auto& node : devices.children("disk")) {
    const auto source = node.child("source");
    const std::string file = source.attribute("file").value(), device = source.attribute("dev").value();
    Disk disk;
    disk.target = node.child("target").attribute("dev").value();
    disk.path = file.empty() ? device : file;
    disk.file = !file.empty();
    disk.format = node.child("driver").attribute("type").as_string("raw");
    disk.use = use_of(node);
    disk.removable = has_value(node.attribute("device"), "cdrom") || has_value(node.attribute("device"), "floppy");
    disk.pool = source.attribute("pool").value();
    disk.volume = source.attribute("volume").value();
    disk.beneath = read_backing(node);
    disk.encryption = read_encryption(node);
    if (!disk.path.empty())
      facts.disks.push_back(std::move(disk));
    else if (!disk.pool.empty() && !disk.volume.empty())
      facts.volumes.push_back(std::move(disk));
    else if (source.first_attribute())  // else an empty drive
      facts.remote_disks.push_back({disk.target, kind_of(node, source), disk.use});
  }
}

void read_displays(const pugi::xml_node& devices, DomainFacts& facts) {
  for (const auto& node : devices.children("graphics")) {
    const auto listen = node.find_child_by_attribute("listen", "type", "address");
    std::string address = listen.attribute("address").value();
    if (address.empty()) address = node.attribute("listen").value();
    if (!address.empty()) facts.displays.push_back({node.attribute("type").value(), std::move(address)});
  }
}

// QEMU unplugs it before the guest moves, and another device of the guest takes over.
bool leaves_by_itself(const pugi::xml_node& device) {
  return has_value(device.child("teaming").attribute("type"), "transient");
}

void read_network(const pugi::xml_node& devices, DomainFacts& facts) {
  for (const auto& node : devices.children("interface")) {
    const auto source = node.child("source");
    if (const std::string bridge = source.attribute("bridge").value(); !bridge.empty() && !source.attribute("network"))
      facts.bridges.push_back(bridge);
    if (const std::string net = source.attribute("network").value(); !net.empty()) facts.networks.push_back(net);
    if (has_value(node.attribute("type"), "hostdev") && !leaves_by_itself(node))
      facts.immobile.emplace_back("a network device of the host");
  }
}

void read_vfio(const pugi::xml_node& devices, DomainFacts& facts) {
  for (const auto& node : devices.children()) {
    const auto type = node.attribute("type");
    const auto address = node.child("source").child("address");
    if (!address || leaves_by_itself(node)) continue;
    if (has_value(type, "mdev")) facts.vfio.push_back(std::string("mdev/devices/") + address.attribute("uuid").value());
    if (!has_value(type, "pci") && !has_value(type, "hostdev")) continue;
    const auto part = [&](const char* name) { return address.attribute(name).as_uint(); };
    char path[64];
    std::snprintf(path, sizeof path, "pci/devices/%04x:%02x:%02x.%x", part("domain"), part("bus"), part("slot"),
                  part("function"));
    facts.vfio.emplace_back(path);
  }
}

// Whoever says how its memory is to be accessed gets it in a file, too, but for huge pages and memfd (libvirt's
// qemuBuildMemoryBackendProps).
bool is_in_files(const pugi::xml_node& domain) {
  const auto backing = domain.child("memoryBacking");
  const auto type = backing.child("source").attribute("type");
  if (has_value(type, "file")) return true;
  if (has_value(type, "memfd") || backing.child("hugepages")) return false;
  const auto cells = domain.child("cpu").child("numa").children("cell");
  return backing.child("access") ||
         std::ranges::any_of(cells, [](const auto& cell) { return cell.attribute("memAccess"); });
}

void read_memory(const pugi::xml_node& domain, DomainFacts& facts) {
  facts.memory = KiB(std::min(domain.child("memory").text().as_ullong(), 1ULL << 40));  // libvirt writes KiB
  facts.memory_in_files = is_in_files(domain);
  facts.memory_plugged = !domain.child("devices").child("memory").empty();
  for (const auto& device : domain.child("devices").children("memory")) {
    if (!has_value(device.attribute("model"), "virtio-mem")) continue;
    const auto amount = [&](const char* name) {  // libvirt writes KiB; the cap keeps the sum from overflowing
      return KiB(std::min(device.child("target").child(name).text().as_ullong(), 1ULL << 40));
    };
    facts.memory_unplugged +=
        amount("size") - std::min(amount("size"), std::max(amount("requested"), amount("current")));
  }
  const auto huge = domain.child("memoryBacking").child("hugepages");
  if (!huge) return;
  facts.huge_pages = true;
  facts.huge_page = huge_page_size(huge.child("page"));
  facts.huge_memory = huge_memory_of_nodes(domain);
}

// "vda" is 0, "vdz" 25, "vdaa" 26.
std::size_t index_of(std::string target) {
  for (const std::string_view prefix : {"xvd", "fd", "hd", "sd", "vd"})
    if (target.starts_with(prefix)) {
      target.erase(0, prefix.size());
      break;
    }
  std::size_t count = 0;
  for (const char letter : target) count = count * 26 + static_cast<std::size_t>(letter - 'a') + 1;
  return count - 1;
}

// Of a SCSI disk there are two: which one it has depends on its controller, and so no other disk has either.
std::vector<std::string> aliases_of(const pugi::xml_node& disk) {
  if (const std::string given = disk.child("alias").attribute("name").value(); !given.empty()) return {given};
  const auto target = disk.child("target"), address = disk.child("address");
  const std::string bus = target.attribute("bus").value();
  if (!has_value(address.attribute("type"), "drive"))
    return {bus + "-disk" + std::to_string(index_of(target.attribute("dev").value()))};
  const auto part = [&](const char* name) { return std::string("-") + address.attribute(name).as_string("0"); };
  const std::string begin = bus + address.attribute("controller").as_string("0") + part("bus");
  std::vector<std::string> names{begin + part("unit")};
  if (bus == "scsi") names.push_back(begin + part("target") + part("unit"));
  return names;
}

}  // namespace

Result<DomainFacts> read_domain(const std::string& xml) {
  pugi::xml_document document;
  const auto parsed = document.load_buffer(xml.data(), xml.size());
  const auto domain = document.child("domain");
  if (!parsed || !domain)
    return Failure(Errc::protocol_error, std::string("a domain's XML cannot be read: ") + parsed.description());
  DomainFacts facts;
  const auto devices = domain.child("devices");
  const auto type = domain.child("os").child("type");
  facts.virt_type = domain.attribute("type").value();
  facts.uuid = domain.child_value("uuid");
  facts.arch = type.attribute("arch").value();
  facts.machine = type.attribute("machine").value();
  facts.emulator = devices.child_value("emulator");
  facts.cpu_mode = domain.child("cpu").attribute("mode").value();
  facts.cpu_model = domain.child("cpu").child_value("model");
  read_disks(devices, facts);
  read_displays(devices, facts);
  read_memory(domain, facts);
  read_network(devices, facts);
  read_vfio(devices, facts);
  for (const auto& node : devices.children("hostdev"))
    if (!has_value(node.attribute("type"), "usb") && !leaves_by_itself(node))
      facts.immobile.push_back(std::string("a ") + node.attribute("type").as_string("host") + " device of the host");
  return facts;
}

// What libvirt tells another host of a guest has no aliases but the user's own. Both derive the others from the rest,
// which is how the disks of a migration find each other (qemuAssignDeviceDiskAlias).
std::string disk_with_alias(const std::string& xml, const std::string& alias) {
  pugi::xml_document document;
  document.load_buffer(xml.data(), xml.size());
  for (const auto& disk : document.child("domain").child("devices").children("disk")) {
    const std::vector<std::string> names = aliases_of(disk);
    if (std::find(names.begin(), names.end(), alias) != names.end())
      return disk.child("target").attribute("dev").value();
  }
  return {};
}

// QEMU's machines call it pc.ram, mach-virt.ram and so on, and libvirt what it adds for nodes and modules.
bool is_main_memory(std::string_view block) {
  constexpr std::string_view folder = "/objects/";
  if (block.starts_with(folder)) block.remove_prefix(folder.size());
  if (block.find('/') != std::string_view::npos) return false;  // a device's, or a file of the firmware's
  return block.ends_with(".ram") || block.starts_with("ram-node") || block.starts_with("memdimm");
}

bool is_uuid(const std::string& text) {
  if (text.size() != 36) return false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool dash = i == 8 || i == 13 || i == 18 || i == 23;
    if (dash ? c != '-' : !((c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'))) return false;
  }
  return true;
}

}  // namespace dwcp::libvirt
