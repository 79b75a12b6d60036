// A replica on a modelled host, and a source that the test plays. A disk is the list of its blocks' write numbers.
#pragma once

#include <numeric>

#include "engine/platform/decorator.hpp"
#include "engine/replication/attempt.hpp"
#include "engine/replication/receiver.hpp"
#include "engine/replication/scrubber.hpp"
#include "hypervisor/model/host.hpp"
#include "hypervisor/model/replica_image.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"
#include "tests/unit/engine/replication/replica/limited_spool.hpp"

namespace dwcp::replication {

class ReplicaRig : public platform::native::NativeTest {
 protected:
  static constexpr std::size_t blocks = 1024, last = blocks - 1;

  struct SteppedClocks : platform::PlatformDecorator {
    using PlatformDecorator::PlatformDecorator;
    TimePoint now() const override { return PlatformDecorator::now() + passed; }
    platform::WallTime wall_time() const override { return PlatformDecorator::wall_time() + passed + step; }
    std::chrono::seconds passed{0}, step{0};
  };
  struct ImageTraffic : model::DiskWorld {
    Duration begin(model::ImageOperation operation, Bytes size, Bytes stored) override {
      if (operation == model::ImageOperation::write && stored + size > space)
        throw Error(Errc::storage_full, "there is no space for the images");
      if (operation == model::ImageOperation::read) read += size;
      if (operation == model::ImageOperation::flush && std::exchange(fail_flush, false))
        throw Error(Errc::storage_failed, "the flush failed");
      return Duration(0);
    }
    bool watches(const VmId&) const override { return false; }
    void written(const VmId&, TimePoint, std::uint64_t) override {}
    void flushed(const VmId&, std::uint64_t) override {}
    void promoted(const VmId&, std::uint64_t) override {}
    void drill_booted(const VmId&, std::uint64_t) override {}
    Bytes read{0}, space = GiB(1);
    bool fail_flush = false;
  };

  // Runs `body` after the first copy. The first quarter and the last block of the disk hold data.
  void with_replica(const std::function<Task<void>()>& body) {
    run([&]() -> Task<void> {
      host_.boot(vm_);
      const migration::GuestInfo info = co_await hypervisor_->find(vm_);
      host_.destroy(vm_);
      manifest_ = {
          vm_, info.uuid, {{"vda", config_.size}}, ByteVector(as_bytes(info.uuid).begin(), as_bytes(info.uuid).end())};
      co_await port_.demote(manifest_);
      co_await port_.remove_replica(info.uuid);
      attach({info.uuid});
      for (std::size_t block = 0; block < blocks / 4; ++block) write(block, 1);
      write(last, 1);
      co_await round();
      co_await body();
    });
  }

  void attach(ReplicaIndex index) {
    replica_.emplace(clocks_, port_, std::move(index));
    replica_->retain({std::chrono::hours(1), GiB(1)});
    receiver_.emplace(clocks_, port_, *replica_);
    scrubber_.emplace(clocks_, *replica_);
  }
  Task<void> restart_agent() {
    std::vector<ReplicaIndex> indexes = co_await load_indexes(platform_, platform_.storage());
    attach(std::move(indexes.at(0)));
  }
  const ReplicaIndex& index() const { return replica_->index(); }

  void write(std::size_t block, std::uint32_t number) {
    disk_[block] = number;
    dirty_.add({block * block_size, block_size});
  }
  Slice bytes_of(const model::Writes& disk, const std::vector<Extent>& extents) const {
    model::DiskImage numbers(blocks);
    for (std::size_t block = 0; block < blocks; ++block) numbers.write(block, disk[block]);
    const model::ReplicaImage image(manifest_.uuid, config_, numbers, config_.size);
    ByteVector bytes;
    for (const Extent& extent : extents) {
      bytes.resize(bytes.size() + extent.length);
      image.read(extent.offset, MutableByteSpan(bytes).last(extent.length));
    }
    return Slice::adopt(std::move(bytes));
  }

