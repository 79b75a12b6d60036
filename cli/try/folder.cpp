#include "cli/try/folder.hpp"

#include <stdlib.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cerrno>
#include <cstring>

#include "engine/base/error.hpp"

namespace dwcp::cli {
namespace {

namespace fs = std::filesystem;

// What comes below the folder, at most: /host-z/control.sock
constexpr std::size_t below_max = 24;

fs::path make_temporary() {
  std::error_code error;
  const fs::path place = fs::temp_directory_path(error);
  if (error) throw Error(Errc::storage_failed, "the directory for temporary files (TMPDIR): " + error.message());
  std::string name = (place / "dwcp-try-XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr) throw Error(Errc::storage_failed, name + ": " + std::strerror(errno));
  return name;
}

fs::path make_named(const fs::path& wanted) {
  std::error_code error;
  const fs::path path = fs::absolute(wanted, error).lexically_normal();
  if (fs::exists(path, error) && !(fs::is_directory(path, error) && fs::is_empty(path, error)))
    throw Error(Errc::already_exists, "directory " + path.string() +
                                          " is not empty; name a new one, or omit --folder to use a temporary one");
  fs::create_directories(path, error);
  if (!error && ::chmod(path.c_str(), 0700) != 0) error = {errno, std::generic_category()};
  if (error) throw Error(Errc::storage_failed, "directory " + path.string() + ": " + error.message());
  return path;
}

}  // namespace

TryFolder::TryFolder(const fs::path& wanted) : stays_(!wanted.empty()) {
  constexpr std::size_t path_max = sizeof(sockaddr_un::sun_path) - 1 - below_max;
  std::error_code ignored;
  const fs::path place = stays_ ? fs::absolute(wanted, ignored) : fs::temp_directory_path(ignored) / "dwcp-try-XXXXXX";
  if (place.string().size() > path_max)
    throw Error(Errc::bad_value, "directory " + place.string() + " is too long for socket paths; expected at most " +
                                     std::to_string(path_max) + " bytes, such as --folder /tmp/dwcp-try");
  path_ = stays_ ? make_named(wanted) : make_temporary();
}

TryFolder::~TryFolder() {
  std::error_code ignored;  // what is left among temporary files harms nobody
  if (!stays_) fs::remove_all(path_, ignored);
}

}  // namespace dwcp::cli
