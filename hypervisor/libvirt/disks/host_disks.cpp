#include "hypervisor/libvirt/disks/host_disks.hpp"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/daemon/pool_volumes.hpp"
#include "hypervisor/libvirt/disks/encrypted_image.hpp"
#include "hypervisor/libvirt/disks/media.hpp"
#include "hypervisor/libvirt/host/as_owner.hpp"
#include "hypervisor/libvirt/host/device_names.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/host/image_file.hpp"
#include "hypervisor/libvirt/host/libvirt_setup.hpp"
#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/xml/next_definition.hpp"

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;

fs::path real_path(const std::string& path) {
  std::error_code failed;
  const fs::path real = fs::weakly_canonical(path, failed);
  return failed ? fs::path(path) : real;
}

void identify(Disk& disk) {
  if (disk.file) {
    disk.stamp = stamp_of(disk.path);
    disk.network = network_file_system(disk.path);
    if (disk.format == "qcow2") disk.snapshots = read_image(disk.path).snapshots;
  } else {
    DeviceFacts facts = device_facts_of(disk.path);
    disk.names = std::move(facts.names);
    disk.network = std::move(facts.network);
  }
}

// At the source: how large it is, and what tells it from others.
void examine(virDomainPtr domain, Disk& disk) {
  const DiskSize size = disk_size(domain, disk.target, name_of(disk));
  disk.capacity = size.capacity;
  disk.allocation = size.allocation;
  identify(disk);
}

// A pending volume need not exist yet. Without a path it is not offered, and the destination does not confirm it.
std::vector<Disk> identify_pending(virConnectPtr connection, const std::string& pending_xml) {
  if (pending_xml.empty()) return {};
  DomainFacts facts = read_domain(pending_xml).value();
  for (Disk& volume : facts.volumes) {
    volume.path = volume_path(connection, volume.pool, volume.volume);
    std::error_code ignored;
    volume.file = !fs::is_block_file(volume.path, ignored);
    if (!volume.path.empty()) facts.disks.push_back(volume);
  }
  for (Disk& disk : facts.disks) identify(disk);
  return facts.disks;
}

// A guest's own leftover: as it was when the guest went, or half-written for it, by an agent on this very kernel.
bool is_leftover(const std::string& path, const std::optional<DiskRecord>& known, const std::string& boot) {
  if (!known) return false;
  const auto file =
      std::find_if(known->files.begin(), known->files.end(), [&](const RecordedFile& one) { return one.path == path; });
  if (file == known->files.end()) return false;
  if (known->step == DiskStep::left) return file->stamp.inode != 0 && file->stamp == stamp_of(path);
  return known->step == DiskStep::arriving && known->boot == boot;
}

void check_beneath(const Disk& disk, const VmId& vm) {
  for (const std::string& file : disk.beneath)
    if (std::error_code ignored; !fs::exists(file, ignored))
      refuse(name_of(disk) + " has the backing file " + file +
             ", which is missing here; put the same file on the destination, or flatten the disk " +
             "first: virsh blockpull " + vm.text + " " + disk.target + " --wait");
}

// What the host itself has mounted, or built on, cannot be opened so.
void check_device(const Disk& disk, bool overwrite) {
  const int device = ::open(disk.path.c_str(), O_RDONLY | O_EXCL | O_CLOEXEC);
  if (device < 0)
    refuse(name_of(disk) + (errno == EBUSY ? " is in use by this host itself" : " cannot be opened here"));
  std::uint64_t size = 0;
  const bool told = ::ioctl(device, BLKGETSIZE64, &size) == 0;
  ::close(device);
  if (!told) refuse(name_of(disk) + " is not a block device here");
  if (Bytes(size) < disk.capacity)
    refuse(name_of(disk) + " is too small here: " + to_string(Bytes(size)) + "; expected at least " +
           to_string(disk.capacity));
  if (!overwrite)
    refuse(name_of(disk) + " is a different device here and would be overwritten; allow that with --overwrite");
}

