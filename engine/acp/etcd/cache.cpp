#include "engine/acp/etcd/cache.hpp"

#include <algorithm>
#include <set>

#include "engine/base/printable.hpp"

namespace dwcp::acp::etcd {

Result<void> Cache::put(const Entry& entry) {
  if (!entry.key.starts_with(prefix_)) return {};
  saw(entry.written);
  const std::string key = entry.key.substr(prefix_.size());
  Change& change = changes_[key];
  if (entry.written <= change.at) return {};
  const auto value = entry.value ? std::optional<ByteSpan>(*entry.value) : std::nullopt;
  const Revision at = offset_ + Revision(static_cast<std::uint64_t>(entry.written));
  if (const auto stored = registry_.put_cell(key, value, at); stored.has_error())
    return Failure(stored.error().code, "etcd's key '" + printable(entry.key) + "': " + stored.error().detail +
                                            "; a newer dwcp or another program may have written it");
  change = {entry.written, entry.value};
  note_change(key);
  return {};
}

void Cache::note_change(const std::string& key) {
  constexpr std::string_view guests = "guests/";
  if (key.starts_with(guests)) changed_guests_.push_back(key.substr(guests.size()));
}

bool Cache::contradicts(const std::vector<Entry>& entries, StoreRevision revision) const {
  return std::ranges::any_of(entries, [&](const Entry& entry) {
    if (!entry.key.starts_with(prefix_)) return false;
    const auto found = changes_.find(std::string_view(entry.key).substr(prefix_.size()));
    if (found == changes_.end() || found->second.at > revision) return false;
    const Change& cached = found->second;
    return entry.written < cached.at || (entry.written == cached.at && entry.value != cached.value);
  });
}

std::vector<Entry> Cache::missing_from(const Entries& all) const {
  std::set<std::string_view> present;
  for (const Entry& entry : all.entries) present.insert(entry.key);
  std::vector<Entry> deletions;
  for (const auto& [key, change] : changes_)
    if (change.value && !present.contains(prefix_ + key)) deletions.push_back({prefix_ + key, {}, all.revision});
  return deletions;
}

void Cache::reset() {
  offset_ = registry_.revision() + Revision(1);
  for (const auto& [key, change] : changes_) {
    if (!change.value) continue;
    registry_.put_cell(key, std::nullopt, offset_).value();
    note_change(key);
  }
  changes_.clear();
  highest_ = 0;
  ++generation_;
}

}  // namespace dwcp::acp::etcd
