// How each replicated guest is replicated. The registry holds this in the settings "replication/NUMBER". Pure.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "engine/acp/core/registry.hpp"

namespace dwcp::node {

struct ReplicationSettings {
  Duration rpo = std::chrono::seconds(10);
  Duration keep = std::chrono::hours(1);  // earlier recovery points; 0: none
  Bytes keep_space = GiB(1);              // for those
  bool quiesce = false;
  Duration max_data_loss{0};  // above 0: the guest is protected, and fails over automatically if it loses no more
  unsigned start_order = 0;   // lower numbers start first
  std::string hook = {};      // runs on the replica's host after a failover
  friend bool operator==(const ReplicationSettings&, const ReplicationSettings&) = default;
};

// Errors: bad_value, with the setting and its range.
Result<void> check(const ReplicationSettings& settings);

struct ReplicationPolicy {
  std::string guest;  // UUID
  VmId vm;
  NodeId primary, replica;  // the first follows the owner, once the guest runs there
  Bytes memory{0};
  ReplicationSettings settings = {};
  bool seeded = false;   // the replica has had a recovery point
  bool stopped = false;  // the replica is to be deleted
  friend bool operator==(const ReplicationPolicy&, const ReplicationPolicy&) = default;
};

ByteVector write(const ReplicationPolicy& policy);
Result<ReplicationPolicy> parse_replication_policy(ByteSpan bytes);

class PolicyTable {
 public:
  static constexpr std::size_t guests_max = 1024;
  using Policies = std::map<std::string, ReplicationPolicy, std::less<>>;

  PolicyTable() = default;
  explicit PolicyTable(std::string key_prefix) : prefix_(std::move(key_prefix)) {}

  // Costs nothing if the registry is unchanged.
  void read(const acp::Registry& known);
  const Policies& all() const { return policies_; }  // by UUID, including stopped ones
  // Null if the guest is not replicated.
  const ReplicationPolicy* active(std::string_view guest) const;

  // The compare-and-set that stores or removes a policy. The first throws Error(out_of_budget).
  acp::Set store(const ReplicationPolicy& policy) const;
  acp::Set remove(const std::string& guest) const { return slots_.at(guest); }

 private:
  acp::Set free_slot(const std::string& guest) const;

  std::string prefix_ = "replication/";
  Policies policies_;
  std::map<std::string, acp::Set, std::less<>> slots_;  // without values
  std::vector<acp::Set> free_slots_;
  std::set<std::string> keys_;
  std::optional<acp::Revision> revision_;
};

}  // namespace dwcp::node
