// The stored format. A segment is a file of at most 4 MiB with blocks of one trust domain:
//
//   0       version u8, domain (u16 length, text), hash64 of both
//   4 KiB   the blocks' names, u64 each
//   12 KiB  the blocks
//
// Nothing is synced. After a crash a name may not match its block, which the next read detects. Pure.
#pragma once

#include <optional>
#include <string>

#include "engine/cache/messages.hpp"

namespace dwcp::cache {

constexpr const char* segment_directory = "cache";
constexpr std::size_t segment_size = std::size_t{4} << 20, names_offset = block_size, blocks_offset = 3 * block_size;
constexpr std::size_t segment_blocks = (segment_size - blocks_offset) / block_size;

// Segments are numbered from 1, in the order of their creation.
std::string segment_path(std::uint64_t number);
// 0 if that is not the name of a segment.
std::uint64_t segment_number(const std::string& file_name);

struct SegmentHead {
  std::string domain;
  std::vector<BlockName> names = {};
};
ByteVector segment_header(const std::string& domain);
// `head` is the file's start, up to blocks_offset. None if it is damaged or has another version.
std::optional<SegmentHead> parse_segment(ByteSpan head, std::uint64_t file_size);

}  // namespace dwcp::cache
