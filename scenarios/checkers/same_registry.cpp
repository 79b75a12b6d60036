#include "scenarios/checkers/same_registry.hpp"

#include <utility>

namespace dwcp::scenarios {

void SameRegistry::on_registry(Duration time, const std::string& host, const acp::Registry& known) {
  if (may_rewrite_) return check_convergence(time, host, known);
  const acp::Revision at = known.revision();
  if (at == acp::Revision() || std::exchange(known_[host], at) == at) return;
  const Hash128 contents = hash128(known.encode());
  const auto [first, is_new] = seen_.try_emplace(at, Seen{contents, host});
  if (!is_new && first->second.contents != contents)
    violated(time, host + " has committed different entries than " + first->second.host + " up to revision " +
                       std::to_string(at.value));
  if (seen_.size() > remembered_max) seen_.erase(seen_.begin());
}

void SameRegistry::check_convergence(Duration time, const std::string& host, const acp::Registry& known) {
  constexpr Duration interval = std::chrono::seconds(5), limit = std::chrono::minutes(5);
  Current& own = current_[host];
  if (time < own.checked + interval || !findings().empty()) return;
  const Hash128 contents = hash128(known.encode());
  own = {known.revision(), contents, contents == own.contents ? own.since : time, time};
  for (const auto& [name, other] : current_)
    if (other.revision == own.revision && other.contents != contents &&
        other.checked - std::max(own.since, other.since) > limit)
      violated(time, host + " and " + name + " still disagree on revision " + std::to_string(own.revision.value));
}

}  // namespace dwcp::scenarios
