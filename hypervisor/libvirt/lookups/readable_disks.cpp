#include "hypervisor/libvirt/lookups/readable_disks.hpp"

#include "engine/platform/mutex.hpp"
#include "hypervisor/libvirt/lookups/image_chain.hpp"
#include "hypervisor/libvirt/replication/images.hpp"

namespace dwcp::libvirt {
namespace {

// The image is opened at its first use: readers keep the qcow2 tables that they have read, and a copy changes them.
// Shared storage bypasses the page cache, which would be stale when the guest runs here.
class DiskReader {
 public:
  DiskReader(replicas::Context& context, ReadableDisk disk)
      : context_(context), disk_(std::move(disk)), mutex_(context.platform, context.platform.control()) {}

  Task<void> read(const std::vector<lookup::Range>& ranges, MutableByteSpan into) {
    const std::shared_ptr<ImageChain> chain = co_await open();
    std::vector<ImageChain::Unread> unread;
    if (chain) {
      const std::function<void()> job = [&] { unread = chain->read(ranges, into); };
      co_await context_.with_disks(job);
    } else {
      for (const lookup::Range& range : ranges)
        unread.push_back({range.offset, std::exchange(into, into.subspan(range.length)).first(range.length)});
    }
    if (unread.empty()) co_return;
    report_indirect(disk_.image.path.string() + " or a backing image has compressed clusters");
    const Call call = [&](replicas::NbdClient& client) { read_from_server(client, unread); };
    co_await with_server(call);
  }

  Task<lookup::Allocation> allocated(std::uint64_t offset) {
    const std::shared_ptr<ImageChain> chain = co_await open();
    lookup::Allocation allocation;
    const std::function<void()> job = [&] {
      allocation = disk_.is_layer ? chain->layers().front().allocated(offset) : chain->allocated(offset);
    };
    const Call call = [&](replicas::NbdClient& client) {
      const replicas::ExtentPage page = client.extents(offset);
      allocation.end = page.end;
      for (const replicas::Extent& extent : page.extents) allocation.ranges.push_back({extent.offset, extent.length});
    };
    Task<void> task = chain ? context_.with_disks(job) : with_server(call);
    co_await std::move(task);
    co_return allocation;
  }

  Task<void> close() {
    const auto guard = co_await mutex_.lock();
    if (!std::exchange(is_open_, false)) co_return;
    std::shared_ptr<ImageChain> chain = std::move(chain_);
    const std::function<void()> job = [&] {
      chain.reset();
      server_.reset();
    };
    co_await context_.with_disks(job);
  }

 private:
  using Call = std::function<void(replicas::NbdClient&)>;

  static void read_from_server(replicas::NbdClient& client, const std::vector<ImageChain::Unread>& parts) {
    std::vector<replicas::Extent> extents;
    extents.reserve(parts.size());
    for (const ImageChain::Unread& part : parts) extents.push_back({part.offset, part.into.size()});
    ByteVector contents;
    client.read(extents, contents);
    ByteSpan rest = contents;
    for (const ImageChain::Unread& part : parts) {
      std::ranges::copy(rest.first(part.into.size()), part.into.begin());
      rest = rest.subspan(part.into.size());
    }
  }

  // Null: only qemu-nbd can read the image.
  Task<std::shared_ptr<ImageChain>> open() {
    if (is_open_) co_return chain_;
    const auto guard = co_await mutex_.lock();
    const std::function<void()> job = [this] {
      chain_ = std::make_shared<ImageChain>(disk_.image, !disk_.listed.is_copied);
    };
    try {
      if (!is_open_) co_await context_.with_disks(job);
    } catch (const Error& error) {
      if (disk_.is_layer) throw;
      report_indirect(error.detail());
    }
    is_open_ = true;
    co_return chain_;
  }

  void report_indirect(const std::string& reason) {
    if (!std::exchange(has_reported_, true))
      context_.platform.record("libvirt.reads_through_nbd", {{"reason", reason}});
  }

  Task<void> with_server(const Call& call) {
    using replicas::OpenImage;
    const auto guard = co_await mutex_.lock();
    const std::function<void()> job = [&] {
      auto server = std::move(server_);  // one that has failed is not kept
      if (!server)
        server =
            std::make_unique<OpenImage>(context_, replicas::Image{disk_.image.path, disk_.image.format},
                                        disk_.listed.is_copied ? OpenImage::Mode::read : OpenImage::Mode::read_direct);
      call(server->client());
      server_ = std::move(server);
    };
    co_await context_.with_disks(job);
  }

  replicas::Context& context_;
  const ReadableDisk disk_;
  platform::Mutex mutex_;  // of opening, closing and the server
  std::shared_ptr<ImageChain> chain_;
  std::unique_ptr<replicas::OpenImage> server_;
  bool is_open_ = false, has_reported_ = false;
};

class ReadableDisks final : public lookup::Disks {
 public:
  ReadableDisks(replicas::Context& context, platform::Storage& spool, const std::vector<ReadableDisk>& disks)
      : spool_(spool) {
    for (const ReadableDisk& disk : disks) {
      list_.push_back(disk.listed);
      readers_.emplace_back(context, disk);
    }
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

std::shared_ptr<lookup::Disks> open_for_lookups(replicas::Context& context, platform::Storage& spool,
                                                const std::vector<ReadableDisk>& disks) {
  return std::make_shared<ReadableDisks>(context, spool, disks);
}

}  // namespace dwcp::libvirt
