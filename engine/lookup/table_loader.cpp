#include "engine/lookup/table_loader.hpp"

#include <algorithm>

#include "engine/lookup/disk_index.hpp"
#include "engine/platform/memory_budget.hpp"

namespace dwcp::lookup {
namespace {

constexpr std::size_t entries_per_block = 3, pages_sampled = 2048;
constexpr std::size_t full_read_factor = 4;
// A guest that had cached little at its sample may have cached much more since, in other segments.
constexpr double sampled_share_min = 0.5, sampled_share_loss_max = 0.05;

std::vector<Key> spread_sample(const std::vector<Key>& keys) {
  std::vector<Key> sample;
  for (std::size_t at = 0; at < keys.size(); at += keys.size() / pages_sampled + 1) sample.push_back(keys[at]);
  return sample;
}

double share_found(const BlockTable& table, const std::vector<Key>& keys) {
  if (keys.empty()) return 0;
  return 1 - static_cast<double>(std::ranges::count(table.find(keys), nowhere)) / static_cast<double>(keys.size());
}

class TableLoader {
 public:
  TableLoader(platform::Platform& platform, platform::Storage& storage) : platform_(platform), storage_(storage) {}

  // Returns the number of blocks.
  Task<std::uint64_t> open(const IndexableGuest& guest) {
    const std::vector<std::string> disks = disk_names(guest);
    std::uint64_t blocks = 0;
    for (const Layer& layer : guest.layers) {
      const std::string name = digest_file_name(layer.identity);
      const bool exists = co_await storage_.exists(name);
      if (!exists) continue;
      auto opened = co_await storage_.open(name, platform::OpenMode::read);
      const DigestFile file(std::move(opened));
      const DigestSummary summary = co_await file.read_summary();
      const auto disk = static_cast<std::size_t>(std::ranges::find(disks, layer.disk) - disks.begin());
      layers_.push_back({name, file, disk, summary});
      blocks += summary.blocks;
    }
    co_return blocks;
  }

  Task<void> create(std::size_t capacity, std::vector<Key> wanted) {
    const Bytes size = BlockTable::size_per_entry * capacity;
    if (!platform::may_grow(size, platform_.memory_available()))
      throw Error(Errc::out_of_budget, "this host cannot spare " + to_string(size) + " for the guest's disk index");
    std::function<WorkList()> work = [job = job_, capacity, size, keys = std::move(wanted)] {
      job->table = std::make_shared<BlockTable>(capacity);
      job->table->want(keys);
      return WorkList{{WorkKind::copy, 0, size}};
    };
    co_await platform_.compute().run("index", std::move(work));
  }

  enum class Part : std::uint8_t { all, wanted_keys, edges };

  Task<void> add_all_segments(Part part) {
    for (std::size_t layer = 0; layer < layers_.size(); ++layer)
      for (std::uint64_t offset = DigestSummary::header_size; offset < layers_[layer].summary.end;)
        offset = co_await add_segment(layer, offset, part);
  }

  Task<void> add_sampled_segments(const LocatedSample& sample) {
    for (std::size_t layer = 0; layer < layers_.size(); ++layer) {
      const auto sampled = sample.by_file.find(layers_[layer].name);
      if (sampled == sample.by_file.end() || !layers_[layer].summary.extends(sampled->second.summary)) continue;
      for (const std::uint64_t offset : sampled->second.offsets) co_await add_segment(layer, offset, Part::wanted_keys);
      for (std::uint64_t offset = sampled->second.summary.end; offset < layers_[layer].summary.end;)
        offset = co_await add_segment(layer, offset, Part::wanted_keys);
    }
  }

  LocatedSample as_sample(const std::vector<Key>& keys) const {
    LocatedSample sample{.share = share_found(*table(), keys)};
    for (const CachedSegment& segment : cached_) {
      LocatedSample::Segments& segments = sample.by_file[layers_[segment.layer].name];
      segments.summary = layers_[segment.layer].summary;
      segments.offsets.push_back(segment.offset);
    }
    return sample;
  }

  // A database's buffer pool holds blocks of the files that are also in the page cache.
  Task<void> add_edges_of_cached_segments() {
    std::ranges::stable_sort(cached_, std::greater<>(), &CachedSegment::hits);
    for (const CachedSegment& segment : cached_)
      if (table()->room() > 0) co_await add_segment(segment.layer, segment.offset, Part::edges);
  }

  std::shared_ptr<const BlockTable> table() const { return job_->table; }

 private:
  struct OpenLayer {
    std::string name;
    DigestFile file;
    std::size_t disk;
    DigestSummary summary;
  };
  struct CachedSegment {
    std::size_t hits, layer;
    std::uint64_t offset;
  };
  struct Job {
    std::shared_ptr<BlockTable> table;
    DigestSegment segment;
    Entries entries;
    std::size_t hits = 0;

