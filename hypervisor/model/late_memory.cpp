#include "hypervisor/model/late_memory.hpp"

#include <bit>

#include "engine/base/checksum.hpp"
#include "hypervisor/model/bitmap.hpp"

namespace dwcp::model {

LateMemory::LateMemory(std::shared_ptr<const Blueprint> blueprint)
    : blueprint_(std::move(blueprint)),
      hashes_(blueprint_->versioned_frames(), 0),
      missing_((blueprint_->frames() + 63) / 64),
      missing_count_(blueprint_->frames()) {}

void LateMemory::take_extent(Frame first, Frame end) { missing_count_ -= clear_bits(missing_, first.value, end.value); }

bool LateMemory::take(Frame frame, ByteSpan page) {
  if (blueprint_->uses_extents()) {
    take_extent(frame, frame + Frame(1));
    return true;
  }
  const std::uint64_t hash = page.empty() ? Blueprint::hash_of_zero_page() : hash64(page);
  if (!has_devices()) {
    hashes_[frame.value] = hash;
    return true;
  }
  if (!is_missing(frame)) return true;
  missing_[frame.value / 64] &= ~(std::uint64_t{1} << (frame.value % 64));
  --missing_count_;
  return hash == blueprint_->hash(frame, versions_[frame.value]);
}

Result<Remembered> LateMemory::take_devices(ByteSpan tail, std::vector<std::uint64_t> to_come) {
  Result<Remembered> state = parse_tail(*blueprint_, tail);
  if (!state) return state;
  versions_ = state->versions;
  has_devices_ = true;
  missing_ = std::move(to_come);
  missing_count_ = 0;
  for (const std::uint64_t bits : missing_) missing_count_ += static_cast<std::uint64_t>(std::popcount(bits));
  for (Frame frame(0); frame.value < hashes_.size(); ++frame)
    if (!is_missing(frame) && hashes_[frame.value] != blueprint_->hash(frame, versions_[frame.value]))
      wrong_pages_.push_back(frame);
  hashes_ = {};
  return state;
}

}  // namespace dwcp::model
