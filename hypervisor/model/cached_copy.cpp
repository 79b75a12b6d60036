#include "hypervisor/model/cached_copy.hpp"

#include "engine/cache/fingerprint.hpp"
#include "engine/migration/pipes/sparse_pipe.hpp"

namespace dwcp::model {
namespace {

constexpr std::size_t lookups_in_flight = 32;  // as in hypervisor/libvirt/difference

struct OpenLookup {
  Slice piece;
  cache::Fingerprint fingerprint = {};
};

Task<void> fill_lookup(migration::Pipe& pipe, const OpenLookup& lookup) {
  const auto answer = co_await hear(pipe, sizeof(cache::Reply));
  if (!answer || answer->saying != Saying::lookup)
    throw Error(Errc::hypervisor_failed, "the destination aborted the disk copy");
  FieldReader in(answer->body);
  const cache::BlockMask missing = lookup.fingerprint.missing(cache::get_reply(in));
  FieldWriter out;
  cache::put_mask(out, missing);
  const ByteVector body = out.put_bytes(cache::gather_blocks(lookup.piece.bytes(), missing)).take();
  co_await say(pipe, Saying::fill, body);
}

}  // namespace

Task<void> copy_through_cache(platform::Platform& platform, migration::Pipe& pipe, std::size_t disk,
                              const ReplicaImage& contents, std::function<bool(Bytes)> advance) {
  if (auto* sparse = dynamic_cast<migration::SparsePipe*>(&pipe)) sparse->compress_at_any_rate();
  const Writes& blocks = contents.blocks().holds();
  const auto last = std::find_if(blocks.rbegin(), blocks.rend(), [](std::uint32_t number) { return number != 0; });
  const std::uint64_t end = contents.block_size().value * static_cast<std::uint64_t>(blocks.rend() - last);
  std::deque<OpenLookup> open;
  for (std::uint64_t offset = 0; offset < end || !open.empty(); open.pop_front()) {
    for (; offset < end && open.size() < lookups_in_flight; offset += cache::piece_size) {
      ByteVector piece(std::min(cache::piece_size, end - offset));
      contents.read(offset, piece);
      open.push_back({Slice::adopt(std::move(piece))});
      OpenLookup& lookup = open.back();
      lookup.fingerprint = co_await cache::fingerprint_of(platform.compute(), lookup.piece);
      FieldWriter out;
      cache::put_query(out.put(static_cast<std::uint8_t>(disk)).put(offset), lookup.fingerprint.query());
      const ByteVector body = out.take();
      co_await say(pipe, Saying::lookup, body);
    }
    co_await fill_lookup(pipe, open.front());
    if (!advance(page_size * open.front().fingerprint.query().nonzero().count())) co_return;
  }
}

CachedCopyReceiver::CachedCopyReceiver(std::shared_ptr<cache::Partition> partition, const std::string& uuid,
                                       const std::vector<DiskConfig>& disks,
                                       std::vector<std::shared_ptr<DiskImage>> images)
    : partition_(std::move(partition)), images_(std::move(images)) {
  for (const DiskConfig& disk : disks)
    received_.emplace_back(uuid, disk, DiskImage(disk.blocks()), disk.block() * disk.blocks());
}

Task<void> CachedCopyReceiver::look_up(FieldReader& fields, migration::Pipe& pipe) {
  Pending next{fields.get<std::uint8_t>(), fields.get<std::uint64_t>()};
  if (next.disk >= images_.size() || pending_.size() >= lookups_in_flight)
    throw Error(Errc::protocol_error, "received an unexpected cache lookup");
  const cache::Query query = cache::get_query(fields);
  const cache::Found found = co_await partition_->find(query);
  next.piece = found.piece;
  pending_.push_back(std::move(next));
  FieldWriter out;
  cache::put_reply(out, found.reply);
  const ByteVector body = out.take();
  co_await say(pipe, Saying::lookup, body);
}

Task<void> CachedCopyReceiver::fill(FieldReader& fields) {
  if (pending_.empty()) throw Error(Errc::protocol_error, "received blocks without a cache lookup");
  const auto [disk, offset, piece] = pending_.front();
  pending_.pop_front();
  const cache::BlockMask missing = cache::get_mask(fields);
  cache::scatter_blocks(*piece, missing, fields.rest());
  ReplicaImage& image = received_[disk];
  image.write(offset, piece->size(), *piece);
  image.flush();
  const std::uint64_t size = image.block_size().value;
  for (std::uint64_t block = offset / size; block * size < offset + piece->size(); ++block)
    images_[disk]->write(block, image.blocks().holds()[block]);
  return partition_->add(Slice::copy_of(fields.rest()));
}

}  // namespace dwcp::model
