#include "hypervisor/libvirt/replication/readable_disks.hpp"

#include <deque>

#include "engine/platform/mutex.hpp"
#include "hypervisor/libvirt/replication/images.hpp"

namespace dwcp::libvirt::replicas {
namespace {

class ReadableDisks final : public lookup::Disks {
 public:
  ReadableDisks(Context& context, platform::Storage& spool, const std::vector<Disk>& disks, std::size_t shared)
      : context_(context), spool_(spool) {
    for (const Disk& disk : disks) {
      const bool is_copied = list_.size() >= shared;
      const Bytes allocated = disk.beneath.empty() ? disk.allocation : disk.capacity;  // backing files are not counted
      list_.push_back({disk.target + " " + disk.path, disk.capacity, allocated, is_copied});
      // Cached blocks of shared storage would be stale when the guest runs here.
      readers_.emplace_back(context.platform, Image{disk.path, disk.format},
                            is_copied ? OpenImage::Mode::read : OpenImage::Mode::read_direct);
    }
  }

  const std::vector<lookup::Disk>& list() const override { return list_; }
  platform::Storage& index_storage() override { return spool_; }

  Task<Slice> read(std::size_t disk, std::vector<lookup::Range> ranges) override {
    std::vector<Extent> extents;
    extents.reserve(ranges.size());
    for (const lookup::Range& range : ranges) extents.push_back({range.offset, range.length});
    ByteVector contents;
    const Call call = [&](NbdClient& client) { client.read(extents, contents); };
    co_await with_client(disk, call);
    co_return Slice::adopt(std::move(contents));
  }

  Task<lookup::Allocation> allocated(std::size_t disk, std::uint64_t offset) override {
    ExtentPage page;
    const Call call = [&](NbdClient& client) { page = client.extents(offset); };
    co_await with_client(disk, call);
    lookup::Allocation allocation{{}, page.end};
    for (const Extent& extent : page.extents) allocation.ranges.push_back({extent.offset, extent.length});
    co_return allocation;
  }

  Task<void> close() override {
    for (Reader& reader : readers_) {
      const auto guard = co_await reader.mutex.lock();
      const std::function<void()> job = [&] { reader.open.reset(); };
      if (reader.open) co_await context_.with_disks(job);
    }
  }

 private:
  using Call = std::function<void(NbdClient&)>;
  struct Reader {
    Reader(platform::Platform& platform, Image file, OpenImage::Mode access)
        : image(std::move(file)), mode(access), mutex(platform, platform.control()) {}
    const Image image;
    const OpenImage::Mode mode;
    platform::Mutex mutex;
    std::unique_ptr<OpenImage> open;
  };

  // An image is opened at its first use: qemu-nbd keeps the qcow2 tables that it has read, and a copy changes them.
  Task<void> with_client(std::size_t disk, const Call& call) {
    Reader& reader = readers_.at(disk);
    const auto guard = co_await reader.mutex.lock();
    const std::function<void()> job = [&] {
      auto open =
          reader.open ? std::move(reader.open) : std::make_unique<OpenImage>(context_, reader.image, reader.mode);
      call(open->client());  // a client that has failed is not kept
      reader.open = std::move(open);
    };
    co_await context_.with_disks(job);
  }

  Context& context_;
  platform::Storage& spool_;
  std::vector<lookup::Disk> list_;
  std::deque<Reader> readers_;
};

}  // namespace

std::shared_ptr<lookup::Disks> open_for_lookups(Context& context, platform::Storage& spool, std::vector<Disk> disks,
                                                std::size_t shared) {
  return std::make_shared<ReadableDisks>(context, spool, disks, shared);
}

}  // namespace dwcp::libvirt::replicas
