#include "engine/hde/page_cache.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace dwcp::hde {

PageBufferPtr copy_page(const std::byte* content) {
  auto buffer = std::make_unique_for_overwrite<PageBuffer>();
  std::memcpy(buffer->data(), content, page_bytes);
  return buffer;
}

// 30 bits for a slot, so that it fits the encoder's page state: 4 TiB of contents.
PageCache::PageCache(Bytes budget)
    : capacity_(std::min<std::uint64_t>(budget.value / slot_cost, (std::uint64_t{1} << 30) - 1)) {}

bool PageCache::admits(PageWorth worth) const {
  return worth == PageWorth::sent_again ? capacity_ > 0 : used_ < capacity_;
}

PageCache::Slot PageCache::insert(const PageKey& key, Content content, PageWorth worth,
                                  std::optional<PageKey>& evicted) {
  evicted.reset();
  if (used_ == capacity_) {
    const Slot once = ages(PageWorth::sent_once).oldest;
    const Slot victim = once != none ? once : ages(PageWorth::sent_again).oldest;
    evicted = slots_[victim].key;
    remove(victim);
  }
  Slot slot = 0;
  if (free_ == none) {
    slot = static_cast<Slot>(slots_.size());
    slots_.emplace_back();
  } else {
    slot = free_;
    free_ = slots_[slot].older;
  }
  keep(slots_[slot], std::move(content));
  slots_[slot].key = key;
  slots_[slot].worth = worth;
  link(slot);
  ++used_;
  return slot;
}

void PageCache::keep(Entry& entry, Content content) {
  if (auto* const copy = std::get_if<PageBufferPtr>(&content)) {
    entry.copy = std::move(*copy);
    return;
  }
  auto& page = std::get<PiecedPage>(content);
  while (!pieced_.empty() && !pieced_.back().pages) pieced_.pop_back();
  if (pieced_.empty() || pieced_.back().pages != page.of) pieced_.push_back({std::move(page.of)});
  ++pieced_.back().held;
  entry.batch = static_cast<std::uint32_t>(pieced_.size() - 1);
  entry.number = page.number;
}

void PageCache::read(Slot slot, MutableByteSpan page) const {
  const Entry& entry = slots_[slot];
  if (entry.copy)
    std::memcpy(page.data(), entry.copy->data(), page_bytes);
  else
    pieced_[entry.batch].pages->read(entry.number, page.first(page_bytes));
}

void PageCache::remove(Slot slot) {
  Entry& entry = slots_[slot];
  if (!entry.copy && --pieced_[entry.batch].held == 0) pieced_[entry.batch].pages.reset();
  entry.copy.reset();
  release(slot);
}

PageBufferPtr PageCache::take(Slot slot) {
  PageBufferPtr page = std::move(slots_[slot].copy);
  if (page) {
    release(slot);
  } else {
    page = std::make_unique_for_overwrite<PageBuffer>();
    read(slot, *page);
    remove(slot);
  }
  return page;
}

void PageCache::release(Slot slot) {
  unlink(slot);
  slots_[slot].older = std::exchange(free_, slot);
  --used_;
}

void PageCache::link(Slot slot) {
  Entry& entry = slots_[slot];
  Ages& line = ages(entry.worth);
  entry.newer = none;
  entry.older = line.newest;
  if (line.newest != none) slots_[line.newest].newer = slot;
  line.newest = slot;
  if (line.oldest == none) line.oldest = slot;
}

void PageCache::unlink(Slot slot) {
  Entry& entry = slots_[slot];
  Ages& line = ages(entry.worth);
  (entry.newer == none ? line.newest : slots_[entry.newer].older) = entry.older;
  (entry.older == none ? line.oldest : slots_[entry.older].newer) = entry.newer;
}

}  // namespace dwcp::hde
