// Earlier points survive disks that are removed, replaced, attached again or resized.
#include "tests/unit/engine/replication/replica/replica_rig.hpp"

namespace dwcp::replication {
namespace {

class DiskChanges : public ReplicaRig {
 protected:
  static constexpr std::size_t size_max = 16;  // blocks
  using Contents = std::map<std::string, std::string>;
  struct SourceDisk {
    model::DiskConfig config;
    model::DiskImage numbers{blocks};
    std::size_t size = 0;  // 0: not attached
    std::string identity = {};
    BlockSet dirty = {};
  };

  void with_two_disks(const std::function<Task<void>()>& body) {
    with_replica([&]() -> Task<void> {
      co_await start_over();
      co_await body();
    });
  }
  Task<void> start_over() {
    co_await replica_->remove();
    attach({manifest_.uuid});
    for (SourceDisk& disk : disks_) {
      resize(disk, 0);
      resize(disk, size_max);
      for (std::size_t block = 0; block < size_max; ++block) put(disk, block);
    }
    co_await send_point();
  }

  void put(SourceDisk& disk, std::size_t block) {
    disk.numbers.write(block, ++writes_);
    disk.dirty.add({block * block_size, block_size});
  }
  static void resize(SourceDisk& disk, std::size_t size) {
    for (std::size_t block = size; block < size_max; ++block) disk.numbers.write(block, 0);
    disk.dirty.remove({size * block_size, blocks * block_size});
    disk.size = size;
  }
  Slice read(const SourceDisk& disk, const std::vector<Extent>& extents) const {
    const model::ReplicaImage image(manifest_.uuid, disk.config, disk.numbers, disk.config.size);
    ByteVector bytes;
    for (const Extent& extent : extents) {
      bytes.resize(bytes.size() + extent.length);
      image.read(extent.offset, MutableByteSpan(bytes).last(extent.length));
    }
    return Slice::adopt(std::move(bytes));
  }

  // A point that follows `at_once` is thinned out by the next one.
  Task<void> send_point(bool at_once = false) {
    if (!at_once) clocks_.passed += std::chrono::minutes(1);
    manifest_.disks.clear();
    for (const SourceDisk& disk : disks_)
      if (disk.size > 0) manifest_.disks.push_back({disk.config.name, page_size * disk.size, disk.identity});
    co_await begin();
    co_await call(RequestKind::manifest, serialize(manifest_));
    for (SourceDisk& disk : disks_) {
      if (disk.size == 0) continue;
      const std::vector<Extent> whole(1, {0, disk.size * block_size}), extents = disk.dirty.take(batch_blocks);
      sent_[mark_][disk.config.name] = as_text(read(disk, whole).bytes());
      if (extents.empty()) continue;
      const DiskLayout layout = manifest_.disks[disk_index(manifest_, disk.config.name)];
      const Batch batch = co_await encode_batch(platform_.compute(), layout, extents, read(disk, extents));
      co_await call(RequestKind::data, serialize(batch));
    }
    const Commit commit{mark_};
    co_await call(RequestKind::commit, serialize(commit));
  }

  Task<void> change_at_random(Random& random) {
    for (SourceDisk& disk : disks_) {
      const std::uint64_t what = random.below(6);
      if (what == 0) resize(disk, 1 + random.below(size_max));
      if (what == 1 && &disk == &disks_[1]) resize(disk, disk.size == 0 ? size_max : 0);
      if (what == 2 && disk.size > 0) {
        const std::size_t size = disk.size;
        resize(disk, 0);
        resize(disk, size);
        disk.identity = std::to_string(++writes_);
      }
      for (std::uint64_t i = disk.size == 0 ? 0 : random.below(5); i > 0; --i) put(disk, random.below(disk.size));
    }
    co_await send_point(random.chance(0.4));
  }

  Task<void> expect_holds(std::shared_ptr<Images> images, Manifest manifest, Mark mark) {
    Contents actual;
    for (std::size_t disk = 0; disk < manifest.disks.size(); ++disk) {
      const auto bytes = std::make_shared<ByteVector>();
      const std::vector<Extent> whole(1, {0, manifest.disks[disk].size.value});
      co_await images->read(disk, whole, bytes);
      actual[manifest.disks[disk].name] = as_text(*bytes);
    }
    co_await images->close();
    EXPECT_TRUE(actual == sent_.at(mark)) << "the point with mark " << mark;
  }
  Task<void> expect_listed_points_intact() {
    const std::vector<StoredPoint> points = index().points();
    for (const StoredPoint& point : points) {
      co_await replica_->require_intact(point.mark);
      const Manifest manifest = co_await replica_->manifest_of(point.mark);
      const std::shared_ptr<void> frozen = co_await replica_->freeze();
      const auto overlay = co_await port_.open_drill(manifest);
      co_await replica_->undo(overlay.get(), point.mark);
      co_await expect_holds(overlay, manifest, point.mark);
    }
  }
  Task<std::size_t> count_images() {
    const std::vector<ImageStamp> stamps = co_await port_.stamp_replica(manifest_.uuid);
    co_return stamps.size();
  }

  // Points 1 and 2 have the second disk, and 3 and 4 do not.
  Task<void> remove_second_disk() {
    put(disks_[1], 1);
    co_await send_point();
    resize(disks_[1], 0);
    co_await send_point();
    put(disks_[0], 1);
    co_await send_point();
  }

