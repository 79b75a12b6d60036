#include "hypervisor/libvirt/replication/stopped_guests.hpp"

#include <fstream>

#include "engine/base/checksum.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/replication/backup.hpp"
#include "hypervisor/libvirt/replication/disk_files.hpp"
#include "hypervisor/libvirt/replication/firmware.hpp"
#include "hypervisor/libvirt/replication/local_guest.hpp"

namespace dwcp::libvirt::replicas {
namespace {

// A write within one tick of the file system's clock leaves a stamp as it is, so reading starts after the coarsest one.
constexpr Duration timestamp_granularity = std::chrono::seconds(1);

struct GuestStamps {
  std::uint64_t disks = 0, state = 0;
  friend bool operator==(const GuestStamps&, const GuestStamps&) = default;
};

struct MarkRecord {
  std::uint64_t disks = 0;
  std::map<replication::Mark, std::uint64_t> states = {};
};

fs::path mark_record_path(const Context& context, virDomainPtr domain) {
  return context.config.runtime / ("stopped-" + uuid_of(domain));
}

// What cannot be read is not tracked.
MarkRecord read_mark_record(const fs::path& path) {
  std::ifstream file(path);
  MarkRecord record;
  file >> record.disks;
  for (std::uint64_t mark = 0, state = 0; file >> mark >> state;) record.states[mark] = state;
  return record;
}

void write_mark_record(const fs::path& path, const MarkRecord& record) {
  std::string text = std::to_string(record.disks) + "\n";
  for (const auto& [mark, state] : record.states) text += std::to_string(mark) + " " + std::to_string(state) + "\n";
  replace_file(path, text);
}

Definition stored_definition(virDomainPtr domain) {
  return Definition(read_xml(domain, VIR_DOMAIN_XML_SECURE | VIR_DOMAIN_XML_INACTIVE));
}

GuestStamps stamps_of(virDomainPtr domain, const Definition& definition) {
  std::string disks, state = definition.xml();
  for (const Disk& disk : located_disks(connection_of(domain), definition)) {
    const DiskFiles files = files_of(definition, disk);
    disks += disk.target + "\n";
    for (const Disk& layer : files.layers) disks += layer.format + " " + layer.encryption.format + "\n";
    for (const fs::path& path : files.paths) disks += stamp_text(path);
  }
  const FirmwareFiles firmware = firmware_files(definition);
  for (const fs::path& path : {firmware.nvram, firmware.tpm})
    if (!path.empty()) state += stamp_text(path);
  return {hash64(as_bytes(disks)), hash64(as_bytes(state))};
}

Image image_of(virConnectPtr connection, const DiskFiles& files) {
  std::shared_ptr<const Image> below = files.is_closed ? std::make_shared<Image>() : nullptr;
  for (auto layer = files.layers.rbegin(); layer != files.layers.rend(); ++layer)
    below = std::make_shared<Image>(Image{layer->path, layer->format, passphrase_of(connection, *layer), below});
  return *below;
}

class StoppedSnapshot final : public replication::Snapshot {
 public:
  StoppedSnapshot(Context& context, Manifest manifest, GuestStamps stamps, bool tracked,
                  std::vector<std::shared_ptr<OpenImage>> images)
      : context_(context),
        manifest_(std::move(manifest)),
        stamps_(stamps),
        tracked_(tracked),
        images_(context, std::move(images)) {}

  const Manifest& manifest() const override { return manifest_; }
  bool is_stopped() const override { return true; }
  bool is_tracked(std::size_t /*disk*/) const override { return tracked_; }
  Task<ExtentPage> changed(std::size_t disk, std::uint64_t /*offset*/) override {
    ExtentPage nothing{{}, manifest_.disks.at(disk).size.value};
    co_return nothing;
  }
  Task<void> read(std::size_t disk, std::vector<Extent> extents, std::shared_ptr<ByteVector> into) override {
    return images_.read(disk, std::move(extents), std::move(into));
  }
  Task<ExtentPage> allocated(std::size_t disk, std::uint64_t offset) override {
    return images_.allocated(disk, offset);
  }

