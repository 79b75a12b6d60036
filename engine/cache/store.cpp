#include "engine/cache/store.hpp"

#include <algorithm>
#include <numeric>
#include <set>

#include "engine/cache/fingerprint.hpp"

namespace dwcp::cache {

std::uint64_t random_word(platform::Platform& platform) {
  std::uint64_t word = 0;
  platform.entropy(std::as_writable_bytes(std::span(&word, 1)));
  return word;
}

Store::Store(platform::Platform& platform, platform::Storage& storage, Bytes capacity)
    : platform_(platform),
      storage_(storage),
      writing_(platform, platform.control()),
      segments_(capacity.value / segment_size),
      free_(segments_.size()),
      index_(segments_.size(), random_word(platform)),
      counters_{capacity} {
  std::iota(free_.rbegin(), free_.rend(), std::size_t{0});
}

Usage Store::usage() const {
  Usage result = counters_;
  result.memory = Bytes(index_.memory());
  for (const auto& [name, domain] : domains_) {
    if (domain.segments > 0) result.domains[name] = Bytes(domain.blocks * block_size);
    result.stored += Bytes(domain.blocks * block_size);
  }
  return result;
}

Task<bool> Store::tolerate(Task<void> task) {
  try {
    co_await std::move(task);
  } catch (const Error& error) {
    if (counters_.problem.empty()) platform_.record("cache.storage_failed", {{"reason", error.detail()}});
    counters_.problem = error.detail();
    co_return false;
  }
  co_return true;
}

Task<void> Store::load() {
  if (loaded_) co_return;
  const auto self = shared_from_this();
  const auto guard = co_await writing_.lock();
  if (!loaded_) co_await tolerate(load_segments());
  loaded_ = true;
}

Task<std::vector<std::uint64_t>> Store::list_segments() {
  const std::string directory = segment_directory;
  const std::vector<std::string> files = co_await storage_.list(directory);
  std::vector<std::uint64_t> numbers;
  for (const std::string& file : files)
    if (const std::uint64_t number = segment_number(file); number != 0) numbers.push_back(number);
  std::ranges::sort(numbers);
  co_return numbers;
}

Task<void> Store::load_segments() {
  const std::vector<std::uint64_t> numbers = co_await list_segments();
  for (std::size_t index = 0; index < numbers.size(); ++index) {
    if (numbers[index] <= last_number_) continue;  // a cancelled call has loaded it
    bool keep = numbers.size() - index <= free_.size();
    if (keep) keep = co_await tolerate(load_segment(numbers[index]));
    if (!keep) co_await tolerate(storage_.remove(segment_path(numbers[index])));
    last_number_ = numbers[index];
  }
}

Task<void> Store::load_segment(std::uint64_t number) {
  const auto file = co_await storage_.open(segment_path(number), platform::OpenMode::read);
  const Bytes size = co_await file->size();
  ByteVector bytes(blocks_offset);
  co_await file->read_at(0, bytes);
  const std::optional<SegmentHead> head = parse_segment(bytes, size.value);
  if (!head) {
    counters_.damaged += size;
    throw Error(Errc::storage_failed, segment_path(number) + " was damaged, and has been deleted");
  }
  extend(occupy(domains_[head->domain], number), head->names);
}

std::optional<Slot> Store::slot_of(const Domain& domain, BlockName name) const {
  return index_.find(name, [&](Slot slot) { return segments_[slot / segment_blocks].domain == &domain; });
}

std::optional<Slot> Store::use(const Domain& domain, BlockName name) {
  const std::optional<Slot> slot = slot_of(domain, name);
  if (slot) segments_[*slot / segment_blocks].last_use = ++uses_;
  return slot;
}

Store::Runs Store::locate(const Domain& domain, const Query& query) {
  Runs all;
  for (std::size_t index = 0; index < query.names.size(); ++index) {
    const std::optional<Slot> slot = use(domain, query.names[index]);
    if (!slot) continue;
    std::vector<Run>& runs = all[segments_[*slot / segment_blocks].number];
    if (runs.empty() || runs.back().first + runs.back().count != index || runs.back().slot + runs.back().count != *slot)
      runs.push_back({index, 0, *slot});
    ++runs.back().count;
  }
  return all;
}

Task<void> Store::read_runs(std::uint64_t number, const std::vector<Run>& runs, MutableByteSpan piece) {
  try {
    const auto file = co_await storage_.open(segment_path(number), platform::OpenMode::read);
    for (const Run& run : runs)
      co_await file->read_at(blocks_offset + run.slot % segment_blocks * block_size,
                             piece.subspan(run.first * block_size, run.count * block_size));
  } catch (const Error&) {
    const Segment& segment = segments_[runs.front().slot / segment_blocks];
    if (segment.number == number && segment.blocks > 0) throw;  // otherwise it was evicted meanwhile
  }
}

Task<Found> Store::find(std::string domain, Query query) {
  const auto self = shared_from_this();
  co_await load();
  Found result{std::make_shared<ByteVector>(query.names.size() * block_size)};
  const Runs runs = locate(domains_[domain], query);
  for (const auto& segment : runs) co_await tolerate(read_runs(segment.first, segment.second, *result.piece));
  const Slice candidates(result.piece, *result.piece);
  const Fingerprint actual = co_await fingerprint_of(platform_.compute(), candidates);
  for (std::size_t index = 0; index < query.names.size(); ++index) {
    if (query.names[index] == 0) continue;
    const bool intact = name_of(actual.digests[index]) == query.names[index];
    result.reply.found[index] = intact;
    (intact ? counters_.hits : counters_.misses) += Bytes(block_size);
    if (!intact) std::memset(result.piece->data() + index * block_size, 0, block_size);
  }
  forget_damaged(runs, result.reply.found);
  result.reply.proof = actual.proof_of(result.reply.found);
  co_return result;
}

void Store::forget_damaged(const Runs& runs, const BlockMask& intact) {
  for (const auto& [number, of_segment] : runs) {
    Bytes damaged{0};
    for (const Run& run : of_segment)
      for (std::size_t step = 0; step < run.count; ++step)
        if (!intact[run.first + step] && segments_[run.slot / segment_blocks].number == number &&
            forget(run.slot + step))
          damaged += Bytes(block_size);
    if (damaged == Bytes(0)) continue;
    counters_.damaged += damaged;
    platform_.record("cache.damaged", {{"file", segment_path(number)}, {"damaged_bytes", damaged}});
  }
}

bool Store::forget(Slot slot) {
  if (!index_.erase(slot)) return false;
  --segments_[slot / segment_blocks].domain->blocks;
  return true;
}

Task<Result<Bytes>> Store::add(std::string domain, Slice blocks) {
  const auto self = shared_from_this();
  co_await load();
  const Fingerprint fingerprint = co_await fingerprint_of(platform_.compute(), blocks);
  const auto guard = co_await writing_.lock();
  Domain& owner = domains_[domain];
  std::set<BlockName> seen;
  std::vector<BlockName> names;
  BlockMask fresh;
  for (std::size_t index = 0; index < fingerprint.digests.size(); ++index) {
    const BlockName name = name_of(fingerprint.digests[index]);
    fresh[index] = name != 0 && !use(owner, name) && seen.insert(name).second;
    if (fresh[index]) names.push_back(name);
  }
  const ByteVector contents = gather_blocks(blocks.bytes(), fresh);
  const bool written = co_await tolerate(append(domain, names, contents));
  if (written) co_return Bytes(contents.size());
  co_return Failure(Errc::storage_failed, counters_.problem);
}

// After a failed write the next one uses the same place, so a full disk does not evict segment after segment.
Task<void> Store::append(const std::string& domain, std::span<const BlockName> names, ByteSpan blocks) {
  Domain& owner = domains_[domain];
  const ByteVector header = segment_header(domain);
  while (!names.empty()) {
    if (!owner.tail) co_await start_segment(owner);
    const std::size_t position = owner.tail.value();
    const Segment& segment = segments_[position];
    const auto part = names.first(std::min(names.size(), segment_blocks - segment.blocks));
    // An operator may have deleted the file.
    const auto file = co_await storage_.open(segment_path(segment.number), platform::OpenMode::create);
    if (segment.blocks == 0) co_await file->resize(Bytes(0));
    co_await file->write_at(0, header);
    co_await file->write_at(blocks_offset + segment.blocks * block_size, blocks.first(part.size() * block_size));
    co_await file->write_at(names_offset + segment.blocks * sizeof(BlockName), std::as_bytes(part));
    extend(position, part);
    counters_.problem.clear();
    names = names.subspan(part.size());
    blocks = blocks.subspan(part.size() * block_size);
  }
}

// The largest domain loses its least recently used segment, so one domain cannot flush the others.
Task<void> Store::start_segment(Domain& domain) {
  if (free_.empty()) {
    const auto victim = std::ranges::min_element(segments_, {}, [this](const Segment& segment) {
      return std::pair(segments_.size() - segment.domain->segments, segment.last_use);
    });
    const Bytes evicted = co_await drop(static_cast<std::size_t>(victim - segments_.begin()));
    counters_.evicted += evicted;
  }
  occupy(domain, ++last_number_);
}

std::size_t Store::occupy(Domain& domain, std::uint64_t number) {
  const std::size_t position = free_.back();
  free_.pop_back();
  segments_[position] = {&domain, number, ++uses_};
  ++domain.segments;
  domain.tail = position;
  return position;
}

void Store::extend(std::size_t position, std::span<const BlockName> names) {
  Segment& segment = segments_[position];
  for (const BlockName name : names) {
    const Slot slot = position * segment_blocks + segment.blocks++;
    if (name == 0) continue;
    // A block is stored again only if its earlier copy was damaged.
    if (const std::optional<Slot> earlier = slot_of(*segment.domain, name)) forget(*earlier);
    index_.insert(slot, name);
    ++segment.domain->blocks;
  }
  segment.last_use = ++uses_;
  if (segment.blocks == segment_blocks) segment.domain->tail.reset();
}

// The position stays occupied until the file is gone, which keeps the files within the capacity.
Task<Bytes> Store::drop(std::size_t position) {
  Segment& segment = segments_[position];
  Bytes dropped{0};
  while (segment.blocks > 0)
    if (forget(position * segment_blocks + --segment.blocks)) dropped += Bytes(block_size);
  if (segment.domain->tail == position) segment.domain->tail.reset();
  co_await storage_.remove(segment_path(segment.number));
  --segment.domain->segments;
  segment = {};
  free_.push_back(position);
  co_return dropped;
}

Task<void> Store::clear(std::optional<std::string> domain) {
  const auto self = shared_from_this();
  co_await load();
  const auto guard = co_await writing_.lock();
  for (std::size_t position = 0; position < segments_.size(); ++position) {
    const Domain* owner = segments_[position].domain;
    if (owner != nullptr && (!domain || owner == &domains_[*domain])) co_await drop(position);
  }
  if (domain) co_return;
  const std::vector<std::uint64_t> unloaded = co_await list_segments();
  for (const std::uint64_t number : unloaded) co_await storage_.remove(segment_path(number));
  index_ = BlockIndex(segments_.size(), random_word(platform_));
  counters_.problem.clear();
}

}  // namespace dwcp::cache
