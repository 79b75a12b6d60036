// Hosts that took a guest of a lost one, and could not start it, with their reasons: none of them tries again, and
// another may take the guest. The registry keeps that beside the guest's record, in the setting "refusals/NUMBER".
// Pure.
//
//   value  layout u8, guest text, given back u64 (the epoch and 1; 0: it is not), count u16, then of each host: name
//          text, reason text, seen u8
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/acp/core/registry.hpp"

namespace dwcp::node {

struct Refusal {
  NodeId host;
  std::string reason;
  bool seen = false;  // without a try: that host sees, too, when it is over, and takes this back
  friend bool operator==(const Refusal&, const Refusal&) = default;
};

struct Refusals {
  static constexpr std::size_t reason_max = 300;  // bytes; less where many hosts have one

  std::string guest;
  // The epoch under which its owner does not start it any more, whatever comes: whoever can, may have it.
  std::optional<Epoch> given_back = {};
  std::vector<Refusal> hosts = {};

  bool has(const NodeId& host) const;
  void add(Refusal refusal);  // in place of what that host had said
  void remove(const NodeId& host);
  friend bool operator==(const Refusals&, const Refusals&) = default;
};

// Errors: out_of_budget, when there are more hosts than the registry keeps in a setting.
Result<ByteVector> write(Refusals refusals);
Result<Refusals> parse_refusals(ByteSpan bytes);

}  // namespace dwcp::node
