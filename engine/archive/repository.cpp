#include "engine/archive/repository.hpp"

namespace dwcp::archive {

Salt random_salt(platform::Platform& platform) {
  Salt salt{};
  platform.entropy(salt);
  return salt;
}

std::vector<Sequence> sequences_in(const std::vector<std::string>& names) {
  std::vector<Sequence> sequences;
  for (const std::string& name : names)
    if (const Sequence sequence = sequence_in(name); sequence != 0 && name == name_of(sequence))
      sequences.push_back(sequence);
  return sequences;
}

Repository::Repository(Client bucket, std::string guest)
    : client(std::move(bucket)),
      uuid(std::move(guest)),
      cipher(client.bucket().data_key.value().key, uuid),
      data_key_(client.bucket().data_key->key) {}

Error Repository::damaged(const std::string& name, const char* how) const {
  return {Errc::checksum_mismatch, "object " + client.url_of(name) + " is " + how};
}

Task<std::vector<Sequence>> Repository::list_points() const {
  const std::vector<std::string> names = co_await client.list(points_directory());
  co_return sequences_in(names);
}

Task<std::optional<Point>> Repository::read_point(Sequence sequence) const {
  const std::string name = point_name(sequence);
  std::optional<Point> point;
  const std::function<Task<void>()> read = [&]() -> Task<void> {
    point.reset();
    const std::optional<Slice> sealed = co_await client.find(name);
    if (!sealed) co_return;
    std::function<WorkList()> job = [&] {
      point = open_point(cipher, name, sealed->bytes());
      return WorkList{{WorkKind::zstd_decode, 0, Bytes(sealed->size())}};
    };
    co_await client.platform().compute().run("archive", std::move(job));
    if (!point || point->sequence() != sequence || point->manifest.uuid != uuid) throw damaged(name);
  };
  co_await client.reread(read);
  co_return point;
}

Task<Bytes> Repository::create_point(const Point& point) const {
  const std::string name = point_name(point.sequence());
  const ByteVector wrapped_key = client.bucket().data_key->wrapped;
  const Salt salt = new_salt();
  Slice sealed;
  std::function<WorkList()> job = [&] {
    sealed = Slice::adopt(seal_point(cipher, name, point, wrapped_key, salt));
    return WorkList{{WorkKind::zstd_encode, 3, Bytes(sealed.size())}};
  };
  co_await client.platform().compute().run("archive", std::move(job));
  const bool created = co_await client.create(name, sealed);
  if (!created) throw Error(ErrorKind::changed, "another writer has added a recovery point; the round restarts");
  co_return Bytes(sealed.size());
}

Task<Slice> Repository::read_pack(PackId pack, ByteRange range) const {
  const std::string name = pack_name(pack);
  const std::optional<Slice> bytes = co_await client.get(name, range);
  if (!bytes) throw damaged(name, "missing");
  if (bytes->size() != range.length) throw damaged(name, "truncated");
  co_return bytes.value();
}

ByteVector Repository::open_blob(const BlobRef& ref, ByteSpan sealed) const {
  std::optional<ByteVector> plain = cipher.open(sealed, serialize(ref.id), chunk_size);
  if (!plain) throw damaged(pack_name(ref.pack));
  return std::move(*plain);
}

Task<Segment> Repository::read_segment(BlobRef ref) const {
  if (ref.is_hole()) co_return Segment(segment_chunks);
  std::optional<Segment> segment;
  const std::function<Task<void>()> read = [&]() -> Task<void> {
    const ByteRange range{ref.offset, ref.length};
    const Slice sealed = co_await read_pack(ref.pack, range);
    segment = parse_segment(open_blob(ref, sealed.bytes()));
    if (!segment) throw damaged(pack_name(ref.pack));
  };
  co_await client.reread(read);
  co_return std::move(*segment);
}

}  // namespace dwcp::archive
