#include "engine/api/event_log.hpp"

#include <algorithm>
#include <set>

#include "engine/api/messages/hosts.hpp"

namespace dwcp::api {

void EventLog::tell(std::string_view kind, const std::string& key, Known& known, std::string text, TimePoint now) {
  told_.erase(known.number);
  known.number = ++last_;
  known.told = now;
  told_[last_] = {{kind, key}, {last_, kind, std::make_shared<const std::string>(std::move(text))}};
}

void EventLog::update(std::string_view kind, std::vector<Item> items, TimePoint now) {
  std::set<std::string_view> here;
  for (Item& item : items) {
    here.insert(item.key);
    const Name name(kind, item.key);
    const auto [at, is_new] = known_.try_emplace(name);
    Known& known = at->second;
    const bool figures = item.figures != known.figures && now - known.told >= figures_every;
    if (!is_new && item.state == known.state && !figures) continue;
    known.state = std::move(item.state);
    known.figures = std::move(item.figures);
    if (const auto back = gone_.find(name); back != gone_.end()) {
      told_.erase(back->second);
      gone_.erase(back);
    }
    tell(kind, item.key, known, std::move(item.text), now);
  }
  for (auto it = known_.lower_bound({kind, ""}); it != known_.end() && it->first.first == kind;) {
    if (here.contains(it->first.second)) {
      ++it;
      continue;
    }
    tell(kind, it->first.second, it->second, fields::encode(v1::Gone{std::string(kind), it->first.second}), now);
    told_[last_].event.kind = "gone";
    gone_[it->first] = last_;
    it = known_.erase(it);
  }
  while (gone_.size() > gone_max) {
    const auto oldest = std::ranges::min_element(gone_, {}, [](const auto& entry) { return entry.second; });
    forgotten_ = oldest->second;
    told_.erase(forgotten_);
    gone_.erase(oldest);
  }
}

std::optional<std::vector<EventLog::Event>> EventLog::since(Number after, std::size_t most) const {
  if (after < forgotten_ || after > last_) return {};
  std::vector<Event> events;
  for (auto it = told_.upper_bound(after); it != told_.end() && events.size() < most; ++it)
    events.push_back(it->second.event);
  return events;
}

}  // namespace dwcp::api
