#include "scenarios/runner/archive_audit.hpp"

#include "engine/archive/url.hpp"
#include "scenarios/format/replicated_vms.hpp"
#include "scenarios/hosts/memory_system.hpp"

namespace dwcp::scenarios {
namespace {

template <class T>
T intact(std::optional<T> value) {
  if (!value) throw Error(Errc::checksum_mismatch, "an object is damaged");
  return std::move(*value);
}

// Each point starts with the wrapped data key.
archive::Cipher cipher_of(const BucketObjects& objects, const std::string& uuid) {
  const archive::Key key = archive::parse_key(MemorySystem::archive_key).value();
  for (auto at = objects.lower_bound(uuid + "/points/"); at != objects.end(); ++at)
    if (const auto data_key = archive::unwrap_key(key, archive::wrapped_key_in(at->second.bytes())))
      return {*data_key, uuid};
  return {key, uuid};
}

std::string uuid_in(const std::string& name) { return name.substr(0, name.find('/')); }
std::string points_of(const std::string& uuid) { return uuid + "/points/"; }

Duration shortest_keep(const Scenario& scenario, const std::string& vm) {
  Duration keep = std::chrono::days(7);  // the default
  for (const ReplicationKeys* keys : replication_settings(scenario, vm))
    if (archive::is_url(keys->to)) keep = std::min(keep, keys->keep.value_or(keep));
  return keep;
}

}  // namespace

// Notes each object that it is asked for. Throws Error with the first defect.
class ArchiveAudit::Reader {
 public:
  Reader(const BucketObjects& objects, const std::string& uuid, std::set<std::string>& needs)
      : objects_(objects), uuid_(uuid), cipher_(cipher_of(objects, uuid)), needs_(needs) {}

  archive::Point point(const std::string& name) { return intact(archive::open_point(cipher_, name, object(name))); }
  ByteSpan sealed(const archive::BlobRef& ref) {
    const ByteSpan pack = object(uuid_ + "/packs/" + archive::name_of(ref.pack));
    if (std::size_t{ref.offset} + ref.length > pack.size()) throw Error(Errc::not_found, "a pack is too short");
    return pack.subspan(ref.offset, ref.length);
  }
  ByteVector blob(const archive::BlobRef& ref) {
    return intact(cipher_.open(sealed(ref), archive::serialize(ref.id), archive::chunk_size));
  }

 private:
  ByteSpan object(const std::string& name) {
    needs_.insert(name);
    if (!objects_.contains(name)) throw Error(Errc::not_found, name + " is missing");
    return objects_.at(name).bytes();
  }

