#include "engine/replication/replica_files.hpp"

#include <set>
#include "engine/platform/deadline.hpp"
#include "engine/platform/state_file.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::replication {
namespace {

constexpr std::uint8_t replica_format = 1;

std::string manifest_name(std::uint64_t hash) { return hex_id(hash) + ".manifest"; }
std::string log_name(std::uint64_t number) { return hex_id(number) + ".log"; }
std::string digests_name(std::uint64_t number) { return hex_id(number) + ".blockindex"; }

// One bad read is no damage.
Task<std::optional<ByteVector>> read_record(platform::Storage& storage, std::string name) {
  try {
    auto bytes = co_await platform::read_state_file(storage, name, replica_format);
    if (bytes) co_return bytes;
  } catch (const Error&) {
    // The second read reports it.
  }
  co_return co_await platform::read_state_file(storage, name, replica_format);
}

// Lets simulated faults hit the gaps between durable steps.
Task<void> maybe_delay(platform::Platform& platform) {
  if (platform.maybe("replication.delay")) co_await platform::sleep_for(platform, std::chrono::milliseconds(300));
}

}  // namespace

Task<std::vector<ReplicaIndex>> load_indexes(platform::Platform& platform, platform::Storage& storage) {
  std::vector<ReplicaIndex> indexes;
  const std::vector<std::string> names = co_await storage.list("replication");
  for (const std::string& name : names) {
    if (!name.ends_with(".index")) continue;
    try {
      const auto bytes = co_await read_record(storage, "replication/" + name);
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
      clock_origin_(platform.now() - index_.clock) {}

Task<void> ReplicaFiles::save(ReplicaIndex index) {
  co_await maybe_delay(platform_);
  index.clock = clock();
  in_doubt_ = true;
  co_await platform::write_state_file(hypervisor_.spool_storage(), directory_ + ".index", replica_format,
                                      encode_index(index));
  in_doubt_ = false;
  index_ = std::move(index);
  co_await maybe_delay(platform_);
}

// It reads first, because a full disk must not prevent the sweep that frees it.
Task<void> ReplicaFiles::resolve_failed_save() {
  if (!in_doubt_) co_return;
  bool unchanged = false;
  try {
    const auto stored =
        co_await platform::read_state_file(hypervisor_.spool_storage(), directory_ + ".index", replica_format);
    unchanged = stored == encode_index(index_);
  } catch (const Error& error) {
    platform_.record("replication.failed", {{"vm", index_.vm.text}, {"reason", error.detail()}});
  }
  if (!unchanged) co_await save(index_);
  in_doubt_ = false;
}

Task<Manifest> ReplicaFiles::manifest(std::uint64_t hash) {
  if (!cached_ || cached_->first != hash) {
    const std::string name = directory_ + "/" + manifest_name(hash);
    const auto bytes = co_await read_record(hypervisor_.spool_storage(), name);
    if (!bytes) throw Error(Errc::checksum_mismatch, "'" + name + "' is missing from the spool directory");
    cached_.emplace(hash, deserialize<Manifest>(*bytes).value());
  }
  co_return cached_->second;
}

Task<void> ReplicaFiles::store_manifest(Manifest manifest) {
  const std::uint64_t hash = hash_of(manifest);
  if (index_.newest() && index_.newest()->manifest_hash == hash) co_return;
  co_await platform::write_state_file(hypervisor_.spool_storage(), directory_ + "/" + manifest_name(hash),
                                      replica_format, serialize(manifest));
}

Task<std::shared_ptr<BatchLog>> ReplicaFiles::log(StoredPoint point, Manifest keyed_by) {
  SpoolKeys keys = co_await spool_keys(hypervisor_, std::move(keyed_by));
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
  auto file =
      co_await hypervisor_.spool_storage().open(directory_ + "/" + digests_name(number), platform::OpenMode::create);
  co_return co_await DigestIndex::open(platform_.compute(), std::move(file), std::move(key));
}

Task<void> ReplicaFiles::sweep() {
  co_await resolve_failed_save();
  std::set<std::string> needed;
  for (const StoredPoint& point : index_.stored_points())
    needed.insert({manifest_name(point.manifest_hash), log_name(point.log)});
  for (const ImageState& image : index_.images) needed.insert(digests_name(image.digests));
  const std::vector<std::string> names = co_await hypervisor_.spool_storage().list(directory_);
  for (const std::string& name : names)
    if (!needed.contains(name)) co_await hypervisor_.spool_storage().remove(directory_ + "/" + name);
}

Task<void> ReplicaFiles::erase() {
  co_await sweep();
  co_await hypervisor_.spool_storage().remove(directory_ + ".index");
  index_ = {index_.uuid};
}

}  // namespace dwcp::replication
