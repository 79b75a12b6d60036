#include "engine/lookup/responder.hpp"

#include <algorithm>

#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::lookup {
namespace {

struct ReadPattern {
  int gathers;            // at once
  std::uint64_t gap_max;  // reading it costs less than a request
};

// A request to Ceph costs as much CPU time as about 100 KiB of data, and has a longer latency than a local one.
ReadPattern read_pattern(const Disks& disks) {
  if (std::ranges::any_of(disks.list(), &Disk::is_remote)) return {4, 16 * block_size};
  return {2, 2 * block_size};
}

constexpr int concurrent_scans = 2;
constexpr std::size_t gathered_pages_max = 2048;  // whose blocks are read in disk order
constexpr std::size_t queries_max = 1024, resolutions_max = 16;
constexpr unsigned failures_max = 8;
constexpr Duration publish_interval = std::chrono::milliseconds(500);
constexpr Duration release_delay = std::chrono::seconds(1);  // freeing memory and processes would lengthen the downtime

// Until the scan's own rate is known.
constexpr BitRate scan_rate_assumed(4'000'000'000);
constexpr Duration scan_trial = std::chrono::milliseconds(400);

// A read cannot be taken back, and the journal may share its device, so none should take long.
constexpr Bytes read_least = KiB(128);
constexpr Duration read_time_max = std::chrono::milliseconds(200);

// A kill destroys tasks in any order, and their locks belong to the owner.
Task<void> owned_by(std::shared_ptr<const void> /*owner*/, Task<void> task) { co_await std::move(task); }

}  // namespace

Responder::Responder(platform::Platform& platform, std::shared_ptr<Disks> disks, VmId vm, const std::string& uuid)
    : platform_(platform),
      disks_(std::move(disks)),
      vm_(std::move(vm)),
      stored_name_(stored_index_name(uuid, *disks_)),
      index_(std::make_shared<BlockIndex>(platform, disks_->index_storage())),
      scan_(platform, disks_, index_),
      changed_(platform, platform.control()),
      read_size_(read_least) {
  disks_->observe([&compute = platform.compute(), index = index_](std::size_t disk, std::uint64_t offset, Slice bytes) {
    return index_contents(compute, index, disk, offset, std::move(bytes));
  });
}

Task<void> Responder::run(std::shared_ptr<Responder> self) {
  std::function<Task<void>(platform::Scope&)> body = [self](platform::Scope& scope) -> Task<void> {
    co_await self->tolerate(self->greet());
    const int concurrent_gathers = read_pattern(*self->disks_).gathers;
    for (int worker = 0; worker < concurrent_gathers; ++worker) scope.spawn(owned_by(self, self->serve()));
    if (std::ranges::any_of(self->disks_->list(), &Disk::is_remote))
      for (int worker = 0; worker < concurrent_gathers; ++worker)
        scope.spawn(owned_by(self, self->connect_remote_disks()));
    for (int reader = 0; reader < concurrent_scans; ++reader) scope.spawn(owned_by(self, self->scan_shared_disks()));
    co_await self->maintain_index();
  };
  co_await platform::in_scope(self->platform_, std::move(body));
  co_await platform::sleep_for(self->platform_, release_delay);
  co_await self->tolerate(self->disks_->close());
}

void Responder::stop() {
  stopped_ = true;
  disks_->observe({});
  changed_.notify_all();
}

Task<bool> Responder::tolerate(Task<void> step) {
  try {
    co_await std::move(step);
    co_return true;
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    if (failures_ == 0) first_failure_ = error.what();
    if (++failures_ <= failures_max)
      platform_.record("migration.lookup_failed", {{"vm", vm_.text}, {"reason", error.what()}});
  }
  co_return false;
}

Task<void> Responder::greet() {
  if (stored_name_.empty()) co_return;
  const bool exists = co_await disks_->index_storage().exists(stored_name_);
  if (exists) co_await index_->load(stored_name_);
  has_stored_index_ = exists;
}

// While the hypervisor starts: the source gives up lookups whose first answers are late.
Task<void> Responder::connect_remote_disks() {
  const std::vector<Range> first_block(1, Range{0, block_size});
  for (std::size_t disk = 0; disk < disks_->list().size() && !stopped_; ++disk) {
    const auto touch = [&]() -> Task<void> { co_await disks_->read(disk, first_block); };
    if (disks_->list()[disk].is_remote) co_await tolerate(touch());
  }
}

void Responder::renumber_disks(Query& query) {
  const std::vector<Disk>& disks = disks_->list();
  for (const std::string& name : query.disks)
    disk_numbers_.push_back(static_cast<std::size_t>(std::ranges::find(disks, name, &Disk::name) - disks.begin()));
  for (Location& location : query.locations) {
    const std::size_t disk = disk_at(location) < disk_numbers_.size() ? disk_numbers_[disk_at(location)] : disks.size();
    location = disk < disks.size() ? location_of(disk, offset_at(location) / block_size) : nowhere;
  }
}

std::uint64_t Responder::hello_flags(const Query& hello) const {
  if (has_stored_index_) return Answer::has_stored_index;
  return hello.is_located && disks_->list().front().is_copied ? Answer::has_only_copies : 0;
}

void Responder::take(ByteSpan query) {
  Query parsed = decode_query(query).value();
  if (parsed.step == Step::hello && std::exchange(was_greeted_, true))
    throw Error(Errc::protocol_error, "the source begins its page lookups twice");
  renumber_disks(parsed);
  if (parsed.step != Step::hello) memory_began_ = true;
  if (parsed.step == Step::sample) {
    round_ends_ = platform_.now() + std::chrono::milliseconds(parsed.time_left_ms);
    last_sample_ = parsed.id;
  }
  if (queries_.size() == queries_max) queries_.pop_front();  // the source has given up on it
  queries_.push_back(std::move(parsed));
  changed_.notify_all();
}

Task<Resolution> Responder::next() {
  while (resolutions_.empty()) co_await changed_.wait();
  Resolution first = std::move(resolutions_.front());
  resolutions_.pop_front();
  changed_.notify_all();
  co_return first;
}

// A disk copy adds entries without telling, so this looks regularly.
Task<void> Responder::maintain_index() {
  constexpr Duration copy_interval = std::chrono::milliseconds(50);
  const bool has_copies = disks_->list().back().is_copied;
  bool is_compact = false;
  for (TimePoint due{}; !stopped_ && failures_ < failures_max;) {
    const bool is_complete = memory_began_ && (scan_.is_done() || has_stored_index_);
    if (is_complete && !std::exchange(is_compact, true)) {
      co_await tolerate(index_->compact());
    } else if (index_->needs_publishing() || (memory_began_ && index_->has_unpublished() && platform_.now() >= due)) {
      co_await tolerate(index_->publish());
      due = platform_.now() + publish_interval;
    } else {
      co_await changed_.wait_until(platform_.now() + (has_copies && !memory_began_ ? copy_interval : publish_interval));
    }
  }
}

// A scan helps only the pages that are read after it, so it must take a part of the round.
bool Responder::scan_pays() const {
  const Bytes left = allocated_on_shared(*disks_) - std::min(allocated_on_shared(*disks_), scan_.scanned());
  const Duration measured = scan_time_ / concurrent_scans;
  const BitRate rate = measured < scan_trial ? scan_rate_assumed : rate_of(scan_.scanned(), measured);
  const Duration time_left = round_ends_ - platform_.now();
  return time_left > Duration(0) && bytes_in(measured < scan_trial ? time_left / 2 : time_left, rate) > left;
}

Task<void> Responder::scan_shared_disks() {
  while (!stopped_ && !has_stored_index_ && !scan_.is_done() && failures_ < failures_max) {
    if (!scan_pays()) {
      co_await changed_.wait();
      continue;
    }
    const TimePoint began = platform_.now();
    const Bytes before = scan_.scanned(), size = read_size_;
    co_await tolerate(scan_.step(size));
    scan_time_ += platform_.now() - began;
    adapt_read_size(std::min(size, scan_.scanned() - before), platform_.now() - began);
    if (scan_.is_done()) changed_.notify_all();
  }
}

void Responder::adapt_read_size(Bytes size, Duration took) {
  if (took > read_time_max) read_size_ = std::max(read_least, Bytes(read_size_.value / 2));
  if (took < read_time_max / 4) read_size_ = std::clamp(size * 2, read_size_, Disks::read_max);
}

Task<void> Responder::serve() {
  while (!stopped_) {
    if (queries_.empty() || resolutions_.size() >= resolutions_max) {
      co_await changed_.wait();
      continue;
    }
    std::vector<Query> gathered;
    for (std::size_t pages = 0; !queries_.empty() && pages < gathered_pages_max; queries_.pop_front()) {
      pages += queries_.front().pages.size();
      gathered.push_back(std::move(queries_.front()));
    }
    co_await resolve_all(std::move(gathered));
  }
}

Task<void> Responder::resolve_all(std::vector<Query> queries) {
  struct Job {
    std::vector<Query> queries;
    std::vector<std::span<const Location>> found = {};  // by query
    std::vector<Location> locations = {};
    std::shared_ptr<Blocks> blocks = {};
    std::vector<Resolution> results = {};
  };
  const auto job = std::make_shared<Job>(Job{std::move(queries)});
  std::vector<Key> keys;
  std::vector<std::size_t> ends;
  for (const Query& query : job->queries) {
    const std::vector<Key> own = query.is_located ? std::vector<Key>() : keys_to_find(query);
    keys.insert(keys.end(), own.begin(), own.end());
    ends.push_back(keys.size());
  }
  job->locations.assign(keys.size(), nowhere);
  const auto find = [&]() -> Task<void> { job->locations = co_await index_->find(keys); };
  if (failures_ < failures_max && !keys.empty()) co_await tolerate(find());
  std::vector<Location> wanted;
  std::uint64_t last_reading = 0;
  for (std::size_t query = 0, begin = 0; query < ends.size(); begin = ends[query++]) {
    job->found.push_back(std::span(job->locations).subspan(begin, ends[query] - begin));
    if (job->queries[query].is_located) job->found.back() = job->queries[query].locations;
    const std::vector<Location> own = blocks_to_read(job->queries[query], job->found.back());
    wanted.insert(wanted.end(), own.begin(), own.end());
    if (!own.empty()) last_reading = job->queries[query].id;
  }
  job->blocks = co_await read(std::move(wanted), last_reading);
  std::function<WorkList()> work = [job] {
    for (std::size_t query = 0; query < job->queries.size(); ++query)
      job->results.push_back(resolve(job->queries[query], job->found[query], job->blocks));
    return WorkList{{WorkKind::hash, 0, page_size * job->blocks->at.size() * 4}};  // GMAC is three times slower
  };
  co_await platform_.compute().run("lookup", std::move(work));
  for (std::size_t query = 0; query < job->queries.size(); ++query) {
    if (job->queries[query].step == Step::hello)
      job->results[query].answer.probe_hits = hello_flags(job->queries[query]);
    if (!job->results[query].pages.empty() && platform_.maybe("lookup.key_collides"))
      simulate_collision(job->queries[query], job->results[query]);
    resolutions_.push_back(std::move(job->results[query]));
  }
  changed_.notify_all();
}

Task<std::shared_ptr<Blocks>> Responder::read(std::vector<Location> locations, std::uint64_t query) {
  const std::vector<Disk>& disks = disks_->list();
  std::erase_if(locations, [&](Location location) {
    return disk_at(location) >= disks.size() || offset_at(location) + block_size > disks[disk_at(location)].size.value;
  });
  std::ranges::sort(locations);
  locations.erase(std::ranges::unique(locations).begin(), locations.end());
  const std::uint64_t read_gap_max = read_pattern(*disks_).gap_max;
  const auto blocks = std::make_shared<Blocks>();
  blocks->at.reserve(locations.size());
  const auto is_wanted = [&] { return !stopped_ && failures_ < failures_max && query > last_sample_; };
  for (std::size_t next = 0; next < locations.size() && is_wanted();) {
    const std::size_t first = next, disk = disk_at(locations[first]);
    std::vector<Range> ranges;
    std::vector<std::uint64_t> places;  // of the blocks in what is read
    for (std::uint64_t total = 0; next < locations.size() && disk_at(locations[next]) == disk &&
                                  total + read_gap_max + block_size <= read_size_.value;
         ++next) {
      const std::uint64_t offset = offset_at(locations[next]);
      if (ranges.empty() || offset > ranges.back().end() + read_gap_max) ranges.push_back({offset, 0});
      const std::uint64_t more = offset + block_size - ranges.back().end();
      ranges.back().length += more;
      total += more;
      places.push_back(total - block_size);
    }
    const auto fetch = [&]() -> Task<void> {
      const TimePoint began = platform_.now();
      const Slice contents = co_await disks_->read(disk, ranges);
      adapt_read_size(Bytes(contents.size()), platform_.now() - began);
      if (contents.size() != places.back() + block_size) throw Error(Errc::storage_failed, "a read was cut short");
      blocks->buffers.push_back(contents);
      for (std::size_t block = 0; block < places.size(); ++block)
        blocks->at.emplace(locations[first + block], contents.bytes().subspan(places[block], block_size));
    };
    co_await tolerate(fetch());
  }
  co_return blocks;
}

}  // namespace dwcp::lookup
