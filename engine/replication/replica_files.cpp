#include "engine/replication/replica_files.hpp"

#include <algorithm>

#include "engine/platform/deadline.hpp"
#include "engine/platform/state_file.hpp"
#include "engine/replication/digest_upgrade.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::replication {
namespace {

constexpr std::uint8_t replica_format = 1;
constexpr const char *index_suffix = ".index", *marker_suffix = ".indexed", *mirror_suffix = ".mirror";
constexpr const char* index_mirror = "index.mirror";

std::string manifest_name(std::uint64_t hash) { return hex_id(hash) + ".manifest"; }
std::string log_name(std::uint64_t number) { return hex_id(number) + ".log"; }
std::string digests_name(std::uint64_t number) { return hex_id(number) + ".blockindex"; }

MirroredFile index_file(platform::Platform& platform, platform::Storage& storage, const std::string& directory) {
  return {platform, storage, directory + index_suffix, directory + "/" + index_mirror, replica_format};
}

// Lets simulated faults hit the gaps between durable steps.
Task<void> maybe_delay(platform::Platform& platform) {
  if (platform.maybe("replication.delay")) co_await platform::sleep_for(platform, std::chrono::milliseconds(300));
}

}  // namespace

Task<std::vector<ReplicaIndex>> load_indexes(platform::Platform& platform, platform::Storage& storage) {
  std::vector<ReplicaIndex> indexes;
  const std::vector<std::string> names = co_await storage.list("replication");
  std::set<std::string> directories;
  for (const std::string& name : names)
    if (name.ends_with(index_suffix) || name.ends_with(marker_suffix))
      directories.insert("replication/" + name.substr(0, name.rfind('.')));
  for (const std::string& directory : directories) {
    try {
      const MirroredFile file = index_file(platform, storage, directory);
      const auto bytes = co_await file.read();
      if (bytes) indexes.push_back(decode_index(*bytes).value());
    } catch (const Error& error) {
      platform.record("replication.failed", {{"vm", ""}, {"reason", error.detail()}});
    }
  }
  co_return indexes;
}

ReplicaFiles::ReplicaFiles(platform::Platform& platform, Replicating& hypervisor, ReplicaIndex index)
    : platform_(platform),
      hypervisor_(hypervisor),
      index_(std::move(index)),
      directory_("replication/" + hex_id(hash64(as_bytes(index_.uuid)))),
      clock_origin_(platform.now() - index_.clock),
      index_file_(index_file(platform, hypervisor.spool_storage(), directory_)),
      in_doubt_(index_.current.has_value()) {}

MirroredFile ReplicaFiles::manifest_file(std::uint64_t hash) const {
  const std::string name = directory_ + "/" + manifest_name(hash);
  return {platform_, hypervisor_.spool_storage(), name, name + mirror_suffix, replica_format};
}

Task<void> ReplicaFiles::store_marker() {
  const std::string name = directory_ + marker_suffix;
  const bool exists = co_await hypervisor_.spool_storage().exists(name);
  if (!exists) co_await platform::replace_file(hypervisor_.spool_storage(), name, ByteSpan());
}

Task<void> ReplicaFiles::save(ReplicaIndex index) {
  co_await maybe_delay(platform_);
  index.clock = clock();
  index.drop_unused_images();
  co_await store_marker();
  in_doubt_ = true;
  co_await index_file_.write(encode_index(index));
  in_doubt_ = false;
  index_ = std::move(index);
  co_await maybe_delay(platform_);
}

// It writes only what differs, because a full disk must not prevent the sweep that frees it.
Task<void> ReplicaFiles::resolve_failed_save() {
  if (!in_doubt_) co_return;
  co_await index_file_.repair(encode_index(index_));
  in_doubt_ = false;
}

Task<Manifest> ReplicaFiles::manifest(std::uint64_t hash) {
  if (!cached_ || cached_->first != hash) {
    const MirroredFile file = manifest_file(hash);
    const auto bytes = co_await file.read();
    if (!bytes) throw Error(Errc::checksum_mismatch, "'" + file.name() + "' is missing from the spool directory");
    cached_.emplace(hash, deserialize<Manifest>(*bytes).value());
  }
  co_return cached_->second;
}

