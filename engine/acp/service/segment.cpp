#include "engine/acp/service/segment.hpp"

#include <algorithm>

#include "engine/base/checksum.hpp"
#include "engine/platform/durable_write.hpp"
#include "engine/platform/state_file.hpp"

namespace dwcp::acp {
namespace {

constexpr std::size_t file_header_size = 16;
constexpr std::string_view magic = "dwcpacl1";

struct Block {
  std::uint64_t number = 0;
  ByteSpan payload;
};

// None: there is no whole block at this place.
std::optional<Block> block_at(ByteSpan rest, std::uint32_t salt) {
  if (rest.size() < Segment::header_size) return std::nullopt;
  const auto length = load_le<std::uint32_t>(rest.data());
  if (length == 0 || length > rest.size() - Segment::header_size) return std::nullopt;
  if (crc32c(rest.subspan(8, 8 + length), salt) != load_le<std::uint32_t>(rest.data() + 4)) return std::nullopt;
  return Block{load_le<std::uint64_t>(rest.data() + 8), rest.subspan(Segment::header_size, length)};
}

// The number is looked at first, so that foreign bytes cost no checksums.
bool later_block_follows(ByteSpan rest, std::uint32_t salt, std::uint64_t expected) {
  for (std::size_t at = 1; at + Segment::header_size < rest.size(); ++at) {
    const auto number = load_le<std::uint64_t>(rest.data() + at + 8);
    if (number > expected && number - expected < 1u << 20 && block_at(rest.subspan(at), salt)) return true;
  }
  return false;
}

// Up to its last byte that is not zero.
std::size_t used(ByteSpan tail) {
  const auto last = std::find_if(tail.rbegin(), tail.rend(), [](std::byte b) { return b != std::byte{0}; });
  return static_cast<std::size_t>(tail.rend() - last);
}

Error damage(const std::string& name, std::uint64_t at) {
  return {Errc::storage_failed, "'" + name + "' is damaged at byte " + std::to_string(at) + ", before its last block"};
}

}  // namespace

Task<Segment> Segment::create(platform::Platform& platform, std::string name) {
  Segment segment;
  std::array<std::byte, 8> salt;
  platform.entropy(salt);
  ByteVector begin(file_header_size + room_ahead.value);
  std::ranges::copy(as_bytes(magic), begin.begin());
  std::ranges::copy(salt, begin.begin() + magic.size());
  segment.file_ = co_await platform::replace_file(platform.storage(), name, begin);
  segment.name_ = std::move(name);
  segment.salt_ = load_le<std::uint32_t>(salt.data());
  segment.end_ = file_header_size;
  segment.size_ = begin.size();
  co_return segment;
}

Task<Segment::Opened> Segment::open(platform::Storage& storage, std::string name, bool open_ended) {
  Opened opened;
  Segment& segment = opened.segment;
  segment.file_ = co_await storage.open(name, platform::OpenMode::write);
  const Bytes size = co_await segment.file_->size();
  ByteVector content(size.value);
  content.resize(co_await segment.file_->read_at(0, content));
  const Slice file = Slice::adopt(std::move(content));
  if (file.size() < file_header_size || as_text(file.bytes().first(magic.size())) != magic) throw damage(name, 0);
  segment.salt_ = load_le<std::uint32_t>(file.bytes().data() + magic.size());
  segment.size_ = file.size();
  segment.end_ = file_header_size;
  for (;;) {
    const auto block = block_at(file.bytes().subspan(segment.end_), segment.salt_);
    if (!block || block->number != segment.blocks_ + 1) break;
    opened.blocks.push_back(file.sub(segment.end_ + header_size, block->payload.size()));
    ++segment.blocks_;
    segment.end_ += header_size + block->payload.size();
  }
  const ByteSpan rest = file.bytes().subspan(segment.end_);
  const std::size_t torn = used(rest);
  if (torn > 0) {
    if (!open_ended || later_block_follows(rest, segment.salt_, segment.blocks_ + 1)) throw damage(name, segment.end_);
    co_await segment.file_->write_at(segment.end_, ByteVector(torn));
  }
  // What a process wrote before it died may still be in the machine's memory alone.
  if (open_ended) co_await segment.file_->sync();
  segment.name_ = std::move(name);
  co_return opened;
}

Task<void> Segment::append(ByteVector block) {
  store_le(block.data(), static_cast<std::uint32_t>(block.size() - header_size));
  store_le(block.data() + 8, blocks_ + 1);
  store_le(block.data() + 4, crc32c(ByteSpan(block).subspan(8), salt_));
  if (const std::uint64_t wanted = end_ + block.size(); wanted > size_) {
    const std::uint64_t grown = wanted + room_ahead.value;
    co_await file_->write_at(size_, ByteVector(grown - size_));
    size_ = grown;
  }
  co_await platform::write_durably(*file_, end_, block);
  end_ += block.size();
  ++blocks_;
}

}  // namespace dwcp::acp
