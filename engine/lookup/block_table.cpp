#include "engine/lookup/block_table.hpp"

namespace dwcp::lookup {
namespace {

constexpr std::size_t probes_max = 256;  // a guest can choose contents whose keys cluster
constexpr std::size_t prefetch_distance = 16, keys_per_filter_word = 4;

}  // namespace

BlockTable::BlockTable(std::size_t capacity)
    : capacity_(capacity), homes_(capacity * size_per_entry.value / sizeof(Entry) + 1), slots_(homes_ + probes_max) {}

std::size_t BlockTable::slot_of(Key key) const {
  std::size_t slot = home_of(key);
  for (const std::size_t last = slot + probes_max; slot < last && slots_[slot].key() != key && slots_[slot].key() != 0;)
    ++slot;
  return slot;
}

void BlockTable::insert(std::span<const Entry> entries) {
  for (std::size_t at = 0; at < entries.size() && size_ < capacity_; ++at) {
    if (at + prefetch_distance < entries.size())
      __builtin_prefetch(&slots_[home_of(entries[at + prefetch_distance].key())]);
    Entry& slot = slots_[slot_of(entries[at].key())];
    if (slot.key() != 0 || entries[at].key() == 0) continue;
    slot = entries[at];
    ++size_;
  }
}

void BlockTable::want(std::span<const Key> keys) {
  filter_.assign(keys.size() / keys_per_filter_word + 1, 0);
  for (const Key key : keys) {
    filter_[filter_word(key)] |= filter_bits(key);
    const Entry entry(key, unlocated);
    insert({&entry, 1});
  }
}

bool BlockTable::fill(Entry entry) {
  Entry& slot = slots_[slot_of(entry.key())];
  if (slot.key() != entry.key() || slot.location() != unlocated) return false;
  slot = entry;
  return true;
}

std::vector<Location> BlockTable::find(std::span<const Key> keys) const {
  std::vector<Location> locations(keys.size(), nowhere);
  for (std::size_t at = 0; at < keys.size(); ++at) {
    if (at + prefetch_distance < keys.size()) __builtin_prefetch(&slots_[home_of(keys[at + prefetch_distance])]);
    const Entry& slot = slots_[slot_of(keys[at])];
    if (keys[at] != 0 && slot.key() == keys[at] && slot.location() != unlocated) locations[at] = slot.location();
  }
  return locations;
}

}  // namespace dwcp::lookup
