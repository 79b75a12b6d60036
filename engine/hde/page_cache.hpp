// Page contents within a budget. Pages that were sent again and again are worth the most: a delta of one of them is
// likely to be wanted. Pages that were sent once fill what room is left, and are the first to go.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <variant>

#include "engine/hde/kernels.hpp"
#include "engine/hde/page.hpp"
#include "engine/hde/pieced_pages.hpp"

namespace dwcp::hde {

using PageBuffer = std::array<std::byte, page_bytes>;
using PageBufferPtr = std::unique_ptr<PageBuffer>;
PageBufferPtr copy_page(const std::byte* content);

enum class PageWorth : std::uint8_t { sent_once, sent_again };

class PageCache {
 public:
  using Slot = std::uint32_t;
  // A page in pieces counts as much as a copy: both ends then hold the same pages, however each keeps them.
  using Content = std::variant<PageBufferPtr, PiecedPage>;
  explicit PageCache(Bytes budget);

  // Whether insert() would take a page of this worth.
  bool admits(PageWorth worth) const;
  // Precondition: admits(worth). When another page had to go for it, `evicted` is that page.
  Slot insert(const PageKey& key, Content content, PageWorth worth, std::optional<PageKey>& evicted);
  void read(Slot slot, MutableByteSpan page) const;
  void remove(Slot slot);
  // Removes the page and gives its content away.
  PageBufferPtr take(Slot slot);
  Bytes held() const { return Bytes(used_ * slot_cost); }

 private:
  static constexpr Slot none = ~Slot{0};
  struct Entry {
    PageBufferPtr copy;  // null: the page is `number` of pieced_[batch]
    PageKey key;
    Slot newer = none, older = none;
    std::uint32_t batch = 0;
    std::uint16_t number = 0;
    PageWorth worth = PageWorth::sent_once;
  };
  // What one page costs: content, entry, and the allocator's share. Entries are in a deque, which grows without a copy
  // beside it, and whose list of pieces, which does, takes two bytes an entry.
  static constexpr std::uint64_t slot_cost = page_bytes + sizeof(Entry) + 16 + 4;
  // The pages of one worth, linked by age.
  struct Ages {
    Slot newest = none, oldest = none;
  };

  Ages& ages(PageWorth worth) { return ages_[static_cast<std::size_t>(worth)]; }
  void keep(Entry& entry, Content content);
  void release(Slot slot);
  void link(Slot slot);
  void unlink(Slot slot);

  std::size_t capacity_;
  std::size_t used_ = 0;
  std::deque<Entry> slots_;
  Slot free_ = none;  // linked by `older`
  Ages ages_[2];
  struct Pieced {
    std::shared_ptr<const PiecedPages> pages;  // null when none of them is held any more
    std::size_t held = 0;
  };
  std::deque<Pieced> pieced_;
};

}  // namespace dwcp::hde
