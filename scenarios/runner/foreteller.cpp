#include "scenarios/runner/foreteller.hpp"

#include <algorithm>

#include "engine/pba/inputs.hpp"

namespace dwcp::scenarios {
namespace {

// As agents look before a move is asked for; and for a moment, which shows how much it writes where it writes the same
// pages again and again.
constexpr Duration write_look = std::chrono::seconds(1), write_glance = std::chrono::milliseconds(100);

template <class T>
reports::Interval<T> interval_of(const pba::Range<T>& range) {
  return {range.least, range.likely, range.most};
}

// A later one is greater.
std::string in_order(TimePoint time) {
  const std::string digits = std::to_string(time.time_since_epoch().count());
  return std::string(20 - std::min<std::size_t>(20, digits.size()), '0') + digits;
}

}  // namespace

Task<void> Foreteller::try_path(NodeId peer, std::vector<platform::Endpoint> at) {
  try {
    co_await knows_.try_path(platform_, agent_, peer, std::move(at));
    platform_.record("path.tried", {{"peer", peer.text}, {"rate_bps", agent_.paths().rate(peer)}});
  } catch (const Error& error) {
    platform_.record("path.not_tried", {{"peer", peer.text}, {"reason", error.detail()}});
  }
}

void Foreteller::begins(const std::string& vm, const migration::Request& request) {
  const auto look = guests_.glance(VmId(vm), write_look), glance = guests_.glance(VmId(vm), write_glance);
  if (!look || !glance || !request.destination_node) return;
  Moving moving{request, {look->info, look->writes}, platform_.now()};
  moving.guest.writes_at_once = glance->writes.rate;
  if (knows_.needs_sample(look->info.uuid))
    moving.guest.holds = migration::holds_of(guests_.sample(VmId(vm), write_look));
  if (request.copy_disks) moving.guest.disks = node::travelling(look->disks, request.disks);
  look_at_paths();
  foretell(moving);
  moving_.insert_or_assign(request.vm, std::move(moving));
}

void Foreteller::goes_on(const migration::Progress& progress) {
  const auto found = moving_.find(progress.vm);
  if (found == moving_.end()) return;
  look_at_paths();
  const migration::Request& request = found->second.request;
  found->second.is_sending = node::is_sending(progress);
  knows_.look(*request.destination_node, progress, platform_.now(), request.policy.bandwidth_max > BitRate(0));
  foretell(found->second);
}

void Foreteller::look_at_paths() {
  knows_.look(agent_.paths());
  if (foreign_) foreign_->look(agent_.node().text, agent_.paths());
}

void Foreteller::foretell(Moving& moving) {
  const TimePoint now = platform_.now();
  const auto after = moving.said ? std::optional(moving.said->after) : std::nullopt;
  if (!node::is_time_to_foretell(after, now - moving.began)) return;
  const migration::Request& request = moving.request;
  node::Way way = node::way_of(agent_, request);
  way.cores = platform_.compute().cores();
  way.others = static_cast<unsigned>(std::ranges::count_if(
      moving_, [&](const auto& other) { return other.first != request.vm && other.second.is_sending; }));
  way.beside = static_cast<unsigned>(std::ranges::count_if(moving_, [&](const auto& other) {
    return other.first != request.vm && other.second.request.destination_node == request.destination_node;
  }));
  node::Inputs inputs = knows_.inputs_of(way, moving.guest, now);
  if (!inputs.path) return;
  const bool by_model = foreign_ && foreign_->revise(agent_.node().text, way.to, now, *inputs.path);
  const pba::MovingTerms terms = inputs.terms(node::terms_of(request.policy));
  const auto said = inputs.forecast(terms);
  if (!said) return;
  moving.said = reports::Foretold{.ends = std::string(pba::name_of(said->ends)),
                                  .total_time = interval_of(said->total_time),
                                  .downtime = interval_of(said->downtime),
                                  .wire = interval_of(said->wire),
                                  .after = now - moving.began,
                                  .known = pba::named({inputs.guest, *inputs.path, terms})};
  if (by_model) moving.said->known["rate_by_forecaster"] = 1;
}

std::optional<reports::Foretold> Foreteller::ended(const migration::Report& report) {
  const auto found = moving_.find(report.vm);
  if (found == moving_.end()) return {};
  const Moving moving = std::move(found->second);
  moving_.erase(found);
  knows_.learn(report, *moving.request.destination_node, agent_.paths(), platform_.now());
  if (auto shown = node::shown_by(report.classes, report.memory)) {
    shown->guest = report.vm.text;
    shown->uuid = moving.guest.info.uuid;
    shown->ended_at = in_order(platform_.now());
    knows_.past().learn(std::move(*shown));
  }
  return moving.said;
}

}  // namespace dwcp::scenarios
