// What each host says of itself in the registry, so that all come to the same plan when one is lost: where it stands,
// and what room it has. In settings "hosts/NUMBER". Pure.
//
//   value  layout u8, flags u8 (1: takes guests), name text, site text, rack text, count u8, what it has (texts),
//          processors u32, vcpus u32, memory u64, room u64, count u16, then of each rule: checksum u32, guests u16;
//          watchdog u32 (seconds; 0, or nothing: none)
#pragma once

#include <map>
#include <optional>
#include <string>

#include "engine/acp/core/registry.hpp"
#include "engine/node/state/host_place.hpp"

namespace dwcp::node {

struct HostRecord {
  NodeId host;
  HostPlace place = {};
  bool takes_guests = true;
  unsigned processors = 0;  // 0, as below: not known
  unsigned vcpus = 0;       // of guests that are not protected
  Bytes memory{0};
  Bytes room{0};  // for protected guests, with those that are here
  // Guests here that are not protected, and that a rule means, by the rule's checksum.
  std::map<std::uint32_t, std::uint16_t> in_rules = {};
  // This counts to so much, and then the host starts anew: it is fed only while the host's lease lasts, or none of its
  // protected guests runs. 0: there is none.
  Duration watchdog{0};
  friend bool operator==(const HostRecord&, const HostRecord&) = default;
};

std::uint32_t checksum_of_rule(std::string_view text);

// Errors: bad_value, for one that is larger than what the registry keeps in a setting.
Result<ByteVector> write(const HostRecord& record);
Result<HostRecord> parse_host(ByteSpan bytes);

class HostBook {
 public:
  static constexpr std::size_t hosts_max = 1024;

  // What is known now. Costs nothing when nothing was decided since the last time.
  void read(const acp::Registry& known);
  const std::map<std::string, HostRecord, std::less<>>& hosts() const { return hosts_; }
  const HostRecord* find(const NodeId& host) const;
  // Errors: as write(), and out_of_budget.
  Result<acp::Set> keep(const HostRecord& record) const;

 private:
  struct Place {
    std::string key;
    Version version;
  };
  std::map<std::string, HostRecord, std::less<>> hosts_;
  std::map<std::string, Place, std::less<>> places_;
  std::size_t used_ = 0;  // numbers that were given so far
  std::optional<acp::Revision> read_;
};

}  // namespace dwcp::node
