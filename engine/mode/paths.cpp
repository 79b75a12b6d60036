#include "engine/mode/paths.hpp"

#include <algorithm>
#include <ranges>

namespace dwcp::mode {
namespace {

constexpr Duration share_holds = std::chrono::milliseconds(500);  // of one that says nothing more

}  // namespace

std::optional<Paths::Change> Paths::add(const NodeId& peer, Source source, Sample sample) {
  Path& path = path_to(peer);
  std::erase_if(path.shares, [&](const auto& one) { return sample.time - one.second.time > share_holds; });
  if (path.shares.size() < sources_max || path.shares.contains(source))
    path.shares[source] = {sample.time, sample.rate, sample.limited};
  // Whoever of them fills the path fills it for all.
  sample.rate = BitRate(0);
  for (const Share& share : std::views::values(path.shares)) {
    sample.rate += share.rate;
    sample.limited = sample.limited && share.limited;
  }
  const auto before = path.detector.mode();
  path.detector.add(sample);
  const auto after = path.detector.mode();
  if (!after || after == before) return {};
  return Change{before, *after, path.detector.epoch(), path.detector.reason(sample.time)};
}

void Paths::leave(const NodeId& peer, Source source) {
  if (const auto known = paths_.find(peer); known != paths_.end()) known->second.shares.erase(source);
}

Paths::Path& Paths::path_to(const NodeId& peer) {
  if (const auto known = paths_.find(peer); known != paths_.end()) return known->second;
  if (paths_.size() >= peers_max)
    paths_.erase(std::ranges::min_element(paths_, {}, [](const auto& one) { return one.second.detector.seen(); }));
  Path& path = paths_[peer];
  path.detector.insist_on(wanted_.of(peer));
  return path;
}

std::optional<Mode> Paths::mode(const NodeId& peer) const {
  const Detector* path = find(peer);
  return path ? path->mode() : wanted_.of(peer);
}

BitRate Paths::rate(const NodeId& peer) const {
  const Detector* path = find(peer);
  return path ? path->rate() : BitRate(0);
}

Duration Paths::rtt(const NodeId& peer) const {
  const Detector* path = find(peer);
  return path ? path->rtt() : Duration(0);
}

const Detector* Paths::find(const NodeId& peer) const {
  const auto known = paths_.find(peer);
  return known == paths_.end() ? nullptr : &known->second.detector;
}

std::vector<NodeId> Paths::peers() const {
  std::vector<NodeId> names;
  for (const NodeId& name : std::views::keys(paths_)) names.push_back(name);
  return names;
}

}  // namespace dwcp::mode
