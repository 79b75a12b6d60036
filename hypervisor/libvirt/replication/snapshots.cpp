#include "hypervisor/libvirt/replication/snapshots.hpp"

#include <algorithm>

#include "hypervisor/libvirt/replication/images.hpp"
#include "hypervisor/libvirt/replication/mark_transfer.hpp"

namespace dwcp::libvirt::replicas {

// The members are used on the control executor only.
struct GuardedBackup : Backup {
  using Backup::Backup;
  std::optional<TimePoint> opened;
  bool abandoned = false, finished = false;
  std::exception_ptr failure;  // why the guard has ended it
};

namespace {

constexpr Duration guard_interval = std::chrono::milliseconds(50), end_retry_interval = std::chrono::seconds(1);
constexpr Duration snapshot_age_max = std::chrono::minutes(2);
constexpr Duration turn_interval = std::chrono::milliseconds(10);

Task<void> finish(Context& context, std::shared_ptr<GuardedBackup> backup) {
  const auto end = [backup](virConnectPtr connection) { backup->end(connection); };
  if (!backup->finished) co_await context.with_libvirt(end);
  backup->finished = true;
}

Task<void> guard(Context& context, std::shared_ptr<GuardedBackup> backup) {
  const auto allocate = [backup](virConnectPtr) { backup->allocate_ahead(); };
  while (!backup->finished && !backup->abandoned && !backup->failure) {
    co_await platform::sleep_for(context.platform, guard_interval);
    if (backup->finished || !backup->opened) continue;
    try {
      if (context.platform.now() - *backup->opened > snapshot_age_max)
        throw Error(Errc::timed_out, "a snapshot was open for more than " + to_string(snapshot_age_max));
      co_await context.with_libvirt(allocate);
    } catch (const Error&) {
      backup->failure = std::current_exception();
    }
  }
  for (bool first = true; !backup->finished; first = false) {
    if (!first) co_await platform::sleep_for(context.platform, end_retry_interval);
    try {
      co_await finish(context, backup);
    } catch (const Error& error) {
      if (first && !backup->finished) context.platform.record("libvirt.not_settled", {{"reason", error.detail()}});
    }
  }
}

// Over the range that both have examined.
ExtentPage united(const ExtentPage& one, const ExtentPage& other) {
  std::vector<Extent> all;
  std::ranges::merge(one.extents, other.extents, std::back_inserter(all), {}, &Extent::offset, &Extent::offset);
  ExtentPage page{{}, std::min(one.end, other.end)};
  for (const Extent& extent : all) {
    if (extent.offset >= page.end) break;
    if (page.extents.empty() || page.extents.back().end() < extent.offset) page.extents.push_back({extent.offset, 0});
    Extent& last = page.extents.back();
    last.length = std::max(last.end(), std::min(extent.end(), page.end)) - last.offset;
  }
  return page;
}

class BackupSnapshot final : public replication::Snapshot {
 public:
  BackupSnapshot(Context& context, std::shared_ptr<GuardedBackup> backup)
      : context_(context), backup_(std::move(backup)) {}
  ~BackupSnapshot() override { backup_->abandoned = true; }
  BackupSnapshot(const BackupSnapshot&) = delete;
  BackupSnapshot& operator=(const BackupSnapshot&) = delete;

  const Manifest& manifest() const override { return backup_->manifest(); }
  std::string warning() const override { return backup_->warning(); }
  bool is_paused() const override { return backup_->is_paused(); }
  bool is_tracked(std::size_t disk) const override { return backup_->is_tracked(disk); }

