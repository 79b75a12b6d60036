#include "hypervisor/libvirt/replication/backup.hpp"

#include <fcntl.h>
#include <nlohmann/json.hpp>
#include <thread>

#include "hypervisor/libvirt/daemon/backups.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/daemon/paths.hpp"
#include "hypervisor/libvirt/guest/guest_clock.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/host/selinux.hpp"
#include "hypervisor/libvirt/replication/direct_backup.hpp"
#include "hypervisor/libvirt/replication/firmware.hpp"
#include "hypervisor/libvirt/replication/local_guest.hpp"
#include "hypervisor/libvirt/replication/mark_transfer.hpp"
#include "hypervisor/libvirt/xml/xml_resources.hpp"

namespace dwcp::libvirt::replicas {
namespace {

constexpr auto freeze_timeout = std::chrono::seconds(10);
constexpr auto abort_interval = std::chrono::milliseconds(5);
constexpr int abort_checks_max = 6000;
constexpr std::size_t snapshot_disks_max = 48;  // each takes two of the 100 NBD connections that QEMU accepts

// The AppArmor rule for migrations covers this socket. Its path also identifies a backup as ours.
Paths backup_paths(const Context& context, const std::string& uuid) {
  return {context.config.runtime, "snapshot-" + uuid};
}
fs::path freeze_marker(const Context& context, const std::string& uuid) {
  return context.config.runtime / ("frozen-" + uuid);
}

// Loads the description of the guest's backup, if it has one.
bool has_our_backup(const Context& context, virDomainPtr domain, pugi::xml_document& backup) {
  backup.load_string(backup_xml(domain).c_str());
  return backup.first_child().child("server").attribute("socket").value() ==
         backup_paths(context, uuid_of(domain)).disks().string();
}

void abort_our_backup(const Context& context, virDomainPtr domain) {
  pugi::xml_document backup;
  if (!has_our_backup(context, domain, backup)) return;
  // Only once: an operator's job that waits for ours starts the moment that ours has ended.
  if (const Refusal refusal = abort_job(domain); refusal && refusal->code != VIR_ERR_OPERATION_INVALID)
    require(refusal, "ending a snapshot");
  for (int checks = 0; has_our_backup(context, domain, backup); ++checks) {
    if (checks == abort_checks_max) throw Error(Errc::timed_out, "QEMU has not ended a snapshot's backup job");
    std::this_thread::sleep_for(abort_interval);
  }
}

void freeze(const Context& context, virDomainPtr domain) {
  if (ask_guest_agent(domain, "guest-fsfreeze-status", freeze_timeout) != "thawed")
    throw Error(ErrorKind::busy, "another program has frozen the guest's file systems");
  const Descriptor marker(freeze_marker(context, uuid_of(domain)), O_WRONLY | O_CREAT);
  ask_guest_agent(domain, "guest-fsfreeze-freeze", freeze_timeout);
}

void thaw(const Context& context, virDomainPtr domain) {
  const fs::path marker = freeze_marker(context, uuid_of(domain));
  if (!is_occupied(marker)) return;
  if (agent_channel(read_xml(domain, 0)) == AgentChannel::open)
    ask_guest_agent(domain, "guest-fsfreeze-thaw", freeze_timeout);
  remove_file(marker);
}

void end_backup(virConnectPtr connection, const Context& context, const ScratchDirectory& scratch,
                const std::string& uuid, bool is_replicated) {
  if (const Domain domain = find_by_uuid(connection, uuid)) {
    abort_our_backup(context, domain.get());
    thaw(context, domain.get());
    // A QMP command taints a guest, so others are left alone.
    pugi::xml_document other;
    if ((is_replicated || scratch.has_files(uuid)) && is_active(domain.get()) &&
        !has_our_backup(context, domain.get(), other) && !other.first_child())
      remove_unmanaged_backup(domain.get(), scratch_prefix(uuid));
  }
  backup_paths(context, uuid).remove();
  scratch.remove(uuid);
}

}  // namespace

void require_replicable(virDomainPtr domain, const Definition& live) {
  const std::string name = live.name(), prefix = "guest '" + name + "' cannot be replicated: ";
  if (const std::string obstacle = live.replication_obstacle(); !obstacle.empty()) refuse(prefix + obstacle);
  if (live.writable_disks().size() > snapshot_disks_max)
    refuse(prefix + "it has more than " + std::to_string(snapshot_disks_max) + " writable disks");
  if (const auto devices = read_domain(live.xml()).value().immobile; !devices.empty())
    refuse(prefix + "it uses " + devices.front());
  if (!is_persistent(domain)) refuse(prefix + "it is transient; make it persistent (virsh define)");
  if (has_autostart(domain))
    refuse(prefix + "with autostart it could run twice after a failover; run 'virsh autostart --disable " + name + "'");
}

ByteVector capture_state(virDomainPtr domain, const Definition& live) {
  Definition next(read_xml(domain, VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_INACTIVE));
  next.match_disks(live);
  for (const Disk& disk : located_disks(connection_of(domain), live)) next.set_source(disk);
  GuestState state{next.xml()};
  read_firmware(live, state);
  return encode_state(state);
}

void check_replicable(virConnectPtr connection, const VmId& vm) {
  const Domain domain = must_find(connection, vm);
  const Definition live(read_xml(domain.get(), 0));
  require_replicable(domain.get(), live);
  for (const Disk& disk : live.writable_disks()) passphrase_of(connection, disk);
  if (is_active(domain.get())) capture_state(domain.get(), live);
}

std::vector<std::string> end_all_backups(virConnectPtr connection, const Context& context,
                                         const ScratchDirectory& scratch) {
  std::vector<std::string> failures;
  for (const auto& guests : {active_guests(connection), inactive_guests(connection)})
    for (const VmId& vm : guests) {
      try {
        if (const Domain domain = look_up(connection, vm))
          end_backup(connection, context, scratch, uuid_of(domain.get()), false);
      } catch (const Error& error) {
        failures.push_back("guest '" + vm.text + "': " + error.detail());
      }
    }
  return failures;
}

void Backup::begin(virConnectPtr connection, const VmId& vm, const replication::SnapshotOptions& options) {
  const std::lock_guard lock(mutex_);
  if (ended_) throw Error(Errc::cancelled, "the snapshot of guest '" + vm.text + "'");
  const Domain owner = must_find(connection, vm);
  virDomain* const domain = owner.get();
  manifest_ = {vm, uuid_of(domain)};
  end_backup(connection, context_, scratch_, manifest_.uuid, true);
  if (!is_active(domain)) throw Error(ErrorKind::changed, "guest '" + vm.text + "' has just stopped");
  direct_ = has_stuck_job(domain, context_.config.runtime / ("stuck-" + manifest_.uuid));
  const auto require_idle = direct_ ? require_no_block_job : require_no_job;
  require_idle(domain);
  const Definition live(read_xml(domain, 0));
  require_replicable(domain, live);
  paused_ = options.quiesce && state_of(domain) == migration::GuestState::paused;
  const bool quiesce = options.quiesce && !paused_;
  if (quiesce && agent_channel(live.xml()) != AgentChannel::open)
    refuse("guest '" + vm.text + "' cannot be quiesced; start qemu-guest-agent in it, or replicate without --quiesce");
  nodes_ = find_nodes(domain, live, options.since);
  const std::string request = prepare(domain, live);
  manifest_.state = capture_state(domain, live);
  if (quiesce) {
    freeze(context_, domain);
    require_idle(domain);  // the calls below would wait for it with the guest frozen
  }
  const Descriptor flag(marks_flag(context_, vm), O_WRONLY | O_CREAT);
  update_marks(domain, nodes_, options);
  // As late as possible: libvirtd can crash while it undoes a backup whose scratch file has the wrong size.
  if (find_nodes(domain, live, options.since) != nodes_)
    throw Error(ErrorKind::changed, "the disks of guest '" + vm.text + "' changed as a snapshot began");
  start(domain, request);
  thaw(context_, domain);
  // Whatever is the same before and after the instant belongs to it.
  const Definition after(read_xml(domain, 0));
  if (find_nodes(domain, after, options.since) != nodes_ || capture_state(domain, after) != manifest_.state)
    throw Error(ErrorKind::changed,
                "the disks, definition or firmware state of guest '" + vm.text + "' changed during a snapshot");
  connect(domain);
}

void Backup::start(virDomainPtr domain, const std::string& request) {
  scratch_nodes_.clear();
  if (direct_) {
    // QMP would carry the scratch files' passphrase in plain text.
    if (std::ranges::any_of(manifest_.disks, &replication::DiskLayout::encrypted))
      throw Error(Errc::hypervisor_failed, stuck_job_warning);
    try {
      scratch_nodes_ =
          begin_direct_backup(domain, nodes_, scratch_files_, backup_paths(context_, manifest_.uuid).disks());
    } catch (const Error& error) {
      throw Error(Errc::hypervisor_failed, stuck_job_warning + (" (" + error.detail() + ")"));
    }
  } else if (const Refusal refusal = begin_backup(domain, request)) {
    throw Error(refusal->code == VIR_ERR_OPERATION_TIMEOUT ? Errc::ownership_conflict : Errc::hypervisor_failed,
                "starting a snapshot of guest '" + manifest_.vm.text + "': " + refusal->message);
  }
}

std::string Backup::warning() const { return direct_ ? stuck_job_warning : ""; }

// Returns the backup's XML.
std::string Backup::prepare(virDomainPtr domain, const Definition& live) {
  virConnect* const connection = connection_of(domain);
  const QemuProcess qemu = qemu_user(connection, context_, live);
  const Paths paths = backup_paths(context_, manifest_.uuid);
  paths.make_for(qemu);
  label_for_qemu(paths.folder);
  pugi::xml_document request;
  request.load_string("<domainbackup mode='pull'><server transport='unix'/><disks/></domainbackup>");
  request.first_child().child("server").append_attribute("socket") = paths.disks().c_str();
  scratch_files_.clear();
  for (Disk& disk : live.writable_disks()) {
    disk.capacity = nodes_[manifest_.disks.size()].size;
    const std::string identity = context_.keys.identity(manifest_.uuid, passphrase_of(connection, disk));
    manifest_.disks.push_back({disk.target, disk.capacity, identity, is_encrypted(disk)});
    const fs::path& file = scratch_files_.emplace_back(scratch_.create(manifest_.uuid, disk));
    give_to_qemu(file, qemu);
    pugi::xml_node element = request.first_child().child("disks").append_child("disk");
    element.append_attribute("name") = disk.target.c_str();
    element.append_attribute("type") = "file";
    pugi::xml_node scratch = element.append_child("scratch");
    scratch.append_attribute("file") = file.c_str();
    if (is_encrypted(disk)) append_encryption(scratch, context_.keys.define_temporary_secret(connection));
  }
  return serialized(request);
}

void Backup::connect(virDomainPtr domain) {
  pugi::xml_document backup;
  if (!direct_ && !has_our_backup(context_, domain, backup))
    throw Error(ErrorKind::changed, "another program has aborted a snapshot");
  bitmaps_.clear();
  for (std::size_t disk = 0; disk < nodes_.size(); ++disk) {
    const std::string &target = manifest_.disks[disk].name, name = "dwcp-" + random_hex(8);
    const pugi::xml_node element = backup.first_child().child("disks").find_child_by_attribute("name", target.c_str());
    if (!direct_) scratch_nodes_.push_back(std::string("libvirt-") + element.attribute("index").value() + "-format");
    export_snapshot(domain, nodes_[disk], scratch_nodes_[disk], name);
    NbdClient::Export from{backup_paths(context_, manifest_.uuid).disks(), "reading a snapshot of disk " + target,
                           name};
    clients_[disk] = std::make_shared<NbdClient>(from);
    from.bitmap = name;
    if (!nodes_[disk].since_bitmap.empty()) bitmaps_[disk] = std::make_shared<NbdClient>(from);
  }
}

void Backup::allocate_ahead() {
  const std::lock_guard lock(mutex_);
  for (std::size_t disk = 0; !ended_ && disk < scratch_files_.size(); ++disk)
    scratch_.allocate_ahead(scratch_files_[disk], nodes_[disk].size);
}

// Between an abort and the end of the NBD server, the exports show the guest's newer writes.
void Backup::verify(virConnectPtr connection) {
  const std::lock_guard lock(mutex_);
  for (const auto* all : {&clients_, &bitmaps_})
    for (const auto& [disk, connected] : *all) connected->disconnect();
  const Domain domain = must_find(connection, manifest_.vm);
  const auto is_running = [](const nlohmann::json& job) {
    return job.at("type") == "backup" && (job.at("status") == "running" || job.at("status") == "paused");
  };
  const nlohmann::json jobs = qmp(domain.get(), "query-jobs", nullptr);
  pugi::xml_document backup;
  if (ended_ || std::count_if(jobs.begin(), jobs.end(), is_running) != std::ssize(nodes_) ||
      (!direct_ && !has_our_backup(context_, domain.get(), backup)))
    throw Error(Errc::hypervisor_failed, "the snapshot of guest '" + manifest_.vm.text + "' was aborted");
}

void Backup::end(virConnectPtr connection) {
  const std::lock_guard lock(mutex_);
  if (!ended_ && !manifest_.uuid.empty()) end_backup(connection, context_, scratch_, manifest_.uuid, true);
  ended_ = true;
}

}  // namespace dwcp::libvirt::replicas
