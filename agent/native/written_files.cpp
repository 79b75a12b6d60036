#include "agent/native/written_files.hpp"

#include <sys/stat.h>

#include <fstream>

#include "agent/credentials/credential_files.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "engine/platform/native/replace_file.hpp"

namespace dwcp::agent {

namespace fs = std::filesystem;

security::Entropy system_entropy() {
  return [](MutableByteSpan into) { platform::native::fill_with_entropy(into); };
}

void write_file(const fs::path& file, const std::string& text, bool secret) {
  platform::native::replace_file(file, text, secret ? 0600 : 0644);
}

void make_folder(const fs::path& folder) {
  std::error_code error;
  if (!folder.empty()) fs::create_directories(folder, error);
  if (error) throw Error(Errc::storage_failed, folder.string() + ": " + error.message());
}

void check_free(std::initializer_list<fs::path> files, const std::string& remedy) {
  std::error_code error;
  for (const fs::path& file : files)
    if (fs::exists(file, error)) throw Error(Errc::already_exists, file.string() + "; " + remedy);
}

security::Validity validity_of(unsigned days) { return native_system().certificate_validity(days); }

}  // namespace dwcp::agent
