#include "hypervisor/libvirt/lookups/network_disks.hpp"

#include <charconv>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <pugixml.hpp>

#include "engine/base/error.hpp"
#include "hypervisor/libvirt/xml/xml_resources.hpp"

namespace dwcp::libvirt {
namespace {

using BlockOptions = nlohmann::json;

[[noreturn]] void refuse_disk(const std::string& feature) { throw Error(Errc::refused, "it has " + feature); }

std::string value_of(const pugi::xml_node& node, const char* attribute, const char* otherwise = "") {
  return node.attribute(attribute).as_string(otherwise);
}

// libvirt accepts some elements inside and beside <source>.
pugi::xml_node source_child(const pugi::xml_node& disk, const char* name) {
  const pugi::xml_node inner = disk.child("source").child(name);
  return inner.empty() ? disk.child(name) : inner;
}

BlockOptions server_of(const pugi::xml_node& host, const char* default_port) {
  if (value_of(host, "transport", "tcp") != "tcp" || value_of(host, "name").empty()) refuse_disk("no TCP server");
  return {{"host", value_of(host, "name")}, {"port", value_of(host, "port", default_port)}};
}

BlockOptions nbd_options(const pugi::xml_node& source) {
  if (value_of(source, "tls") == "yes") refuse_disk("TLS");
  BlockOptions options{{"server", server_of(source.child("host"), "10809")}, {"export", value_of(source, "name")}};
  options["server"]["type"] = "inet";
  return options;
}

// The name is POOL/IMAGE or POOL/NAMESPACE/IMAGE.
BlockOptions rbd_options(const pugi::xml_node& source, const std::string& user) {
  const std::string name = value_of(source, "name");
  const std::size_t first = name.find('/'), last = name.rfind('/');
  if (first == std::string::npos) refuse_disk("no pool in its name '" + name + "'");
  BlockOptions options{{"pool", name.substr(0, first)}, {"image", name.substr(last + 1)}};
  if (last != first) options["namespace"] = name.substr(first + 1, last - first - 1);
  for (const pugi::xml_node& host : source.children("host")) options["server"].push_back(server_of(host, "0"));
  if (const std::string snapshot = value_of(source.child("snapshot"), "name"); !snapshot.empty())
    options["snapshot"] = snapshot;
  if (const std::filesystem::path file = value_of(source.child("config"), "file"); !file.empty()) {
    if (file.parent_path() != "/etc/ceph") refuse_disk("a configuration file outside /etc/ceph");
    options["conf"] = file.string();
  }
  if (!user.empty()) {
    options.update({{"user", user}, {"key-secret", "key0"}});
    options["auth-client-required"].push_back("cephx");
  }
  options["auth-client-required"].push_back("none");
  return options;
}

// The name is TARGET or TARGET/LUN.
BlockOptions iscsi_options(const pugi::xml_node& source, const std::string& user) {
  const std::string name = value_of(source, "name");
  const std::size_t slash = name.find('/');
  unsigned lun = 0;
  if (slash != std::string::npos && std::from_chars(&name[slash + 1], name.data() + name.size(), lun).ec != std::errc())
    refuse_disk("no LUN in its name '" + name + "'");
  const BlockOptions server = server_of(source.child("host"), "3260");
  const std::string host = server["host"], port = server["port"];
  const std::string portal = (host.contains(':') ? "[" + host + "]" : host) + ":" + port;
  BlockOptions options{{"transport", "tcp"}, {"portal", portal}, {"target", name.substr(0, slash)}, {"lun", lun}};
  if (const std::string initiator = value_of(source.child("initiator").child("iqn"), "name"); !initiator.empty())
    options["initiator-name"] = initiator;
  if (!user.empty()) options.update({{"user", user}, {"password-secret", "key0"}});
  return options;
}

std::string block_options(const pugi::xml_node& disk, const std::string& protocol) {
  // The header of any other format can name a file on this host.
  if (const std::string format = value_of(disk.child("driver"), "type", "raw"); format != "raw")
    refuse_disk("the format '" + format + "'");
  const pugi::xml_node source = disk.child("source");
  if (!source.child("slices").empty()) refuse_disk("a slice");
  const std::string user = value_of(source_child(disk, "auth"), "username");
  BlockOptions options;
  if (protocol == "nbd")
    options = nbd_options(source);
  else if (protocol == "rbd")
    options = rbd_options(source, user);
  else if (protocol == "iscsi")
    options = iscsi_options(source, user);
  else
    refuse_disk("the protocol '" + protocol + "'");
  options["driver"] = protocol;
  return options.dump(-1, ' ', false, BlockOptions::error_handler_t::replace);
}

}  // namespace

std::vector<NetworkDisk> network_disks_of(const std::string& domain_xml) {
  std::vector<NetworkDisk> disks;
  pugi::xml_document document;
  if (!load_untrusted(document, domain_xml)) return disks;
  for (const pugi::xml_node& node : document.child("domain").child("devices").children("disk")) {
    const std::string device = value_of(node, "device", "disk");
    if (value_of(node, "type") != "network" || (device != "disk" && device != "lun") ||
        !source_child(node, "encryption").empty())
      continue;
    const pugi::xml_node secret = source_child(node, "auth").child("secret");
    NetworkDisk disk{.target = value_of(node.child("target"), "dev"),
                     .protocol = value_of(node.child("source"), "protocol"),
                     .secret_uuid = value_of(secret, "uuid"),
                     .secret_usage = value_of(secret, "usage")};
    try {
      disk.options = block_options(node, disk.protocol);
    } catch (const Error& error) {
      disk.obstacle = error.detail();
    }
    disks.push_back(std::move(disk));
  }
  return disks;
}

}  // namespace dwcp::libvirt
