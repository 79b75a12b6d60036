#include "hypervisor/libvirt/replication/definition.hpp"

#include <algorithm>

#include "engine/base/error.hpp"
#include "hypervisor/libvirt/xml/xml_resources.hpp"

namespace dwcp::libvirt::replicas {
namespace {

std::string attribute(pugi::xml_node node, const char* name) { return node.attribute(name).value(); }

bool is_any_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, word);
}

void set_attribute(pugi::xml_node node, const char* name, const std::string& value) {
  node.remove_attribute(name);
  if (!value.empty()) node.append_attribute(name) = value.c_str();
}

pugi::xml_node ensure_child(pugi::xml_node node, const char* name) {
  return node.child(name) ? node.child(name) : node.append_child(name);
}

template <class Predicate>
void remove_children_if(pugi::xml_node parent, Predicate unwanted) {
  for (const pugi::xml_node& child : std::vector<pugi::xml_node>(parent.begin(), parent.end()))
    if (unwanted(child)) parent.remove_child(child);
}

void remove_named(pugi::xml_node parent, std::initializer_list<std::string_view> names) {
  remove_children_if(parent, [&](pugi::xml_node child) { return is_any_of(child.name(), names); });
}

DiskEncryption topmost_encryption(pugi::xml_node disk) {
  for (pugi::xml_node layer = disk; layer; layer = layer.child("backingStore"))
    if (DiskEncryption found = encryption_of(layer); !found.format.empty()) {
      found.in_backing_chain = layer != disk;
      return found;
    }
  return {};
}

void append_file_source(pugi::xml_node layer, const Disk& disk) {
  set_attribute(layer, "type", "file");
  pugi::xml_node source = layer.append_child("source");
  source.append_attribute("file") = disk.file ? disk.path.c_str() : "";
  if (is_encrypted(disk)) append_encryption(source, disk.encryption);
}

bool is_self_contained(pugi::xml_node device) {
  const std::string_view kind = device.name();
  if (kind == "channel") return attribute(device.child("target"), "name") == "org.qemu.guest_agent.0";
  if (kind == "console") return attribute(device.child("target"), "type") != "serial";  // else it repeats <serial>
  if (kind == "input") return !device.child("source");
  if (kind == "rng") return attribute(device.child("backend"), "model") != "egd";
  if (kind == "memory") return !device.child("source").child("path");
  if (kind == "tpm") return attribute(device.child("backend"), "type") == "emulator";
  return is_any_of(
      kind, {"emulator", "disk", "controller", "serial", "video", "memballoon", "watchdog", "panic", "iommu", "hub"});
}

}  // namespace

DiskEncryption encryption_of(pugi::xml_node layer) {
  for (const auto& element : {layer.child("source").child("encryption"), layer.child("encryption")})
    if (element)
      return {.format = attribute(element, "format"),
              .secret_uuid = attribute(element.child("secret"), "uuid"),
              .secret_usage = attribute(element.child("secret"), "usage")};
  return {};
}

void append_encryption(pugi::xml_node source, const DiskEncryption& encryption) {
  pugi::xml_node element = source.append_child("encryption");
  set_attribute(element, "format", "luks");
  const pugi::xml_node secret = element.append_child("secret");
  set_attribute(secret, "type", "passphrase");
  set_attribute(secret, "uuid", encryption.secret_uuid);
  set_attribute(secret, "usage", encryption.secret_usage);
}

Definition::Definition(const std::string& xml) {
  // libvirt merges repeated <devices>, which would hide disks from the checks here.
  if (!load_untrusted(document_, xml) || !devices() || devices().next_sibling("devices"))
    throw Error(Errc::protocol_error, "a guest's definition is not valid domain XML");
  std::set<std::string> targets;
  for (const pugi::xml_node& disk : devices().children("disk"))
    if (!targets.insert(attribute(disk.child("target"), "dev")).second)
      throw Error(Errc::protocol_error, "a guest's definition has two disks with one target");
}

std::string Definition::xml() const { return serialized(document_); }

pugi::xml_node Definition::disk_element(const std::string& target) const {
  for (const pugi::xml_node& disk : devices().children("disk"))
    if (attribute(disk.child("target"), "dev") == target) return disk;
  return {};
}

std::vector<Disk> Definition::writable_disks() const {
  std::vector<Disk> disks;
  for (const pugi::xml_node& element : devices().children("disk")) {
    const pugi::xml_node source = element.child("source");
    const bool has_medium = std::ranges::any_of(source.attributes(), [](const pugi::xml_attribute& one) {
      return !is_any_of(one.name(), {"index", "startupPolicy"});
    });
    if (element.child("readonly") || !has_medium) continue;
    Disk& disk = disks.emplace_back();
    disk.target = attribute(element.child("target"), "dev");
    disk.file = !source.attribute("dev");
    disk.path = attribute(source, disk.file ? "file" : "dev");
    disk.format = element.child("driver").attribute("type").as_string("raw");
    disk.pool = attribute(source, "pool");
    disk.volume = attribute(source, "volume");
    disk.encryption = topmost_encryption(element);
  }
  std::ranges::sort(disks, {}, &Disk::target);
  return disks;
}

