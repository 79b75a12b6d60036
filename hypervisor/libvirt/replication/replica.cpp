#include "hypervisor/libvirt/replication/replica.hpp"

#include <algorithm>
#include <thread>

#include "engine/base/checksum.hpp"
#include "hypervisor/libvirt/disks/disk_records.hpp"
#include "hypervisor/libvirt/disks/disk_users.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/host/room.hpp"
#include "hypervisor/libvirt/host/shared_marks.hpp"
#include "hypervisor/libvirt/offer/description.hpp"
#include "hypervisor/libvirt/replication/firmware.hpp"
#include "hypervisor/libvirt/replication/local_guest.hpp"
#include "hypervisor/libvirt/replication/preserved.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr const char* definitions_directory = "/etc/libvirt/qemu";
constexpr const char* unfinished_suffix = ".new";
constexpr auto departure_interval = std::chrono::milliseconds(100);
constexpr int departure_checks_max = 50;

std::string replica_format(const Disk& disk) { return disk.format == "raw" && !is_encrypted(disk) ? "raw" : "qcow2"; }

// The source's file name, or a variant that nobody uses.
std::string promoted_path(const std::string& vm, const Disk& source, const Disk& image,
                          const std::vector<DiskUser>& users) {
  fs::path name = fs::path(source.path).filename();
  if (name.empty() || name.string().starts_with('.')) name = vm + "-" + image.target + "." + image.format;
  if (source.format != image.format) name.replace_extension(image.format);
  const fs::path directory = fs::path(image.path).parent_path();
  fs::path path = directory / name;
  for (int number = 2; is_occupied(path) || user_of(path, users); ++number)
    path = directory / (name.stem().string() + "-" + std::to_string(number) + name.extension().string());
  return path;
}

// The unchanged files that the guest left when it migrated away. They are recorded just after it has gone.
std::vector<fs::path> left_by_migration(virConnectPtr connection, const Context& context, const std::string& uuid) {
  const DiskRecords records(context.config.state / "guests");
  std::optional<DiskRecord> record = records.find(uuid);
  for (int checks = 0; record && record->step == DiskStep::leaving && checks < departure_checks_max; ++checks) {
    std::this_thread::sleep_for(departure_interval);
    record = records.find(uuid);
  }
  if (!record || record->step != DiskStep::left) return {};
  const std::vector<DiskUser> users = context.disk_users(connection);
  std::vector<fs::path> files;
  for (const RecordedFile& file : record->files)
    if (file.stamp == stamp_of(file.path) && !user_of(file.path, users)) files.emplace_back(file.path);
  return files;
}

}  // namespace

Replica::Replica(virConnectPtr connection, Context& context, const std::string& uuid, Set set)
    : connection_(connection),
      context_(context),
      file_(set == Set::copy ? copy_record(context, uuid) : replica_record(context, uuid)),
      record_(load_record(file_)) {
  if (!record_.renaming) return;
  if (find_by_uuid(connection, uuid)) {
    erase_record(file_);
    record_ = {};
    return;
  }
  const std::vector<DiskUser> users = context.disk_users(connection);
  for (RecordedImage& image : record_.images) {
    if (!is_occupied(image.disk.path) && is_occupied(image.renamed) && !user_of(image.renamed, users))
      move_file(image.renamed, image.disk.path);
    image.renamed.clear();
  }
  record_.renaming = false;
  store_record(file_, record_);
}

bool Replica::has(const replication::DiskLayout& layout) {
  const RecordedImage* image = find_image(record_, layout.image());
  return image != nullptr && image->identity == layout.identity && is_occupied(image->disk.path);
}

RecordedImage& Replica::existing(const replication::DiskLayout& layout) {
  if (!has(layout)) throw Error(Errc::not_found, "the replica image of disk " + layout.name + " is missing");
  return *find_image(record_, layout.image());
}

fs::path Replica::directory_for(const Disk& disk) const {
  const fs::path directory = fs::path(disk.path).parent_path();
  const bool usable =
      may_lie_at(directory / ".dwcp-replica", context_.config.disk_folders) && fs::is_directory(directory);
  return usable ? directory.lexically_normal() : context_.default_directory();
}

// The random part keeps two hosts apart that share a directory.
RecordedImage& Replica::add(const Manifest& manifest, const Disk& disk, const fs::path& directory) {
  RecordedImage image{disk, std::ranges::find(manifest.disks, disk.target, &replication::DiskLayout::name)->identity};
  image.disk.format = replica_format(disk);
  image.disk.path = directory / (".dwcp-replica-" + manifest.uuid + "-" + disk.target + "-" + random_hex(4));
  record_.vm = manifest.vm.text;
  record_.uuid = manifest.uuid;
  record_.images.push_back(std::move(image));
  store_record(file_, record_);
  return record_.images.back();
}

