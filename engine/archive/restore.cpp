#include "engine/archive/restore.hpp"

#include "engine/archive/chunk_reader.hpp"
#include "engine/archive/parallel.hpp"
#include "engine/archive/retention.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/mutex.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::archive {
namespace {

constexpr std::size_t segments_at_once = 2, downloads_per_segment = 4;
constexpr std::uint64_t gap_max = KiB(128).value;  // obsolete bytes that are downloaded to save a request
constexpr Duration pin_renewal = std::chrono::hours(1);

struct Download {
  PackId pack;
  ByteRange range;
  std::vector<std::size_t> chunks = {};  // within the segment
};

std::vector<Download> plan_downloads(const Segment& segment) {
  std::vector<std::size_t> order;
  for (std::size_t chunk = 0; chunk < segment.size(); ++chunk)
    if (!segment[chunk].is_hole()) order.push_back(chunk);
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return std::pair(segment[i].pack, segment[i].offset); });
  std::vector<Download> downloads;
  for (const std::size_t chunk : order) {
    const BlobRef& ref = segment[chunk];
    if (downloads.empty() || downloads.back().pack != ref.pack || downloads.back().chunks.size() == batch_chunks ||
        ref.offset > downloads.back().range.offset + downloads.back().range.length + gap_max)
      downloads.push_back({ref.pack, {ref.offset, 0}});
    ByteRange& range = downloads.back().range;
    range.length = std::max(range.length, ref.offset - range.offset + ref.length);
    downloads.back().chunks.push_back(chunk);
  }
  return downloads;
}

class DiskRestore {
 public:
  DiskRestore(const Repository& repository, const Point& point, std::size_t disk, replication::Images* images,
              RestoreProgress& progress)
      : repository_(repository),
        platform_(repository.client.platform()),
        segments_(point.segments[disk]),
        disk_(disk),
        size_(point.manifest.disks[disk].size.value),
        images_(images),
        progress_(progress),
        reader_(platform_, repository.cipher, {images, disk, point.manifest.disks[disk]}) {}

  Task<void> run() {
    return for_each_index(platform_, segments_.size(), segments_at_once,
                          std::bind_front(&DiskRestore::restore_segment, this));
  }

 private:
  replication::Extent extent_of(std::uint64_t chunk) const {
    return {chunk * chunk_size, std::min(chunk_size, size_ - chunk * chunk_size)};
  }

  Task<void> restore_segment(std::size_t number) {
    const std::uint64_t length = std::min(segment_size, size_ - number * segment_size);
    Segment segment = co_await repository_.read_segment(segments_[number]);
    segment.resize((length + chunk_size - 1) / chunk_size);
    if (images_) co_await reuse_existing(number, segment);
    const std::vector<Download> downloads = plan_downloads(segment);
    const IndexedTask fetch = [&](std::size_t i) { return download(number, segment, downloads[i]); };
    co_await for_each_index(platform_, downloads.size(), downloads_per_segment, fetch);
    progress_.done += Bytes(length);
  }

  // Removes from `segment` what the image already has, and clears what must be a hole.
  Task<void> reuse_existing(std::size_t number, Segment& segment) {
    const auto mutex = mutex_;  // a kill destroys frames in any order
    const auto lock = co_await mutex->lock();
    const std::vector<ChunkNumbers> batches = co_await reader_.allocated(number);
    std::vector<replication::DiskWrite> zeros;
    for (const ChunkNumbers& numbers : batches) {
      const ChunkBatch batch = co_await reader_.read(numbers);
      for (std::size_t i = 0; i < numbers.size(); ++i) {
        BlobRef& wanted = segment[numbers[i] % segment_chunks];
        if (wanted.id == batch.ids[i])
          wanted = {};
        else if (wanted.is_hole())
          zeros.push_back({extent_of(numbers[i]), {}});
      }
    }
    if (!zeros.empty()) co_await images_->write(disk_, std::move(zeros));
  }

  Task<void> download(std::size_t number, const Segment& segment, const Download& part) {
    const Slice sealed = co_await repository_.read_pack(part.pack, part.range);
    progress_.downloaded += Bytes(sealed.size());
    std::vector<replication::DiskWrite> writes(part.chunks.size());
    const std::function<void(std::size_t)> open = [&](std::size_t i) {
      const BlobRef& ref = segment[part.chunks[i]];
      ByteVector plain = repository_.open_blob(ref, sealed.bytes().subspan(ref.offset - part.range.offset, ref.length));
      writes[i].extent = extent_of(number * segment_chunks + part.chunks[i]);
      plain.resize(writes[i].extent.length);
      writes[i].data = Slice::adopt(std::move(plain));
    };
    const Work each{WorkKind::zstd_decode, 0, Bytes(chunk_size)};
    co_await compute_each(platform_, writes.size(), each, open);
    if (!images_) co_return;
    const auto mutex = mutex_;
    const auto lock = co_await mutex->lock();
    co_await images_->write(disk_, std::move(writes));
  }

  const Repository& repository_;
  platform::Platform& platform_;
  const std::vector<BlobRef>& segments_;
  const std::size_t disk_;
  const std::uint64_t size_;
  replication::Images* const images_;
  RestoreProgress& progress_;
  ChunkReader reader_;
  std::shared_ptr<platform::Mutex> mutex_ = std::make_shared<platform::Mutex>(platform_, platform_.control());
};

Task<void> renew_pin(const Repository& repository, Sequence sequence, std::string& pin) {
  for (;;) {
    co_await platform::sleep_for(repository.client.platform(), pin_renewal);
    std::string other = co_await write_pin(repository, sequence);
    std::swap(pin, other);
    co_await repository.client.remove(other);
  }
}

// A pin counts only if the point is still listed after the pin was written.
Task<Point> read_listed_point(const Repository& repository, Sequence sequence) {
  Head head = co_await repository.read_head();
  if (head.point.sequence() == sequence) co_return std::move(head.point);
  if (!std::ranges::binary_search(head.point.catalog, sequence, {}, &PointEntry::sequence))
    throw Error(Errc::not_found, "the recovery point has just expired; retry");
  std::optional<Point> point = co_await repository.read_point(sequence);
  if (!point) throw repository.damaged(repository.points_directory() + name_of(sequence), "missing");
  co_return std::move(*point);
}

}  // namespace

Task<void> with_point(const Repository& repository, Sequence sequence, RestoreProgress& progress, PointUser use) {
  std::string pin;
  try {
    pin = co_await write_pin(repository, sequence);
  } catch (const Error& error) {
    progress.warning = "the point is not protected from pruning: " + error.detail();
  }
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    if (!pin.empty()) scope.spawn(renew_pin(repository, sequence, pin));
    const Point point = co_await read_listed_point(repository, sequence);
    co_await use(point);
    scope.cancel();
  };
  const Failure failure =
      co_await replication::attempt(platform::in_scope(repository.client.platform(), std::move(body)));
  Failure unpinning;
  if (!pin.empty() && failure.code != Errc::unreachable)
    unpinning = co_await replication::attempt(repository.client.remove(pin));
  if (unpinning.code) progress.warning = "the point stays pinned for a day: " + unpinning.detail;
  if (failure.code) throw Error(failure);
}

Task<void> restore(const Repository& repository, const Point& point, replication::Images* images,
                   RestoreProgress& progress) {
  progress.total = disks_size(point.manifest);
  for (std::size_t disk = 0; disk < point.segments.size(); ++disk) {
    DiskRestore one(repository, point, disk, images, progress);
    co_await one.run();
  }
  if (images) co_await images->flush();
}

}  // namespace dwcp::archive
