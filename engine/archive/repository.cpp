#include "engine/archive/repository.hpp"

#include "engine/archive/parallel.hpp"
#include "engine/base/percent.hpp"

namespace dwcp::archive {
namespace {

constexpr const char* guests_directory = "guests/";
constexpr unsigned head_attempts = 5;
constexpr std::size_t summaries_at_once = 4;

// None if a writer has pruned one of the points since they were listed.
Task<std::optional<Head>> newest_intact(const Repository& repository, std::vector<Sequence> stored) {
  Head head;
  if (!stored.empty()) head.newest = stored.back();
  for (auto sequence = stored.rbegin(); sequence != stored.rend() && head.point.sequence() == 0; ++sequence) {
    try {
      std::optional<Point> point = co_await repository.read_point(*sequence);
      if (!point) co_return std::nullopt;
      head.point = std::move(*point);
    } catch (const Error& error) {
      if (error.code() != Errc::checksum_mismatch) throw;
      if (head.damage.empty()) head.damage = error.detail();
    }
  }
  // An older point's catalog names points that have been pruned since.
  if (!head.damage.empty())
    std::erase_if(head.point.catalog,
                  [&](const PointEntry& entry) { return !std::ranges::binary_search(stored, entry.sequence); });
  co_return head;
}

// The heartbeat is small, and spares reading the points of other guests.
Task<void> summarize(const Client& client, Summary& summary, const std::string& wanted) {
  const Repository repository(client, summary.uuid);
  try {
    const std::optional<Heartbeat> beat = co_await repository.read_heartbeat();
    if (beat) summary.vm = beat->vm;
    if (beat && !wanted.empty() && wanted != summary.uuid && wanted != beat->vm.text) co_return;
  } catch (const Error& error) {
    if (error.code() != Errc::checksum_mismatch) throw;  // the points have the name too
  }
  Head head = co_await repository.read_head();
  if (summary.vm.text.empty()) summary.vm = head.point.manifest.vm;
  summary.disks_size = disks_size(head.point.manifest);
  summary.stored_size = head.point.stored_size();
  summary.points = std::move(head.point.catalog);
  summary.problem = head.damage;
}

}  // namespace

Error Repository::damaged(const std::string& name, const char* how) const {
  return {Errc::checksum_mismatch, "object " + client.bucket().url.text + "/" + name + " is " + how};
}

Salt Repository::new_salt() const {
  Salt salt{};
  client.platform().entropy(salt);
  return salt;
}

Task<std::vector<Sequence>> Repository::list_points() const {
  const std::vector<std::string> names = co_await client.list(points_directory());
  std::vector<Sequence> sequences;
  for (const std::string& name : names)
    if (const Sequence sequence = sequence_in(name); sequence != 0 && name == name_of(sequence))
      sequences.push_back(sequence);
  co_return sequences;
}

Task<Head> Repository::read_head() const {
  for (unsigned attempt = 0; attempt < head_attempts; ++attempt) {
    std::vector<Sequence> stored = co_await list_points();
    std::optional<Head> head = co_await newest_intact(*this, std::move(stored));
    if (head) co_return std::move(*head);
  }
  throw Error(Errc::unreachable, "the points of guest " + uuid + " expire faster than they can be read; raise --keep");
}

Task<std::optional<Point>> Repository::read_point(Sequence sequence) const {
  const std::string name = points_directory() + name_of(sequence);
  const std::optional<Slice> sealed = co_await client.get(name);
  std::optional<Point> point;
  if (!sealed) co_return point;
  std::function<WorkList()> job = [&] {
    if (const auto plain = cipher.open(sealed->bytes(), as_bytes(name), object_size_max)) point = parse_point(*plain);
    return WorkList{{WorkKind::zstd_decode, 0, Bytes(sealed->size())}};
  };
  co_await client.platform().compute().run("archive", std::move(job));
  if (!point || point->sequence() != sequence || point->manifest.uuid != uuid) throw damaged(name);
  co_return point;
}

Task<Bytes> Repository::create_point(const Point& point) const {
  const std::string name = points_directory() + name_of(point.sequence());
  Slice sealed;
  std::function<WorkList()> job = [&, salt = new_salt()] {
    const ByteVector plain = serialize(point);
    if (plain.size() > object_size_max)
      throw Error(Errc::out_of_budget,
                  "the archive holds too much data: " + to_string(point.stored_size()) + "; lower --keep");
    sealed = Slice::adopt(cipher.seal(plain, as_bytes(name), salt));
    return WorkList{{WorkKind::zstd_encode, 3, Bytes(plain.size())}};
  };
  co_await client.platform().compute().run("archive", std::move(job));
  const bool created = co_await client.create(name, sealed);
  if (!created) throw Error(Errc::ownership_conflict, "another writer has added a recovery point; the round restarts");
  co_return Bytes(sealed.size());
}

Task<Slice> Repository::read_pack(PackId pack, ByteRange range) const {
  const std::string name = packs_directory() + name_of(pack);
  const std::optional<Slice> bytes = co_await client.get(name, range);
  if (!bytes) throw damaged(name, "missing");
  if (bytes->size() != range.length) throw damaged(name, "truncated");
  co_return bytes.value();
}

ByteVector Repository::open_blob(const BlobRef& ref, ByteSpan sealed) const {
  std::optional<ByteVector> plain = cipher.open(sealed, serialize(ref.id), chunk_size);
  if (!plain) throw damaged(packs_directory() + name_of(ref.pack));
  return std::move(*plain);
}

Task<Segment> Repository::read_segment(BlobRef ref) const {
  if (ref.is_hole()) co_return Segment(segment_chunks);
  const ByteRange range{ref.offset, ref.length};
  const Slice sealed = co_await read_pack(ref.pack, range);
  std::optional<Segment> segment = parse_segment(open_blob(ref, sealed.bytes()));
  if (!segment) throw damaged(packs_directory() + name_of(ref.pack));
  co_return std::move(*segment);
}

Task<std::optional<Heartbeat>> Repository::read_heartbeat() const {
  const std::string name = guests_directory + uuid;
  const std::optional<Slice> sealed = co_await client.get(name);
  if (!sealed) co_return std::nullopt;
  const auto plain = cipher.open(sealed->bytes(), as_bytes(name), chunk_size);
  const auto beat = replication::deserialize<Heartbeat>(plain.value_or(ByteVector()));
  if (!beat) throw damaged(name);
  co_return beat.value();
}

Task<void> Repository::write_heartbeat(Heartbeat beat) const {
  const std::string name = guests_directory + uuid;
  const Slice sealed = Slice::adopt(cipher.seal(serialize(beat), as_bytes(name), new_salt()));
  co_await client.put(name, sealed);
}

Task<std::vector<Summary>> list_guests(Client client, std::string guest) {
  co_await client.check_format();
  const std::vector<std::string> uuids = co_await client.list(guests_directory);
  const bool by_uuid = std::ranges::binary_search(uuids, guest);
  std::vector<Summary> found;
  for (const std::string& uuid : uuids)
    if (by_uuid ? uuid == guest : std::ranges::all_of(uuid, is_unreserved)) found.push_back({uuid});
  const IndexedTask read = [&](std::size_t index) { return summarize(client, found[index], guest); };
  co_await for_each_index(client.platform(), found.size(), summaries_at_once, read);
  if (!guest.empty() && !by_uuid) std::erase_if(found, [&](const Summary& one) { return one.vm.text != guest; });
  if (const std::string& url = client.bucket().url.text; !guest.empty() && found.empty())
    throw Error(Errc::not_found,
                url + " has no guest '" + guest + "'; 'dwcp restore " + url + " --list' shows its guests");
  std::ranges::stable_sort(found, {}, [](const Summary& one) { return one.vm.text; });
  co_return found;
}

Task<Summary> find_guest(Client client, std::string guest) {
  std::vector<Summary> found = co_await list_guests(client, guest);
  if (found.size() == 1) co_return std::move(found.front());
  const std::string& url = client.bucket().url.text;
  throw Error(Errc::bad_value, url + " has " + std::to_string(found.size()) + " guests" +
                                   (guest.empty() ? "; name one" : " named '" + guest + "'; use a UUID") +
                                   " from 'dwcp restore " + url + " --list'");
}

PointEntry choose_point(const Summary& summary, std::optional<WallTime> time) {
  if (!time && !summary.problem.empty())
    throw Error(Errc::checksum_mismatch, summary.problem + "; choose an earlier recovery point with --point");
  for (auto entry = summary.points.rbegin(); entry != summary.points.rend(); ++entry)
    if (!time || entry->time <= *time) return *entry;
  throw Error(Errc::not_found, "guest '" + summary.vm.text + "' has no recovery point" +
                                   (summary.points.empty() ? ", because its first upload is not complete"
                                                           : " that old; --list shows its points"));
}

}  // namespace dwcp::archive