void Replica::create(const Image& image, Bytes size, const Image* contents) const {
  const Disk disk{.format = image.format, .capacity = size, .allocation = contents != nullptr ? size : Bytes(0)};
  try {
    context_.reserve.require(image.path.parent_path(), needed(disk, context_.config.overcommit));
  } catch (const Error& error) {
    if (error.code() != Errc::storage_full || context_.config.overcommit) throw;
    throw Error(Errc::storage_full,
                error.detail() + "; set libvirt.overcommit on that agent to ignore future disk growth");
  }
  Image unfinished = image;
  unfinished.path += unfinished_suffix;
  create_image(context_, unfinished, size);
  if (contents != nullptr) copy_image(*contents, unfinished);
  sync_path(unfinished.path);
  move_file(unfinished.path, image.path);
}

// Also forgets the images that are gone or unfinished.
void Replica::remove_unlisted(const Manifest& manifest, Retired retired) {
  std::vector<RecordedImage> kept;
  for (const RecordedImage& image : record_.images) {
    const auto layout = std::ranges::find(manifest.disks, image.disk.target, &replication::DiskLayout::name);
    const bool stays_retired =
        retired == Retired::keep && replication::is_retired(image.disk.target) && is_occupied(image.disk.path);
    if (stays_retired || (layout != manifest.disks.end() && has(*layout))) {
      kept.push_back(image);
      continue;
    }
    remove_file(image.disk.path);
    remove_file(image.disk.path + unfinished_suffix);
  }
  record_.images = std::move(kept);
}

std::vector<std::shared_ptr<OpenImage>> Replica::open(const Manifest& manifest,
                                                      const std::vector<std::string>& required) {
  const ReplicatedGuest guest = localize(context_, manifest);
  std::vector<std::string> passphrases;
  for (std::size_t i = 0; i < guest.disks.size(); ++i) {
    if (std::ranges::contains(required, manifest.disks[i].name)) existing(manifest.disks[i]);
    passphrases.push_back(matching_passphrase(connection_, context_, manifest, guest.disks[i]));
  }
  remove_unlisted(manifest, Retired::keep);
  std::vector<std::shared_ptr<OpenImage>> images;
  for (std::size_t i = 0; i < guest.disks.size(); ++i) {
    const Disk& wanted = guest.disks[i];
    const bool is_new = !has(manifest.disks[i]);
    Disk& disk = (is_new ? add(manifest, wanted, directory_for(wanted)) : existing(manifest.disks[i])).disk;
    const Image image{disk.path, disk.format, passphrases[i]};
    if (is_new) create(image, wanted.capacity, nullptr);
    if (disk.capacity != wanted.capacity) {
      disk.capacity = Bytes(0);  // unknown, if the agent is killed now
      store_record(file_, record_);
    }
    images.push_back(open_with_size(context_, image, wanted.capacity));
    disk.capacity = wanted.capacity;
    disk.encryption = wanted.encryption;
  }
  store_record(file_, record_);
  return images;
}

void Replica::promote(const Manifest& manifest) {
  const ReplicatedGuest guest = localize(context_, manifest);
  if (record_.images.empty() && find_by_uuid(connection_, manifest.uuid)) return;
  bool sizes_match = true;
  for (const replication::DiskLayout& layout : manifest.disks)
    sizes_match = existing(layout).disk.capacity == layout.size && sizes_match;
  preserve_guest(connection_, context_, manifest.uuid);
  if (!sizes_match)
    for (const auto& image : open(manifest, {})) image->close();
  remove_unlisted(manifest, Retired::remove);

  Definition definition(guest.definition);
  const QemuProcess qemu = qemu_user(connection_, context_, definition);
  std::vector<DiskUser> users = context_.disk_users(connection_);
  for (const Disk& source : guest.disks) {
    RecordedImage& image = *find_image(record_, source.target);
    image.renamed = promoted_path(manifest.vm.text, source, image.disk, users);
    users.push_back({manifest.vm.text, image.renamed});
    definition.set_source(
        {.target = source.target, .path = image.renamed, .format = image.disk.format, .encryption = source.encryption});
  }
  eject_missing_media(connection_, definition);
  install_firmware(connection_, definition, guest, qemu);
  record_.renaming = true;
  store_record(file_, record_);
  for (const RecordedImage& image : record_.images) {
    give_to_qemu(image.disk.path, qemu);
    move_file(image.disk.path, image.renamed);
  }
  define_domain(connection_, definition.xml(), "defining guest '" + manifest.vm.text + "'");
  if (::access(definitions_directory, R_OK) == 0) sync_path(definitions_directory);  // libvirt syncs only the file
  erase_record(file_);
}