    void fill(std::size_t disk) {
      for (std::size_t at = 0; at < segment.keys.size(); ++at)
        if (table->may_want(segment.key(at)) && table->fill({segment.key(at), location_of(disk, segment.block(at))}))
          ++hits;
    }
    void insert(std::size_t disk, bool with_keys) {
      entries.clear();
      for (std::size_t at = 0; at < segment.keys.size(); ++at) {
        const Edges edges = segment.edges_at(at);
        for (const Key key : {with_keys ? segment.key(at) : 0, edges.head, edges.tail})
          if (key != 0) entries.emplace_back(key, location_of(disk, segment.block(at)));
      }
      table->insert(entries);
    }
  };

  Task<std::uint64_t> add_segment(std::size_t layer, std::uint64_t offset, Part part) {
    std::exception_ptr damage;
    std::uint64_t next = 0;
    try {
      next = co_await layers_[layer].file.read(offset, part != Part::wanted_keys, job_->segment);
    } catch (const Error& error) {
      if (error.code() != Errc::checksum_mismatch) throw;
      damage = std::current_exception();
    }
    if (damage) {
      co_await storage_.remove(layers_[layer].name);
      std::rethrow_exception(damage);
    }
    std::function<WorkList()> work = [job = job_, disk = layers_[layer].disk, part] {
      job->hits = 0;
      if (part == Part::wanted_keys)
        job->fill(disk);
      else
        job->insert(disk, part == Part::all);
      return WorkList{{WorkKind::match, 0, Bytes((job->segment.keys.size() + job->entries.size()) * sizeof(Entry))}};
    };
    co_await platform_.compute().run("index", std::move(work));
    if (job_->hits > 0) cached_.push_back({job_->hits, layer, offset});
    co_return next;
  }

  platform::Platform& platform_;
  platform::Storage& storage_;
  const std::shared_ptr<Job> job_ = std::make_shared<Job>();
  std::vector<OpenLayer> layers_;
  std::vector<CachedSegment> cached_;
};

}  // namespace

std::vector<std::string> disk_names(const IndexableGuest& guest) {
  std::vector<std::string> names;
  for (const Layer& layer : guest.layers)
    if (!std::ranges::contains(names, layer.disk)) names.push_back(layer.disk);
  return names;
}

Task<std::shared_ptr<const BlockTable>> load_table(platform::Platform& platform, Indexing& host, IndexableGuest guest,
                                                   LocatedSample sample, std::size_t entries_max) {
  TableLoader loader(platform, host.digest_storage());
  const std::uint64_t blocks = co_await loader.open(guest);
  if (blocks == 0) throw Error(Errc::not_found, "the digests of the guest's disks are gone, and will be rebuilt");
  const bool fits = blocks <= entries_max / entries_per_block;
  std::vector<Key> wanted;
  if (!fits) wanted = co_await host.memory_keys(guest.vm, 0);
  const std::size_t capacity = fits ? blocks * entries_per_block : wanted.size() + entries_max / entries_per_block;
  const std::vector<Key> probes = spread_sample(wanted);
  co_await loader.create(capacity, std::move(wanted));
  const bool is_huge = blocks > full_read_factor * entries_max / entries_per_block;
  if (is_huge) co_await loader.add_sampled_segments(sample);
  const bool is_enough =
      share_found(*loader.table(), probes) >= std::max(sampled_share_min, sample.share - sampled_share_loss_max);
  const TableLoader::Part part = fits ? TableLoader::Part::all : TableLoader::Part::wanted_keys;
  if (is_huge && !is_enough)
    platform.record("migration.index_read_in_full", {{"vm", guest.vm.text}, {"blocks", blocks}});
  if (!is_enough) co_await loader.add_all_segments(part);
  co_await loader.add_edges_of_cached_segments();
  co_return loader.table();
}

Task<double> measure_table(Indexing& host, VmId vm, std::shared_ptr<const BlockTable> table) {
  const std::vector<Key> sample = co_await host.memory_keys(vm, pages_sampled);
  co_return share_found(*table, sample);
}

Task<LocatedSample> locate_sample(platform::Platform& platform, Indexing& host, IndexableGuest guest) {
  const std::vector<Key> sample = co_await host.memory_keys(guest.vm, pages_sampled);
  if (sample.empty()) co_return LocatedSample();
  TableLoader loader(platform, host.digest_storage());
  co_await loader.open(guest);
  co_await loader.create(sample.size(), sample);
  co_await loader.add_all_segments(TableLoader::Part::wanted_keys);
  co_return loader.as_sample(sample);
}

}  // namespace dwcp::lookup
