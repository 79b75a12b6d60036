#include "agent/native/written_files.hpp"

#include <sys/stat.h>

#include <fstream>

#include "agent/credentials/credential_files.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "engine/platform/native/replace_file.hpp"

namespace dwcp::agent {

namespace fs = std::filesystem;

namespace {

// The target need not exist.
fs::path link_target(fs::path file) {
  constexpr int links_max = 40;
  std::error_code error;
  for (int links = 0; fs::is_symlink(file, error); ++links) {
    if (links == links_max) throw Error(Errc::storage_failed, file.string() + " is a loop of symbolic links");
    file = file.parent_path() / fs::read_symlink(file, error);
  }
  return file;
}

}  // namespace

security::Entropy system_entropy() {
  return [](MutableByteSpan into) { platform::native::fill_with_entropy(into); };
}

void write_file(const fs::path& file, const std::string& text, bool secret) {
  const fs::path target = link_target(file);
  std::error_code error;
  const fs::file_status status = fs::status(file, error);
  // The kernel refuses to follow another user's link in a directory such as /tmp (fs.protected_symlinks).
  if (error == std::errc::permission_denied)
    throw Error(Errc::storage_failed, file.string() + " cannot be written: " + error.message());
  if (!fs::is_other(status)) return platform::native::replace_file(target, text, secret ? 0600 : 0644);
  std::ofstream out(file, std::ios::binary);  // a pipe or a device
  out << text << std::flush;
  if (!out) throw Error(Errc::storage_failed, file.string() + " cannot be written");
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
