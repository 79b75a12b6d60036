#include "hypervisor/libvirt/replication/drills.hpp"

#include <atomic>
#include <nlohmann/json.hpp>

#include "engine/base/checksum.hpp"
#include "engine/base/hex.hpp"
#include "hypervisor/libvirt/daemon/drill_name.hpp"
#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/failover/restart.hpp"
#include "hypervisor/libvirt/guest/guest_clock.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/replication/firmware.hpp"
#include "hypervisor/libvirt/replication/local_guest.hpp"
#include "hypervisor/libvirt/replication/monitor.hpp"
#include "hypervisor/libvirt/replication/replica.hpp"

namespace dwcp::libvirt::replicas {

struct DrillState {
  struct Overlay {
    Image image;
    Disk replica;
  };
  std::string uuid;
  std::mutex mutex;  // held by blocking calls
  std::map<std::string, Overlay> overlays;
  std::atomic<bool> ended = false, abandoned = false;
  std::exception_ptr failure;  // why the guard has ended it; on the control executor
};

namespace {

constexpr Duration drill_interval = std::chrono::milliseconds(250);
constexpr Duration uptime_without_agent = std::chrono::seconds(5);
constexpr auto ping_timeout = std::chrono::seconds(1);
constexpr const char* overlay_suffix = ".drill";

// Derived, so that a later run of the agent finds the drill's TPM state.
std::string drill_uuid(const std::string& uuid) {
  const Hash128 hash = hash128(as_bytes(drill_name(uuid)));
  std::string text = to_hex(std::as_bytes(std::span(&hash, 1)));
  for (const std::size_t dash : {8U, 13U, 18U, 23U}) text.insert(dash, 1, '-');
  return text;
}

std::string serial_log(const std::string& uuid) { return "/var/log/libvirt/qemu/" + drill_name(uuid) + "-serial.log"; }

void end_drill(virConnectPtr connection, const Context& context, DrillState& drill) {
  const std::lock_guard lock(drill.mutex);
  if (!drill.ended) remove_drill(connection, context, drill.uuid);
  drill.ended = true;
}

Task<void> end_drill(Context& context, const std::shared_ptr<DrillState>& drill) {
  return context.with_libvirt([&context, drill](virConnectPtr connection) { end_drill(connection, context, *drill); });
}

Task<void> guard_drill(Context& context, std::shared_ptr<DrillState> drill) {
  const std::function<void()> check_space = [drill, reserve = context.reserve] {
    const std::unique_lock lock(drill->mutex, std::try_to_lock);
    if (!lock) return;
    for (const auto& [target, overlay] : drill->overlays) reserve.require(overlay.image.path.parent_path(), MiB(1));
  };
  while (!drill->ended) {
    co_await platform::sleep_for(context.platform, drill_interval);
    if (drill->ended) break;
    try {
      if (drill->abandoned || drill->failure)
        co_await end_drill(context, drill);
      else
        co_await context.with_disks(check_space);
    } catch (const Error&) {
      if (!drill->failure) drill->failure = std::current_exception();
    }
  }
}

std::shared_ptr<ImageSet> create_overlays(virConnectPtr connection, Context& context, DrillState& drill,
                                          const Manifest& manifest) {
  const std::lock_guard lock(drill.mutex);
  const ReplicatedGuest guest = localize(context, manifest);
  Replica replica(connection, context, manifest.uuid);
  remove_drill(connection, context, manifest.uuid);
  std::vector<std::shared_ptr<OpenImage>> images;
  for (std::size_t i = 0; i < guest.disks.size(); ++i) {
    Disk disk = replica.existing(manifest.disks[i]).disk;
    disk.target = manifest.disks[i].name;
    disk.capacity = manifest.disks[i].size;
    const Image base{disk.path, disk.format, matching_passphrase(connection, context, manifest, guest.disks[i])};
    const Image overlay{disk.path + overlay_suffix, "qcow2",
                        is_encrypted(disk) ? context.keys.temporary_passphrase() : "", std::make_shared<Image>(base)};
    create_image(context, overlay, disk.capacity);
    images.push_back(std::make_shared<OpenImage>(context, overlay, OpenImage::Mode::write));
    drill.overlays[disk.target] = {overlay, disk};
  }
  return std::make_shared<ImageSet>(context, std::move(images));
}

void start_drill_guest(virConnectPtr connection, Context& context, DrillState& drill, const Manifest& point) {
  const std::lock_guard lock(drill.mutex);
  if (drill.ended) throw Error(Errc::cancelled, "the drill has ended");
  const ReplicatedGuest guest = localize(context, point);
  Definition definition(guest.definition);
  if (const std::string obstacle = definition.replication_obstacle(); !obstacle.empty()) refuse(obstacle);
  definition.isolate(drill_name(drill.uuid), drill_uuid(drill.uuid), serial_log(drill.uuid));
  const QemuProcess qemu = qemu_user(connection, context, definition);
  for (const Disk& disk : guest.disks) {
    const DrillState::Overlay& overlay = drill.overlays.at(disk.target);
    if (disk.capacity != overlay.replica.capacity) open_with_size(context, overlay.image, disk.capacity)->close();
    Disk top{.target = disk.target, .path = overlay.image.path, .format = overlay.image.format};
    if (is_encrypted(overlay.replica)) top.encryption = context.keys.define_temporary_secret(connection);
    definition.set_source(top, &overlay.replica);
    give_to_qemu(top.path, qemu);
    give_to_qemu(overlay.replica.path, qemu);
  }
  eject_missing_media(connection, definition);
  install_firmware(connection, definition, guest, qemu);
  const std::string xml = definition.xml();
  if (const std::string obstacle = start_objection(connection, point.vm, xml, FirmwareState::local); !obstacle.empty())
    refuse(obstacle);
  start_transient_domain(connection, xml, "starting the drill of guest '" + point.vm.text + "'");
}

// `open` only if the guest agent replies.
AgentChannel probe_drill_guest(virConnectPtr connection, const std::string& uuid) {
  const Domain domain = look_up(connection, VmId(drill_name(uuid)));
  if (!domain || state_of(domain.get()) != migration::GuestState::running)
    throw Error(Errc::hypervisor_failed, "the drill's guest has stopped; see " + serial_log(uuid));
  const AgentChannel channel = agent_channel(read_xml(domain.get(), 0));
  try {
    if (channel == AgentChannel::open) ask_guest_agent(domain.get(), "guest-ping", ping_timeout);
    return channel;
  } catch (const Error&) {
    return AgentChannel::closed;
  }
}

class OverlayGuest final : public replication::DrillGuest {
 public:
  OverlayGuest(Context& context, std::shared_ptr<DrillState> drill) : context_(context), drill_(std::move(drill)) {}
  ~OverlayGuest() override { drill_->abandoned = true; }
  OverlayGuest(const OverlayGuest&) = delete;
  OverlayGuest& operator=(const OverlayGuest&) = delete;

