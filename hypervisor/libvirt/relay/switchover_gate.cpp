#include "hypervisor/libvirt/relay/switchover_gate.hpp"

namespace dwcp::libvirt {
namespace {

// A message is its type, its length and its body; both numbers are 16 bits, big-endian.
constexpr std::size_t return_header_size = 4;
constexpr unsigned return_shut = 1, return_pong = 2, return_switchover_ack = 7;

unsigned big_endian_16(ByteSpan bytes) {
  return std::to_integer<unsigned>(bytes[0]) << 8 | std::to_integer<unsigned>(bytes[1]);
}

}  // namespace

ByteVector SwitchoverGate::filter(ByteSpan bytes) {
  pending_.insert(pending_.end(), bytes.begin(), bytes.end());
  ByteVector passed;
  ByteSpan rest(pending_);
  while (rest.size() >= return_header_size) {
    const unsigned type = big_endian_16(rest);
    const std::size_t size = return_header_size + big_endian_16(rest.subspan(2));
    if (rest.size() < size) break;
    ponged_ = ponged_ || type == return_pong;
    shut_ = shut_ || type == return_shut;
    acknowledged_ = acknowledged_ || type == return_switchover_ack;
    const ByteSpan message = rest.first(size);
    if (type != return_switchover_ack || !withholds_) passed.insert(passed.end(), message.begin(), message.end());
    rest = rest.subspan(size);
  }
  pending_ = ByteVector(rest.begin(), rest.end());
  return passed;
}

}  // namespace dwcp::libvirt
