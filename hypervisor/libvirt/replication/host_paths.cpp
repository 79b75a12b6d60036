#include "hypervisor/libvirt/replication/host_paths.hpp"

#include <array>
#include <filesystem>

namespace dwcp::libvirt::replicas {
namespace {

struct HostPath {
  const char* subject;
  const char* query;     // XPath, from <domain>
  bool is_made = false;  // QEMU creates the file, so only its directory must exist
};

constexpr std::array host_paths{
    HostPath{"NVDIMM or persistent memory file", "devices/memory/source/path"},
    HostPath{"kernel", "os/kernel"},
    HostPath{"initrd", "os/initrd"},
    HostPath{"device tree", "os/dtb"},
    HostPath{"ACPI table", "os/acpi/table"},
    HostPath{"option ROM", "devices/*/rom/@file"},
    HostPath{"shared directory", "devices/filesystem[@type='mount']/source/@dir"},
    HostPath{"character device", "devices/*[@type='dev']/source/@path"},
    HostPath{"input device", "devices/input/source/@evdev | devices/input/source/@dev"},
    HostPath{"random number source", "devices/rng/backend[@model='random']"},
    HostPath{"directory of the console file", "devices/*[@type='file']/source/@path | devices/*/log/@file", true}};

}  // namespace

std::string missing_host_path(const Definition& definition) {
  for (const HostPath& kind : host_paths)
    for (const pugi::xpath_node& found : definition.domain().select_nodes(kind.query)) {
      std::filesystem::path path = found.attribute() ? found.attribute().value() : found.node().child_value();
      if (kind.is_made) path = path.parent_path();
      std::error_code unknown;  // the agent may not see everything that QEMU does
      if (path.is_absolute() && !std::filesystem::exists(path, unknown) && !unknown)
        return std::string("the guest's ") + kind.subject + " " + path.string() +
               " is missing here, and is not replicated; provide it on this host";
    }
  return {};
}

}  // namespace dwcp::libvirt::replicas
