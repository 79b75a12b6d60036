#include "engine/lookup/layer_digests.hpp"

#include "engine/base/hex.hpp"

namespace dwcp::lookup {
namespace {

constexpr std::string_view digests_magic = "DWCPLAY1";
constexpr std::size_t segment_header_size = 24, digest_word = sizeof(std::uint64_t);

Error damaged_digests() {
  return {Errc::checksum_mismatch, "the digests of an image are damaged, and will be rebuilt"};
}
ByteSpan column_bytes(const std::vector<std::uint64_t>& column) { return std::as_bytes(std::span(column)); }

ByteVector header_of(const DigestSummary& summary) {
  FieldWriter out;
  out.put_bytes(as_bytes(digests_magic)).put(summary.revision);
  out.put(static_cast<std::uint64_t>(summary.written.time_since_epoch().count()));
  const ByteVector fields =
      out.put(summary.position).put(summary.scanned.value).put(summary.blocks).put(summary.end).take();
  return FieldWriter().put_bytes(fields).put(hash64(fields)).take();
}

}  // namespace

std::string digest_file_name(const std::string& layer_identity) {
  const Hash128 hash = hash128(as_bytes(layer_identity));
  return digest_directory + "/" + to_hex(FieldWriter().put(hash.low).put(hash.high).take());
}

void DigestSegment::add(std::uint64_t offset, ByteSpan blocks) {
  for (std::size_t at = 0; at + block_size <= blocks.size(); at += block_size) {
    const ByteSpan contents = blocks.subspan(at, block_size);
    if (is_uniform(contents)) continue;
    const Edges both = edges_of(contents, 0);
    keys.push_back(key_of(hash128(contents)) << block_bits | (offset + at) / block_size % blocks_max);
    edges.push_back(both.head >> edge_bits_dropped << 32 | both.tail >> edge_bits_dropped);
  }
}

Task<DigestSummary> DigestFile::read_summary() const {
  ByteVector header(DigestSummary::header_size);
  co_await file_->read_at(0, header);
  const Bytes size = co_await file_->size();
  FieldReader in(ByteSpan(header).subspan(digests_magic.size()));
  DigestSummary summary;
  summary.revision = in.get<std::uint64_t>();
  summary.written = platform::WallTime(std::chrono::seconds(in.get<std::uint64_t>()));
  summary.position = in.get<std::uint64_t>();
  summary.scanned = Bytes(in.get<std::uint64_t>());
  summary.blocks = in.get<std::uint64_t>();
  summary.end = in.get<std::uint64_t>();
  if (header != header_of(summary) || summary.end > size.value) throw damaged_digests();
  co_return summary;
}

Task<void> DigestFile::read_column(std::uint64_t offset, std::uint64_t seed, std::uint64_t hash,
                                   std::vector<std::uint64_t>& into) const {
  const MutableByteSpan bytes = std::as_writable_bytes(std::span(into));
  const std::size_t count = co_await file_->read_at(offset, bytes);
  if (count != bytes.size() || hash64(bytes, seed) != hash) throw damaged_digests();
}

Task<std::uint64_t> DigestFile::read(std::uint64_t offset, bool with_edges, DigestSegment& into) const {
  ByteVector header(segment_header_size);
  co_await file_->read_at(offset, header);
  FieldReader in(header);
  into.number = in.get<std::uint32_t>();
  const std::size_t count = in.get<std::uint32_t>();
  const auto keys_hash = in.get<std::uint64_t>(), edges_hash = in.get<std::uint64_t>();
  if (count == 0 || count > DigestSegment::blocks_max) throw damaged_digests();
  into.keys.resize(count);
  into.edges.resize(with_edges ? count : 0);
  offset += segment_header_size;
  co_await read_column(offset, into.number, keys_hash, into.keys);
  if (with_edges) co_await read_column(offset + count * digest_word, into.number, edges_hash, into.edges);
  co_return offset + 2 * count* digest_word;
}

Task<void> DigestFile::append(const DigestSegment& segment, DigestSummary& summary) const {
  if (!segment.keys.empty()) {
    const ByteSpan keys = column_bytes(segment.keys), edges = column_bytes(segment.edges);
    FieldWriter out;
    out.put(segment.number).put(static_cast<std::uint32_t>(segment.keys.size()));
    out.put(hash64(keys, segment.number)).put(hash64(edges, segment.number));
    const ByteVector bytes = out.put_bytes(keys).put_bytes(edges).take();
    co_await file_->write_at(summary.end, bytes);
    co_await file_->sync();  // a scan continues after a power loss
    summary.end += bytes.size();
    summary.blocks += segment.keys.size();
  }
  const ByteVector header = header_of(summary);
  co_await file_->write_at(0, header);
}

}  // namespace dwcp::lookup
