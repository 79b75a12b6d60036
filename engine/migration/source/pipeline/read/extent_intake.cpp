#include "engine/migration/source/pipeline/read/extent_intake.hpp"

#include <algorithm>
#include "engine/migration/page_sample.hpp"

namespace dwcp::migration {

void ExtentIntake::add(const MemoryExtent& extent) {
  if (extent.first_pass_pages > 0) {
    const std::uint64_t others = extent.first_pass_pages - extent.cached_pages - extent.on_disk_pages;
    first_pass_content_ += source_.sample(0).content_of(others) + page_size * extent.cached_pages;
    open_.extents_on_disk += extent.on_disk_pages;
    add_part(source_.sample(0), false, others);
    if (extent.cached_pages > 0) add_part(source_.cached_sample(), false, extent.cached_pages);
  }
  constexpr std::array<std::byte, 1> not_empty{};
  for (const auto& [page, writes] : extent.rewritten) {
    if (std::exchange(last_page_, page) >= page) ++turns_;
    History& history = rewritten_[page];
    history.writes += writes;
    if (!hot_.keeps({0, PageIndex(page)}, not_empty)) add_rewritten(history);
  }
}

// The delta cache prefers rewritten pages, and holds an even share of each kind. A version in flight is no base.
void ExtentIntake::add_rewritten(History& page) {
  const Bytes preferred = page_size * rewritten_.size();
  const Bytes competing = page.batch == hde::BatchId(0) ? std::max(first_pass_content_, preferred) : preferred;
  cache_hits_ += std::min(1.0, static_cast<double>(config_.delta_cache.value) / static_cast<double>(competing.value));
  const bool cached = cache_hits_ >= 1;
  if (cached) cache_hits_ -= 1;
  const History before = std::exchange(page, History{open_.id, 0});
  add_part(source_.sample(before.writes), cached && !in_flight_.contains(before.batch), 1);
}

void ExtentIntake::add_part(PageSample& sample, bool as_delta, std::uint64_t pages) {
  const auto same = std::ranges::find_if(
      open_.extents, [&](const ExtentPart& part) { return part.sample == &sample && part.as_delta == as_delta; });
  if (same == open_.extents.end())
    open_.extents.push_back({&sample, as_delta, pages});
  else
    same->pages += pages;
  if (open_.memory() >= batch_max_) close_batch();
}

void ExtentIntake::close_batch() {
  if (open_.extents.empty()) return;
  in_flight_[open_.id] = open_.content();
  content_in_flight_ += open_.content();
  closed_.push_back(open_);
  open_.extents.clear();
  open_.extents_on_disk = 0;
  ++open_.id;
}

std::vector<Batch> ExtentIntake::take_batches(bool last) {
  if (last) hot_.set_room(Bytes(0));
  for (const auto& [key, content] : hot_.take_leaving()) add_rewritten(rewritten_[key.index.value]);
  close_batch();
  return std::exchange(closed_, {});
}

}  // namespace dwcp::migration