void check_remote_disks(const DomainFacts& facts) {
  for (const RemoteDisk& disk : facts.remote_disks)
    if (disk.use == DiskUse::own)
      refuse("disk " + disk.target + " is " + disk.kind + ", and the source's agent is too old and would copy it " +
             "onto itself; omit --copy-storage, or upgrade that agent");
}

}  // namespace

HostDisks::HostDisks(Options options)
    : options_(std::move(options)), records_(options_.state / "guests"), boot_(boot_id()) {
  SharedMarks::remove_left(options_.state / "marks");
  for (DiskRecord& record : records_.all())
    if (record.step != DiskStep::left) under_way_[record.vm] = record;
}

void HostDisks::keep(DiskRecord record) {
  const std::lock_guard guard(changing_);
  // One of that name and another identity was never heard of again.
  if (const auto former = under_way_.find(record.vm); former != under_way_.end() && former->second.uuid != record.uuid)
    records_.erase(former->second.uuid);
  records_.write(record);
  under_way_[record.vm] = std::move(record);
}

std::optional<DiskRecord> HostDisks::under_way(const VmId& vm) const {
  const std::lock_guard guard(changing_);
  const auto found = under_way_.find(vm.text);
  return found == under_way_.end() ? std::nullopt : std::optional(found->second);
}

void HostDisks::forget(const VmId& vm) {
  const std::lock_guard guard(changing_);
  claims_.erase(vm.text);
  if (const auto record = under_way_.extract(vm.text); !record.empty()) records_.erase(record.mapped().uuid);
}

std::unique_ptr<SharedMarks> HostDisks::describe(virDomainPtr domain, DomainFacts facts,
                                                 const migration::MoveOptions& options, const std::string& random,
                                                 Description& description) {
  find_volumes(connection_of(domain), facts);
  for (Disk& disk : facts.disks) examine(domain, disk);
  apply_choice(facts, options);
  const std::string inactive = read_xml(domain, VIR_DOMAIN_XML_INACTIVE | VIR_DOMAIN_XML_MIGRATABLE);
  description.pending_xml = pending_changes(description.xml, inactive);
  std::vector<Disk> all = identify_pending(connection_of(domain), description.pending_xml);
  all.insert(all.begin(), facts.disks.begin(), facts.disks.end());
  auto marks = std::make_unique<SharedMarks>(all, random, options_.state / "marks");
  const auto first_pending = all.begin() + std::ssize(facts.disks);
  description.disks.assign(all.begin(), first_pending);
  description.pending_disks.assign(first_pending, all.end());
  description.destination_decides = true;
  description.copy_storage = options.copy_disks;
  description.overwrite = options.disks.overwrite;
  description.eject = options.disks.eject;
  return marks;
}

void HostDisks::leaves(virConnectPtr connection, const VmId& vm, const std::vector<Disk>& disks,
                       const Agreement& agreed) {
  const Domain domain = must_find(connection, vm);
  DiskRecord record{.vm = vm.text, .uuid = uuid_of(domain.get()), .step = DiskStep::leaving, .boot = boot_};
  for (const Disk& disk : disks)
    if (disk.file && std::find(agreed.copy.begin(), agreed.copy.end(), disk.target) != agreed.copy.end())
      record.files.push_back({.path = disk.path});
  // The daemon may have gone in the middle of this, and it is done again: then a drive is empty that was not.
  const auto former = under_way(vm);
  const bool again = former && former->uuid == record.uuid && !former->ejected.empty();
  record.ejected = again ? former->ejected : media_in(domain.get(), agreed.eject);
  keep(record);
  for (const std::string& medium : record.ejected) take_out(domain.get(), medium);
}

Sight HostDisks::look(const Disk& disk) const {
  const fs::path real = real_path(disk.path);
  std::error_code failed;
  const fs::file_status seen = fs::status(real, failed);
  if (seen.type() == fs::file_type::not_found)
    return {.exists = false, .sharing = Sharing::apart, .may_appear = has_qemu_hook()};
  if (disk.file) return {.exists = true, .sharing = look_for_mark(disk, real)};
  return {.exists = true, .sharing = compare_devices(device_facts_of(real), {disk.names, disk.network})};
}

