#include "engine/node/state/policy.hpp"

#include "engine/base/checksum.hpp"
#include "engine/replication/fields.hpp"

namespace dwcp::node {
namespace {

constexpr std::byte replication_policy_layout{1};

}  // namespace

static auto fields_of(ReplicationSettings& settings) {
  return std::tie(settings.rpo, settings.keep, settings.keep_space, settings.quiesce, settings.max_data_loss,
                  settings.start_order, settings.hook);
}
static auto fields_of(ReplicationPolicy& policy) {
  return std::tie(policy.guest, policy.vm, policy.primary, policy.replica, policy.memory, policy.settings,
                  policy.seeded, policy.stopped);
}

Result<void> check(const ReplicationSettings& settings) {
  using std::chrono::days;
  const auto invalid = [](const std::string& name, Duration value, const std::string& range) {
    return Failure(Errc::bad_value, name + " is " + to_string(value) + "; expected " + range);
  };
  if (settings.rpo < std::chrono::seconds(2) || settings.rpo > days(7)) return invalid("rpo", settings.rpo, "2s to 7d");
  if (settings.keep < Duration(0) || settings.keep > days(365)) return invalid("keep", settings.keep, "0s to 365d");
  if (settings.max_data_loss < Duration(0) || settings.max_data_loss > days(365))
    return invalid("max_data_loss", settings.max_data_loss, "0s to 365d");
  if (settings.hook.size() > acp::name_size_max)
    return Failure(Errc::bad_value, "the hook's name has more than 255 bytes");
  return {};
}

ByteVector write(const ReplicationPolicy& policy) { return replication::serialize(replication_policy_layout, policy); }

Result<ReplicationPolicy> parse_replication_policy(ByteSpan bytes) {
  if (bytes.empty() || bytes.front() != replication_policy_layout)
    return Failure(Errc::version_mismatch, "a replication policy has an unknown layout");
  auto policy = replication::deserialize<ReplicationPolicy>(bytes.subspan(1));
  if (!policy) return policy;
  if (const auto valid = check(policy->settings); !valid) return valid.error();
  return policy;
}

// Settings cannot be deleted, so slots are emptied and reused.
void PolicyTable::read(const acp::Registry& known) {
  if (revision_ == known.revision()) return;
  *this = PolicyTable(prefix_);
  revision_ = known.revision();
  for (const std::string& key : known.settings_from(prefix_)) {
    const acp::Setting* setting = known.setting(key);
    const acp::Set slot{key, {}, setting->version};
    if (setting->value.empty()) free_slots_.push_back(slot);
    keys_.insert(key);
    if (const auto policy = parse_replication_policy(setting->value)) {
      slots_.emplace(policy->guest, slot);
      policies_.emplace(policy->guest, *policy);
    }
  }
}

const ReplicationPolicy* PolicyTable::active(std::string_view guest) const {
  const auto found = policies_.find(guest);
  return found == policies_.end() || found->second.stopped ? nullptr : &found->second;
}

// Chosen by hash, so that requests for different guests rarely compete for a slot.
acp::Set PolicyTable::free_slot(const std::string& guest) const {
  std::uint64_t hash = hash64(as_bytes(guest));
  if (!free_slots_.empty()) return free_slots_[hash % free_slots_.size()];
  if (keys_.size() >= guests_max)
    throw Error(Errc::out_of_budget,
                std::to_string(guests_max) +
                    " guests are replicated, which is the limit; stop one with 'dwcp replicate VM --off'");
  while (keys_.contains(prefix_ + std::to_string(hash % guests_max))) ++hash;
  return {prefix_ + std::to_string(hash % guests_max), {}, Version(0)};
}

acp::Set PolicyTable::store(const ReplicationPolicy& policy) const {
  acp::Set slot = slots_.contains(policy.guest) ? slots_.at(policy.guest) : free_slot(policy.guest);
  slot.value = write(policy);
  return slot;
}

}  // namespace dwcp::node
