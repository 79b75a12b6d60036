// Pages that a guest writes in round after round wait here for its stop, instead of travelling each time: a newer
// version takes the place of the older one. Those that came most often have the room. Pure.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "engine/hde/page.hpp"

namespace dwcp::migration {

// What waits, and what follows from that for a guest's stop.
struct HotSet {
  Bytes pages{0};     // that wait now
  Bytes room{0};      // that may
  double share = 0;   // of what the guest has written of late: it went to pages that waited, and adds nothing
  Bytes replaced{0};  // so far: versions that never travelled

  // All that has still to travel when the hypervisor has `dirty` left.
  Bytes with(Bytes dirty) const;
  // How much the hypervisor may have left, for all to be within `limit`. 0: nothing fits.
  Bytes dirty_within(Bytes limit) const;
};

class HotPages {
 public:
  using Content = std::array<std::byte, page_size.value>;
  using Pages = std::map<hde::PageKey, std::unique_ptr<Content>>;

  // So much may wait from now on; the coldest leave. 0 at first.
  void set_room(Bytes room);
  // A page of the stream after its first round; `content` is empty when it is zero. False: it is to travel now. Either
  // way no older version of it is here afterwards.
  bool keeps(hde::PageKey key, ByteSpan content);
  // Those that have lost their place, and are to travel now.
  Pages take_leaving() { return std::exchange(leaving_, {}); }
  HotSet waiting() const;

 private:
  // How often pages have come is counted in so many places; two that share one only seem hotter than they are.
  static constexpr unsigned counter_bits = 20;

  struct Held {
    std::unique_ptr<Content> content;
    unsigned heat = 0;
  };
  unsigned count(hde::PageKey key);
  void let_coldest_leave();

  std::size_t room_ = 0;  // pages
  std::map<hde::PageKey, Held> held_;
  std::set<std::pair<unsigned, hde::PageKey>> by_heat_;  // of those
  Pages leaving_;
  std::vector<std::uint8_t> counters_;  // empty until the first page comes
  double share_ = 0;
  Bytes replaced_{0};
};

}  // namespace dwcp::migration
