#include <gtest/gtest.h>

#include "engine/base/random.hpp"
#include "engine/qemu_stream/big_endian.hpp"
#include "tests/fuzz/qemu_stream/check.hpp"
#include "tests/unit/engine/qemu_stream/streams.hpp"

namespace dwcp::qemu_stream::testing {
namespace {

constexpr std::uint32_t side_id = 9;

ByteVector side_section(std::string_view name, ByteSpan contents, std::uint32_t version = 1) {
  ByteVector out;
  append_mark(out, Mark::section_start);
  append_be(out, side_id);
  append_name(out, name);
  append_be(out, std::uint64_t{version});
  append_bytes(out, contents);
  append_footer(out, side_id);
  return out;
}

ByteVector virtio_mem_section(std::uint64_t region, std::uint64_t block, std::size_t bitmap_size) {
  ByteVector contents(8);
  append_be(contents, region);
  append_be(contents, block);
  contents.resize(36 + bitmap_size, std::byte{0x7e});
  return side_section("0000:00:03.0/virtio-mem-device-early", contents);
}

Result<void> feed_after_prefix(const ByteVector& section) {
  Recorder recorder;
  Reader reader(recorder, with_side_sections());
  reader.feed(make_prefix(small_head())).value();
  Result<void> fed = reader.feed(section);
  EXPECT_TRUE(!fed || (reader.at_boundary() && recorder.opaque(Part::between) == as_text(section)));
  return fed;
}

TEST(SideSections, VirtioMemBitmapsAreWholeWords) {
  const std::uint64_t block = MiB(2).value;
  EXPECT_TRUE(feed_after_prefix(virtio_mem_section(block, block, 8)));
  EXPECT_TRUE(feed_after_prefix(virtio_mem_section(64 * block, block, 8)));
  EXPECT_TRUE(feed_after_prefix(virtio_mem_section(65 * block, block, 16)));
}

TEST(SideSections, UnknownOrOversizedContentsAreUnsupported) {
  const std::uint64_t block = MiB(2).value;
  for (const ByteVector& section :
       {virtio_mem_section(block, 0, 8), virtio_mem_section(block, block, 16),
        virtio_mem_section(~std::uint64_t{0}, block, 8), side_section("dirty-bitmap", as_bytes("\x40")),
        side_section("dirty-bitmap", as_bytes("\1"), 2)}) {
    const Result<void> fed = feed_after_prefix(section);
    ASSERT_FALSE(fed);
    EXPECT_EQ(fed.error().code, make_error_code(Errc::unsupported_stream));
  }
}

TEST(SideSections, PagesAreNeverWrittenIntoOne) {
  const ByteVector section = virtio_mem_section(MiB(2).value, MiB(2).value, 8);
  const std::array<PageRecord, 1> page{{{BlockIndex(0), PageIndex(3), {}}}};
  Writer writer(with_side_sections());
  ByteVector out;
  writer.write_opaque(Part::prefix, make_prefix(small_head()), out).value();
  for (const std::byte& byte : section) {
    writer.write_opaque(Part::between, ByteSpan(&byte, 1), out).value();
    writer.write_pages(page, out).value();
  }
  EXPECT_NE(as_text(out).find(as_text(section)), std::string_view::npos);
}

TEST(SideSections, StayUnreadableForAnOlderPeer) {
  Recorder recorder;
  const ByteVector stream = load_capture("pc-10.0-side-sections");
  ASSERT_TRUE(Reader(recorder).feed(stream));
  EXPECT_EQ(recorder.opaque(Part::prefix) + recorder.opaque(Part::between) + recorder.opaque(Part::tail),
            as_text(stream));
}

TEST(SideSections, DamagedOnesAreReadAndWrittenConsistently) {
  ByteVector head = load_capture("pc-10.0-side-sections-paused");
  const std::size_t first = as_text(head).find("dirty-bitmap") - 6;
  head.resize(first + 300);
  Random random(1);
  for (unsigned round = 0; round < 3000; ++round) {
    ByteVector damaged = head;
    damaged.at(first + random.below(300)) = static_cast<std::byte>(random.below(round % 2 == 0 ? 32 : 256));
    ASSERT_EQ(check_stream(damaged, round), "") << round;
  }
}

}  // namespace
}  // namespace dwcp::qemu_stream::testing
