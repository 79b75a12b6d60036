#include "hypervisor/libvirt/replication/image_copy.hpp"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "hypervisor/libvirt/host/room.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr off_t copy_step = off_t{64} << 20;

bool can_reflink(const fs::path& file) {
  const int probe = ::open(file.parent_path().c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
  if (probe < 0) return false;
  const Descriptor target(probe, file.string()), source(file, O_RDONLY);
  return ::ioctl(target.get(), FICLONE, source.get()) == 0;
}

// Blocking.
class FileCopy {
 public:
  FileCopy(const fs::path& from, const fs::path& to)
      : path_(to),
        source_(from, O_RDONLY),
        target_(to, O_WRONLY | O_CREAT | O_EXCL),
        size_(static_cast<off_t>(fs::file_size(from))) {
    if (::ioctl(target_.get(), FICLONE, source_.get()) == 0)
      offset_ = size_;
    else if (::ftruncate(target_.get(), size_) != 0)
      fail();
  }

  // Returns whether the copy is complete.
  bool step(const SpaceReserve& reserve) {
    for (off_t budget = copy_step; budget > 0 && offset_ < size_;) {
      const off_t data = ::lseek(source_.get(), offset_, SEEK_DATA);
      if (data < 0 && errno != ENXIO) fail();
      offset_ = data < 0 ? size_ : data;
      if (data < 0) break;
      const off_t hole = ::lseek(source_.get(), data, SEEK_HOLE);
      if (hole < 0) fail();
      const auto length = static_cast<std::size_t>(std::min(budget, hole - data));
      reserve.require(path_.parent_path(), Bytes(length));
      off_t position = data;
      const ssize_t copied = ::copy_file_range(source_.get(), &offset_, target_.get(), &position, length, 0);
      if (copied == 0) errno = EIO;  // the source has been cut
      if (copied <= 0) fail();
      budget -= copied;
    }
    if (::fsync(target_.get()) != 0) fail();
    if (offset_ >= size_) sync_path(path_.parent_path());
    return offset_ >= size_;
  }

 private:
  [[noreturn]] void fail() const { throw_io_error("copying to " + path_.string(), errno); }

  fs::path path_;
  Descriptor source_, target_;
  off_t size_, offset_ = 0;
};

}  // namespace

std::string copy_obstacle(const Context& context, const ImageRecord& record) {
  std::map<std::uint64_t, Bytes> needed;  // by file system
  try {
    for (const RecordedImage& image : record.images) {
      if (replication::is_retired(image.disk.target)) continue;  // most points do not need it
      const fs::path file = image.disk.path, directory = file.parent_path();
      if (!can_reflink(file)) context.reserve.require(directory, needed[room_at(directory).id] += taken(file));
    }
  } catch (const Error& error) {
    return error.detail();
  }
  return {};
}

Task<void> copy_image_file(Context& context, fs::path from, fs::path to, TimePoint began, Duration time_limit) {
  std::optional<FileCopy> copy;
  bool is_complete = false;
  const std::function<void()> step = [&] {
    if (!copy) copy.emplace(from, to);
    is_complete = copy->step(context.reserve);
  };
  for (;;) {
    co_await context.with_disks(step);
    if (is_complete) co_return;
    if (context.platform.now() - began > time_limit)
      throw Error(Errc::timed_out, "copying the replica takes more than " + to_string(time_limit));
  }
}

void copy_whole_file(const SpaceReserve& reserve, const fs::path& from, const fs::path& to) {
  reserve.require(to.parent_path(), taken(from));
  for (FileCopy copy(from, to); !copy.step(reserve);) {
  }
}

}  // namespace dwcp::libvirt::replicas