Task<void> ReplicaFiles::store_manifest(Manifest manifest) {
  const std::uint64_t hash = hash_of(manifest);
  if (index_.newest() && index_.newest()->manifest_hash == hash && stored_manifest_ == hash) co_return;
  const MirroredFile file = manifest_file(hash);
  co_await file.write(serialize(manifest));
  stored_manifest_ = hash;
}

Task<void> ReplicaFiles::repair_manifests() {
  std::set<std::uint64_t> hashes;
  for (const StoredPoint& point : index_.points()) hashes.insert(point.manifest_hash);
  for (const std::uint64_t hash : hashes) {
    const Manifest intact = co_await manifest(hash);
    const MirroredFile file = manifest_file(hash);
    co_await file.repair(serialize(intact));
  }
}

Task<std::shared_ptr<BatchLog>> ReplicaFiles::log(StoredPoint point, Manifest keyed_by,
                                                  std::set<std::string> left_sealed) {
  SpoolKeys keys = co_await spool_keys(hypervisor_, std::move(keyed_by));
  for (const std::string& disk : left_sealed) keys.erase(disk);
  auto file =
      co_await hypervisor_.spool_storage().open(directory_ + "/" + log_name(point.log), platform::OpenMode::create);
  co_return std::make_shared<BatchLog>(platform_, std::move(file), std::move(keys), point.log_size);
}

Task<std::shared_ptr<DigestIndex>> ReplicaFiles::digests(std::uint64_t number, Manifest manifest, std::size_t disk) {
  ByteVector key;
  if (manifest.disks[disk].encrypted) {
    const ByteVector secret = co_await hypervisor_.spool_key(manifest, disk);
    const auto derived = security::sha256_of(serialize(std::string("block digests"), secret, number));
    key.assign(derived.begin(), derived.end());
  }
  platform::Storage& storage = hypervisor_.spool_storage();
  const std::string name = directory_ + "/" + digests_name(number);
  auto file = co_await storage.open(name, platform::OpenMode::create);
  auto digests = co_await DigestIndex::open(platform_.compute(), std::move(file), key);
  const auto state = std::ranges::find(index_.images, number, &ImageState::digests);
  if (digests->generation() != 0 || digests->file_size() == 0 || state == index_.images.end()) co_return digests;
  const bool is_upgraded = co_await upgrade_digests(platform_.compute(), storage, name, state->digests_size);
  if (!is_upgraded) co_return digests;
  file = co_await storage.open(name, platform::OpenMode::write);
  co_return co_await DigestIndex::open(platform_.compute(), std::move(file), std::move(key));
}

Task<void> ReplicaFiles::sweep() {
  co_await resolve_failed_save();
  std::set<std::string> needed{index_mirror};
  for (const StoredPoint& point : index_.stored_points())
    needed.insert(
        {manifest_name(point.manifest_hash), manifest_name(point.manifest_hash) + mirror_suffix, log_name(point.log)});
  for (std::size_t i = 0; i < index_.image_count(); ++i) needed.insert(digests_name(index_.image(i).digests));
  const std::vector<std::string> names = co_await hypervisor_.spool_storage().list(directory_);
  for (const std::string& name : names)
    if (!needed.contains(name)) co_await hypervisor_.spool_storage().remove(directory_ + "/" + name);
  const std::vector<ImageStamp> images = co_await hypervisor_.stamp_replica(index_.uuid);
  for (const ImageStamp& image : images)
    if (is_retired(image.disk) && !std::ranges::contains(index_.retired, image.disk, &RetiredImage::name))
      co_await hypervisor_.remove_image(index_.uuid, image.disk);
}

Task<void> ReplicaFiles::erase() {
  co_await sweep();
  co_await hypervisor_.spool_storage().remove(directory_ + marker_suffix);
  co_await index_file_.remove();
  index_ = {index_.uuid};
}

}  // namespace dwcp::replication
