#include "engine/cache/segment.hpp"

#include <charconv>

#include "engine/base/checksum.hpp"

namespace dwcp::cache {
namespace {

constexpr std::uint8_t segment_version = 1;
constexpr const char* segment_suffix = ".segment";

}  // namespace

std::string segment_path(std::uint64_t number) {
  return std::string(segment_directory) + "/" + std::to_string(number) + segment_suffix;
}

std::uint64_t segment_number(const std::string& file_name) {
  std::int64_t number = 0;
  std::from_chars(file_name.data(), file_name.data() + file_name.size(), number);
  return number > 0 && file_name == std::to_string(number) + segment_suffix ? static_cast<std::uint64_t>(number) : 0;
}

ByteVector segment_header(const std::string& domain) {
  const ByteVector fields = FieldWriter().put(segment_version).put_text(domain).take();
  return FieldWriter().put_bytes(fields).put(hash64(fields)).take();
}

std::optional<SegmentHead> parse_segment(ByteSpan head, std::uint64_t file_size) {
  if (head.size() < blocks_offset || file_size < blocks_offset || file_size > segment_size) return std::nullopt;
  SegmentHead segment{std::string(FieldReader(head.first(names_offset).subspan(sizeof segment_version)).get_text())};
  if (!as_text(head).starts_with(as_text(segment_header(segment.domain)))) return std::nullopt;
  FieldReader names(head.subspan(names_offset));
  segment.names.resize((file_size - blocks_offset) / block_size);
  for (BlockName& name : segment.names) name = names.get<BlockName>();
  return segment;
}

}  // namespace dwcp::cache
