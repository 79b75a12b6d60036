#include "hypervisor/libvirt/xml/xml_resources.hpp"

#include <algorithm>
#include <pugixml.hpp>
#include <sstream>

namespace dwcp::libvirt {
namespace {

void collect(const pugi::xml_node& node, bool all, std::set<std::string>& named) {
  const std::string_view name = node.name();
  all = all || name == "hostdev" || name.starts_with("qemu:");
  const bool source = name == "source";
  for (const auto& attribute : node.attributes()) {
    const std::string_view value = attribute.value(), key = attribute.name();
    const bool counts = all || (source && key != "index" && key != "portid") || value.starts_with('/');
    if (counts && !value.empty() && !key.starts_with("xmlns")) named.emplace(value);
  }
  for (const auto& child : node.children()) {
    const std::string_view value = child.value();
    if (child.type() == pugi::node_element)
      collect(child, all, named);
    else if (value.starts_with('/'))
      named.emplace(value);
  }
}

}  // namespace

bool load_untrusted(pugi::xml_document& document, std::string_view text) {
  while (text.ends_with('\0')) text.remove_suffix(1);
  return document.load_buffer(text.data(), text.size(), pugi::parse_default | pugi::parse_doctype) &&
         std::ranges::none_of(document.children(), [](const auto& node) { return node.type() == pugi::node_doctype; });
}

std::string serialized(const pugi::xml_document& document) {
  std::ostringstream text;
  document.save(text, "", pugi::format_raw | pugi::format_no_declaration);
  return text.str();
}

std::set<std::string> resources_in(const pugi::xml_node& node) {
  std::set<std::string> named;
  collect(node, false, named);
  return named;
}

std::string first_beyond(const std::set<std::string>& named, const std::set<std::string>& allowed) {
  for (const std::string& one : named)
    if (!allowed.contains(one)) return one;
  return {};
}

}  // namespace dwcp::libvirt
