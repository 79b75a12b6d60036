// The spool directory. It reports a full disk while the reserve is still free.
#pragma once

#include "engine/platform/native/files.hpp"
#include "hypervisor/libvirt/replication/context.hpp"

namespace dwcp::libvirt::replicas {

class SpoolStorage final : public platform::Storage {
 public:
  explicit SpoolStorage(Context& context);

  Task<std::shared_ptr<platform::File>> open(std::string name, platform::OpenMode mode) override;
  Task<bool> exists(std::string name) override { return files_.exists(std::move(name)); }
  Task<void> remove(std::string name) override { return files_.remove(std::move(name)); }
  Task<void> rename(std::string from, std::string to) override { return files_.rename(std::move(from), std::move(to)); }
  Task<std::vector<std::string>> list(std::string folder) override { return files_.list(std::move(folder)); }
  Task<Bytes> shortfall();

 private:
  Context& context_;
  fs::path root_;
  platform::native::FolderStorage files_;
};

}  // namespace dwcp::libvirt::replicas
