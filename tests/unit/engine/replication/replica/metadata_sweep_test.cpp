// Damages every file of a replica's spool directory in turn.
#include <fstream>

#include "tests/unit/damage.hpp"
#include "tests/unit/engine/replication/replica/replica_rig.hpp"

namespace dwcp::replication {
namespace {

std::string contents_of(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file).rdbuf();
  return text.str();
}

class ReplicaSweep : public ReplicaRig {
 protected:
  // Two points, of which the older has an undo log.
  Task<void> start_over() {
    co_await replica_->remove();
    attach({manifest_.uuid});
    co_await round();
    write(3, ++writes_);
    co_await round();
  }
  std::vector<std::filesystem::path> files() const {
    std::vector<std::filesystem::path> all;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(folder_.path()))
      if (entry.is_regular_file()) all.push_back(entry.path());
    std::ranges::sort(all, {}, [](const auto& file) { return std::pair(file.extension(), file); });  // names are random
    return all;
  }
  // Overwrites and trims blocks under every sector of their digests.
  Task<void> overwrite() {
    ++writes_;
    for (std::size_t block = 0; block < blocks / 4; block += 8) write(block, (block / 8 + writes_) % 2 * writes_);
    write(last, writes_);
    co_await round();
  }

  // Returns false if the file has fewer kinds of damage.
  Task<bool> try_damage(std::size_t file_number, std::size_t damage_number, bool restart) {
    co_await start_over();
    const std::filesystem::path file = files().at(file_number);
    const auto damages = test_support::damages_to(contents_of(file), 4096);
    if (damage_number >= damages.size()) co_return false;
    const test_support::Damage& damage = damages[damage_number];
    if (damage.contents)
      std::ofstream(file) << *damage.contents;
    else
      std::filesystem::remove(file);

    if (restart) co_await restart_agent();
    co_await overwrite();
    co_await scrub();
    EXPECT_EQ(index().damaged(), Bytes(0));
    const bool is_data = file.extension() == ".log";  // of the first point
    co_await expect_restorable(is_data ? 2 : 1, is_data ? 2 : 3);
    EXPECT_EQ(index().points().size(), is_data ? 2U : 3U);
    EXPECT_FALSE(HasFailure()) << file << ": " << damage.description;
    co_return !HasFailure();
  }

  // Each damage has its own deadline.
  void sweep(bool restart) {
    with_replica([&] { return start_over(); });
    const std::size_t count = files().size();
    EXPECT_GE(count, 7U);
    for (std::size_t file = 0; file < count; ++file) {
      bool has_more = true;
      for (std::size_t damage = 0; has_more; ++damage)
        run([&]() -> Task<void> { has_more = co_await try_damage(file, damage, restart); });
    }
  }

  std::uint32_t writes_ = 1;
};

TEST_F(ReplicaSweep, DamageUnderARunningAgentCostsOnlyThePointsOfAnUndoLog) { sweep(false); }
TEST_F(ReplicaSweep, DamageBeforeAStartCostsOnlyThePointsOfAnUndoLog) { sweep(true); }

TEST_F(ReplicaSweep, AScrubRestoresEachCopyFromTheOther) {
  with_replica([&]() -> Task<void> {
    const std::array suffixes{".index", "index.mirror", ".manifest", ".manifest.mirror"};
    for (std::size_t step = 0; step < 2 * suffixes.size(); ++step) {
      std::filesystem::resize_file(spool_file(suffixes[step % suffixes.size()]), 20);
      co_await restart_agent();
      co_await scrub();
    }
    co_await expect_restorable(1, 1);
  });
}

TEST_F(ReplicaSweep, ALostDigestDoesNotVouchForAModifiedImage) {
  with_replica([&]() -> Task<void> {
    const std::filesystem::path digests = spool_file(".blockindex");
    std::fstream(digests).seekp(-3, std::ios::end) << "rot";
    co_await modify_image(last);
    co_await scrub();
    EXPECT_EQ(index().damaged(), page_size);
    co_await round();
    co_await expect_restorable(2, 1);
  });
}

TEST_F(ReplicaSweep, DigestsOfVersionOneStillFindDamageFromBeforeTheUpgrade) {
  with_replica([&]() -> Task<void> {
    ReplicaIndex old = index();
    ByteVector bytes = FieldWriter().put_bytes(as_bytes("DWCPBDX1")).put(old.images[0].generation).take();
    bytes.resize(8192);
    bytes[4096] = std::byte{0b1001};
    const Slice data = bytes_of(disk_, std::vector<Extent>(1, {0, config_.size.value}));
    for (std::size_t block = 0; block < blocks; ++block) {
      const BlockDigest digest = digest_of(data.bytes().subspan(block * block_size, block_size));
      std::ranges::copy(serialize(digest.low, digest.high), std::back_inserter(bytes));
    }
    std::ofstream(spool_file(".blockindex")) << as_text(bytes);
    old.images[0].digests_size = bytes.size();
    co_await replica_->files().save(old);
    host_.corrupt_replica(vm_);
    co_await restart_agent();
    co_await scrub();
    const Bytes sent = co_await round();
    EXPECT_EQ(sent, page_size);
    co_await expect_restorable(1, 2);
  });
}

}  // namespace
}  // namespace dwcp::replication
