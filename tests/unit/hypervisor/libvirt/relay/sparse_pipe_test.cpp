// What reaches QEMU of the zeros that another host writes into a file here.
#include "hypervisor/libvirt/relay/sparse_pipe.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "tests/fuzz/libvirt/check.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

using testing::nbd_request;

constexpr std::uint64_t disk_block = 65536;

// Says what it was given, in pieces of one size.
class DiskSource final : public migration::Pipe {
 public:
  DiskSource(ByteVector bytes, std::size_t piece) : bytes_(std::move(bytes)), piece_(piece) {}
  std::uint8_t purpose() const override { return 3; }
  Task<std::size_t> read_some(MutableByteSpan into) override {
    const std::size_t count = std::min({piece_, into.size(), bytes_.size() - read_});
    std::copy_n(bytes_.begin() + static_cast<std::ptrdiff_t>(read_), count, into.begin());
    read_ += count;
    co_return count;
  }
  Task<void> write(ByteSpan /*bytes*/) override { co_return; }
  Task<void> end() override { co_return; }

 private:
  ByteVector bytes_;
  std::size_t piece_, read_ = 0;
};

class SparsePipeTest : public platform::native::NativeTest {
 public:  // for coroutines that are lambdas
  const std::filesystem::path path = folder_.path() / "disk.raw";

  // 16 blocks, of which the fifth holds something.
  void SetUp() override {
    const int file = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    ASSERT_EQ(::ftruncate(file, 16 * disk_block), 0);
    const ByteVector content(disk_block, std::byte{7});
    ASSERT_EQ(::pwrite(file, content.data(), disk_block, 4 * disk_block), static_cast<ssize_t>(disk_block));
    if (!is_hole(file, 0, disk_block)) {
      ::close(file);
      GTEST_SKIP() << "the file system of " << path << " does not tell where holes are";
    }
    ::close(file);
  }

  ByteVector carried(const ByteVector& bytes, std::size_t piece, std::filesystem::path file) {
    ByteVector got;
    platform_.run([](SparsePipeTest& self, const ByteVector& sent, std::size_t size, std::filesystem::path found,
                     ByteVector& into) -> Task<void> {
      const auto find = [&found](const std::string& /*name*/) { return found; };
      SparsePipe pipe(self.platform_, std::make_shared<DiskSource>(sent, size), find);
      ByteVector buffer(2 * NbdRequests::piece_max);
      while (const std::size_t count = co_await pipe.read_some(buffer))
        into.insert(into.end(), buffer.begin(), buffer.begin() + static_cast<std::ptrdiff_t>(count));
    }(*this, bytes, piece, std::move(file), got));
    return got;
  }
};

ByteVector written_disk(std::uint16_t into_hole) {
  ByteVector bytes(4);
  const auto add = [&](const ByteVector& piece) { bytes.insert(bytes.end(), piece.begin(), piece.end()); };
  add(nbd_request({.type = into_hole, .from = 0, .length = 4 * disk_block}));
  add(nbd_request({.type = testing::nbd_write, .from = 0, .length = 100}));
  add(ByteVector(100, std::byte{1}));
  add(nbd_request({.type = testing::nbd_write_zeros,
                   .from = 3 * disk_block,
                   .length = 2 * disk_block}));  // the last part holds something
  add(nbd_request({.type = testing::nbd_write_zeros, .from = 4 * disk_block, .length = disk_block}));
  add(nbd_request({.type = into_hole, .from = 5 * disk_block, .length = 11 * disk_block}));
  return bytes;
}

TEST_F(SparsePipeTest, LeavesHolesAndPassesWhatElseIsWritten) {
  for (const std::size_t piece : {1u, 3u, 28u, 29u, 131u, 4096u})
    EXPECT_EQ(carried(written_disk(testing::nbd_write_zeros), piece, path), written_disk(testing::nbd_trim))
        << "in pieces of " << piece;
}

TEST_F(SparsePipeTest, PassesEverythingWhereThereIsNoSuchFile) {
  for (const std::filesystem::path& file : {std::filesystem::path(), folder_.path() / "another"})
    EXPECT_EQ(carried(written_disk(testing::nbd_write_zeros), 4096, file), written_disk(testing::nbd_write_zeros));
}

TEST_F(SparsePipeTest, PassesABeginningThatHasNoEnd) {
  ByteVector cut = written_disk(testing::nbd_write_zeros);
  cut.resize(4 + 10);
  EXPECT_EQ(carried(cut, 4096, path), cut);
}

}  // namespace
}  // namespace dwcp::libvirt
