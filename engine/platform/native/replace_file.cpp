#include "engine/platform/native/replace_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstring>

#include "engine/base/error.hpp"

namespace dwcp::platform::native {
namespace {

// Returns errno, or 0. File systems without modes, such as FAT, refuse fchmod(); the file was created with `mode`.
int write_and_close(int file, std::string_view content, mode_t mode) {
  static_cast<void>(::fchmod(file, mode));
  int error = 0;
  while (error == 0 && !content.empty()) {
    const ssize_t count = TEMP_FAILURE_RETRY(::write(file, content.data(), content.size()));
    if (count < 0)
      error = errno;
    else
      content.remove_prefix(static_cast<std::size_t>(count));
  }
  if (error == 0 && ::fsync(file) != 0) error = errno;
  ::close(file);
  return error;
}

}  // namespace

void replace_file(const std::filesystem::path& path, std::string_view content, mode_t mode) {
  const std::string fresh = path.string() + ".new";
  ::unlink(fresh.c_str());
  const int file = ::open(fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
  int error = file < 0 ? errno : write_and_close(file, content, mode);
  if (error == 0 && ::rename(fresh.c_str(), path.c_str()) != 0) error = errno;
  if (error != 0) {
    ::unlink(fresh.c_str());
    throw Error(Errc::storage_failed, path.string() + " cannot be written: " + std::strerror(error));
  }
  const int folder = ::open(path.has_parent_path() ? path.parent_path().c_str() : ".", O_RDONLY | O_CLOEXEC);
  // Some network file systems cannot sync a directory.
  if (folder < 0 || (::fsync(folder) != 0 && errno != EINVAL)) error = errno;
  if (folder >= 0) ::close(folder);
  if (error != 0) throw Error(Errc::storage_failed, path.string() + " cannot be synced: " + std::strerror(error));
}

}  // namespace dwcp::platform::native