void HostDisks::check_place(const Disk& disk, const Description& offered, const std::vector<DiskUser>& users,
                            const std::optional<DiskRecord>& known) const {
  const fs::path path(disk.path);
  if (!may_lie_at(path, options_.folders))
    refuse(name_of(disk) + " cannot be copied: its directory is not in this host's libvirt.disk_folders");
  if (disk.snapshots > 0 && disk.wish != DiskWish::copy)
    refuse(name_of(disk) + " holds " + std::to_string(disk.snapshots) + " snapshots, which are not copied; delete " +
           "them, or copy the disk without them (--copy-disk " + disk.target + ")");
  if (const auto user = user_of(path, users))
    refuse(name_of(disk) + " belongs to guest '" + user->vm + "' here; change the path of one of the disks");
  std::error_code ignored;
  const bool exists = fs::exists(path, ignored);
  if (!disk.file) {
    if (!exists)
      refuse(name_of(disk) + " is missing; create it with size " + to_string(disk.capacity) +
             " before migrating the guest");
    return check_device(disk, offered.overwrite);
  }
  if (!can_make(disk.format))
    refuse(name_of(disk) + " cannot be created in format '" + disk.format + "'; expected raw or qcow2");
  if (!exists) return;
  if (!fs::is_regular_file(path, ignored)) refuse(name_of(disk) + " is not a regular file here");
  if (!offered.overwrite && !is_leftover(disk.path, known, boot_))
    refuse("a file already exists here at the path of " + name_of(disk) +
           " and is not an unchanged copy left by this guest; " + "remove it, or allow overwriting it (--overwrite)");
}

std::vector<DiskUser> HostDisks::users(virConnectPtr connection, Freshness freshness) const {
  return options_.inventory ? disk_users(connection, *options_.inventory, freshness) : disk_users(connection);
}

std::vector<Claim> HostDisks::claims_of_all() const {
  const std::lock_guard guard(changing_);
  std::vector<Claim> all;
  for (const auto& [vm, claims] : claims_) all.insert(all.end(), claims.begin(), claims.end());
  return all;
}

void HostDisks::check_room(const std::vector<Disk>& coming) const {
  std::vector<Claim> claims, others;
  std::map<fs::path, FileSystemRoom> rooms;
  const auto measure = [&](const Claim& claim) {
    const fs::path folder = claim.path.parent_path();
    if (!rooms.contains(folder)) rooms[folder] = room_at(folder);
    return rooms[folder].size.value > 0;
  };
  for (const Disk& disk : coming) {
    if (!disk.file) continue;
    Claim claim{name_of(disk), disk.path, needed(disk, options_.overcommit), taken(disk.path)};
    if (!measure(claim)) refuse("the disk directory " + claim.path.parent_path().string() + " does not exist");
    claims.push_back(std::move(claim));
  }
  for (Claim& claim : claims_of_all()) {
    claim.has = taken(claim.path);
    if (claim.grows_to > Bytes(0) && measure(claim)) others.push_back(std::move(claim));
  }
  const std::string objection = room_objection(claims, others, rooms);
  if (objection.empty()) return;
  refuse(objection +
         (options_.overcommit ? "" : "; set libvirt.overcommit on that agent to ignore future disk growth"));
}

bool HostDisks::has_pending_disk(virConnectPtr connection, const Description& offered,
                                 const std::string& target) const {
  const auto disk = std::ranges::find(offered.pending_disks, target, &Disk::target);
  if (disk == offered.pending_disks.end()) return false;
  if (!disk->volume.empty() && !volume_objection(connection, *disk).empty()) return false;
  if (!disk->volume.empty() && !disk->path.starts_with('/')) return true;  // of a network pool, such as RBD
  if (!disk->removable && std::ranges::count(offered.disks, disk->path, &Disk::path) > 0)
    return true;  // take_in() checks it
  const Sight sight = look(*disk);
  if (sight.sharing == Sharing::one) return true;
  return sight.exists && disk->use == DiskUse::read_only &&
         (disk->removable || !user_of(disk->path, users(connection, Freshness::current)));
}

