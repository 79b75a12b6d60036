#include "engine/replication/snapshot_pass.hpp"

#include "engine/replication/attempt.hpp"
#include "engine/replication/messages.hpp"

namespace dwcp::replication {
namespace {

constexpr std::uint64_t hole_size_min = KiB(64).value;  // less is read faster than it is looked up
constexpr std::uint64_t hole_window = GiB(1).value;
constexpr std::size_t pass_holes_max = 65536;

// Appends the whole units of `run` that lie below page.end and in none of the page's extents.
void append_holes(std::vector<Extent>& holes, Extent run, const ExtentPage& page, std::uint64_t unit) {
  const std::uint64_t end = std::min(run.end(), page.end);
  auto data = std::ranges::upper_bound(page.extents, run.offset, {}, &Extent::end);
  for (std::uint64_t from = run.offset; from < end; ++data) {
    const bool is_last = data == page.extents.end();
    const std::uint64_t to = (is_last ? end : std::min(end, data->offset)) / unit * unit;
    if (from < to) holes.push_back({from, to - from});
    if (is_last) break;
    from = round_up(data->end(), unit);
  }
}

}  // namespace

Task<void> SnapshotPass::run(Series series, Mark since, Mark committed) {
  source_.check_turn();
  const Mark odd = random_id(platform_);
  const SnapshotOptions options{series == Series::replica ? odd : odd << 1, since, committed, source_.quiesce};
  std::function<Task<void>(platform::Scope&)> body = std::bind_front(&SnapshotPass::with_snapshot, this, options);
  source_.has_snapshot = true;
  const Failure failure = co_await attempt(platform::in_scope(platform_, std::move(body)));
  source_.has_snapshot = false;
  co_await sink_.finish();
  if (failure.code) throw Error(failure);
}

Task<void> SnapshotPass::with_snapshot(SnapshotOptions options, platform::Scope& scope) {
  uploads_ = &scope;
  const TimePoint time = platform_.now();
  const std::shared_ptr<Snapshot> snapshot = co_await hypervisor_.snapshot(source_.vm, options);
  snapshot_ = snapshot.get();
  const bool stopped = snapshot->is_stopped(), paused = snapshot->is_paused();
  source_.warning = snapshot->warning();
  if (options.quiesce && paused && source_.warning.empty())
    source_.warning = "the guest is paused, so its new recovery points are only crash-consistent";
  const Failure failure = co_await attempt(read());
  snapshot_ = nullptr;
  co_await snapshot->close();
  source_.has_snapshot = false;
  if (failure.code) throw Error(failure);
  source_.last_snapshot = {options.mark, time, options.quiesce && !stopped && !paused, stopped};
  co_await sink_.store(*this);
}

Task<void> SnapshotPass::read() {
  if (snapshot_->manifest().uuid != source_.uuid)
    throw Error(Errc::not_found, "'" + source_.vm.text + "' is another guest now");
  read_deadline_ = platform_.now() + snapshot_time;
  co_await sink_.read(*this);
}

bool SnapshotPass::may_read() const {
  return platform_.now() < read_deadline_ && !sink_.is_full() && !source_.must_yield() &&
         !platform_.maybe("replication.short_pass");
}

Task<void> SnapshotPass::list_changes(std::size_t disk, std::uint64_t end, std::function<void(Extent)> changed) {
  const TimePoint began = platform_.now();
  for (std::uint64_t offset = 0; offset < end;) {
    const ExtentPage page = co_await snapshot_->changed(disk, offset);
    for (const Extent& extent : page.extents) {
      if (extent.offset >= end) continue;
      const Extent within{extent.offset, std::min(extent.length, end - extent.offset)};
      changed(within);
      if (source_.on_written) source_.on_written(snapshot_->manifest().disks[disk].name, within);
    }
    offset = page.end;
  }
  read_deadline_ += platform_.now() - began;  // or a pass over a huge disk might never read
}

Task<std::vector<Extent>> SnapshotPass::take_holes(std::size_t disk, BlockSet& dirty, std::uint64_t unit) {
  const std::uint64_t size = snapshot_->manifest().disks[disk].size.value, scale = unit / block_size;
  const TimePoint deadline = platform_.now() + (read_deadline_ - platform_.now()) / 2;  // the rest is for data
  std::vector<Extent> holes;
  for (std::uint64_t offset = 0; holes.size() < pass_holes_max && platform_.now() < deadline;) {
    std::vector<Extent> runs = dirty.runs(offset / scale, hole_window / scale, hole_size_min / scale);
    if (runs.empty() || runs.front().offset * scale >= size) break;
    for (Extent& run : runs) run = {run.offset * scale, run.length * scale};
    const Extent range{runs.front().offset, std::min(runs.back().end(), size) - runs.front().offset};
    const ExtentPage page = co_await snapshot_->allocated_in(disk, range);
    const std::size_t known = holes.size();
    for (const Extent& run : runs) append_holes(holes, run, page, unit);
    for (std::size_t i = known; i < holes.size(); ++i) dirty.remove({holes[i].offset / scale, holes[i].length / scale});
    offset = round_up(std::min(page.end, range.end()), unit);
  }
  co_return holes;
}

}  // namespace dwcp::replication
