#include "engine/lookup/block_index.hpp"

#include <algorithm>

#include "engine/base/hex.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::lookup {
namespace {

constexpr Key key_end = Key{1} << key_bits;
constexpr int concurrent_index_reads = 16;

WorkList sorting_work(std::size_t entries) { return {{WorkKind::match, 0, Bytes(entries * sizeof(Entry))}}; }

// From the back, so that it needs no second copy of `into`. The added entry of a key wins.
void merge_newer(Entries& into, const Entries& added) {
  std::size_t old = into.size(), fresh = added.size();
  into.resize(old + fresh);
  for (std::size_t to = into.size(); fresh > 0;)
    into[--to] = old > 0 && into[old - 1].key() >= added[fresh - 1].key() ? into[--old] : added[--fresh];
  into.erase(std::ranges::unique(into, {}, &Entry::key).begin(), into.end());
}

struct Finding {
  std::vector<Key> keys;
  std::vector<Location> locations;
  std::size_t next = 0;
};

Task<void> find_in_run(std::shared_ptr<SortedRun> run, std::shared_ptr<Finding> finding) {
  while (finding->next < finding->keys.size()) {
    const std::size_t index = finding->next++;
    const Key key = finding->keys[index];
    if (key == 0 || finding->locations[index] != nowhere) continue;
    const Entries entries = co_await run->read(key, key + 1);
    if (!entries.empty()) finding->locations[index] = entries.front().location();
  }
}

}  // namespace

void BlockIndex::add(const Entries& entries) {
  if (unpublished_.size() < resident_max_ / 4) unpublished_.insert(unpublished_.end(), entries.begin(), entries.end());
}

Task<void> BlockIndex::publish() {
  if (unpublished_.empty()) co_return;
  const auto added = std::make_shared<Entries>(std::exchange(unpublished_, {}));
  std::function<WorkList()> sort = [added] {
    sort_unique(*added);
    return sorting_work(added->size());
  };
  co_await platform_.compute().run("index", std::move(sort));
  const auto guard = co_await mutex_.lock();
  if (resident_->size() + added->size() > resident_max_) co_await spill();
  std::function<WorkList()> merge = [resident = resident_, added, most = resident_max_] {
    const std::size_t needed = resident->size() + added->size();
    if (needed > resident->capacity()) resident->reserve(std::max(needed, std::min(4 * needed, most)));
    merge_newer(*resident, *added);
    return WorkList{{WorkKind::copy, 0, Bytes(needed * sizeof(Entry))}};
  };
  co_await platform_.compute().run("index", std::move(merge));
}

// The file has no name, so it disappears with the index and after a crash.
Task<BlockIndex::Run> BlockIndex::create_scratch() {
  std::array<std::byte, 8> random{};
  platform_.entropy(random);
  const std::string name = index_directory + "/" + to_hex(random) + ".scratch";
  auto file = co_await storage_.open(name, platform::OpenMode::create);
  co_await storage_.remove(name);
  co_return std::make_shared<SortedRun>(std::move(file));
}

Task<void> BlockIndex::spill() {
  if (resident_->empty()) co_return;
  const Run run = co_await create_scratch();
  co_await run->append(*resident_);
  runs_.push_back(run);
  resident_->clear();
}

// Keys are uniform, so equal ranges of keys hold about equally many entries.
Task<void> BlockIndex::merge_into(Run merged) {
  co_await spill();
  std::uint64_t total = 0;
  for (const Run& run : runs_) total += run->size();
  const Key width = key_end / (total / (resident_max_ / 4 + 1) + 1) + 1;
  for (Key first = 0; first < key_end; first += width) {
    const auto entries = std::make_shared<Entries>();
    for (const Run& run : runs_) {
      const Entries part = co_await run->read(first, first + width);
      entries->insert(entries->end(), part.begin(), part.end());
    }
    std::function<WorkList()> sort = [entries] {
      sort_unique(*entries);
      return sorting_work(entries->size());
    };
    co_await platform_.compute().run("index", std::move(sort));
    co_await merged->append(*entries);
  }
  runs_.assign(1, merged);
}

Task<void> BlockIndex::compact() {
  co_await publish();
  const auto guard = co_await mutex_.lock();
  if (runs_.size() < 2) co_return;
  const Run merged = co_await create_scratch();
  co_await merge_into(merged);
}

Task<std::vector<Location>> BlockIndex::find(std::vector<Key> keys) {
  const auto finding = std::make_shared<Finding>();
  finding->keys = std::move(keys);
  const auto guard = co_await mutex_.lock();
  std::function<WorkList()> search = [resident = resident_, finding] {
    for (const Key key : finding->keys) finding->locations.push_back(key == 0 ? nowhere : find_in(*resident, key));
    return sorting_work(finding->keys.size());
  };
  co_await platform_.compute().run("lookup", std::move(search));
  for (auto run = runs_.rbegin(); run != runs_.rend(); ++run) {
    finding->next = 0;
    std::function<Task<void>(platform::Scope&)> read = [one = *run, finding](platform::Scope& scope) {
      for (int reader = 1; reader < concurrent_index_reads; ++reader) scope.spawn(find_in_run(one, finding));
      return find_in_run(one, finding);
    };
    co_await platform::in_scope(platform_, std::move(read));
  }
  co_return std::move(finding->locations);
}

Task<void> BlockIndex::save(std::string name) {
  co_await publish();
  const auto guard = co_await mutex_.lock();
  const std::string unfinished = name + ".new";
  co_await storage_.remove(unfinished);
  auto file = co_await storage_.open(unfinished, platform::OpenMode::create);
  const Run run = std::make_shared<SortedRun>(std::move(file));
  Task<void> write = runs_.empty() ? run->append(*resident_) : merge_into(run);
  co_await std::move(write);
  co_await run->finish();
  co_await storage_.rename(unfinished, name);
}

Task<void> BlockIndex::load(std::string name) {
  const auto guard = co_await mutex_.lock();
  auto file = co_await storage_.open(name, platform::OpenMode::read);
  const Run run = co_await SortedRun::open(std::move(file));
  if (run->size() <= resident_max_ && resident_->empty())
    *resident_ = co_await run->read(0, key_end);
  else
    runs_.push_back(run);
}

}  // namespace dwcp::lookup
