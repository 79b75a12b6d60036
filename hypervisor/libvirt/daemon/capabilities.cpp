#include "hypervisor/libvirt/daemon/capabilities.hpp"

#include <pugixml.hpp>
#include <string_view>

namespace dwcp::libvirt {

Capabilities read_capabilities(const std::string& xml) {
  pugi::xml_document document;
  document.load_buffer(xml.data(), xml.size());
  const auto host = document.child("capabilities").child("host");
  Capabilities read{.host_uuid = host.child_value("uuid"), .qemu_label = {}};
  for (const auto& model : host.children("secmodel"))
    if (model.child_value("model") == std::string_view("dac")) read.qemu_label = model.child_value("baselabel");
  return read;
}

}  // namespace dwcp::libvirt
