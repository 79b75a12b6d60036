#include "hypervisor/model/host_state.hpp"

#include <algorithm>

namespace dwcp::model {

using migration::GuestState;

// ---- the catalogue

const std::shared_ptr<const Blueprint>& GuestHost::State::blueprint(const VmId& listed) const {
  const auto found = catalogue.find(listed);
  if (found == catalogue.end()) throw Error(Errc::not_found, "no modelled guest is named '" + listed.text + "'");
  return found->second;
}

VmId GuestHost::State::name_of(const VmId& listed) const {
  const auto found = has_names ? catalogue.find(listed) : catalogue.end();
  return found == catalogue.end() || found->second->config().name.empty() ? listed : VmId(found->second->config().name);
}

VmId GuestHost::State::listed(const VmId& name, const std::string& uuid) const {
  if (!has_names && catalogue.contains(name) && (uuid.empty() || uuid == this->uuid(name))) return name;
  std::vector<VmId> fitting;
  for (const auto& [listed, blueprint] : catalogue)
    if (name_of(listed) == name && (uuid.empty() || uuid == this->uuid(listed))) fitting.push_back(listed);
  if (fitting.size() == 1) return fitting.front();
  if (fitting.empty() && uuid.empty()) throw Error(Errc::not_found, "no modelled guest is named '" + name.text + "'");
  throw Error(Errc::not_found, fitting.empty()
                                   ? "no modelled guest '" + name.text + "' has the UUID " + uuid
                                   : "several modelled guests are named '" + name.text + "': specify a UUID");
}

// ---- guests

GuestHost::State::Resident& GuestHost::State::resident(const VmId& name) {
  const auto found = residents.find(name);
  if (found == residents.end()) throw Error(Errc::not_found, "no guest '" + name.text + "' on this host");
  return found->second;
}

const GuestHost::State::Resident* GuestHost::State::find_listed(const VmId& listed) const {
  const auto found = residents.find(name_of(listed));
  return found == residents.end() || found->second.listed != listed ? nullptr : &found->second;
}

Bytes GuestHost::State::memory_used() const {
  Bytes sum{0};
  for (const auto& [name, resident] : residents) sum += resident.guest->blueprint().memory();
  for (const auto& [name, arrival] : incoming) sum += blueprint(arrival->listed)->memory();
  return sum;
}

void GuestHost::State::check_room(const VmId& listed) const {
  const Bytes needed = blueprint(listed)->memory();
  const VmId name = name_of(listed);
  if (residents.contains(name) || incoming.contains(name))
    throw Error(Errc::already_exists, "guest '" + name.text + "' is already on this host");
  if (const auto off = defined.find(name); off != defined.end() && off->second.listed != listed)
    throw Error(Errc::already_exists, "another guest '" + name.text + "' is defined on this host and shut off");
  if (memory_used() + needed > options.memory)
    throw Error(Errc::hypervisor_failed, "guest '" + name.text + "' needs " + to_string(needed) + "; of " +
                                             to_string(options.memory) + " on this host " + to_string(memory_used()) +
                                             " are used");
}

GuestHost::State::Resident& GuestHost::State::add(const VmId& listed, std::vector<std::shared_ptr<DiskImage>> images) {
  Resident& added = residents[name_of(listed)];
  departed.erase(listed);
  added.listed = listed;
  added.guest = std::make_shared<Guest>(blueprint(listed), options.seed + ++guests_made, std::move(images));
  if (options.disk_world && options.disk_world->watches(listed))
    added.guest->watch_disks(std::bind_front(&DiskWorld::written, options.disk_world, listed));
  return added;
}

void GuestHost::State::boot(const VmId& listed) {
  check_room(listed);
  auto images = images_to_boot(listed);
  const auto off = defined.extract(name_of(listed));
  Resident& booted = add(listed, std::move(images));
  if (off) booted.guest->settings().definition = off.mapped().definition;
  if (command_observer) command_observer(listed, GuestCommand::start);
  run(booted);
}

bool GuestHost::State::is_defined(const VmId& listed) const {
  const auto off = defined.find(name_of(listed));
  return off != defined.end() && off->second.listed == listed;
}

GuestState GuestHost::State::state_of(const VmId& name) const {
  const auto found = residents.find(name);
  if (found == residents.end()) return GuestState::absent;
  return found->second.guest->running() ? GuestState::running : GuestState::paused;
}

void GuestHost::State::tell(const VmId& listed) {
  const Resident* found = find_listed(listed);
  if (observer) observer(listed, found && found->hold == Hold::none ? state_of(name_of(listed)) : GuestState::absent);
}

void GuestHost::State::run(Resident& resident) {
  if (resident.guest->running() || resident.quarantined) return;
  if (resident.outgoing || resident.giving) {
    resident.outgoing.reset();
    resident.giving.reset();
    resident.guest->stop_tracking();
    resident.guest->throttle(now(), 0);
  }
  if (resident.hold != Hold::none) return;
  resident.guest->run(now());
  ++resident.runs;
  tell(resident.listed);
}

void GuestHost::State::cancel_outgoing(const VmId& name, const std::shared_ptr<OutgoingStream>& stream) {
  const auto found = residents.find(name);
  if (found == residents.end() || found->second.outgoing != stream || stream->ended()) return;
  Resident& resident = found->second;
  const bool stood = !resident.guest->running();
  stream->cancel(now());
  resident.outgoing.reset();
  if (stood && resident.guest->running()) {
    ++resident.runs;
    tell(resident.listed);
  }
  serve_calls();
}

void GuestHost::State::discard(const VmId& name) {
  if (state_of(name) == GuestState::running)
    throw Error(Errc::hypervisor_failed, "guest '" + name.text + "' is running; only a paused guest can be discarded");
  if (const auto coming = incoming.find(name); coming != incoming.end()) drop_arrival(name, coming->second);
  defined.erase(name);
  const auto found = residents.find(name);
  if (found == residents.end()) return;
  if (const auto& giving = found->second.giving; giving && giving->given && !giving->emptied)
    throw Error(Errc::hypervisor_failed,
                "guest '" + name.text + "' may run at its destination, and its last pages are still here");
  const VmId listed = found->second.listed;
  for (const GuestDisk& disk : found->second.guest->disks())
    if (disk.image()->is_replicated()) left_behind[{uuid(listed), disk.config().name}] = disk.image();
  remove_local_images(listed);
  residents.erase(found);
  tell(listed);
  serve_calls();
}

void GuestHost::State::end_migrations() {
  drop_arrivals();
  for (auto& [name, resident] : residents) {
    if (resident.outgoing) cancel_outgoing(name, resident.outgoing);
    if (resident.giving && !resident.giving->given) cancel_giving(name, resident.giving);
  }
}

void GuestHost::State::end(const VmId& name, migration::StopCause cause) {
  const auto found = residents.find(name);
  if (found == residents.end()) return;
  const VmId listed = found->second.listed;
  found->second.guest->exit(now());
  const bool leaves = found->second.outgoing || found->second.giving;
  if (found->second.hold == Hold::off) cause = migration::StopCause::shut_down;
  Off off{listed, found->second.came && found->second.runs > 0 && !leaves, {}, cause, found->second.hold == Hold::off};
  for (const GuestDisk& disk : found->second.guest->disks()) off.images.push_back(disk.image());
  off.definition = found->second.guest->settings().definition;
  defined[name] = std::move(off);
  residents.erase(found);
  tell(listed);
  serve_calls();
}

// ---- disks

std::shared_ptr<DiskImage> GuestHost::State::find_image(const VmId& listed, const DiskConfig& disk) const {
  const std::pair place(uuid(listed), disk.name);
  if (options.shared)
    if (const auto found = options.shared->find(place); found != options.shared->end()) return found->second;
  const auto found = storage.find(place);
  return found == storage.end() ? nullptr : found->second;
}

bool GuestHost::State::is_shared(const VmId& listed, const GuestDisk& disk) const {
  if (!options.shared) return false;
  const auto found = options.shared->find({uuid(listed), disk.config().name});
  return found != options.shared->end() && found->second == disk.image();
}

std::vector<std::shared_ptr<DiskImage>> GuestHost::State::images_to_boot(const VmId& listed) {
  if (const auto off = defined.find(name_of(listed)); off != defined.end()) return off->second.images;
  std::vector<std::shared_ptr<DiskImage>> images;
  for (const DiskConfig& disk : blueprint(listed)->config().disks) {
    std::shared_ptr<DiskImage> image = find_image(listed, disk);
    if (!image) {
      image = std::make_shared<DiskImage>(disk.blocks());
      for (std::size_t block = 0; block < disk.blocks_filled(); ++block) image->write(block, 1);
      (disk.shared && options.shared ? *options.shared : storage)[{uuid(listed), disk.name}] = image;
    }
    images.push_back(std::move(image));
  }
  return images;
}

void GuestHost::State::remove_local_images(const VmId& listed) {
  if (blueprint(listed)->config().disks.empty()) return;
  std::erase_if(storage, [owner = uuid(listed)](const auto& image) { return image.first.first == owner; });
}

void GuestHost::State::drop_arrival(const VmId& name, const std::shared_ptr<Arrival>& arrival) {
  const auto found = incoming.find(name);
  if (found == incoming.end() || found->second != arrival) return;
  remove_local_images(arrival->listed);
  incoming.erase(found);
}

void GuestHost::State::drop_arrivals() {
  const auto coming = incoming;
  for (const auto& [name, arrival] : coming) drop_arrival(name, arrival);
}

const DiskImage* GuestHost::State::replica_image(const std::string& guest_uuid, const std::string& disk) const {
  const auto replica = replicas.find(guest_uuid);
  if (replica == replicas.end() || !replica->second.images->contains(disk)) return nullptr;
  return &replica->second.images->at(disk).blocks();
}

Duration GuestHost::State::begin_image_operation(ImageOperation operation, Bytes size) const {
  if (!options.disk_world) return Duration(0);
  Bytes stored{0};
  for (const auto& [guest, replica] : replicas)
    for (const auto& [name, image] : *replica.images) stored += image.allocated();
  return options.disk_world->begin(operation, size, stored);
}

// ---- post-copy

bool GuestHost::State::gives(const VmId& name, const std::shared_ptr<Giving>& giving) const {
  const auto found = residents.find(name);
  return found != residents.end() && found->second.giving == giving;
}

void GuestHost::State::cancel_giving(const VmId& name, const std::shared_ptr<Giving>& giving) {
  const auto found = residents.find(name);
  if (found == residents.end() || found->second.giving != giving) return;
  Resident& resident = found->second;
  if (giving->given) return;
  resident.giving.reset();
  resident.guest->stop_tracking();
  if (!resident.guest->running()) run(resident);
  serve_calls();
}

void GuestHost::State::late_stopped(const VmId& name, const std::shared_ptr<LateMemory>& late, const void* taker) {
  const auto found = residents.find(name);
  if (found == residents.end() || found->second.late != late || found->second.taker != taker) return;
  Resident& resident = found->second;
  resident.taker = nullptr;
  if (late->missing() == 0 || !resident.guest->running()) return;
  resident.guest->pause(now());
  resident.stalled = true;
  tell(resident.listed);
}

void GuestHost::State::late_goes_on(const VmId& name, const void* taker) {
  Resident& one = resident(name);
  one.taker = taker;
  if (std::exchange(one.stalled, false)) run(one);
}

void GuestHost::State::late_page_was_wrong(const VmId& name, const std::shared_ptr<LateMemory>& late, Frame frame) {
  const auto found = residents.find(name);
  if (found == residents.end() || found->second.late != late) return;
  auto& wrong = found->second.wrong_pages;
  wrong.insert(std::ranges::lower_bound(wrong, frame), frame);
}

}  // namespace dwcp::model
