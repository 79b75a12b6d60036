#include "hypervisor/libvirt/replication/context.hpp"

#include "engine/base/hex.hpp"
#include "engine/platform/native/native_platform.hpp"

namespace dwcp::libvirt::replicas {

void rethrow_as_error() {
  try {
    throw;
  } catch (const Error&) {
    throw;
  } catch (const fs::filesystem_error& error) {
    throw_io_error(error.path1().string(), error.code().value());
  } catch (const std::exception& error) {
    throw Error(Errc::hypervisor_failed, error.what());
  }
}

std::string random_hex(std::size_t bytes) {
  ByteVector random(bytes);
  platform::native::fill_with_entropy(random);
  return to_hex(random);
}

Context::Context(platform::Platform& host, Config settings, const std::string& uri)
    : platform(host),
      config(std::move(settings)),
      reserve(config.replication.reserve),
      inventory(uri),
      calls(uri, Calls::threads, Calls::Lazy()) {}

Task<void> Context::with_disks(const std::function<void()>& job) {
  return disk_threads.run([job] {
    try {
      job();
    } catch (...) {
      rethrow_as_error();
    }
  });
}

fs::path Context::default_directory() const {
  if (config.disk_folders.empty())
    throw Error(ErrorKind::not_enabled, "replication needs a directory in libvirt.disk_folders");
  return fs::weakly_canonical(config.disk_folders.front());
}

}  // namespace dwcp::libvirt::replicas
