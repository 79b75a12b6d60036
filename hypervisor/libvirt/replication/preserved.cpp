#include "hypervisor/libvirt/replication/preserved.hpp"

#include <unistd.h>

#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/disks/disk_users.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/host/room.hpp"
#include "hypervisor/libvirt/host/shared_marks.hpp"
#include "hypervisor/libvirt/offer/description.hpp"
#include "hypervisor/libvirt/replication/firmware.hpp"
#include "hypervisor/libvirt/replication/image_copy.hpp"
#include "hypervisor/libvirt/replication/local_guest.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr std::array companion_extensions{".xml", ".nvram", ".tpm"};
constexpr const char *managed_saves = "/var/lib/libvirt/qemu/save", *memory_target = "memory";

fs::path companion(const Context& context, const ImageRecord& record, const char* extension) {
  return preserved_record(context, record).replace_extension(extension);
}

// Renaming frees the path for the guest's return. Anything that another guest or host may be using stays in place.
ImageRecord plan_preservation(virConnectPtr connection, const Context& context, const Definition& definition,
                              std::int64_t time) {
  ImageRecord record{definition.name(), definition.uuid(), {}, true, time};
  std::vector<DiskUser> others = context.disk_users(connection);
  std::erase_if(others, [&](const DiskUser& user) { return user.vm == record.vm; });
  for (const Disk& disk : located_disks(connection, definition)) {
    if (disk.path.empty()) continue;
    const bool own = may_lie_at(disk.path, context.config.disk_folders) &&
                     fs::is_regular_file(fs::symlink_status(disk.path)) && network_file_system(disk.path).empty() &&
                     !user_of(disk.path, others);
    record.images.push_back({disk, {}, own ? disk.path + ".dwcp-preserved-" + std::to_string(time) : ""});
  }
  return record;
}

// Undefining a guest deletes its managed save, which holds what it had not written to its disks. The agent's sandbox
// may only read that file.
void preserve_saved_memory(const Context& context, ImageRecord& record) {
  const fs::path save = fs::path(managed_saves) / (record.vm + ".save");
  if (!fs::is_regular_file(save))
    refuse("the saved memory of guest '" + record.vm + "' is not at " + save.string() +
           "; copy it if you need it, and run 'virsh managedsave-remove " + record.vm + "'");
  if (find_image(record, memory_target) == nullptr) {
    const std::string name = save.filename().string() + ".dwcp-preserved-" + std::to_string(record.time);
    record.images.push_back({{.target = memory_target, .path = save}, {}, context.default_directory() / name});
    store_record(preserved_record(context, record), record);
  }
  const fs::path copy = find_image(record, memory_target)->renamed;
  remove_file(copy);  // of an interrupted attempt
  if (::link(save.c_str(), copy.c_str()) != 0) copy_whole_file(context.reserve, save, copy);
  sync_path(copy.parent_path());
}

void store_companions(const Context& context, const ImageRecord& record, const std::string& xml) {
  replace_file(companion(context, record, ".xml"), xml);
  const FirmwareFiles firmware = firmware_files(Definition(xml));
  if (fs::is_regular_file(firmware.nvram))
    replace_file(companion(context, record, ".nvram"), read_file(firmware.nvram));
  if (fs::is_regular_file(firmware.tpm)) replace_file(companion(context, record, ".tpm"), read_file(firmware.tpm));
}

void erase_preservation(const Context& context, const ImageRecord& record) {
  for (const char* extension : companion_extensions) remove_file(companion(context, record, extension));
  erase_record(preserved_record(context, record));
}

// Somebody has started the guest first. Undefining has then only made it transient.
void abandon_preservation(virDomainPtr domain, const Context& context, ImageRecord& record) {
  if (const fs::path xml = companion(context, record, ".xml"); !is_persistent(domain) && is_occupied(xml))
    define_domain(connection_of(domain), read_file(xml), "defining guest '" + record.vm + "' again");
  const auto is_set_aside = [](const RecordedImage& image) {
    return !image.renamed.empty() && is_occupied(image.renamed);
  };
  std::erase_if(record.images, std::not_fn(is_set_aside));
  record.renaming = false;
  if (record.images.empty())
    erase_preservation(context, record);
  else
    store_record(preserved_record(context, record), record);
}

}  // namespace

// The disks are renamed only once libvirt no longer knows the guest, because until then anybody can start it.
void preserve_guest(virConnectPtr connection, const Context& context, const std::string& uuid) {
  const std::vector<ImageRecord> earlier = preserved_records(context, uuid);
  ImageRecord record = earlier.empty() ? ImageRecord{} : earlier.back();
  if (const Domain domain = find_by_uuid(connection, uuid);
      domain && !is_active(domain.get()) && state_of(domain.get()) == migration::GuestState::absent) {
    const std::string xml = read_xml(domain.get(), VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_INACTIVE);
    if (!record.renaming) {
      const std::int64_t now = context.platform.wall_time().time_since_epoch().count();
      record = plan_preservation(connection, context, Definition(xml), std::max(now, record.time + 1));
      store_record(preserved_record(context, record), record);
    }
    if (has_managed_save(domain.get())) preserve_saved_memory(context, record);
    store_companions(context, record, xml);
    if (!is_active(domain.get())) require(undefine_domain(domain.get()), "undefining guest '" + record.vm + "'");
  }
  if (const Domain started = find_by_uuid(connection, uuid)) {
    if (record.renaming) abandon_preservation(started.get(), context, record);
    throw Error(ErrorKind::still_active,
                "guest '" + domain_name(started.get()) + "' is active on the host of its replica");
  }
  if (!std::exchange(record.renaming, false)) return;
  for (const RecordedImage& image : record.images)
    if (!image.renamed.empty() && !is_occupied(image.renamed) && is_occupied(image.disk.path))
      move_file(image.disk.path, image.renamed);
  store_record(preserved_record(context, record), record);
}

std::vector<replication::PreservedDisks> list_preserved(const Context& context) {
  std::vector<replication::PreservedDisks> all;
  for (const ImageRecord& record : preserved_records(context, "")) {
    if (record.uuid.empty() || record.renaming) continue;
    replication::PreservedDisks disks{VmId(record.vm), record.uuid,
                                      platform::WallTime(std::chrono::seconds(record.time))};
    for (const RecordedImage& image : record.images)
      disks.paths.push_back(image.renamed.empty() ? image.disk.path : image.renamed);
    for (const char* extension : companion_extensions)
      if (const fs::path file = companion(context, record, extension); is_occupied(file)) disks.paths.push_back(file);
    for (const std::string& path : disks.paths) disks.size += taken(path);
    all.push_back(std::move(disks));
  }
  return all;
}

void discard_preserved(virConnectPtr connection, const Context& context, const std::string& uuid) {
  const std::vector<DiskUser> users = context.disk_users(connection);
  for (ImageRecord& record : preserved_records(context, uuid)) {
    if (record.uuid != uuid || record.renaming) continue;
    std::erase_if(record.images, [](const RecordedImage& image) { return image.renamed.empty(); });
    for (const RecordedImage& image : record.images)
      if (const auto user = user_of(image.renamed, users))
        refuse("guest '" + user->vm + "' uses the preserved disk " + image.renamed + "; detach it first");
    for (const RecordedImage& image : record.images) remove_file(image.renamed);
    erase_preservation(context, record);
  }
}

}  // namespace dwcp::libvirt::replicas