std::string HostDisks::approve_pending(virConnectPtr connection, const Description& offered) const {
  if (offered.pending_xml.empty()) return {};
  const DomainFacts running = read_domain(offered.xml).value(), pending = read_domain(offered.pending_xml).value();
  std::vector<std::string> unconfirmed;
  const auto leave_out = [&](const std::string& target, const std::string& source, bool removable) {
    const bool replaces = std::ranges::count(offered.disks, target, &Disk::target) > 0 ||
                          std::ranges::count(running.remote_disks, target, &RemoteDisk::target) > 0;
    if (replaces && !removable)
      refuse(
          "at the guest's next start, disk " + target + " changes to " + source +
          ", which this host does not share with the source; restart the guest first, or undo the change (virsh edit)");
    unconfirmed.push_back(target);
  };
  for (const auto* disks : {&pending.disks, &pending.volumes})
    for (const Disk& disk : *disks)
      if (!has_pending_disk(connection, offered, disk.target))
        leave_out(disk.target, disk.path.empty() ? "volume " + disk.volume : disk.path, disk.removable);
  for (const RemoteDisk& disk : pending.remote_disks)
    if (disk.kind.ends_with(" storage")) leave_out(disk.target, disk.kind, false);  // a device of the source host
  return without_disks(offered.pending_xml, unconfirmed);
}

Agreement HostDisks::check(virConnectPtr connection, const VmId& vm, const Description& offered,
                           bool copies_all) const {
  const DomainFacts facts = read_domain(offered.xml).value();
  if (!is_uuid(facts.uuid)) refuse("guest '" + vm.text + "' was offered without a UUID");
  if (!offered.destination_decides && copies_all) check_remote_disks(facts);
  const std::optional<DiskRecord> known = records_.find(facts.uuid);
  Agreement agreed;
  std::vector<Disk> coming;
  for (const Disk& disk : offered.disks) {
    if (std::ranges::count(offered.disks, disk.target, &Disk::target) > 1) refuse(name_of(disk) + " is offered twice");
    if (std::ranges::count(coming, disk.path, &Disk::path) > 0)
      refuse(name_of(disk) + " has the path of another disk; change the mapping");
    if (!disk.volume.empty())
      if (const std::string objection = volume_objection(connection, disk); !objection.empty()) refuse(objection);
    const Sight sight = look(disk);
    const Verdict verdict = offered.destination_decides ? judge(disk, sight, offered.copy_storage, offered.eject)
                                                        : judge_of_old_source(disk, sight);
    if (verdict.fate == Fate::refused) refuse(verdict.why);
    if (verdict.fate == Fate::ejected) agreed.eject.push_back(disk.target);
    if (verdict.fate != Fate::ejected) check_beneath(disk, vm);
    if (verdict.fate == Fate::stays && disk.use == DiskUse::own && is_leftover(disk.path, known, boot_))
      refuse(name_of(disk) + " is a stale copy from an earlier migration and must be copied again (--copy-disk " +
             disk.target + ")");
    if (verdict.fate != Fate::travels) continue;
    std::vector<DiskUser> others = users(connection, Freshness::cached);
    if (user_of(disk.path, others)) others = users(connection, Freshness::current);  // before a refusal
    check_place(disk, offered, others, known);
    check_encryption(connection, disk);
    agreed.copy.push_back(disk.target);
    coming.push_back(disk);
  }
  check_room(coming);
  return agreed;
}

// Other guests arrive meanwhile. So the paths are claimed, and then checked again before anything is written.
Agreement HostDisks::take_in(virConnectPtr connection, const VmId& vm, const Description& offered, bool copies_all) {
  release_claims(vm);
  const Agreement agreed = check(connection, vm, offered, copies_all);
  std::vector<Disk> coming = offered.disks;
  std::erase_if(coming, [&](const Disk& disk) { return std::ranges::count(agreed.copy, disk.target) == 0; });
  DiskRecord record{
      .vm = vm.text, .uuid = read_domain(offered.xml).value().uuid, .step = DiskStep::arriving, .boot = boot_};
  claim(vm, coming);
  try {
    const auto others = coming.empty() ? std::vector<DiskUser>() : users(connection, Freshness::current);
    for (const Disk& disk : coming) {
      check_place(disk, offered, others, records_.find(record.uuid));
      std::error_code ignored;
      if (disk.file) record.files.push_back({.path = disk.path, .made = !fs::exists(disk.path, ignored)});
    }
    keep(std::move(record));
  } catch (const Error&) {
    release_claims(vm);
    throw;
  }
  for (const Disk& disk : coming) {
    if (disk.file && is_encrypted(disk))
      make_encrypted_image(connection, disk);
    else if (disk.file)
      make_image(disk);
    if (!disk.pool.empty()) refresh_pool(connection, disk.pool);
  }
  return agreed;
}

