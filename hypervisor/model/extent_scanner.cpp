#include "hypervisor/model/extent_scanner.hpp"

#include <algorithm>
#include "hypervisor/model/sample_library.hpp"

namespace dwcp::model {

migration::PageSample& ExtentScanner::sample(unsigned writes) {
  migration::PageSample*& known = samples_[std::min<std::size_t>(writes, samples_.size() - 1)];
  if (known == nullptr) known = &guest_.blueprint().config().samples->find(guest_.blueprint(), uptime_, writes);
  return *known;
}

migration::PageSample& ExtentScanner::cached_sample() const {
  return guest_.blueprint().config().samples->find_cached(guest_.blueprint());
}

migration::MemoryExtent ExtentScanner::take(Bytes content) {
  constexpr Bytes page_content_min(128);  // bounds extents of zero pages
  const Frame end(guest_.blueprint().frames());
  content = std::max(content, page_size);
  migration::MemoryExtent extent;
  const CacheProfile& shares = guest_.blueprint().config().cached;
  const double cached = shares.page_cache + shares.buffer_pool;
  const double of_copies = static_cast<double>(page_size.value) / (looks_up_ ? 8 : 1);  // hashing them takes time, too
  const Bytes sent_per_page(static_cast<std::uint64_t>(
      first_pass_ < end ? (1 - cached) * static_cast<double>(sample(0).content_of(1).value) + cached * of_copies : 0));
  while (first_pass_ < end) {
    const Frame count(content.value / std::max(sent_per_page, page_content_min).value);
    const Frame first = std::exchange(first_pass_, std::min(first_pass_ + count, end));
    extent.first_pass_pages = guest_.take_dirty(first, first_pass_);
    if (extent.first_pass_pages == 0) continue;
    // A batch needs a page that is sent.
    const auto copies = static_cast<std::uint64_t>(cached * static_cast<double>(extent.first_pass_pages));
    (looks_up_ ? extent.on_disk_pages : extent.cached_pages) = std::min(copies, extent.first_pass_pages - 1);
    return extent;
  }
  while (guest_.dirty_frames() > 0 && page_size * (extent.rewritten.size() + 1) <= content) {
    const Frame frame = guest_.next_dirty(scan_);
    scan_ = frame == end ? Frame(0) : frame + Frame(1);
    if (frame != end)
      extent.rewritten.push_back({frame.value, std::max(guest_.take_writes(frame), 1U)});
    else if (!extent.rewritten.empty())
      break;
  }
  return extent;
}

}  // namespace dwcp::model
