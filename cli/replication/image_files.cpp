#include "cli/replication/image_files.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include "agent/native/written_files.hpp"

namespace dwcp::cli {

ImageFiles::ImageFiles(const std::filesystem::path& directory, const replication::Manifest& manifest) {
  agent::make_folder(directory);
  for (const replication::DiskLayout& disk : manifest.disks) {
    std::string name = manifest.vm.text + "-" + disk.name + ".img";
    std::ranges::replace_if(
        name, [](char c) { return c == '/' || c == '\0'; }, '_');
    if (::access(paths_.emplace_back(directory / name).c_str(), F_OK) == 0)
      throw Error(Errc::already_exists, paths_.back() + " exists; move it away, or choose another directory");
  }
  for (std::size_t disk = 0; disk < paths_.size(); ++disk) {
    const int file =
        files_.emplace_back(::open(partial_path(disk).c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600)).get();
    require(file >= 0, disk);
    if (::flock(file, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
      throw Error(Errc::already_exists, "another restore is writing " + partial_path(disk));
    require(::ftruncate(file, static_cast<off_t>(manifest.disks[disk].size.value)) == 0, disk);
  }
}

void ImageFiles::require(bool succeeded, std::size_t disk) const {
  if (const int error = errno; !succeeded)
    throw Error(error == ENOSPC ? Errc::storage_full : Errc::storage_failed,
                partial_path(disk) + ": " + std::strerror(error));
}

Task<void> ImageFiles::read(std::size_t disk, std::vector<replication::Extent> extents,
                            std::shared_ptr<ByteVector> into) {
  std::byte* next = into->data();
  for (const auto& [offset, length] : extents) {
    require(::pread(files_[disk].get(), next, length, static_cast<off_t>(offset)) == static_cast<ssize_t>(length),
            disk);
    next += length;
  }
  co_return;
}

Task<replication::ExtentPage> ImageFiles::allocated(std::size_t disk, std::uint64_t offset) {
  replication::ExtentPage page{{}, UINT64_MAX};
  const off_t start = ::lseek(files_[disk].get(), static_cast<off_t>(offset), SEEK_DATA);
  if (start < 0 && errno == ENXIO) co_return page;
  const off_t end = ::lseek(files_[disk].get(), start, SEEK_HOLE);
  require(start >= 0 && end > start, disk);
  page.extents.push_back({static_cast<std::uint64_t>(start), static_cast<std::uint64_t>(end - start)});
  page.end = page.extents.back().end();
  co_return page;
}

Task<void> ImageFiles::write(std::size_t disk, std::vector<replication::DiskWrite> writes) {
  const int file = files_[disk].get();
  for (auto& [extent, data] : writes) {
    for (Slice rest = data.empty() ? Slice::adopt(ByteVector(extent.length)) : data; !rest.empty();) {
      const ssize_t count =
          ::pwrite(file, rest.bytes().data(), rest.size(), static_cast<off_t>(extent.end() - rest.size()));
      require(count > 0, disk);
      rest.remove_prefix(static_cast<std::size_t>(count));
    }
  }
  ::sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE);  // a hint, so that flush() has little left to do
  co_return;
}

Task<void> ImageFiles::flush() {
  for (std::size_t disk = 0; disk < files_.size(); ++disk) require(::fdatasync(files_[disk].get()) == 0, disk);
  co_return;
}

Task<void> ImageFiles::close() {
  files_.clear();
  co_return;
}

std::vector<std::string> ImageFiles::publish() {
  for (std::size_t disk = 0; disk < paths_.size(); ++disk)
    require(::rename(partial_path(disk).c_str(), paths_[disk].c_str()) == 0, disk);
  return paths_;
}

}  // namespace dwcp::cli
