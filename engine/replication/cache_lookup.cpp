#include "engine/replication/cache_lookup.hpp"

#include "engine/cache/fingerprint.hpp"
#include "engine/replication/messages.hpp"

namespace dwcp::replication {
namespace {

static_assert(block_size == cache::block_size && batch_blocks <= cache::piece_blocks);

void append_extent(std::vector<Extent>& extents, Extent next) {
  if (extents.empty() || extents.back().end() != next.offset) extents.push_back({next.offset, 0});
  extents.back().length += next.length;
}

Task<Batch> encode_selected(platform::Compute& compute, const Lookup& lookup, ByteSpan piece,
                            const cache::BlockMask& mask) {
  std::vector<Extent> selected;
  std::size_t index = 0;
  for (const Extent& extent : lookup.extents)
    for (std::uint64_t at = extent.offset; at < extent.end(); at += block_size)
      if (mask[index++]) append_extent(selected, {at, block_size});
  return encode_batch(compute, lookup.disk, std::move(selected), Slice::adopt(cache::gather_blocks(piece, mask)));
}

ByteVector lookup_request(const Lookup& lookup) {
  FieldWriter out;
  write_field(out, lookup.disk.name);
  out.put(static_cast<std::uint16_t>(lookup.extents.size()));
  for (const Extent& extent : lookup.extents)
    out.put(extent.offset).put(static_cast<std::uint16_t>(extent.length / block_size));
  cache::put_query(out, lookup.query);
  return out.take();
}

}  // namespace

Slice blocks_of(const std::vector<DiskWrite>& writes) {
  ByteVector blocks;
  for (const DiskWrite& write : writes) {
    const std::size_t end = blocks.size() + round_up(write.extent.length, block_size);
    blocks.insert(blocks.end(), write.data.bytes().begin(), write.data.bytes().end());
    blocks.resize(end);
  }
  return Slice::adopt(std::move(blocks));
}

Task<std::optional<Batch>> skip_cached(platform::Compute& compute, DiskLayout disk, Batch batch, SendLookup send) {
  std::vector<DiskWrite> writes = co_await decode_batch(compute, batch, disk.size);
  Lookup lookup{std::move(disk)};
  for (const DiskWrite& write : writes)
    append_extent(lookup.extents, {write.extent.offset, round_up(write.extent.length, block_size)});
  const Slice piece = blocks_of(std::exchange(writes, {}));
  const cache::Fingerprint fingerprint = co_await cache::fingerprint_of(compute, piece);
  lookup.query = fingerprint.query();
  if (lookup.query.nonzero().none()) co_return batch;

  const Slice reply = co_await send(lookup_request(lookup));
  FieldReader in(reply.bytes());
  const cache::BlockMask missing = fingerprint.missing(cache::get_reply(in));
  if (missing.none()) co_return std::nullopt;
  // A receiver that has found nothing has not written the zeros either.
  if (missing != lookup.query.nonzero()) batch = co_await encode_selected(compute, lookup, piece.bytes(), missing);
  co_return batch;
}

Lookup parse_lookup(ByteSpan request, const Manifest& manifest) {
  FieldReader in(request);
  std::string name;
  read_field(in, name);
  Lookup lookup{manifest.disks[disk_index(manifest, name)]};
  const std::uint64_t disk_end = round_up(lookup.disk.size.value, block_size);
  std::uint64_t end = 0, total = 0;
  bool valid = !lookup.disk.encrypted;
  for (auto count = in.get<std::uint16_t>(); count > 0 && valid; --count) {
    const Extent extent{in.get<std::uint64_t>(), in.get<std::uint16_t>() * block_size};
    valid = extent.offset % block_size == 0 && end <= extent.offset && extent.offset < extent.end() &&
            extent.end() <= disk_end;
    end = extent.end();
    total += extent.length;
    lookup.extents.push_back(extent);
  }
  lookup.query = cache::get_query(in);
  if (!valid || !in.at_end() || total != lookup.query.names.size() * block_size)
    throw Error(Errc::protocol_error, "a cache lookup does not fit disk '" + name + "'");
  return lookup;
}

Task<Batch> batch_of_found(platform::Compute& compute, const Lookup& lookup, const cache::Found& found) {
  return encode_selected(compute, lookup, *found.piece, found.reply.found | ~lookup.query.nonzero());
}

}  // namespace dwcp::replication
