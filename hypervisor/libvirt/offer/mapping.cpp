#include "hypervisor/libvirt/offer/mapping.hpp"

#include <pugixml.hpp>
#include "hypervisor/libvirt/xml/xml_resources.hpp"

namespace dwcp::libvirt {
namespace {

class Renamer final : public pugi::xml_tree_walker {
 public:
  explicit Renamer(const migration::NameMap& map) : map_(map) {}
  bool changed() const { return changed_; }

  bool for_each(pugi::xml_node& node) override {
    const std::string_view element = node.name(), parent = node.parent().name();
    // These name something inside the guest, or on a storage server.
    if (element == "target" || parent == "cmdline" || node.attribute("protocol")) return true;
    if (node.type() == pugi::node_pcdata) rename(node, "path");
    for (pugi::xml_attribute attribute : node.attributes()) {
      const std::string_view key = attribute.name();
      const bool is_name = element == "source" && (key == "bridge" || key == "network" || key == "pool");
      rename(attribute, is_name ? key : "path");
    }
    return true;
  }

 private:
  template <class Item>
  void rename(Item& item, std::string_view kind) {
    const std::string name = map_.apply(kind, item.value());
    if (name == item.value()) return;
    item.set_value(name.c_str());
    changed_ = true;
  }

  const migration::NameMap& map_;
  bool changed_ = false;
};

}  // namespace

std::string mapped_xml(const std::string& domain_xml, const migration::NameMap& map) {
  pugi::xml_document document;
  if (!load_untrusted(document, domain_xml)) return domain_xml;
  Renamer renamer(map);
  for (const char* part : {"os", "devices"}) document.child("domain").child(part).traverse(renamer);
  return renamer.changed() ? serialized(document) : domain_xml;
}

void apply_map(Description& description, const migration::NameMap& map) {
  description.xml = mapped_xml(description.xml, map);
  description.pending_xml = mapped_xml(description.pending_xml, map);
  for (auto* disks : {&description.disks, &description.pending_disks})
    for (Disk& disk : *disks) {
      disk.path = map.apply("path", disk.path);
      disk.pool = map.apply("pool", disk.pool);
      for (std::string& file : disk.beneath) file = map.apply("path", file);
    }
}

}  // namespace dwcp::libvirt
