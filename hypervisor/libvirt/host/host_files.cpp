#include "hypervisor/libvirt/host/host_files.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>

#include "engine/base/error.hpp"
#include "engine/platform/native/replace_file.hpp"
#include "hypervisor/libvirt/host/as_owner.hpp"

namespace dwcp::libvirt {
namespace {

[[noreturn]] void storage_fails(const std::string& what, const std::filesystem::path& path) {
  throw Error(Errc::storage_failed, what + " " + path.string() + ": " + std::strerror(errno));
}

}  // namespace

void replace_file(const std::filesystem::path& path, const std::string& text) {
  platform::native::replace_file(path, text);
}

void remove_file(const std::filesystem::path& path) {
  const AsOwner owner(path.parent_path(), W_OK);
  if (::unlink(path.c_str()) != 0 && errno != ENOENT) storage_fails("removing", path);
}

std::string boot_id() {
  std::ifstream file("/proc/sys/kernel/random/boot_id");
  std::string id;
  std::getline(file, id);
  return id;
}

}  // namespace dwcp::libvirt