  Task<ByteVector> call(RequestKind kind, ByteVector body, bool extended = true) {
    return receiver_->handle({0, kind, manifest_.uuid, mark_}, Slice::adopt(std::move(body)), Epoch(1), extended);
  }
  Task<ReplicaHead> begin(bool extended = true) {
    mark_ += 2;
    const ByteVector reply = co_await call(RequestKind::begin, serialize(Epoch(1)), extended);
    co_return deserialize<ReplicaHead>(reply).value();
  }
  Task<DigestWindow> digests(bool allow_stored) {
    const DigestRequest request{"vda", 0, std::chrono::seconds(5), allow_stored};
    const ByteVector reply = co_await call(RequestKind::digests, serialize(request));
    co_return deserialize<DigestWindow>(reply).value();
  }
  // A minute later: sends the written and the damaged blocks. Returns how much that was.
  Task<Bytes> round() {
    clocks_.passed += std::chrono::minutes(1);
    const ReplicaHead head = co_await begin();
    co_await call(RequestKind::manifest, serialize(manifest_));
    if (head.mark == 0) {
      co_await digests(false);
      dirty_.add({0, config_.size.value});
    }
    for (const Repair& repair : head.extension->repairs)
      for (const Extent& extent : repair.extents) dirty_.add(extent);
    const Bytes sent = dirty_.size();
    while (!dirty_.empty()) {
      const std::vector<Extent> extents = dirty_.take(batch_blocks);
      const Batch batch =
          co_await encode_batch(platform_.compute(), manifest_.disks[0], extents, bytes_of(disk_, extents));
      co_await call(RequestKind::data, serialize(batch));
    }
    history_[mark_] = disk_;
    const Commit commit{mark_};
    co_await call(RequestKind::commit, serialize(commit));
    co_return sent;
  }
  Task<void> scrub() {
    co_await scrubber_->start(true);
    while (scrubber_->can_step()) co_await scrubber_->step();
  }

  // As another program would, such as qemu-io.
  Task<void> modify_image(std::size_t block) {
    co_await replica_->close_images();
    const std::vector<std::string> required;
    const auto images = co_await port_.open_replica(manifest_, required);
    const std::vector<DiskWrite> garbage(
        1, {{block * block_size, block_size}, Slice::adopt(ByteVector(block_size, std::byte{9}))});
    co_await images->write(0, garbage);
    co_await images->close();
  }
  // Every listed point must be refused, or restore to what the source had. Returns the numbers of the latter.
  Task<std::vector<std::uint64_t>> restorable() {
    std::vector<std::uint64_t> good;
    const std::vector<Extent> whole(1, {0, config_.size.value});
    const std::vector<StoredPoint> points = index().points();
    for (const StoredPoint& point : points) {
      const Failure refusal = co_await attempt(replica_->require_intact(point.mark));
      if (refusal.code) continue;
      const std::shared_ptr<void> frozen = co_await replica_->freeze();
      const auto overlay = co_await port_.open_drill(manifest_);
      co_await replica_->undo(overlay.get(), point.mark);
      const auto bytes = std::make_shared<ByteVector>();
      co_await overlay->read(0, whole, bytes);
      co_await overlay->close();
      EXPECT_TRUE(as_text(*bytes) == as_text(bytes_of(history_.at(point.mark), whole).bytes()))
          << "point " << point.point.sequence;
      good.push_back(point.point.sequence);
    }
    co_return good;
  }
  Task<void> expect_restorable(std::uint64_t first, std::uint64_t count) {
    std::vector<std::uint64_t> expected(count);
    std::iota(expected.begin(), expected.end(), first);
    const std::vector<std::uint64_t> good = co_await restorable();
    EXPECT_EQ(good, expected);
  }
  std::filesystem::path spool_file(const std::string& suffix) const {
    for (const auto& entry : std::filesystem::recursive_directory_iterator(folder_.path()))
      if (entry.path().string().ends_with(suffix)) return entry.path();
    throw std::runtime_error("no file ends with " + suffix);
  }

  const VmId vm_{"web"};
  const model::DiskConfig config_{.size = page_size * blocks, .write_size = page_size};
  const model::DiskConfig second_config_{.name = "vdb", .size = page_size * blocks, .write_size = page_size};
  const std::shared_ptr<ImageTraffic> traffic_ = std::make_shared<ImageTraffic>();
  model::GuestHost host_{
      {{vm_, model::Blueprint::make({.memory = MiB(1), .disks = {config_, second_config_}}).value()}},
      {.disk_world = traffic_},
      [this] { return platform_.now(); }};
  LimitedSpool spool_{platform_, folder_.path()};
  const std::unique_ptr<migration::Hypervisor> hypervisor_ = host_.attach(spool_);
  Replicating& port_ = dynamic_cast<Replicating&>(*hypervisor_);
  SteppedClocks clocks_{platform_};
  Manifest manifest_;
  std::optional<Replica> replica_;
  std::optional<Receiver> receiver_;
  std::optional<Scrubber> scrubber_;
  model::Writes disk_ = model::Writes(blocks);
  BlockSet dirty_;
  Mark mark_ = 1;
  std::map<Mark, model::Writes> history_;
};

}  // namespace dwcp::replication
