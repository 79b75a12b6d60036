// Replaces a small file outside of a Storage. Blocking.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string_view>

namespace dwcp::platform::native {

// By way of PATH.new: atomic, and durable when it returns. The umask does not apply to `mode`. Throws
// Error(storage_failed).
void replace_file(const std::filesystem::path& path, std::string_view content, mode_t mode = 0600);

}  // namespace dwcp::platform::native
