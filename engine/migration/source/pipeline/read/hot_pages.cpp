#include "engine/migration/source/pipeline/read/hot_pages.hpp"

#include <algorithm>

namespace dwcp::migration {
namespace {

// The share is a mean over so many times as many pages as have room: hot ones may lie side by side, and come together.
constexpr double share_over_rooms = 8;
// Whatever was seen, some of what the guest writes last is taken to be new.
constexpr double share_most = 0.75;

Bytes times(Bytes size, double factor) {
  return Bytes(static_cast<std::uint64_t>(static_cast<double>(size.value) * factor));
}

}  // namespace

Bytes HotSet::with(Bytes dirty) const { return std::max(dirty, pages + times(dirty, 1 - share)); }

// More may come to wait until the guest stops: all of the room counts.
Bytes HotSet::dirty_within(Bytes limit) const {
  if (room == Bytes(0)) return limit;
  return limit <= room ? Bytes(0) : std::min(limit, times(limit - room, 1 / (1 - share)));
}

void HotPages::set_room(Bytes room) {
  room_ = room.value / page_size.value;
  while (held_.size() > room_) let_coldest_leave();
  if (room_ == 0) share_ = 0;
}

void HotPages::let_coldest_leave() {
  auto coldest = held_.extract(by_heat_.extract(by_heat_.begin()).value().second);
  leaving_[coldest.key()] = std::move(coldest.mapped().content);
}

// How often it has come.
unsigned HotPages::count(hde::PageKey key) {
  counters_.resize(std::size_t{1} << counter_bits);
  constexpr std::uint64_t golden = 0x9e37'79b9'7f4a'7c15;  // Knuth's multiplicative hashing
  std::uint8_t& counter =
      counters_[(key.index.value + (std::uint64_t{key.block} << 40)) * golden >> (64 - counter_bits)];
  if (counter < 0xff) ++counter;
  return counter;
}

bool HotPages::keeps(hde::PageKey key, ByteSpan content) {
  const unsigned heat = count(key);
  auto place = held_.extract(key);
  if (place) by_heat_.erase({place.mapped().heat, key});
  if (place || leaving_.erase(key) > 0) replaced_ += page_size;
  if (room_ == 0) return false;
  share_ += ((place ? 1 : 0) - share_) / (share_over_rooms * static_cast<double>(room_));
  if (content.empty()) return false;
  if (held_.size() == room_) {
    // Pages come in their order: one that lies behind this one may yet come in this round.
    const auto& [least, coldest] = *by_heat_.begin();
    if (heat <= least + (coldest > key ? 1 : 0)) return false;
    let_coldest_leave();
  }
  Held& held = held_[key];
  held.content = place ? std::move(place.mapped().content) : std::make_unique_for_overwrite<Content>();
  held.heat = heat;
  std::ranges::copy(content, held.content->begin());
  by_heat_.emplace(heat, key);
  return true;
}

HotSet HotPages::waiting() const {
  return {.pages = page_size * held_.size(),
          .room = page_size * room_,
          .share = std::min(share_, share_most),
          .replaced = replaced_};
}

}  // namespace dwcp::migration
