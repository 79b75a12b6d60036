// Small files of ours on this host, whole and durable or as they were; and what its kernel says of itself. Blocking.
#pragma once

#include <filesystem>
#include <string>

namespace dwcp::libvirt {

// Throws Error(storage_failed).
void replace_file(const std::filesystem::path& path, const std::string& text);
// Absence is no error. Throws Error(storage_failed).
void remove_file(const std::filesystem::path& path);
// Another one each time the host starts.
std::string boot_id();

}  // namespace dwcp::libvirt
