#include "hypervisor/libvirt/lookups/readable_disks.hpp"

#include "engine/platform/mutex.hpp"
#include "hypervisor/libvirt/daemon/host.hpp"
#include "hypervisor/libvirt/lookups/nbd_reader.hpp"

namespace dwcp::libvirt {
namespace {

// The image is opened at its first use: readers keep the qcow2 tables that they have read, and a copy changes them.
// Shared storage bypasses the page cache, which would be stale when the guest runs here.
class DiskReader {
 public:
  DiskReader(replicas::Context& context, ReadableDisk disk, Bytes& allocated)
      : context_(context),
        disk_(std::move(disk)),
        allocated_(allocated),
        mutex_(context.platform, context.platform.control()) {}

  Task<void> read(const std::vector<lookup::Range>& ranges, MutableByteSpan into) {
    const Access access = co_await open();
    std::vector<ImageChain::Unread> unread;
    if (access.chain) {
      const std::function<void()> job = [&] { unread = access.chain->read(ranges, into); };
      co_await context_.with_disks(job);
      if (!unread.empty()) report_indirect(disk_.image.path.string() + " or a backing image has compressed clusters");
    } else if (access.server) {
      for (const lookup::Range& range : ranges)
        unread.push_back({range.offset, std::exchange(into, into.subspan(range.length)).first(range.length)});
    } else {
      std::ranges::fill(into, std::byte{0});
    }
    if (!unread.empty()) co_await access.server->read(unread);
  }

  Task<lookup::Allocation> allocated(std::uint64_t offset) {
    const Access access = co_await open();
    lookup::Allocation allocation{{}, image_size_max};
    const std::function<void()> job = [&] {
      allocation = disk_.is_layer ? access.chain->layers().front().allocated(offset) : access.chain->allocated(offset);
    };
    if (access.chain)
      co_await context_.with_disks(job);
    else if (access.server)
      allocation = co_await access.server->allocated(offset);
    co_return allocation;
  }

  Task<void> close() {
    const auto guard = co_await mutex_.lock();
    if (!std::exchange(is_open_, false)) co_return;
    Access access = std::exchange(access_, {});
    const std::function<void()> job = [&] { access.chain.reset(); };
    co_await context_.with_disks(job);
    if (access.server) co_await access.server->close();
  }

 private:
  using Mode = replicas::OpenImage::Mode;
  // With neither, the disk reads as empty, so that lookups continue on the guest's other disks.
  struct Access {
    std::shared_ptr<ImageChain> chain;  // null: only qemu-nbd can read the image
    std::shared_ptr<NbdReader> server;
  };

  Task<Access> open() {
    if (is_open_) co_return access_;
    const auto guard = co_await mutex_.lock();
    if (is_open_) co_return access_;
    try {
      Task<void> opening = disk_.network ? connect(*disk_.network) : open_image();
      co_await std::move(opening);
    } catch (const Error& error) {
      if (disk_.is_layer) throw;
      if (disk_.network)
        context_.platform.record("migration.lookup_failed", {{"reason", error.detail()}});
      else
        report_indirect(error.detail());
    }
    is_open_ = true;
    co_return access_;
  }

  Task<void> open_image() {
    const bool is_direct = !disk_.listed.is_copied;
    access_.server = std::make_shared<NbdReader>(context_, replicas::Image{disk_.image.path, disk_.image.format},
                                                 is_direct ? Mode::read_direct : Mode::read);
    const std::function<void()> job = [&] { access_.chain = std::make_shared<ImageChain>(disk_.image, is_direct); };
    co_await context_.with_disks(job);
  }

  Task<void> connect(const NetworkDisk& disk) {
    const std::string name = "network disk " + disk.target;
    if (!disk.obstacle.empty()) throw Error(Errc::storage_failed, name + " is not read, because " + disk.obstacle);
    replicas::Image image{.path = name, .format = "raw", .network = disk.options};
    const auto read_secret = [disk, name](virConnectPtr connection) {
      return storage_secret(connection, disk.protocol == "rbd", disk.secret_uuid, disk.secret_usage,
                            "reading the secret of " + name);
    };
    if (disk.has_secret()) image.passphrase = co_await context_.with_libvirt(read_secret);
    const auto server = std::make_shared<NbdReader>(context_, image, Mode::read_direct);
    allocated_ = co_await server->size();
    access_.server = server;
  }

  void report_indirect(const std::string& reason) {
    if (!std::exchange(has_reported_, true))
      context_.platform.record("libvirt.reads_through_nbd", {{"reason", reason}});
  }

  replicas::Context& context_;
  const ReadableDisk disk_;
  Bytes& allocated_;       // as listed
  platform::Mutex mutex_;  // of opening and closing
  Access access_;
  bool is_open_ = false, has_reported_ = false;
};

class ReadableDisks final : public lookup::Disks {
 public:
  ReadableDisks(replicas::Context& context, platform::Storage& spool, const std::vector<ReadableDisk>& disks)
      : spool_(spool) {
    list_.reserve(disks.size());  // the readers refer to it
    for (const ReadableDisk& disk : disks)
      readers_.emplace_back(context, disk, list_.emplace_back(disk.listed).allocated);
  }

  const std::vector<lookup::Disk>& list() const override { return list_; }
  platform::Storage& index_storage() override { return spool_; }

  Task<Slice> read(std::size_t disk, std::vector<lookup::Range> ranges) override {
    std::size_t size = 0;
    for (const lookup::Range& range : ranges) size += range.length;
    const std::shared_ptr<std::byte> buffer = buffers_->acquire(size);
    const MutableByteSpan contents(buffer.get(), size);
    co_await readers_.at(disk).read(ranges, contents);
    co_return Slice(buffer, ByteSpan(contents));
  }

  Task<lookup::Allocation> allocated(std::size_t disk, std::uint64_t offset) override {
    return readers_.at(disk).allocated(offset);
  }

  Task<void> close() override {
    for (DiskReader& reader : readers_) co_await reader.close();
    buffers_ = std::make_shared<ReadBuffers>();
  }

 private:
  platform::Storage& spool_;
  std::vector<lookup::Disk> list_;
  std::deque<DiskReader> readers_;
  std::shared_ptr<ReadBuffers> buffers_ = std::make_shared<ReadBuffers>();
};

}  // namespace

ReadableDisk readable(const NetworkDisk& disk, bool is_layer) {
  const std::string identity = disk.obstacle.empty() ? disk.options : disk.target + ": " + disk.obstacle;
  return {{identity, Bytes(image_size_max), Bytes(0), false, disk.target, true}, {}, is_layer, disk};
}

std::shared_ptr<lookup::Disks> open_for_lookups(replicas::Context& context, platform::Storage& spool,
                                                const std::vector<ReadableDisk>& disks) {
  return std::make_shared<ReadableDisks>(context, spool, disks);
}

}  // namespace dwcp::libvirt
