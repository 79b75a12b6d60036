#include "hypervisor/model/replica_access.hpp"

#include <algorithm>

#include "engine/platform/deadline.hpp"

namespace dwcp::model {
namespace {

// The blocks from `offset` on that differ from `other`; null stands for zeros.
replication::ExtentPage differing_extents(const ReplicaImage& image, const Writes* other, std::uint64_t offset) {
  constexpr std::size_t extents_max = 1024;
  const std::uint64_t size = image.block_size().value;
  replication::ExtentPage page{{}, offset};
  while (page.end < image.size().value && page.extents.size() < extents_max) {
    const std::uint64_t start = page.end, block = start / size;
    page.end = (block + 1) * size;
    if (image.blocks().holds()[block] == (other ? (*other)[block] : 0)) continue;
    if (page.extents.empty() || page.extents.back().end() != start) page.extents.push_back({start, 0});
    page.extents.back().length += page.end - start;
  }
  return page;
}

template <class Interface>
class ImageReader : public Interface {
 public:
  explicit ImageReader(ImageAccess access) : access_(std::move(access)) {}

  Task<void> read(std::size_t disk, std::vector<replication::Extent> extents,
                  std::shared_ptr<ByteVector> into) override {
    Bytes total{0};
    for (const replication::Extent& extent : extents) total += Bytes(extent.length);
    if (total > MiB(4)) throw Error(Errc::bad_value, "a read of " + to_string(total) + "; expected at most 4 MiB");
    co_await perform(ImageOperation::read, total);
    into->resize(total.value);
    MutableByteSpan rest(*into);
    for (const replication::Extent& extent : extents) {
      image(disk).read(extent.offset, rest.first(extent.length));
      rest = rest.subspan(extent.length);
    }
  }

  Task<replication::ExtentPage> allocated(std::size_t disk, std::uint64_t offset) override {
    co_return differing_extents(image(disk), nullptr, offset);
  }

  Task<void> close() override {
    access_.images.reset();
    access_.lock.reset();
    co_await perform(ImageOperation::read, Bytes(0));
  }

 protected:
  const ImageAccess& access() const { return access_; }
  ReplicaImages& images() const {
    if (!access_.images) throw Error(Errc::hypervisor_failed, "the disks are closed");
    return *access_.images;
  }
  ReplicaImage& image(std::size_t disk) const { return images().at(access_.manifest.disks.at(disk).name); }
  Task<void> perform(ImageOperation operation, Bytes size) {
    const Duration time = access_.begin(operation, size);
    co_await platform::sleep_for(access_.platform, time);
  }

 private:
  ImageAccess access_;
};

template <class Interface>
class ImageWriter : public ImageReader<Interface> {
 public:
  using ImageReader<Interface>::ImageReader;

  Task<void> write(std::size_t disk, std::vector<replication::DiskWrite> writes) override {
    for (const replication::DiskWrite& one : writes) {
      co_await this->perform(ImageOperation::write, Bytes(one.data.size()));
      this->image(disk).write(one.extent.offset, one.extent.length, one.data.bytes());
    }
  }

  Task<void> flush() override {
    co_await this->perform(ImageOperation::flush, Bytes(0));
    for (auto& entry : this->images()) entry.second.flush();
    if (this->access().on_flush) this->access().on_flush(digest_of(this->images()));
  }
};

class ModelSnapshot final : public ImageReader<replication::Snapshot> {
 public:
  ModelSnapshot(ImageAccess disks, std::map<std::string, Writes> since, bool stopped)
      : ImageReader(std::move(disks)), since_(std::move(since)), stopped_(stopped) {}

  const replication::Manifest& manifest() const override { return access().manifest; }
  bool is_stopped() const override { return stopped_; }
  bool is_paused() const override { return access().guest_paused; }
  bool is_tracked(std::size_t disk) const override { return since_.contains(manifest().disks.at(disk).name); }
  Task<replication::ExtentPage> changed(std::size_t disk, std::uint64_t offset) override {
    co_return differing_extents(image(disk), &since_.at(manifest().disks.at(disk).name), offset);
  }

 private:
  std::map<std::string, Writes> since_;
  bool stopped_;
};

class ModelDrill final : public ImageWriter<replication::DrillGuest> {
 public:
  ModelDrill(ImageAccess overlays, std::function<void(const ReplicaImages&)> on_boot)
      : ImageWriter(std::move(overlays)), on_boot_(std::move(on_boot)) {}

  Task<VmId> boot(replication::Manifest point) override {
    for (const replication::DiskLayout& disk : point.disks) {
      const auto overlay = images().find(disk.name);
      if (overlay == images().end() || overlay->second.size() < disk.size)
        throw Error(Errc::bad_value, "the replica has no disk '" + disk.name + "' of " + to_string(disk.size));
      booted_.insert(*overlay).first->second.resize(disk.size);
    }
    on_boot_(booted_);
    co_return VmId(point.vm.text + "-drill");
  }

  Task<std::string> check(Duration timeout) override {
    const Duration check_time = std::chrono::seconds(1), wait = std::min(timeout, check_time);
    co_await platform::sleep_for(access().platform, wait);
    if (wait < check_time) throw Error(Errc::hypervisor_failed, "the guest was not ready within " + to_string(timeout));
    for (const auto& entry : booted_)
      if (std::ranges::contains(entry.second.blocks().holds(), DiskImage::torn))
        throw Error(Errc::hypervisor_failed, "disk '" + entry.first + "' has damaged blocks");
    co_return "the modelled guest has no damaged blocks";
  }

 private:
  std::function<void(const ReplicaImages&)> on_boot_;
  ReplicaImages booted_;
};

}  // namespace

std::shared_ptr<replication::Snapshot> make_snapshot(ImageAccess access, std::map<std::string, Writes> since,
                                                     bool stopped) {
  return std::make_shared<ModelSnapshot>(std::move(access), std::move(since), stopped);
}

std::shared_ptr<replication::Images> make_images(ImageAccess access) {
  return std::make_shared<ImageWriter<replication::Images>>(std::move(access));
}

std::shared_ptr<replication::DrillGuest> make_drill(ImageAccess access,
                                                    std::function<void(const ReplicaImages&)> on_boot) {
  return std::make_shared<ModelDrill>(std::move(access), std::move(on_boot));
}

}  // namespace dwcp::model
