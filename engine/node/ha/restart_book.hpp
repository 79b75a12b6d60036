// What the registry keeps of guests that start elsewhere when their host is lost for good. It lies in settings
// "restart/NUMBER"; one that is not needed any more is emptied, and is the next guest's. So nothing is ever removed,
// and hosts of older versions decide on it as they always did. Pure.
//
//   value  layout u8, guest text, name text, memory u64, vcpus u32, epoch u64, flags u8 (1: wanted), size u32,
//   definition
//          by zstd
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/acp/core/registry.hpp"
#include "engine/node/ha/refusals.hpp"

namespace dwcp::node {

struct RestartRecord {
  std::string guest;  // as the registry calls it
  VmId vm;            // as its hosts do
  Bytes memory{0};
  unsigned vcpus = 0;
  // Under which its owner last said that it has the guest. A later one of the owner's: it is still to be started there.
  Epoch epoch = {};
  bool wanted = true;      // to run; false: it was shut off
  ByteVector packed = {};  // Hypervisor::definition()
  friend bool operator==(const RestartRecord&, const RestartRecord&) = default;
};

constexpr Bytes definition_max = KiB(256);  // as the hypervisor says it

// Errors: bad_value, for one that is too large, naming its size.
Result<ByteVector> pack_definition(const VmId& vm, std::string_view definition);
// Errors: protocol_error.
Result<std::string> unpack_definition(ByteSpan packed);

// Errors: bad_value, when it is larger than what the registry keeps in a setting.
Result<ByteVector> write(const RestartRecord& record);
Result<RestartRecord> parse_restart(ByteSpan bytes);

class RestartBook {
 public:
  static constexpr std::size_t guests_max = 2048;
  static constexpr std::string_view keys = "restart/";

  // What is known now. Costs nothing when nothing was decided since the last time.
  void read(const acp::Registry& known);
  const std::map<std::string, RestartRecord, std::less<>>& guests() const { return guests_; }
  const RestartRecord* find(std::string_view guest) const;

  // What makes the record the guest's. Errors: as write(), and out_of_budget.
  Result<acp::Set> keep(const RestartRecord& record) const;
  // What removes it; none: there is none.
  std::optional<acp::Set> drop(std::string_view guest) const;

  // Of a guest that has a record; null: no host has said that it could not start it.
  const Refusals* refusals(std::string_view guest) const;
  // Whether its owner has said that it does not start it, and another may have it.
  bool is_given_back(const acp::Guest& guest) const;
  // Errors: as write(), and not_found.
  Result<acp::Set> keep(const Refusals& refusals) const;

 private:
  struct Place {
    std::string key;
    Version version;
    Version refusals_version = {};
  };
  std::map<std::string, RestartRecord, std::less<>> guests_;
  std::map<std::string, Place, std::less<>> places_;  // of those
  std::map<std::string, Refusals, std::less<>> refusals_;
  std::vector<Place> free_;
  std::size_t used_ = 0;  // numbers that were given so far
  std::optional<acp::Revision> read_;
};

}  // namespace dwcp::node