  Task<void> read(std::size_t disk, std::vector<Extent> extents, std::shared_ptr<ByteVector> into) override {
    return explained(
        context_.with_disks([client = backup_->client(disk), extents, into] { client->read(extents, *into); }));
  }
  Task<ExtentPage> allocated(std::size_t disk, std::uint64_t offset) override {
    return allocated_in(disk, {offset, manifest().disks.at(disk).size.value - offset});
  }
  // QEMU looks at the scratch file and then at the disk. A range that the guest discards in between appears empty,
  // although it was copied to the scratch file. A second look finds it there.
  Task<ExtentPage> allocated_in(std::size_t disk, Extent range) override {
    const auto page = std::make_shared<ExtentPage>();
    const std::function<void()> list = [client = backup_->client(disk), range, page] {
      const ExtentPage first = client->extents(range.offset, range.end());
      *page = united(first, client->extents(range.offset, first.end));
    };
    co_await explained(context_.with_disks(list));
    co_return std::move(*page);
  }
  Task<ExtentPage> changed(std::size_t disk, std::uint64_t offset) override {
    return explained(list_extents(context_, backup_->bitmap(disk), offset));
  }

  Task<void> close() override {
    const auto verify = [backup = backup_](virConnectPtr connection) { backup->verify(connection); };
    const auto verified = co_await platform::outcome_of(explained(context_.with_libvirt(verify)));
    co_await finish(context_, backup_);
    if (verified.failure) std::rethrow_exception(verified.failure);
  }

 private:
  // Reports the guard's reason instead of the lost connection.
  template <class T>
  Task<T> explained(Task<T> task) {
    try {
      co_return co_await std::move(task);
    } catch (const Error&) {
      if (backup_->failure) std::rethrow_exception(backup_->failure);
      throw;
    }
  }

  Context& context_;
  std::shared_ptr<GuardedBackup> backup_;
};

}  // namespace

Snapshots::Snapshots(Context& context)
    : context_(context),
      scratch_(context),
      stopped_(context),
      handover_(context),
      guards_(context.platform, context.platform.control()) {}

Snapshots::~Snapshots() {
  for (const auto& [vm, latest] : latest_) {
    const auto backup = latest.lock();
    if (!backup || std::exchange(backup->finished, true)) continue;
    try {
      backup->end(open_connection(context_.calls.uri()).get());
    } catch (const std::exception& error) {
      context_.platform.record("libvirt.not_settled", {{"vm", vm.text}, {"reason", error.what()}});
    }
  }
}

Task<void> Snapshots::recover() {
  const auto end_all = [this](virConnectPtr connection) { return end_all_backups(connection, context_, scratch_); };
  const std::vector<std::string> failures = co_await context_.with_libvirt(end_all);
  for (const std::string& failure : failures) context_.platform.record("libvirt.not_settled", {{"reason", failure}});
}

// Otherwise its guard could end the next snapshot. One that is in use is waited for: a replica and a bucket take turns.
Task<void> Snapshots::end_previous(VmId vm) {
  co_await handover_.await_marks(vm);
  std::erase_if(latest_, [](const auto& entry) { return entry.second.expired(); });
  for (auto previous = latest_[vm].lock(); previous && !previous->finished; previous = latest_[vm].lock()) {
    if (previous->abandoned || previous->failure)
      co_await finish(context_, previous);
    else
      co_await platform::sleep_for(context_.platform, turn_interval);
  }
}

Task<std::shared_ptr<replication::Snapshot>> Snapshots::take(VmId vm, replication::SnapshotOptions options) {
  std::shared_ptr<replication::Snapshot> stopped = co_await stopped_.snapshot(vm, options);
  if (stopped) co_return stopped;
  co_await end_previous(vm);
  const auto backup = std::make_shared<GuardedBackup>(context_, scratch_);
  const auto snapshot = std::make_shared<BackupSnapshot>(context_, backup);
  latest_[vm] = backup;
  guards_.spawn(guard(context_, backup));
  const auto begin = [=](virConnectPtr connection) { backup->begin(connection, vm, options); };
  co_await context_.with_libvirt(begin);
  backup->opened = context_.platform.now();
  co_return snapshot;
}

Task<void> Snapshots::stop_tracking(VmId vm) {
  co_await end_previous(vm);
  const auto remove_marks = [vm, this](virConnectPtr connection) {
    const Domain domain = look_up(connection, vm);
    fs::remove(marks_flag(context_, vm));
    if (domain) stopped_.forget(domain.get());
    if (domain && is_active(domain.get())) update_marks(domain.get(), {}, {});
  };
  co_await context_.with_libvirt(remove_marks);
}

}  // namespace dwcp::libvirt::replicas
