// Images that QEMU's tools have made, compared with what those tools read from them.
#include "hypervisor/libvirt/lookups/image_chain.hpp"

#include <fstream>

#include "engine/base/random.hpp"
#include "hypervisor/libvirt/replication/tool.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

class ImageChainTest : public ::testing::Test {
 protected:
  static constexpr std::uint64_t disk_size = MiB(12).value;

  void SetUp() override {
    try {
      tool({"qemu-img", "--version"});
    } catch (const Error& error) {
      GTEST_SKIP() << error.what();
    }
    std::string contents(MiB(3).value + 512, 0);
    for (char& one : contents) one = static_cast<char>(random_());
    std::ofstream(path("base.raw")).seekp(MiB(1).value) << contents;
  }

  static void tool(std::vector<std::string> command) { replicas::Tool(std::move(command), {}).wait(); }
  std::string path(const std::string& name) const { return folder_.path() / name; }

  void add_layer(const std::string& name, const std::string& options, const std::string& below) {
    tool({"qemu-img", "create", "-f", "qcow2", "-o", options, "-b", below, "-F", below.substr(below.find('.') + 1),
          path(name), std::to_string(disk_size)});
    std::vector<std::string> command{"qemu-io", "-f", "qcow2", "-t", "unsafe", path(name)};
    for (int write = 1; write <= 30; ++write) {
      const std::string where = std::to_string(random_() % 2900 * 4) + "k ";
      command.insert(command.end(), {"-c", write % 5 == 0 ? "write -z " + where + "256k"
                                                          : "write -P " + std::to_string(write) + " " + where + "12k"});
    }
    tool(command);
  }

  std::string as_qemu_reads(const std::string& name) const {
    tool({"qemu-img", "convert", "-f", "qcow2", "-O", "raw", path(name), path("flat")});
    return replicas::read_file(path("flat"));
  }

  std::string read(ImageChain& chain, const std::vector<lookup::Range>& ranges) {
    std::size_t size = 0;
    for (const lookup::Range& range : ranges) size += range.length;
    const auto buffer = buffers_->acquire(size);
    std::fill_n(buffer.get(), size, std::byte{0xee});
    compressed_ = chain.read(ranges, {buffer.get(), size}).size();
    return std::string(as_text(ByteSpan(buffer.get(), size)));
  }

  platform::native::TemporaryFolder folder_;
  Random random_{5};
  std::shared_ptr<ReadBuffers> buffers_ = std::make_shared<ReadBuffers>();
  std::size_t compressed_ = 0;
};

TEST_F(ImageChainTest, ReadsWhatQemuReads) {
  add_layer("middle.qcow2", "cluster_size=4k,compat=0.10", "base.raw");
  for (const char* options : {"cluster_size=64k", "cluster_size=2M", "cluster_size=8k,lazy_refcounts=on"}) {
    add_layer("top.qcow2", options, "middle.qcow2");
    const std::string expected = as_qemu_reads("top.qcow2");
    ImageChain chain({path("top.qcow2"), "qcow2"}, false);
    EXPECT_TRUE(read(chain, {{0, disk_size}}) == expected) << options;
    std::vector<lookup::Range> scattered;
    std::string parts;
    for (std::uint64_t offset = 0; offset < disk_size; offset += 3 * direct_alignment) {
      scattered.push_back({offset, 2 * direct_alignment});
      parts += expected.substr(offset, 2 * direct_alignment);
    }
    EXPECT_TRUE(read(chain, scattered) == parts) << options;
  }
}

TEST_F(ImageChainTest, ListsAllDataButLeavesOutHoles) {
  add_layer("top.qcow2", "cluster_size=64k", "base.raw");
  std::string unlisted = as_qemu_reads("top.qcow2");
  ImageChain chain({path("top.qcow2"), "qcow2"}, false);
  std::uint64_t listed = 0;
  for (const lookup::Range& range : chain.allocated(0).ranges) {
    unlisted.replace(range.offset, range.length, range.length, 0);
    listed += range.length;
  }
  EXPECT_EQ(unlisted.find_first_not_of('\0'), std::string::npos);
  EXPECT_LT(listed, disk_size * 2 / 3);
}

TEST_F(ImageChainTest, LeavesCompressedClustersAndUnknownFeaturesToQemu) {
  tool({"qemu-img", "create", "-f", "qcow2", path("packed"), "1M"});
  tool({"qemu-io", "-f", "qcow2", "-c", "write -c -P 7 64k 64k", path("packed")});
  ImageChain chain({path("packed"), "qcow2"}, false);
  read(chain, {{0, MiB(1).value}});
  EXPECT_EQ(compressed_, 1U);
  for (const char* options : {"extended_l2=on", "cluster_size=512"}) {
    add_layer("top.qcow2", options, "base.raw");
    EXPECT_THROW(ImageChain({path("top.qcow2"), "qcow2"}, false), Error) << options;
  }
  EXPECT_THROW(ImageChain({path("base.raw"), "qcow2"}, false), Error);
}

TEST_F(ImageChainTest, NeverTakesARawDiskForQcow2) {
  add_layer("top.qcow2", "cluster_size=64k", "base.raw");
  ImageChain chain({path("top.qcow2"), "raw"}, false);
  EXPECT_EQ(chain.layers().size(), 1U);
  EXPECT_TRUE(read(chain, {{0, direct_alignment}}).starts_with("QFI"));
}

TEST_F(ImageChainTest, DamagedMetadataIsReadOrRefused) {
  add_layer("top.qcow2", "cluster_size=4k", "base.raw");
  const std::string intact = replicas::read_file(path("top.qcow2")).substr(0, KiB(32).value);
  unsigned refused = 0;
  constexpr unsigned trials = 1000;
  for (unsigned trial = 0; trial < trials; ++trial) {
    std::string damaged = intact;
    for (const std::size_t page : {0U, 3U, 4U})  // header, L1 table, first L2 table
      damaged[page * direct_alignment + random_() % 140] = static_cast<char>(random_());
    std::fstream(path("top.qcow2")) << damaged;
    try {
      ImageChain chain({path("top.qcow2"), "qcow2"}, false);
      read(chain, {{0, KiB(128).value}});
      EXPECT_GT(chain.allocated(0).end, 0U);
    } catch (const Error&) {
      ++refused;
    }
  }
  EXPECT_GT(refused, 0U);
  EXPECT_LT(refused, trials);
}

}  // namespace
}  // namespace dwcp::libvirt
