// The host resources that libvirt's XML names: files, devices, networks, sockets and arguments for QEMU.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace pugi {
class xml_document;
class xml_node;
}  // namespace pugi

namespace dwcp::libvirt {

// Fails for a text with a document type, whose entities libvirt would expand.
bool load_untrusted(pugi::xml_document& document, std::string_view text);
std::string serialized(const pugi::xml_document& document);

std::set<std::string> resources_in(const pugi::xml_node& node);
// Empty if all of `named` are allowed.
std::string first_beyond(const std::set<std::string>& named, const std::set<std::string>& allowed);

}  // namespace dwcp::libvirt
