// The memory of a guest that comes by post-copy, as its destination has it: pages, then the devices, which say what
// every page must be and which are still to come, then those. Pure.
#pragma once

#include "hypervisor/model/device_state.hpp"

namespace dwcp::model {

class LateMemory {
 public:
  explicit LateMemory(std::shared_ptr<const Blueprint> blueprint);

  // A page; no bytes: of zeroes. False when it is not what the devices said. One that is there already is passed over.
  bool take(Frame frame, ByteSpan page);

  // Frames [first, end), without contents.
  void take_extent(Frame first, Frame end);

  // The devices: the guest can run. `to_come`: a bit for each frame. Errors: those of parse_tail().
  Result<Remembered> take_devices(ByteSpan tail, std::vector<std::uint64_t> to_come);
  bool has_devices() const { return has_devices_; }
  // Pages that had come before the devices, and are not what these say; ascending.
  const std::vector<Frame>& wrong_pages() const { return wrong_pages_; }

  const Blueprint& blueprint() const { return *blueprint_; }
  bool is_missing(Frame frame) const { return (missing_[frame.value / 64] >> (frame.value % 64) & 1) != 0; }
  std::uint64_t missing() const { return missing_count_; }
  const std::vector<std::uint64_t>& missing_bits() const { return missing_; }

 private:
  std::shared_ptr<const Blueprint> blueprint_;
  std::vector<std::uint64_t> hashes_;    // of each frame, until the devices are here
  std::vector<std::uint32_t> versions_;  // from then on
  std::vector<std::uint64_t> missing_;
  std::uint64_t missing_count_;
  bool has_devices_ = false;
  std::vector<Frame> wrong_pages_;
};

}  // namespace dwcp::model
