#include "engine/acp/etcd/draft.hpp"

#include <algorithm>

namespace dwcp::acp::etcd {

bool Draft::load(const std::vector<std::string>& keys) {
  const auto is_new = [&](const std::string& key) { return !before_.contains(key); };
  const auto more = static_cast<std::size_t>(std::count_if(keys.begin(), keys.end(), is_new));
  if (before_.size() + more > entries_max) return false;
  for (const std::string& key : keys) {
    if (!is_new(key)) continue;
    const auto value = known_.cell(key);
    const auto change = changes_.find(key);
    const Revision at(change == changes_.end() ? 0 : static_cast<std::uint64_t>(change->second.at));
    copy_.put_cell(key, value ? std::optional<ByteSpan>(*value) : std::nullopt, at).value();
    before_[key] = copy_.cell(key);
  }
  return true;
}

std::optional<Answer> Draft::add(const Command& command) {
  // What it depends on is told by the entries that are there, and these may be changed by the commands before it.
  for (std::size_t loaded = before_.size() + 1; loaded != before_.size();) {
    loaded = before_.size();
    if (!load(copy_.cells_of(command))) return {};
  }
  return copy_.apply(copy_.revision() + Revision(1), command);
}

void Draft::drop(const std::string& key) {
  if (load({"floor", key})) copy_.drop(key);
}

std::vector<Entry> Draft::basis() const {
  std::vector<Entry> basis;
  for (const auto& [key, value] : before_) {
    const auto change = changes_.find(key);
    const bool exists = change != changes_.end() && change->second.value;
    basis.push_back(exists ? Entry{key, change->second.value, change->second.at} : Entry{key, {}, 0});
  }
  return basis;
}

std::vector<Entry> Draft::changes() const {
  std::vector<Entry> changed;
  for (const auto& [key, value] : before_)
    if (auto now = copy_.cell(key); now != value) changed.push_back({key, std::move(now), 0});
  return changed;
}

}  // namespace dwcp::acp::etcd