  Task<void> open(Manifest manifest) {
    const auto create = [&](virConnectPtr connection) {
      images_ = create_overlays(connection, context_, *drill_, manifest);
    };
    co_await context_.with_libvirt(create);
  }
  Task<void> read(std::size_t disk, std::vector<Extent> extents, std::shared_ptr<ByteVector> into) override {
    return images_->read(disk, std::move(extents), std::move(into));
  }
  Task<ExtentPage> allocated(std::size_t disk, std::uint64_t offset) override {
    return images_->allocated(disk, offset);
  }
  Task<void> write(std::size_t disk, std::vector<DiskWrite> writes) override {
    return images_->write(disk, std::move(writes));
  }
  Task<void> flush() override { return images_->flush(); }

  Task<VmId> boot(Manifest point) override {
    co_await images_->flush();
    co_await images_->close();
    if (drill_->failure) std::rethrow_exception(drill_->failure);
    const auto start = [&](virConnectPtr connection) { start_drill_guest(connection, context_, *drill_, point); };
    co_await context_.with_libvirt(start);
    co_return VmId(drill_name(drill_->uuid));
  }

  Task<std::string> check(Duration timeout) override {
    const auto probe = [uuid = drill_->uuid](virConnectPtr connection) { return probe_drill_guest(connection, uuid); };
    const Duration uptime = std::min(uptime_without_agent, timeout / 2);
    for (const TimePoint start = context_.platform.now();;) {
      if (drill_->failure) std::rethrow_exception(drill_->failure);
      const AgentChannel channel = co_await context_.with_libvirt(probe);
      const Duration elapsed = context_.platform.now() - start;
      if (channel == AgentChannel::open) co_return "the guest agent replied";
      if (channel == AgentChannel::missing && elapsed >= uptime)
        co_return "QEMU ran for " + to_string(uptime) + "; the boot was not verified, because there is no guest agent";
      if (elapsed >= timeout)
        throw Error(Errc::timed_out, "the guest agent did not reply within " + to_string(timeout) +
                                         "; install qemu-guest-agent in the guest, raise --timeout, or use --check");
      co_await platform::sleep_for(context_.platform, drill_interval);
    }
  }

  Task<void> close() override {
    co_await end_drill(context_, drill_);
    co_await images_->close();
  }

 private:
  Context& context_;
  std::shared_ptr<DrillState> drill_;
  std::shared_ptr<ImageSet> images_;
};

}  // namespace

void remove_drill(virConnectPtr connection, const Context& context, const std::string& uuid) {
  const Domain domain = find_by_uuid(connection, drill_uuid(uuid));
  const Refusal refusal = domain ? destroy_domain(domain.get()) : std::nullopt;
  if (refusal && refusal->code != VIR_ERR_NO_DOMAIN) require(refusal, "destroying guest '" + drill_name(uuid) + "'");
  remove_firmware(drill_name(uuid), drill_uuid(uuid));
  for (const RecordedImage& image : load_record(replica_record(context, uuid)).images)
    remove_file(image.disk.path + overlay_suffix);
}

Drills::~Drills() {
  for (const auto& [uuid, drill] : latest_) {
    try {
      if (!drill->ended) end_drill(open_connection(context_.calls.uri()).get(), context_, *drill);
    } catch (const std::exception& error) {
      drill->ended = true;  // the next run tries again
      context_.platform.record("libvirt.not_settled", {{"reason", error.what()}});
    }
  }
}

Task<void> Drills::end(std::string uuid) {
  std::erase_if(latest_, [](const auto& entry) { return entry.second->ended.load(); });
  const auto found = latest_.find(uuid);
  if (found != latest_.end()) co_await end_drill(context_, found->second);
}

Task<std::shared_ptr<replication::DrillGuest>> Drills::open(Manifest manifest) {
  decode_manifest(manifest);
  co_await end(manifest.uuid);
  const auto drill = latest_[manifest.uuid] = std::make_shared<DrillState>();
  drill->uuid = manifest.uuid;
  const auto guest = std::make_shared<OverlayGuest>(context_, drill);
  guards_.spawn(guard_drill(context_, drill));
  co_await guest->open(manifest);
  co_return guest;
}

}  // namespace dwcp::libvirt::replicas
