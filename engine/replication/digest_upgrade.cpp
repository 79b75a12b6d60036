#include "engine/replication/digest_upgrade.hpp"

namespace dwcp::replication {
namespace {

constexpr std::string_view v1_magic = "DWCPBDX1";
constexpr std::uint64_t v1_page_size = 4096, v1_segment_pages = v1_page_size * 8, v1_segments_max = 2048;

// A wrong read must not get a checksum.
Task<ByteVector> read_v1_page(platform::File& file, std::uint64_t number) {
  ByteVector bytes(v1_page_size), again(v1_page_size);
  co_await file.read_at(number * v1_page_size, bytes);
  co_await file.read_at(number * v1_page_size, again);
  if (bytes != again) throw Error(Errc::storage_failed, "a replica's digest file reads differently each time");
  co_return bytes;
}

Task<void> copy_v1_segment(platform::File& file, std::uint64_t segment, DigestIndex& into) {
  const std::uint64_t start = 1 + segment * (1 + v1_segment_pages);
  const ByteVector bitmap = co_await read_v1_page(file, start);
  for (std::uint64_t page = 0; page < v1_segment_pages; ++page) {
    if ((bitmap[page / 8] >> page % 8 & std::byte{1}) == std::byte{0}) continue;
    const ByteVector entries = co_await read_v1_page(file, start + 1 + page);
    std::uint64_t offset = (segment * v1_segment_pages + page) * DigestIndex::page_range;
    HashedBlocks blocks;
    for (FieldReader in(entries); !in.at_end(); offset += block_size)
      blocks.push_back({offset, {in.get<std::uint64_t>(), in.get<std::uint64_t>()}});
    co_await into.store(std::move(blocks));
  }
}

}  // namespace

Task<bool> upgrade_digests(platform::Compute& compute, platform::Storage& storage, std::string name,
                           std::uint64_t size_min) {
  const auto old = co_await storage.open(name, platform::OpenMode::read);
  const Bytes size = co_await old->size();
  const ByteVector header = co_await read_v1_page(*old, 0);
  if (!as_text(header).starts_with(v1_magic) || size.value < size_min) co_return false;

  const std::string draft = name + ".new";
  co_await storage.remove(draft);
  const auto file = co_await storage.open(draft, platform::OpenMode::create);
  co_await file->resize(size);
  const auto index = co_await DigestIndex::open(compute, file, ByteVector());
  const std::uint64_t segments = std::min(size.value / v1_page_size / v1_segment_pages + 1, v1_segments_max);
  for (std::uint64_t segment = 0; segment < segments; ++segment) co_await copy_v1_segment(*old, segment, *index);
  co_await index->commit(load_le<std::uint64_t>(&header[v1_magic.size()]));
  co_await storage.rename(draft, name);
  co_return true;
}

}  // namespace dwcp::replication