void HostDisks::claim(const VmId& vm, const std::vector<Disk>& coming) {
  const std::lock_guard one_after_another(taking_in_);
  std::vector<DiskUser> claimed;
  for (const Claim& other : claims_of_all()) claimed.push_back({{}, other.path});
  std::vector<Claim> claims;
  for (const Disk& disk : coming) {
    if (user_of(disk.path, claimed))
      refuse(name_of(disk) + " has the path of a disk that another guest is bringing here; change one of the paths");
    claims.push_back({name_of(disk), disk.path, disk.file ? needed(disk, options_.overcommit) : Bytes(0)});
  }
  check_room(coming);
  const std::lock_guard guard(changing_);
  claims_[vm.text] = std::move(claims);
}

void HostDisks::release_claims(const VmId& vm) {
  const std::lock_guard guard(changing_);
  claims_.erase(vm.text);
}

// Not synced: the guest stands still meanwhile. What a power loss brings back is of another boot.
void HostDisks::arrives(const VmId& vm) {
  const std::lock_guard guard(changing_);
  const auto record = under_way_.find(vm.text);
  if (record != under_way_.end() && record->second.step == DiskStep::arriving) records_.erase(record->second.uuid);
}

void HostDisks::stays(virConnectPtr connection, const VmId& vm) {
  const auto record = under_way(vm);
  if (record && !record->ejected.empty()) {
    const Domain domain = must_find(connection, vm);
    for (const std::string& medium : record->ejected) put_in(domain.get(), medium);
  }
  forget(vm);
}

void HostDisks::never_came(virConnectPtr connection, const VmId& vm) {
  const auto record = under_way(vm);
  if (record && record->step == DiskStep::arriving) is_gone(connection, vm);
}

void HostDisks::cannot_run(virConnectPtr connection, const VmId& vm) {
  never_came(connection, vm);
  forget(vm);  // its disks here are the only ones
}

void HostDisks::is_gone(virConnectPtr connection, const VmId& vm) {
  const auto record = under_way(vm);
  if (!record) return;
  std::vector<RecordedFile> left;
  const auto others = record->files.empty() ? std::vector<DiskUser>() : users(connection, Freshness::current);
  for (const RecordedFile& file : record->files) {
    if (user_of(file.path, others)) continue;
    std::error_code ignored;
    const AsOwner owner(fs::path(file.path).parent_path(), W_OK);
    if (file.made && record->boot == boot_)
      fs::remove(file.path, ignored);
    else if (const FileStamp stamp = stamp_of(file.path); stamp.inode != 0)
      left.push_back({.path = file.path, .stamp = stamp});
  }
  forget(vm);
  if (!left.empty())
    records_.write(
        {.vm = record->vm, .uuid = record->uuid, .step = DiskStep::left, .boot = boot_, .files = std::move(left)});
}

std::vector<std::string> HostDisks::recover(virConnectPtr connection) {
  std::vector<std::string> failures;
  const auto left_undone = under_way_;
  for (const auto& [vm, record] : left_undone) {
    if (record.step != DiskStep::leaving) continue;
    try {
      const Domain domain = look_up(connection, VmId(vm));
      // One that stands still waits for what the hand-over's journal says.
      if (domain && read_state(domain.get()).state == VIR_DOMAIN_RUNNING) stays(connection, VmId(vm));
    } catch (const Error& error) {
      failures.push_back("guest '" + vm + "': " + error.what());
    }
  }
  return failures;
}

}  // namespace dwcp::libvirt