  const BucketObjects& objects_;
  const std::string uuid_;
  const archive::Cipher cipher_;
  std::set<std::string>& needs_;
};

void ArchiveAudit::on_put(Duration now, const std::string& name, const std::string& host) {
  const std::string uuid = uuid_in(name);
  damaged_.erase(name);
  if (!name.starts_with(points_of(uuid))) return;
  points_.erase(name);
  expired_.erase(name);
  if (name != newest_point(uuid)) return;  // a late request; nobody lists this point
  const std::string& vm = ids_.vm.at(uuid);
  const bool by_owner = tracker_.archived(vm, host, now);
  audit(now, uuid);
  // The guest's new host may never see what its predecessor commits.
  if (!by_owner)
    tracker_.points_kept().excuse_point(vm, url_, archive::sequence_in(name.substr(points_of(uuid).size())));
}

void ArchiveAudit::on_delete(Duration now, const std::string& name) {
  const std::string uuid = uuid_in(name);
  if (!ids_.vm.contains(uuid)) return;
  if (name.starts_with(points_of(uuid)) && !damaged_.contains(name) && newest_point(uuid).empty())
    tracker_.points_kept().on_last_point_deleted(now, ids_.vm.at(uuid), url_);
  audit(now, uuid);
}

// Empty if none is readable.
std::string ArchiveAudit::newest_point(const std::string& uuid) const {
  const std::string directory = points_of(uuid);
  for (auto at = std::make_reverse_iterator(objects_.lower_bound(directory + "~"));
       at != objects_.rend() && at->first.starts_with(directory); ++at)
    if (!damaged_.contains(at->first)) return at->first;
  return {};
}

// A point is listed if the newest point's catalog names it, and its object exists.
void ArchiveAudit::audit(Duration now, const std::string& uuid) {
  const std::string newest = newest_point(uuid), vm = ids_.vm.at(uuid);
  if (newest.empty()) return;
  const auto is_damaged = [this](const std::string& name) { return damaged_.contains(name); };
  const auto sequence_of = [&](const std::string& name) {
    return archive::sequence_in(name.substr(points_of(uuid).size()));
  };
  std::set<std::int64_t> listed;
  for (const archive::Sequence sequence : inspect(now, uuid, newest).catalog) {
    const std::string name = points_of(uuid) + archive::name_of(sequence);
    if (!objects_.contains(name) || expired_.contains(name)) continue;
    listed.insert(sequence);
    const std::set<std::string>& needs = inspect(now, uuid, name).needs;
    if (std::ranges::any_of(needs, is_damaged)) continue;
    for (const std::string& object : needs)
      if (!objects_.contains(object)) tracker_.checker().on_broken_point(now, object + " is missing");
  }
  for (const auto& [name, facts] : points_) {
    if (uuid_in(name) != uuid) continue;
    if (std::ranges::any_of(facts.needs, is_damaged)) tracker_.points_kept().excuse_point(vm, url_, sequence_of(name));
    // If the newest point is damaged later, an older catalog may name this one again.
    if (!listed.contains(sequence_of(name))) expired_.insert(name);
  }
  std::erase_if(points_, [this](const auto& point) { return expired_.contains(point.first); });
  tracker_.points_kept().on_listing(now, vm, url_, listed, shortest_keep(scenario_, vm));
}

const ArchiveAudit::PointFacts& ArchiveAudit::inspect(Duration now, const std::string& uuid, const std::string& name) {
  const auto [entry, is_new] = points_.try_emplace(name);
  PointFacts& facts = entry->second;
  if (!is_new) return facts;
  try {
    Reader reader(objects_, uuid, facts.needs);
    const archive::Point point = reader.point(name);
    for (const archive::PointEntry& listed : point.catalog) facts.catalog.push_back(listed.sequence);
    std::uint64_t digest = 0;
    for (std::size_t disk = 0; disk < point.segments.size(); ++disk) digest ^= restore_disk(reader, point, disk);
    tracker_.checker().on_recovery(now, {ids_.vm.at(uuid), url_ + "/" + name, digest});
  } catch (const Error& error) {
    if (std::ranges::none_of(facts.needs, [this](const std::string& object) { return damaged_.contains(object); }))
      tracker_.checker().on_broken_point(now, name + ": " + error.detail());
  }
  return facts;
}

// Returns the disk's digest.
std::uint64_t ArchiveAudit::restore_disk(Reader& reader, const archive::Point& point, std::size_t index) {
  const std::string& uuid = point.manifest.uuid;
  const replication::DiskLayout& layout = point.manifest.disks.at(index);
  const std::pair key(uuid, layout.name);
  if (const auto known = disks_.find(key); known != disks_.end() && known->second.image.size() != layout.size)
    disks_.erase(known);
  if (!disks_.contains(key))
    for (const model::DiskConfig& config : modelled_disks(scenario_.vms.at(ids_.vm.at(uuid))))
      if (config.name == layout.name)
        disks_.emplace(key, DiskCopy{{uuid, config, model::DiskImage(config.blocks()), layout.size}, {}});
  DiskCopy& copy = disks_.at(key);
  std::uint64_t offset = 0;
  for (const archive::BlobRef& segment : point.segments[index]) {
    const archive::Segment chunks = segment.is_hole() ? archive::Segment(archive::segment_chunks)
                                                      : intact(archive::parse_segment(reader.blob(segment)));
    for (auto chunk = chunks.begin(); chunk != chunks.end() && offset < layout.size.value;
         ++chunk, offset += archive::chunk_size) {
      if (!chunk->is_hole()) reader.sealed(*chunk);
      if (archive::serialize(copy.chunks[offset]) == archive::serialize(*chunk)) continue;
      const std::uint64_t length = std::min(archive::chunk_size, layout.size.value - offset);
      ByteVector plain = chunk->is_hole() ? ByteVector() : reader.blob(*chunk);
      if (!plain.empty()) plain.resize(length);
      copy.image.write(offset, length, plain);
      copy.chunks[offset] = *chunk;
    }
  }
  copy.image.flush();
  return model::digest_of(layout.name, copy.image.blocks().holds());
}

}  // namespace dwcp::scenarios