  // A change comes first, because it explains a failure of the readers.
  Task<void> close() override {
    const auto closed = co_await platform::outcome_of(images_.close());
    const auto verify = [vm = manifest_.vm, stamps = stamps_](virConnectPtr connection) {
      const Domain domain = must_find(connection, vm);
      if (is_active(domain.get()))
        throw Error(ErrorKind::changed, "guest '" + vm.text + "' has started; the round restarts");
      if (stamps_of(domain.get(), stored_definition(domain.get())) != stamps)
        throw Error(ErrorKind::changed,
                    "the disks or the definition of guest '" + vm.text + "' are being changed; the round restarts");
    };
    co_await context_.with_libvirt(verify);
    if (closed.failure) std::rethrow_exception(closed.failure);
  }

 private:
  Context& context_;
  const Manifest manifest_;
  const GuestStamps stamps_;
  const bool tracked_;
  ImageSet images_;
};

}  // namespace

struct StoppedGuests::Opening {
  Manifest manifest;
  GuestStamps stamps;
  bool tracked = false;
  std::vector<Image> images;
};

std::shared_ptr<StoppedGuests::Opening> StoppedGuests::add_mark(virConnectPtr connection, const VmId& vm,
                                                                const replication::SnapshotOptions& options) {
  const Domain owner = must_find(connection, vm);
  virDomain* const domain = owner.get();
  if (is_active(domain)) {
    forget(domain);
    return nullptr;
  }
  const Definition definition = stored_definition(domain);
  require_replicable(domain, definition);
  auto opening = std::make_shared<Opening>();
  opening->stamps = stamps_of(domain, definition);
  opening->manifest = {vm, uuid_of(domain), {}, capture_state(domain, definition)};
  for (const Disk& disk : located_disks(connection, definition)) {
    const std::string identity = context_.keys.identity(opening->manifest.uuid, passphrase_of(connection, disk));
    opening->manifest.disks.push_back({disk.target, Bytes(0), identity, is_encrypted(disk)});
    opening->images.push_back(image_of(connection, files_of(definition, disk)));
  }

  const std::lock_guard lock(mutex_);
  MarkRecord record = read_mark_record(mark_record_path(context_, domain));
  if (record.disks != opening->stamps.disks) record = {opening->stamps.disks};
  opening->tracked = record.states.contains(options.since);
  std::erase_if(record.states, [&](const auto& entry) { return replication::is_obsolete(entry.first, options); });
  record.states[options.mark] = opening->stamps.state;
  write_mark_record(mark_record_path(context_, domain), record);
  return opening;
}

Task<std::shared_ptr<replication::Snapshot>> StoppedGuests::snapshot(VmId vm, replication::SnapshotOptions options) {
  const auto mark = [=, this](virConnectPtr connection) { return add_mark(connection, vm, options); };
  const std::shared_ptr<Opening> opening = co_await context_.with_libvirt(mark);
  if (!opening) co_return nullptr;
  if (!opening->tracked) co_await platform::sleep_for(context_.platform, timestamp_granularity);
  const auto images = std::make_shared<std::vector<std::shared_ptr<OpenImage>>>();
  const std::function<void()> open = [this, opening, images] {
    for (const Image& image : opening->images) {
      images->push_back(std::make_shared<OpenImage>(context_, image, OpenImage::Mode::read));
      opening->manifest.disks[images->size() - 1].size = images->back()->client().size();
    }
  };
  co_await context_.with_disks(open);
  co_return std::make_shared<StoppedSnapshot>(context_, opening->manifest, opening->stamps, opening->tracked, *images);
}

Task<bool> StoppedGuests::is_unchanged(VmId vm, replication::Mark since) {
  return context_.with_libvirt([=, this](virConnectPtr connection) {
    const Domain domain = must_find(connection, vm);
    if (is_active(domain.get())) return false;
    const MarkRecord record = read_mark_record(mark_record_path(context_, domain.get()));
    return record.states.contains(since) && stamps_of(domain.get(), stored_definition(domain.get())) ==
                                                GuestStamps{record.disks, record.states.at(since)};
  });
}

void StoppedGuests::forget(virDomainPtr domain) {
  const std::lock_guard lock(mutex_);
  remove_file(mark_record_path(context_, domain));
}

}  // namespace dwcp::libvirt::replicas