  std::array<SourceDisk, 2> disks_{SourceDisk{config_}, SourceDisk{second_config_}};
  std::map<Mark, Contents> sent_;
  std::uint32_t writes_ = 1;
};

TEST_F(DiskChanges, EveryListedPointRestoresAfterAnySequenceOfChanges) {
  with_replica([&]() -> Task<void> {
    for (std::uint64_t seed = 1; seed <= 8 && !HasFailure(); ++seed) {
      Random random(seed);
      co_await start_over();
      const Mark first = mark_;
      for (int step = 0; step < 10; ++step) {
        co_await change_at_random(random);
        if (random.chance(0.3)) co_await restart_agent();
      }
      co_await scrub();
      EXPECT_EQ(index().points().front().mark, first) << "seed " << seed;
      co_await expect_listed_points_intact();

      const Mark target = index().points().at(random.below(index().points().size())).mark;
      co_await replica_->restore(target);
      const Manifest manifest = co_await replica_->manifest_of(target);
      const auto images = co_await replica_->images(manifest);
      co_await expect_holds(images, manifest, target);
      co_await restart_agent();
    }
  });
}

TEST_F(DiskChanges, AnInterruptedRewindToARemovedDiskCompletesAfterARestart) {
  with_two_disks([&]() -> Task<void> {
    const Mark first = mark_;
    co_await remove_second_disk();
    resize(disks_[1], size_max);
    put(disks_[1], 2);
    co_await send_point();
    traffic_->fail_flush = true;
    const Failure failure = co_await attempt(replica_->restore(first));
    EXPECT_EQ(failure.code, Errc::storage_failed);
    co_await restart_agent();
    co_await replica_->restore(first);
    const Manifest manifest = co_await replica_->manifest_of(first);
    const auto images = co_await replica_->images(manifest);
    co_await expect_holds(images, manifest, first);
  });
}

TEST_F(DiskChanges, ARetiredImageIsDeletedWithItsLastPoint) {
  with_two_disks([&]() -> Task<void> {
    co_await remove_second_disk();
    for (const std::size_t expected : {2U, 1U}) {
      co_await replica_->drop_oldest_point();
      const std::size_t images = co_await count_images();
      EXPECT_EQ(images, expected);
    }
    co_await expect_listed_points_intact();
  });
}

TEST_F(DiskChanges, ARetiredImageGivesWayToItsReplacement) {
  with_two_disks([&]() -> Task<void> {
    co_await remove_second_disk();
    traffic_->space = page_size * (2 * size_max);
    resize(disks_[1], size_max);
    put(disks_[1], 0);
    const Failure failure = co_await attempt(send_point());
    EXPECT_EQ(failure.code, Errc::storage_full);
    co_await send_point();
    EXPECT_EQ(index().points().size(), 4U);
    co_await expect_listed_points_intact();
  });
}

TEST_F(DiskChanges, AModifiedRetiredImageCostsOnlyItsPoints) {
  with_two_disks([&]() -> Task<void> {
    const Mark first = mark_;
    const Manifest both = manifest_;
    co_await remove_second_disk();
    co_await replica_->close_images();
    const std::string name = index().retired.at(0).name();
    co_await port_.rename_image(both.uuid, name, "vdb");
    const std::vector<std::string> required;
    const auto images = co_await port_.open_replica(both, required);
    const std::vector<DiskWrite> hole(1, {{5 * block_size, block_size}, {}});
    co_await images->write(1, hole);
    co_await images->close();
    co_await port_.rename_image(both.uuid, "vdb", name);

    co_await replica_->settle();
    const Failure refusal = co_await attempt(replica_->require_intact(first));
    EXPECT_EQ(refusal.code, Errc::checksum_mismatch);
    co_await replica_->require_intact(mark_);
    co_await scrub();
    EXPECT_EQ(index().points().size(), 2U);
    co_await expect_listed_points_intact();
  });
}

TEST_F(DiskChanges, ADeletedRetiredImageCostsOnlyItsPoints) {
  with_two_disks([&]() -> Task<void> {
    co_await remove_second_disk();
    const std::string name = index().retired.at(0).name();
    co_await port_.remove_image(manifest_.uuid, name);
    co_await send_point();
    co_await scrub();
    EXPECT_EQ(index().points().size(), 3U);
    co_await expect_listed_points_intact();
  });
}

TEST_F(DiskChanges, LostDigestsOfARetiredImageCostNoPoint) {
  with_two_disks([&]() -> Task<void> {
    co_await remove_second_disk();
    std::filesystem::remove(spool_file(hex_id(index().retired.at(0).state.digests) + ".blockindex"));
    co_await restart_agent();
    co_await scrub();
    EXPECT_EQ(index().points().size(), 4U);
    co_await expect_listed_points_intact();
  });
}

TEST_F(DiskChanges, AnAgentThatLacksTheExtensionSeesOnlyLaterPoints) {
  with_two_disks([&]() -> Task<void> {
    co_await remove_second_disk();
    std::string stored(as_text(encode_index(index())));
    stored.replace(stored.find("extension-2"), 11, "unknown-one");
    const std::vector<StoredPoint> points = decode_index(as_bytes(stored)).value().points();
    EXPECT_EQ(points.size(), 2U);
    EXPECT_EQ(points.back().point.sequence, index().sequence);
  });
}

}  // namespace
}  // namespace dwcp::replication
