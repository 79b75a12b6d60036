// How far this host is from those that vote, and whether others say the same of their paths to it.
#include <algorithm>

#include "engine/acp/council/inside.hpp"

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;

constexpr auto find_again_after = 30min;  // others may find the same later

}  // namespace

void Council::Inside::look_at_paths() {
  const TimePoint now = platform.now();
  if (now - looked_at < Distances::look_every) return;
  looked_at = now;
  if (!has_quorum()) distances.forgive();
  for (const NodeId& host : lines.hosts()) distances.see(host, lines.round_trip(host));
  if (now - stretch_began < Distances::stretch) return;
  stretch_began = now;
  if (reign.is_open()) end_stretch();
}

void Council::Inside::end_stretch() {
  const auto is_without_vote = [this](const auto& one) {
    return config.electorate.place_of(one.first) == simplex::Voter();
  };
  RoundTrips measured = distances.end(registry(), config.self);
  if (self != simplex::Voter())
    for (const NodeId& host : distances.refuted()) refute(host);
  std::erase_if(measured, is_without_vote);
  const RoundTrips said = round_trips_of(registry(), config.self);
  RoundTrips next = renewed(said, measured);
  std::erase_if(next, is_without_vote);
  if (platform::Liar* const liar = platform.liar()) next = invented(*liar, said, std::move(next));
  std::string key = std::string(paths_prefix) + config.self.text;
  // Also where this host sees no quorum: one voter that it reaches may have one, and would measure what is not said.
  if (next == said || key.size() > name_size_max) return;
  const Setting* const before = registry().setting(key);
  scope->spawn(say_in_own_name({std::move(key), acp::write(next), before ? before->version : Version(0)}));
}

void Council::Inside::refute(const NodeId& host) {
  const platform::WallTime now = platform.wall_time();
  const Finders finders = finders_of(registry(), host);
  const auto own = finders.find(config.self);
  if (own != finders.end() && now - own->second < find_again_after) return;
  if (const auto standing = standing_of(registry(), host); standing && now < standing->until) return;
  const RoundTrips said = round_trips_of(registry(), host);
  platform.record("acp.refuted", {{"host", host.text},
                                  {"says_ns", said.contains(config.self) ? said.at(config.self) : Duration(0)},
                                  {"measured_ns", lines.round_trip(host)}});
  scope->spawn(say_in_own_name(refutation(host, now)));
}

Task<void> Council::Inside::say_in_own_name(Set order) {
  const std::string key = order.key;
  if (!being_said.insert(key).second) co_return;
  ByteVector command = acp::write(own_orders.command(std::move(order)));
  try {
    co_await ask(std::move(command), "the outcome of publishing '" + key + "'");
  } catch (const Error& error) {
    platform.record("acp.not_said", {{"what", key}, {"reason", error.detail()}});
  }
  being_said.erase(key);
}

// As with deaths: one more than may lie, so that one is honest; and of two parties at least, as none has so many votes.
// Who has said nothing of its paths has said nothing false.
Answer Council::Inside::count_finder(const NodeId& by, const Refutation& found) {
  if (config.electorate.place_of(by) == simplex::Voter() || by == found.host) return {Ruling::no_part};
  if (round_trips_of(registry(), found.host).empty()) return {Ruling::no_part};
  const Standing before = standing_of(registry(), found.host).value_or(Standing());
  if (found.when < before.until) return {};
  Finders finders = with(finders_of(registry(), found.host), by, found.when);
  std::erase_if(finders, [this](const auto& one) { return config.electorate.place_of(one.first) == simplex::Voter(); });
  const bool is_proved = finders.size() > config.electorate.may_lie();
  if (is_proved) finders.clear();
  if (Answer kept = set_aside(std::string(refuted_prefix) + found.host.text, acp::write(finders));
      kept.ruling != Ruling::done || !is_proved)
    return kept;
  return set_aside(std::string(caught_prefix) + found.host.text, acp::write(after_refutation(before, found.when)));
}

}  // namespace dwcp::acp