std::string Definition::replication_obstacle() const {
  const std::vector<Disk> disks = writable_disks();
  if (disks.empty()) return "it has no writable disk";
  for (const Disk& disk : disks) {
    const pugi::xml_node element = disk_element(disk.target);
    const std::string subject = "disk " + disk.target;
    if (element.child("shareable")) return subject + " is shareable, and other guests' writes cannot be tracked";
    if (attribute(element, "device") == "lun" || attribute(element, "type") == "vhostuser")
      return subject + " bypasses QEMU's block layer, so its writes cannot be tracked; attach it as an ordinary disk";
    if (is_encrypted(disk) && !disk.encryption.format.starts_with("luks"))
      return subject + " has encryption format '" + disk.encryption.format + "'; convert it to 'luks'";
  }
  for (const pugi::xml_node& tpm : devices().children("tpm")) {
    const pugi::xml_node backend = tpm.child("backend");
    if (attribute(backend, "type") != "emulator" || attribute(backend.child("source"), "type") == "file")
      return "its TPM state cannot be copied; use backend 'emulator' with a state directory";
  }
  const pugi::xml_node os = domain().child("os"), loader = os.child("loader");
  if (is_any_of(attribute(os.child("nvram"), "type"), {"network", "block"}) ||
      (attribute(loader, "type") == "pflash" && *loader.child_value() != 0 && attribute(loader, "readonly") != "yes"))
    return "its UEFI variables are not in a file of their own; use a read-only <loader> and an <nvram> file";
  return {};
}

void Definition::match_disks(const Definition& live) {
  const std::vector<Disk> defined = writable_disks(), attached = live.writable_disks();
  for (const Disk& disk : defined)
    if (!std::ranges::contains(attached, disk.target, &Disk::target)) remove_disk(disk.target);
  for (const Disk& disk : attached) {
    if (std::ranges::contains(defined, disk.target, &Disk::target)) continue;
    remove_disk(disk.target);
    // Another device may have taken these in the persistent definition.
    remove_named(devices().append_copy(live.disk_element(disk.target)), {"address", "alias", "boot"});
  }
}

void Definition::set_source(const Disk& disk, const Disk* backing) {
  pugi::xml_node element = disk_element(disk.target);
  remove_named(element, {"source", "backingStore", "encryption", "auth", "mirror"});
  pugi::xml_node driver = ensure_child(element, "driver");
  set_attribute(driver, "type", disk.format);
  if (disk.format != "qcow2") {
    driver.remove_child("metadata_cache");
    driver.remove_attribute("discard_no_unref");
  }
  append_file_source(element, disk);
  if (backing == nullptr) return;
  pugi::xml_node layer = element.append_child("backingStore");
  set_attribute(layer.append_child("format"), "type", backing->format);
  append_file_source(layer, *backing);
  layer.append_child("backingStore");
}

void Definition::remove_disk(const std::string& target) { devices().remove_child(disk_element(target)); }

void Definition::eject(const std::string& target) {
  remove_named(disk_element(target), {"source", "backingStore"});
  set_attribute(disk_element(target), "type", "file");
}

void Definition::set_nvram(const std::string& path) {
  pugi::xml_node nvram = ensure_child(domain().child("os"), "nvram");
  nvram.remove_attribute("type");
  nvram.remove_children();
  nvram.text() = path.c_str();
}

void Definition::use_default_tpm_directory() {
  for (const pugi::xml_node& tpm : devices().children("tpm")) remove_named(tpm.child("backend"), {"source"});
}

void Definition::isolate(const std::string& name, const std::string& uuid, const std::string& serial_log) {
  domain().child("name").text() = name.c_str();
  domain().child("uuid").text() = uuid.c_str();
  remove_children_if(domain(), [](pugi::xml_node child) {
    const std::string_view element = child.name();
    return element.contains(':') || element == "metadata";  // qemu:commandline and the like
  });
  for (const pugi::xml_node& sysinfo : domain().children("sysinfo"))
    sysinfo.child("system").find_child_by_attribute("entry", "name", "uuid").text() = uuid.c_str();
  remove_children_if(devices(), [](pugi::xml_node device) { return !is_self_contained(device); });
  for (pugi::xml_node device : devices().children()) {
    const std::string_view kind = device.name();
    if (kind == "video") device.child("model").remove_child("acceleration");  // needs a display
    if (!is_any_of(kind, {"serial", "console", "channel"})) continue;
    remove_named(device, {"source", "log", "protocol"});
    set_attribute(device, "type", kind == "channel" ? "unix" : "null");
  }
  pugi::xml_node serial = devices().child("serial");
  set_attribute(serial, "type", "file");
  set_attribute(serial.append_child("source"), "path", serial_log);
}

}  // namespace dwcp::libvirt::replicas
