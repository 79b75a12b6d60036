// What a host needs besides the package and its membership: AppArmor, sysctls, the state directory, libvirt's workers
// and the service.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/fields/table.hpp"

namespace dwcp::cli {

struct HostSetup {
  std::filesystem::path root = "/";  // below any other, only files are written
  std::filesystem::path state = "/var/lib/dwcp";
  bool has_service = true;  // the configuration is the one that dwcp-agent.service reads
};

struct SetupChange {
  std::string what;  // in the imperative
  bool done = false;
  void describe(fields::Table& field);
};

// The changes that the host lacks; with `apply`, they are made. A second call finds none. Throws Error if one fails.
std::vector<SetupChange> prepare_host(const HostSetup& setup, bool apply);
std::string render_changes(const std::vector<SetupChange>& changes);

}  // namespace dwcp::cli
