#include "engine/acp/council/disk.hpp"

#include <gtest/gtest.h>

#include <filesystem>

#include "engine/platform/native/native_platform.hpp"

namespace dwcp::acp {
namespace {

using simplex::Height;
using simplex::VoteKind;
using simplex::Voter;

class VoterDiskTest : public ::testing::Test {
 protected:
  VoterDiskTest() { std::filesystem::remove_all(root_); }
  ~VoterDiskTest() override { std::filesystem::remove_all(root_); }

  void run(const std::function<Task<void>(VoterDisk&)>& body, simplex::Digest log = {}) {
    platform::native::Options options;
    options.root = root_;
    options.lanes = options.compute_threads = 1;
    platform::native::NativePlatform platform(options);
    VoterDisk disk(platform, "council", log);
    platform.run(body(disk));
  }
  // Of each height from `first` on a vote and a block.
  static simplex::Write heights(std::uint64_t first, std::uint64_t last) {
    simplex::Write write;
    for (std::uint64_t at = first; at <= last; ++at) {
      write.records.votes.push_back({Voter(1), {VoteKind::notarise, Height(at), {}}, {}});
      write.records.blocks.push_back({Height(at), Height(at - 1), {}, {Slice::copy_of(as_bytes("command"))}});
    }
    return write;
  }
  std::vector<std::string> files() const {
    std::vector<std::string> names;
    for (const auto& file : std::filesystem::directory_iterator(root_ / "council"))
      names.push_back(file.path().filename());
    return names;
  }

  const std::filesystem::path root_ =
      std::filesystem::temp_directory_path() / ("dwcp-voter-disk-" + std::to_string(::getpid()));
};

Task<void> write_down(VoterDisk& disk, simplex::Write one, simplex::Write other) {
  std::vector<simplex::Write> writes;
  writes.push_back(std::move(one));
  writes.push_back(std::move(other));
  co_await disk.append(std::move(writes));
}

TEST_F(VoterDiskTest, HasAllThatWasWritten) {
  run([](VoterDisk& disk) -> Task<void> {
    EXPECT_TRUE((co_await disk.open()).records.empty());
    co_await write_down(disk, heights(1, 3), heights(4, 5000));  // more than a record holds
  });
  run([](VoterDisk& disk) -> Task<void> {
    const simplex::Stored stored = co_await disk.open();
    EXPECT_EQ(stored.records.votes.size(), 5000u);
    EXPECT_EQ(stored.records.blocks.size(), 5000u);
    EXPECT_EQ(stored.records.votes.back().subject.height, Height(5000));
    EXPECT_EQ(as_text(stored.records.blocks.back().commands.at(0).bytes()), "command");
  });
}

TEST_F(VoterDiskTest, AStateTakesThePlaceOfWhatWasBefore) {
  run([](VoterDisk& disk) -> Task<void> {
    co_await disk.open();
    co_await write_down(disk, heights(1, 9), heights(10, 12));
    simplex::Write state = heights(13, 13);
    state.snapshot = simplex::Snapshot{Height(10), {}, Slice::copy_of(as_bytes("state")), {}};
    co_await write_down(disk, std::move(state), heights(14, 14));
  });
  EXPECT_EQ(files(), (std::vector<std::string>{"log-000000000002"}));
  run([](VoterDisk& disk) -> Task<void> {
    const simplex::Stored stored = co_await disk.open();
    EXPECT_EQ(as_text(stored.snapshot.value().state.bytes()), "state");
    EXPECT_EQ(stored.records.votes.size(), 4u);
  });
}

// A crash came between the new file and what it begins with.
TEST_F(VoterDiskTest, AFileThatWasNotBegunIsLeftOut) {
  run([](VoterDisk& disk) -> Task<void> {
    co_await disk.open();
    co_await write_down(disk, heights(1, 2), heights(3, 3));
  });
  run([](VoterDisk&) -> Task<void> { co_return; });
  {
    platform::native::Options options;
    options.root = root_;
    options.lanes = options.compute_threads = 1;
    platform::native::NativePlatform platform(options);
    platform.run([&]() -> Task<void> { co_await Segment::create(platform, "council/log-000000000002"); }());
  }
  run([](VoterDisk& disk) -> Task<void> { EXPECT_EQ((co_await disk.open()).records.votes.size(), 3u); });
  EXPECT_EQ(files(), (std::vector<std::string>{"log-000000000001"}));
}

TEST_F(VoterDiskTest, AnotherRegistrysVotesAreRefused) {
  run([](VoterDisk& disk) -> Task<void> {
    co_await disk.open();
    co_await write_down(disk, heights(1, 1), heights(2, 2));
  });
  run(
      [](VoterDisk& disk) -> Task<void> {
        std::string failure;
        try {
          co_await disk.open();
        } catch (const Error& error) {
          failure = error.detail();
        }
        EXPECT_EQ(failure, "'council/log-000000000001' belongs to another registry");
      },
      simplex::Digest{std::byte{1}});
}

}  // namespace
}  // namespace dwcp::acp
