#include "hypervisor/model/port_replication.hpp"

#include <algorithm>

#include "engine/platform/deadline.hpp"
#include "hypervisor/model/port.hpp"

namespace dwcp::model {
namespace {

using replication::Manifest;

// Every host has the catalogue, so the UUID is the whole definition.
ByteVector definition_bytes(const std::string& uuid) {
  const ByteSpan bytes = std::as_bytes(std::span(uuid));
  return {bytes.begin(), bytes.end()};
}

// Their keys among the host's replicas.
std::string copy_name(const std::string& uuid) { return uuid + "/copy"; }
std::string retired_set_name(const std::string& uuid) { return uuid + "/retired"; }

Manifest without_disks(Manifest manifest) {
  manifest.disks.clear();
  return manifest;
}

Error replica_in_use(const Manifest& manifest) {
  return Error(ErrorKind::busy, "the replica of guest '" + manifest.vm.text + "' is in use");
}

}  // namespace

Task<void> GuestHost::ReplicationPort::through_daemon(std::function<void()> action) {
  Trouble trouble(host_, agent_);
  co_await trouble.before();
  action();
  co_await trouble.after();
}

Task<void> GuestHost::ReplicationPort::recover_replication() {
  for (auto& entry : host_->replicas) entry.second.lock.reset();
  co_return;
}

Task<ByteVector> GuestHost::ReplicationPort::spool_key(Manifest manifest, std::size_t disk) {
  throw Error(ErrorKind::not_supported, "modelled disk '" + manifest.disks.at(disk).name + "' is not encrypted");
}

// ---- on the guest's host

Task<void> GuestHost::ReplicationPort::check_replicable(VmId vm) {
  return through_daemon([this, vm = std::move(vm)] {
    const VmId listed = host_->defined.contains(vm) ? host_->defined.at(vm).listed : host_->resident(vm).listed;
    const Blueprint& blueprint = *host_->blueprint(listed);
    const std::string why = replication_obstacle(blueprint.config().disks, blueprint.uses_extents());
    if (!why.empty()) throw Error(ErrorKind::not_supported, "guest '" + vm.text + "' cannot be replicated: " + why);
  });
}

Task<std::shared_ptr<replication::Snapshot>> GuestHost::ReplicationPort::snapshot(
    VmId vm, replication::SnapshotOptions options) {
  std::shared_ptr<replication::Snapshot> taken;
  const std::function<void()> take = [&] { taken = take_snapshot(vm, options); };
  co_await through_daemon(take);
  co_return taken;
}

std::shared_ptr<replication::Snapshot> GuestHost::ReplicationPort::take_snapshot(
    const VmId& vm, const replication::SnapshotOptions& options) {
  if (host_->defined.contains(vm) && !host_->residents.contains(vm)) return take_stopped_snapshot(vm, options);
  State::Resident& resident = host_->resident(vm);
  if (resident.outgoing || resident.giving || resident.runs == 0)
    throw Error(ErrorKind::busy, "guest '" + vm.text + "' is migrating");
  const TimePoint now = host_->now();
  resident.guest->sync_disks(now);
  const std::string uuid = host_->uuid(resident.listed);
  const auto begin = [host = host_, vm, process = std::weak_ptr(resident.guest)](ImageOperation operation, Bytes size) {
    if (host->resident(vm).guest != process.lock())
      throw Error(Errc::hypervisor_failed, "guest '" + vm.text + "' has restarted since the snapshot");
    return host->begin_image_operation(operation, size);
  };
  ImageAccess access{agent_, {vm, uuid, {}, definition_bytes(uuid)}, std::make_shared<ReplicaImages>(), begin};
  access.guest_paused = !resident.guest->running();
  std::map<std::string, Writes> since = resident.marks[options.since];
  std::erase_if(resident.marks, [&](const auto& mark) { return is_obsolete(mark.first, options); });
  for (const GuestDisk& disk : resident.guest->disks()) {
    const DiskConfig& config = disk.config();
    const Bytes size = config.block() * config.blocks_at(now);
    disk.image()->set_replicated();
    if (size.value == 0) continue;
    access.manifest.disks.push_back({config.name, size});
    access.images->try_emplace(config.name, uuid, config, *disk.image(), size);
    if (options.mark != 0) resident.marks[options.mark][config.name] = disk.image()->holds();
  }
  return make_snapshot(std::move(access), std::move(since), false);
}

Manifest GuestHost::ReplicationPort::stopped_manifest(const VmId& vm) const {
  const VmId& listed = host_->defined.at(vm).listed;
  const std::string uuid = host_->uuid(listed);
  Manifest manifest{vm, uuid, {}, definition_bytes(uuid)};
  for (const DiskConfig& config : host_->blueprint(listed)->config().disks)
    if (const Bytes size = config.block() * config.blocks_at(host_->now()); size.value > 0)
      manifest.disks.push_back({config.name, size});
  return manifest;
}

std::shared_ptr<replication::Snapshot> GuestHost::ReplicationPort::take_stopped_snapshot(
    const VmId& vm, const replication::SnapshotOptions& options) {
  const State::Off& off = host_->defined.at(vm);
  const auto begin = [host = host_, vm, marks = std::weak_ptr(off.marks)](ImageOperation operation, Bytes size) {
    if (!host->defined.contains(vm) || host->defined.at(vm).marks != marks.lock())
      throw Error(ErrorKind::changed, "guest '" + vm.text + "' has started since the snapshot");
    return host->begin_image_operation(operation, size);
  };
  ImageAccess access{agent_, stopped_manifest(vm), std::make_shared<ReplicaImages>(), begin};
  const std::vector<DiskConfig>& configs = host_->blueprint(off.listed)->config().disks;
  std::map<std::string, Writes> since;
  for (const replication::DiskLayout& disk : access.manifest.disks) {
    const auto config = std::ranges::find(configs, disk.name, &DiskConfig::name);
    DiskImage& image = *off.images.at(static_cast<std::size_t>(config - configs.begin()));
    image.set_replicated();
    access.images->try_emplace(disk.name, access.manifest.uuid, *config, image, disk.size);
    if (off.marks->contains(options.since)) since[disk.name] = image.holds();
  }
  std::erase_if(*off.marks, [&](const auto& mark) { return is_obsolete(mark.first, options); });
  (*off.marks)[options.mark] = access.manifest;
  return make_snapshot(std::move(access), std::move(since), true);
}

Task<bool> GuestHost::ReplicationPort::is_unchanged(VmId vm, replication::Mark since) {
  bool unchanged = false;
  const std::function<void()> compare = [&] {
    const auto off = host_->defined.find(vm);
    unchanged = off != host_->defined.end() && !host_->residents.contains(vm) && off->second.marks->contains(since) &&
                off->second.marks->at(since) == stopped_manifest(vm);
  };
  co_await through_daemon(compare);
  co_return unchanged;
}

Task<void> GuestHost::ReplicationPort::stop_tracking(VmId vm) {
  return through_daemon([this, vm = std::move(vm)] {
    if (host_->residents.contains(vm)) host_->resident(vm).marks.clear();
  });
}

// ---- on the replica's host

VmId GuestHost::ReplicationPort::validate(const Manifest& manifest) const {
  VmId listed = host_->listed(manifest.vm, manifest.uuid);
  if (manifest.state != definition_bytes(manifest.uuid))
    throw Error(Errc::bad_value, "the definition of guest '" + manifest.vm.text + "' is damaged");
  const std::vector<DiskConfig>& configs = host_->blueprint(listed)->config().disks;
  for (const replication::DiskLayout& disk : manifest.disks) {
    const auto config = std::ranges::find(configs, disk.name, &DiskConfig::name);
    if (config == configs.end() || disk.size.value == 0 || disk.size.value % config->block().value != 0 ||
        disk.size > config->block() * config->blocks())
      throw Error(Errc::bad_value,
                  "guest '" + manifest.vm.text + "' has no disk '" + disk.name + "' of " + to_string(disk.size));
  }
  return listed;
}

GuestHost::State::Replica& GuestHost::ReplicationPort::closed_replica(const Manifest& manifest) {
  const auto found = host_->replicas.find(manifest.uuid);
  const auto exists = [&](const replication::DiskLayout& disk) {
    const ReplicaImages& images = *found->second.images;
    return images.contains(disk.name) && images.at(disk.name).size() == disk.size;
  };
  if (found == host_->replicas.end() || !std::ranges::all_of(manifest.disks, exists))
    throw Error(Errc::not_found, "this host has no replica with the disks of guest '" + manifest.vm.text + "'");
  if (!found->second.lock.expired()) throw replica_in_use(manifest);
  return found->second;
}

ImageAccess GuestHost::ReplicationPort::lock_replica(const Manifest& manifest) {
  State::Replica& replica = closed_replica(manifest);
  ImageAccess access{agent_, manifest, replica.images, std::bind_front(&State::begin_image_operation, host_),
                     std::make_shared<int>()};
  replica.lock = access.lock;
  return access;
}

ReplicaImages* GuestHost::ReplicationPort::set_of(const std::string& uuid, const std::string& image) {
  const auto found = host_->replicas.find(replication::is_retired(image) ? retired_set_name(uuid) : uuid);
  return found == host_->replicas.end() ? nullptr : found->second.images.get();
}

std::shared_ptr<ReplicaImages> GuestHost::ReplicationPort::copy_images(const Manifest& manifest) {
  auto copies = std::make_shared<ReplicaImages>();
  for (const replication::DiskLayout& disk : manifest.disks) {
    const ReplicaImages* images = set_of(manifest.uuid, disk.image());
    if (images == nullptr || !images->contains(disk.image()))
      throw Error(Errc::not_found, "this host has no replica with the disks of guest '" + manifest.vm.text + "'");
    ReplicaImage& copy = copies->emplace(disk.name, images->at(disk.image())).first->second;
    if (copy.size() != disk.size) copy.resize(disk.size);
  }
  return copies;
}

Task<void> GuestHost::ReplicationPort::rename_image(std::string uuid, std::string from, std::string to) {
  ReplicaImages* images = set_of(uuid, from);
  if (images == nullptr || !images->contains(from)) co_return;
  const State::Replica& target = host_->replicas[replication::is_retired(to) ? retired_set_name(uuid) : uuid];
  target.images->insert_or_assign(to, std::move(images->extract(from).mapped()));
}

Task<void> GuestHost::ReplicationPort::remove_image(std::string uuid, std::string image) {
  if (ReplicaImages* images = set_of(uuid, image)) images->erase(image);
  co_return;
}

Task<std::shared_ptr<replication::Disks>> GuestHost::ReplicationPort::read_replica(std::string uuid, std::string image,
                                                                                   Bytes size) {
  const ReplicaImages* images = set_of(uuid, image);
  if (images == nullptr || !images->contains(image) || images->at(image).size() != size) co_return nullptr;
  Manifest manifest{{}, uuid};
  manifest.disks.push_back({image, size});
  co_return make_images({agent_, manifest, std::make_shared<ReplicaImages>(*images),
                         std::bind_front(&State::begin_image_operation, host_)});
}

void GuestHost::ReplicationPort::check_inactive(const VmId& vm) const {
  if (host_->residents.contains(vm) || host_->incoming.contains(vm))
    throw Error(ErrorKind::still_active, "guest '" + vm.text + "' is active on this host");
}

Task<std::shared_ptr<replication::Images>> GuestHost::ReplicationPort::open_replica(Manifest manifest,
                                                                                    std::vector<std::string> required) {
  const VmId listed = validate(manifest);
  for (const std::string& disk : required)
    if (host_->replica_image(manifest.uuid, disk) == nullptr)
      throw Error(Errc::not_found, "the replica of disk '" + disk + "' of guest '" + manifest.vm.text + "' is gone");
  const State::Replica& replica = host_->replicas[manifest.uuid];
  if (!replica.lock.expired()) throw replica_in_use(manifest);
  for (const DiskConfig& config : host_->blueprint(listed)->config().disks) {
    const auto disk = std::ranges::find(manifest.disks, config.name, &replication::DiskLayout::name);
    if (disk == manifest.disks.end())
      replica.images->erase(config.name);
    else if (replica.images->contains(config.name))
      replica.images->at(config.name).resize(disk->size);
    else
      replica.images->try_emplace(config.name, manifest.uuid, config, DiskImage(config.blocks()), disk->size);
  }
  ImageAccess access = lock_replica(manifest);
  if (const auto& world = host_->options.disk_world)
    access.on_flush = std::bind_front(&DiskWorld::flushed, world, listed);
  co_return make_images(std::move(access));
}

Task<void> GuestHost::ReplicationPort::demote(Manifest manifest) {
  return through_daemon([this, manifest = std::move(manifest)] {
    const VmId listed = validate(manifest);
    check_inactive(manifest.vm);
    replication::PreservedDisks copy{manifest.vm, manifest.uuid, agent_.wall_time()};
    for (const DiskConfig& config : host_->blueprint(listed)->config().disks) {
      const std::pair place(manifest.uuid, config.name);
      const auto current = host_->storage.extract(place), left = host_->left_behind.extract(place);
      if (!current && !left) continue;
      ReplicaImage image(manifest.uuid, config, *(current ? current : left).mapped(), config.block() * config.blocks());
      copy.paths.push_back("modelled:" + config.name);
      copy.size += image.allocated();
      host_->replicas[manifest.uuid].images->insert_or_assign(config.name, std::move(image));
    }
    if (!host_->is_defined(listed)) return;
    host_->defined.erase(manifest.vm);
    host_->preserved.push_back(std::move(copy));
  });
}

std::string GuestHost::ReplicationPort::memory_obstacle(const VmId& listed) const {
  const Bytes needed = host_->blueprint(listed)->config().memory;
  Bytes available = host_->options.reported_memory.value_or(host_->options.memory);
  for (const auto& [name, resident] : host_->residents)
    available -= std::min(available, resident.guest->blueprint().config().memory);
  if (needed <= available) return {};
  return "the guest needs " + to_string(needed) + " of memory, and " + to_string(available) + " are free";
}

Task<std::string> GuestHost::ReplicationPort::failover_obstacle(Manifest manifest) {
  co_return memory_obstacle(validate(manifest));
}

void GuestHost::ReplicationPort::define_from(const Manifest& manifest, const std::string& replica) {
  const VmId listed = validate(manifest);
  if (!host_->replicas.contains(replica) && (host_->is_defined(listed) || host_->find_listed(listed))) return;
  check_inactive(manifest.vm);
  if (host_->defined.contains(manifest.vm) && !host_->is_defined(listed))
    throw Error(Errc::already_exists, "another guest '" + manifest.vm.text + "' is defined on this host");
  Manifest stored = manifest;
  stored.uuid = replica;
  const ReplicaImages& images = *closed_replica(stored).images;
  if (host_->is_defined(listed)) host_->preserved.push_back({manifest.vm, manifest.uuid, agent_.wall_time()});
  State::Off off{listed, false, {}};
  for (const DiskConfig& config : host_->blueprint(listed)->config().disks) {
    const auto image = std::make_shared<DiskImage>(images.contains(config.name) ? images.at(config.name).blocks()
                                                                                : DiskImage(config.blocks()));
    image->set_replicated();
    off.images.push_back(image);
    host_->storage[{manifest.uuid, config.name}] = image;
  }
  host_->defined[manifest.vm] = std::move(off);
  if (host_->options.disk_world) host_->options.disk_world->promoted(listed, digest_of(images));
  host_->replicas.erase(replica);
  host_->replicas.erase(retired_set_name(replica));
}

Task<void> GuestHost::ReplicationPort::promote(Manifest manifest) {
  return through_daemon([this, manifest = std::move(manifest)] { define_from(manifest, manifest.uuid); });
}

Task<void> GuestHost::ReplicationPort::promote_copy(Manifest manifest) {
  return through_daemon([this, manifest = std::move(manifest)] {
    if (const auto copy = host_->replicas.find(copy_name(manifest.uuid)); copy != host_->replicas.end()) {
      ReplicaImages& images = *copy->second.images;
      std::erase_if(images, [&](const auto& image) {
        return !std::ranges::contains(manifest.disks, image.first, &replication::DiskLayout::name);
      });
      for (const replication::DiskLayout& disk : manifest.disks) images.at(disk.name).resize(disk.size);
    }
    define_from(manifest, copy_name(manifest.uuid));
  });
}

Task<std::vector<replication::ImageStamp>> GuestHost::ReplicationPort::stamp_replica(std::string uuid) {
  std::vector<replication::ImageStamp> stamps;
  for (const std::string& set : {uuid, retired_set_name(uuid)})
    if (const auto replica = host_->replicas.find(set); replica != host_->replicas.end())
      for (const auto& [name, image] : *replica->second.images) stamps.push_back({name, image.file(), image.changes()});
  co_return stamps;
}

replication::ScrubBudget GuestHost::ReplicationPort::scrub_budget() { return {}; }

Manifest GuestHost::ReplicationPort::renamed(Manifest point, const VmId& name) {
  point.vm = name;
  return point;
}

Task<std::string> GuestHost::ReplicationPort::copy_obstacle(std::string /*uuid*/) { co_return ""; }

// As on a file system without reflinks.
Task<std::shared_ptr<replication::Images>> GuestHost::ReplicationPort::copy_replica(Manifest manifest,
                                                                                    Duration time_limit) {
  host_->replicas.erase(copy_name(manifest.uuid));
  closed_replica(without_disks(manifest));
  const std::shared_ptr<ReplicaImages> images = copy_images(manifest);
  Bytes size{0};
  for (const auto& [name, image] : *images) size += image.allocated();
  const Duration time = host_->begin_image_operation(ImageOperation::write, size);
  co_await platform::sleep_for(agent_, std::min(time, time_limit));
  if (time > time_limit) throw Error(Errc::timed_out, "copying the replica takes more than " + to_string(time_limit));
  manifest.uuid = copy_name(manifest.uuid);
  host_->replicas[manifest.uuid].images = images;
  co_return make_images(lock_replica(manifest));
}

Task<void> GuestHost::ReplicationPort::remove_copy(std::string uuid) {
  host_->replicas.erase(copy_name(uuid));
  co_return;
}

Task<void> GuestHost::ReplicationPort::start_defined(VmId vm, std::string uuid) {
  const std::function<void()> start = [&] {
    const VmId listed = host_->listed(vm, uuid);
    if (host_->find_listed(listed)) return;
    if (!host_->is_defined(listed))
      throw Error(ErrorKind::precondition, "guest '" + vm.text + "' is not defined on this host");
    if (const std::string why = memory_obstacle(listed); !why.empty()) throw Error(Errc::refused, why);
    host_->boot(listed);
  };
  try {
    co_await through_daemon(start);
  } catch (const Unanswered& error) {
    throw Error(Errc::unreachable, error.detail());
  }
}

Task<void> GuestHost::ReplicationPort::remove_replica(std::string uuid) {
  host_->replicas.erase(uuid);
  host_->replicas.erase(copy_name(uuid));
  host_->replicas.erase(retired_set_name(uuid));
  co_return;
}

Task<std::vector<replication::PreservedDisks>> GuestHost::ReplicationPort::preserved() { co_return host_->preserved; }

Task<void> GuestHost::ReplicationPort::discard_preserved(std::string uuid) {
  std::erase_if(host_->preserved, [&](const replication::PreservedDisks& disks) { return disks.uuid == uuid; });
  co_return;
}

Task<std::shared_ptr<replication::DrillGuest>> GuestHost::ReplicationPort::open_drill(Manifest manifest) {
  const auto on_boot = [this, listed = validate(manifest)](const ReplicaImages& disks) {
    if (const std::string why = memory_obstacle(listed); !why.empty()) throw Error(Errc::refused, why);
    if (host_->options.disk_world) host_->options.disk_world->drill_booted(listed, digest_of(disks));
  };
  ImageAccess access = lock_replica(without_disks(manifest));
  access.images = copy_images(manifest);
  access.manifest = manifest;
  co_return make_drill(std::move(access), on_boot);
}

}  // namespace dwcp::model
