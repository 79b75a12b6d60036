#include "engine/archive/restore.hpp"

#include "engine/archive/chunk_reader.hpp"
#include "engine/archive/download.hpp"
#include "engine/archive/head.hpp"
#include "engine/archive/parallel.hpp"
#include "engine/archive/pins.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/mutex.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::archive {
namespace {

constexpr std::size_t segments_at_once = 2;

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
    std::vector<ByteVector> chunks = co_await download_chunks(repository_, segment, part);
    progress_.downloaded += Bytes(part.range.length);
    if (!images_) co_return;
    std::vector<replication::DiskWrite> writes;
    for (std::size_t i = 0; i < chunks.size(); ++i) {
      const replication::Extent extent = extent_of(number * segment_chunks + part.chunks[i]);
      chunks[i].resize(extent.length);
      writes.push_back({extent, Slice::adopt(std::move(chunks[i]))});
    }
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
    const auto renewed = co_await platform::outcome_of(write_pin(repository, sequence));
    // The old pin lasts for a day, and an immutable bucket keeps it, so neither failure ends the download.
    if (renewed.value) co_await replication::attempt(repository.client.remove(std::exchange(pin, *renewed.value)));
  }
}

// A pin counts only if the point is still listed after the pin was written.
Task<Point> read_listed_point(const Repository& repository, Sequence sequence) {
  Head head = co_await read_head(repository);
  if (head.point.sequence() == sequence) co_return std::move(head.point);
  if (!head.point.lists(sequence)) throw Error(Errc::not_found, "the recovery point has just expired; retry");
  std::optional<Point> point = co_await repository.read_point(sequence);
  if (!point) throw repository.damaged(repository.point_name(sequence), "missing");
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
