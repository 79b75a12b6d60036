#include "scenarios/checkers/points_kept.hpp"

namespace dwcp::scenarios {
namespace {

// Times of points are rounded to seconds, and a point that follows another this closely may be merged with it.
constexpr Duration point_resolution = std::chrono::seconds(1);
constexpr std::size_t thinned_from = 240;  // points

}  // namespace

void PointsKept::on_listing(Duration now, const std::string& vm, const std::string& place,
                            const std::set<std::int64_t>& points, Duration keep) {
  Series& series = series_[{vm, place}];
  const bool may_drop = excused_places_.contains(place) || series.points.size() >= thinned_from;
  for (const auto& [id, point] : series.points) {
    if (points.contains(id) || point.excused || may_drop) continue;
    const Duration age_max = now - point.taken_after + point_resolution;
    if (age_max < keep && point.listed - point.taken_after >= point_resolution / 2)
      violated(now, "VM '" + vm + "': " + place + " dropped the intact recovery point of " +
                        dwcp::to_string(point.listed) + ", which is to be kept for " + dwcp::to_string(keep));
  }
  std::erase_if(series.points, [&](const auto& point) { return !points.contains(point.first); });
  // Rounds do not overlap, so each snapshot is later than the commit before it.
  const Point added{series.last_listed, now};
  for (const std::int64_t id : points)
    if (series.points.try_emplace(id, added).second) series.last_listed = now;
}

void PointsKept::on_last_point_deleted(Duration now, const std::string& vm, const std::string& place) {
  violated(now, "VM '" + vm + "': the last readable recovery point in " + place + " was deleted");
}

void PointsKept::on_stale_point(Duration now, const std::string& vm, const std::string& host) {
  violated(now,
           "VM '" + vm + "': " + host + " wrote the newest recovery point, although its successor has written one");
}

void PointsKept::excuse_point(const std::string& vm, const std::string& place, std::int64_t point) {
  auto& points = series_[{vm, place}].points;
  if (const auto found = points.find(point); found != points.end()) found->second.excused = true;
}

void PointsKept::forget(const std::string& vm, const std::string& place) { series_.erase({vm, place}); }

}  // namespace dwcp::scenarios
