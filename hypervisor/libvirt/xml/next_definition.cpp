#include "hypervisor/libvirt/xml/next_definition.hpp"

#include <algorithm>
#include <pugixml.hpp>

#include "hypervisor/libvirt/xml/xml_resources.hpp"

namespace dwcp::libvirt {
namespace {

// A copy, so that the caller may remove elements while it iterates.
std::vector<pugi::xml_node> children_of(const pugi::xml_node& node) { return {node.begin(), node.end()}; }
bool is_element(const pugi::xml_node& node, std::string_view name) { return node.name() == name; }
std::string disk_target(const pugi::xml_node& disk) { return disk.child("target").attribute("dev").value(); }

// Empty for an empty drive.
std::string disk_source(const pugi::xml_node& disk) {
  std::string source;
  for (const char* key : {"file", "dev", "dir", "pool", "volume", "protocol", "name"})
    if (const auto attribute = disk.child("source").attribute(key))
      source += (source.empty() ? "" : " ") + std::string(attribute.value());
  return source;
}

class KnownResources {
 public:
  explicit KnownResources(const std::string& running_xml, const std::string& pending_xml = {}) {
    add(running_xml);
    add(pending_xml);
  }

  // Empty if all are known. Disk sources count separately: a backing file is not thereby a disk that may be written.
  std::string first_unknown(const pugi::xml_node& element) const {
    if (is_element(element, "metadata") || is_element(element, "description") || is_element(element, "title"))
      return {};
    if (is_element(element, "disk"))
      if (std::string source = disk_source(element); !source.empty() && !disk_sources_.contains(source)) return source;
    return first_beyond(resources_in(element), resources_);
  }
  bool has_target(const std::string& target) const { return disk_targets_.contains(target); }

 private:
  void add(const std::string& xml) {
    pugi::xml_document document;
    if (!load_untrusted(document, xml)) return;
    resources_.merge(resources_in(document.child("domain")));
    for (const auto& disk : document.child("domain").child("devices").children("disk")) {
      disk_sources_.insert(disk_source(disk));
      disk_targets_.insert(disk_target(disk));
    }
  }

  std::set<std::string> resources_, disk_sources_, disk_targets_;
};

// Each device, and each element outside <devices>.
std::vector<pugi::xml_node> parts_of_domain(const pugi::xml_node& domain) {
  std::vector<pugi::xml_node> parts;
  for (const auto& child : domain.children()) {
    if (is_element(child, "devices"))
      parts.insert(parts.end(), child.begin(), child.end());
    else
      parts.push_back(child);
  }
  return parts;
}

// Older sources announce no pending changes. A NIC that names only a bridge or network endangers no data, and is kept.
bool is_plain_interface(const pugi::xml_node& part) {
  const std::string_view type = part.attribute("type").value();
  return is_element(part, "interface") && (type == "bridge" || type == "network") &&
         std::ranges::none_of(resources_in(part), [](const std::string& name) { return name.starts_with('/'); });
}

// Returns what it removed.
std::string restrict_domain(pugi::xml_node domain, const KnownResources& known) {
  std::string dropped;
  for (pugi::xml_node part : parts_of_domain(domain)) {
    const std::string unknown = known.first_unknown(part);
    if (unknown.empty() || is_plain_interface(part)) continue;
    if (is_element(part, "disk")) {
      const std::string device = part.attribute("device").value(), target = disk_target(part);
      dropped += (dropped.empty() ? "disk " : ", disk ") + target + " (" + unknown + ")";
      if (device == "cdrom" || device == "floppy") {
        part.remove_child("source");
        part.remove_child("backingStore");
        if (known.first_unknown(part).empty()) continue;
      } else if (!known.has_target(target)) {
        part.parent().remove_child(part);
        continue;
      }
    }
    domain.parent().remove_child(domain);
    return "'" + unknown + "', and with it all pending changes";
  }
  return dropped;
}

}  // namespace

std::string pending_changes(const std::string& running_xml, const std::string& inactive_xml) {
  pugi::xml_document document;
  if (!load_untrusted(document, inactive_xml)) return {};
  const KnownResources running(running_xml);
  for (const auto& part : parts_of_domain(document.child("domain")))
    if (running.first_unknown(part).empty()) part.parent().remove_child(part);
  return parts_of_domain(document.child("domain")).empty() ? "" : serialized(document);
}

std::string first_unoffered(const std::string& running_xml, const std::string& pending_xml,
                            const std::string& inactive_xml) {
  pugi::xml_document document;
  if (!load_untrusted(document, inactive_xml)) return {};
  const KnownResources offered(running_xml, pending_xml);
  for (const auto& part : parts_of_domain(document.child("domain")))
    if (std::string unknown = offered.first_unknown(part); !unknown.empty()) return unknown;
  return {};
}

std::string without_disks(const std::string& domain_xml, const std::vector<std::string>& targets) {
  pugi::xml_document document;
  if (!load_untrusted(document, domain_xml)) return {};
  for (const auto& part : parts_of_domain(document.child("domain")))
    if (is_element(part, "disk") && std::ranges::contains(targets, disk_target(part))) part.parent().remove_child(part);
  return serialized(document);
}

std::optional<RestrictedCookie> restrict_definition(const std::string& cookie, const std::string& running_xml,
                                                    const std::string& approved_pending) {
  pugi::xml_document document;
  if (!load_untrusted(document, cookie)) return std::nullopt;
  const KnownResources known(running_xml, approved_pending);
  std::string dropped;
  for (const auto& child : children_of(document.document_element()))
    if (is_element(child, "domain")) dropped += restrict_domain(child, known);
  return RestrictedCookie{dropped.empty() ? cookie : serialized(document), dropped};
}

}  // namespace dwcp::libvirt
