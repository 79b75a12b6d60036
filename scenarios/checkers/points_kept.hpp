// No intact recovery point goes before its retention has passed, and no replaced host writes the newest one. Ages are
// in the world's time, whatever the hosts' clocks say. A `place` is a replica's host or a bucket's URL.
#pragma once

#include <map>
#include <set>

#include "scenarios/checkers/checker.hpp"

namespace dwcp::scenarios {

class PointsKept final : public Checker {
 public:
  std::string_view name() const override { return "points_kept"; }

  // All that the place lists now. It must be called for each new point.
  void on_listing(Duration now, const std::string& vm, const std::string& place, const std::set<std::int64_t>& points,
                  Duration keep);
  void on_last_point_deleted(Duration now, const std::string& vm, const std::string& place);
  // After the host that has taken the guest over has written one.
  void on_stale_point(Duration now, const std::string& vm, const std::string& host);

  // These may go at any time: a damaged point; all points of a place that is full or faulty.
  void excuse_point(const std::string& vm, const std::string& place, std::int64_t point);
  void excuse_place(const std::string& place) { excused_places_.insert(place); }
  // The points that the place has listed so far may go, as after a failover.
  void forget(const std::string& vm, const std::string& place);

 private:
  struct Point {
    Duration taken_after{0}, listed{0};  // its snapshot is from between these
    bool excused = false;
  };
  struct Series {
    std::map<std::int64_t, Point> points;
    Duration last_listed{0};
  };
  std::map<std::pair<std::string, std::string>, Series> series_;  // by VM and place
  std::set<std::string> excused_places_;
};

}  // namespace dwcp::scenarios