void Replica::remove() {
  remove_unlisted({}, Retired::remove);
  erase_record(file_);
}

void Replica::rename_image(const std::string& from, const std::string& to) {
  if (find_image(record_, from) == nullptr) return;
  remove_image(to);
  find_image(record_, from)->disk.target = to;
  store_record(file_, record_);
}

void Replica::remove_image(const std::string& name) {
  const RecordedImage* image = find_image(record_, name);
  if (image == nullptr) return;
  remove_file(image->disk.path);
  remove_file(image->disk.path + unfinished_suffix);
  std::erase_if(record_.images, [&](const RecordedImage& other) { return other.disk.target == name; });
  store_record(file_, record_);
}

std::vector<std::pair<fs::path, fs::path>> Replica::plan_copy(Replica& original, const Manifest& manifest) {
  remove_unlisted({}, Retired::remove);
  std::vector<std::pair<fs::path, fs::path>> files;
  for (const replication::DiskLayout& layout : manifest.disks) {
    Disk disk = original.existing(layout).disk;
    disk.target = layout.name;
    files.emplace_back(disk.path, add(manifest, disk, fs::path(disk.path).parent_path()).disk.path);
  }
  return files;
}

std::vector<replication::ImageStamp> stamp_images(const Context& context, const std::string& uuid) {
  std::vector<replication::ImageStamp> stamps;
  for (const RecordedImage& image : load_record(replica_record(context, uuid)).images) {
    if (!fs::exists(image.disk.path)) continue;
    const FileStamp file = stamp_of(image.disk.path);
    const bool resized =
        image.disk.format == "raw" && image.disk.capacity != Bytes(0) && file.size != image.disk.capacity;
    stamps.push_back({image.disk.target, hash64(FieldWriter().put(file.inode).take()) | 1,
                      hash64(FieldWriter().put(file.size.value).put(file.modified_ns).take()) | 1, resized});
  }
  return stamps;
}

std::vector<Seed> Replica::find_seeds(const Manifest& manifest) {
  const ReplicatedGuest guest = localize(context_, manifest);
  const std::vector<fs::path> left = left_by_migration(connection_, context_, manifest.uuid);
  std::vector<ImageRecord> preserved = preserved_records(context_, manifest.uuid);
  std::vector<Seed> seeds;
  for (std::size_t i = 0; i < guest.disks.size(); ++i) {
    if (has(manifest.disks[i])) continue;
    Seed seed{guest.disks[i]};
    const fs::path path = seed.disk.path;
    auto file = std::ranges::find(left, path);
    if (file == left.end()) file = std::ranges::find(left, path.filename(), &fs::path::filename);  // after --map
    const RecordedImage* image = preserved.empty() ? nullptr : find_image(preserved.back(), seed.disk.target);
    if (file != left.end()) {
      seed.disk.path = *file;
      // Internal snapshots do not migrate, so they exist only here.
      seed.expendable =
          may_lie_at(*file, context_.config.disk_folders) && !fs::is_symlink(*file) && read_image(*file).snapshots == 0;
    } else if (image != nullptr) {
      seed.disk = image->disk;
      if (!image->renamed.empty()) seed.disk.path = image->renamed;
    } else {
      continue;
    }
    if (is_encrypted(seed.disk) == manifest.disks[i].encrypted) seeds.push_back(std::move(seed));
  }
  return seeds;
}

bool Replica::fill_from(const Seed& seed, const Manifest& manifest) {
  const ReplicatedGuest guest = localize(context_, manifest);
  Disk wanted = *std::ranges::find(guest.disks, seed.disk.target, &Disk::target);
  const std::string passphrase = matching_passphrase(connection_, context_, manifest, wanted);
  const Image source{seed.disk.path, seed.disk.format, passphrase_of(connection_, seed.disk)};
  wanted.capacity = OpenImage(context_, source, OpenImage::Mode::read).client().size();
  remove_unlisted(manifest, Retired::keep);
  if (find_image(record_, wanted.target) != nullptr) return false;
  const Disk& disk = add(manifest, wanted, directory_for(seed.expendable ? seed.disk : wanted)).disk;
  if (seed.expendable && disk.format == source.format &&
      (disk.format == "raw" || read_image(source.path).backing.empty())) {
    move_file(source.path, disk.path);
    return true;
  }
  create({disk.path, disk.format, passphrase}, disk.capacity, &source);
  if (seed.expendable) remove_file(source.path);
  return false;
}

}  // namespace dwcp::libvirt::replicas
