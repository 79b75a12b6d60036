// Splits an NBD client's stream into disk contents that are worth comparing, and everything else. Pure.
#pragma once

#include <map>
#include <vector>

#include "hypervisor/libvirt/relay/nbd_requests.hpp"

namespace dwcp::libvirt::difference {

struct StreamPiece {
  Slice bytes;                               // 1 to piece_max
  std::optional<std::uint64_t> offset = {};  // on the disk; none: not worth comparing
};

class MirrorSplitter {
 public:
  // Which writes get an offset.
  enum class Writes : std::uint8_t { first, all };
  explicit MirrorSplitter(Writes writes = Writes::first) : writes_(writes) {}

  // The pieces of all calls, followed by rest(), are the stream.
  std::vector<StreamPiece> split(Slice bytes);
  const ByteVector& rest() const { return partial_.empty() ? rest_ : partial_; }
  const std::string& disk() const { return requests_.disk(); }

 private:
  // False if the range was written before: the guest has changed it, and an offer would only cost a round trip.
  bool note_write(std::uint64_t begin, std::uint64_t end);
  // Cuts at multiples of piece_max within the write, however the bytes arrive. Cached blocks match only if aligned.
  void take_payload(Slice bytes, std::vector<StreamPiece>& pieces);

  Writes writes_;
  NbdRequests requests_;
  ByteVector rest_;                                 // an incomplete header
  ByteVector partial_;                              // an incomplete piece of contents
  std::uint64_t offset_ = 0, left_ = 0;             // of the current write's payload
  std::map<std::uint64_t, std::uint64_t> written_;  // disjoint ranges: begin, end
};

}  // namespace dwcp::libvirt::difference
