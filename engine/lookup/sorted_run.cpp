#include "engine/lookup/sorted_run.hpp"

#include <algorithm>
#include <bit>

namespace dwcp::lookup {
namespace {

static_assert(sizeof(Entry) == 12 && std::endian::native == std::endian::little, "entries are stored as they are");
constexpr std::string_view run_magic = "DWCPKEY1";
constexpr std::uint64_t run_header_size = 24, entries_per_fence = block_size / sizeof(Entry);

std::uint64_t entry_position(std::uint64_t entry) { return run_header_size + entry * sizeof(Entry); }

}  // namespace

void sort_unique(Entries& entries) {
  std::ranges::sort(entries, {}, &Entry::key);
  entries.erase(std::ranges::unique(entries, {}, &Entry::key).begin(), entries.end());
}

Location find_in(std::span<const Entry> sorted, Key key) {
  // Keys are uniform, so the key tells roughly where it is. That saves most cache misses.
  constexpr std::size_t reach = 64;
  const double spacing = static_cast<double>(Key{1} << key_bits) / static_cast<double>(sorted.size() + 1);
  double guess = static_cast<double>(key) / spacing;
  for (int attempt = 0; attempt < 3 && sorted.size() > 2 * reach + 1; ++attempt) {
    const auto middle =
        static_cast<std::size_t>(std::clamp(guess, double{reach}, static_cast<double>(sorted.size() - 1 - reach)));
    if (attempt == 2 && sorted[middle - reach].key() <= key && key <= sorted[middle + reach].key())
      sorted = sorted.subspan(middle - reach, 2 * reach + 1);
    else
      guess = static_cast<double>(middle) +
              (static_cast<double>(key) - static_cast<double>(sorted[middle].key())) / spacing;
  }
  while (sorted.size() > 1) {
    const std::size_t half = sorted.size() / 2;
    sorted = sorted[half].key() <= key ? sorted.subspan(half) : sorted.first(half);
  }
  return !sorted.empty() && sorted.front().key() == key ? sorted.front().location() : nowhere;
}

Task<std::shared_ptr<SortedRun>> SortedRun::open(std::shared_ptr<platform::File> file) {
  const Bytes file_size = co_await file->size();
  ByteVector header(run_header_size);
  co_await file->read_at(0, header);
  const auto run = std::make_shared<SortedRun>(file);
  run->size_ = load_le<std::uint64_t>(&header[run_magic.size()]);
  const std::uint64_t fences = (run->size_ + entries_per_fence - 1) / entries_per_fence;
  if (as_text(header).starts_with(run_magic) && run->size_ <= file_size.value / sizeof(Entry) &&
      entry_position(run->size_) + fences * sizeof(Key) == file_size.value) {
    run->fences_.resize(fences);
    const MutableByteSpan bytes = std::as_writable_bytes(std::span(run->fences_));
    co_await file->read_at(entry_position(run->size_), bytes);
    if (hash64(bytes) == load_le<std::uint64_t>(&header[16]) && std::ranges::is_sorted(run->fences_)) co_return run;
  }
  throw Error(Errc::checksum_mismatch, "the stored index is damaged, or of another version; build it again");
}

Task<void> SortedRun::append(std::span<const Entry> entries) {
  if (entries.empty()) co_return;
  co_await file_->write_at(entry_position(size_), std::as_bytes(entries));
  while (fences_.size() * entries_per_fence < size_ + entries.size())
    fences_.push_back(entries[fences_.size() * entries_per_fence - size_].key());
  size_ += entries.size();
}

Task<void> SortedRun::finish() {
  const ByteSpan fences = std::as_bytes(std::span(fences_));
  const ByteVector header = FieldWriter().put_bytes(as_bytes(run_magic)).put(size_).put(hash64(fences)).take();
  if (!fences.empty()) co_await file_->write_at(entry_position(size_), fences);
  co_await file_->write_at(0, header);
  co_await file_->sync();
}

Task<Entries> SortedRun::read(Key first, Key end) const {
  const auto after_first = static_cast<std::uint64_t>(std::ranges::upper_bound(fences_, first) - fences_.begin());
  const auto before_end = static_cast<std::uint64_t>(std::ranges::lower_bound(fences_, end) - fences_.begin());
  const std::uint64_t from = (std::max<std::uint64_t>(after_first, 1) - 1) * entries_per_fence;
  const std::uint64_t to = std::min(size_, before_end * entries_per_fence);
  Entries entries(to - std::min(from, to));
  if (!entries.empty()) co_await file_->read_at(entry_position(from), std::as_writable_bytes(std::span(entries)));
  std::erase_if(entries, [&](const Entry& entry) { return entry.key() < first || entry.key() >= end; });
  co_return entries;
}

}  // namespace dwcp::lookup
