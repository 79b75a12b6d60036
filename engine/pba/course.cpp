#include "engine/pba/course.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace dwcp::pba {
namespace {

// Found by simulated migrations (bench/pba/migration).
constexpr double agree_trips = 6.5, agree_least = 0.005;  // round trips and seconds until the first page leaves
constexpr double disk_trips = 2.6;                        // more where disks travel
constexpr double first_window = 8 * 10 * 1448;            // bytes: that of eight new connections
constexpr double slow_start_off = 1.4;                    // they do not quite double it with each round trip
constexpr double pipe_window = 1.08e6;                    // bytes in a round trip, of hypervisors' own streams
constexpr double devices = 0.1e6, no_pages = 0.2e6;       // bytes of their state; and of all that belongs to no page
constexpr double last_trips = 1.5, last_least = 0.013;    // of the last page, the destination's word, the commit
constexpr double learned_holds = 0.9;                     // what hosts learn of switchovers has their bad luck in it
constexpr double post_copy_line = 1.65e6;                 // bytes that are before the devices' state then
constexpr double post_copy_trips = 1, post_copy_least = 0.008;
constexpr double round_least = 0.02;  // seconds
// A guest that writes little is stopped when the bulk has arrived, with what it wrote in the last moment.
constexpr double bulk_trips = 1.5, last_moment = 0.1, last_moment_trips = 2;
// Another one as soon as it fits: with so much of its last round, and of the time that it has.
constexpr double rest_of_round = 0.7, line_of_time = 0.2;
// A guest that comes back to its pages within a second soon has written all that it ever does.
constexpr double settles = 5;
constexpr double burst_most = 1.5;  // times what it wrote in a tenth of a second

// As engine/migration/source/convergence/convergence.cpp.
constexpr double time_for_pages_least = 0.03;
constexpr double writes_little = 0.5;  // of what the path carries
constexpr double progress = 0.9;
constexpr unsigned patience = 2;
constexpr double remedy_after = 1, give_up_after = 5;  // seconds without progress
constexpr double throttle_first = 0.2, throttle_step = 0.1;

constexpr double never = 3600;      // seconds of rounds after the first: whoever has no end by then has none; and
constexpr double rounds_most = 30;  // as many as the first one took, if that is more

class Rounds {
 public:
  Rounds(const Known& known, const MovingTerms& terms)
      : k_(known),
        terms_(terms),
        late_(terms.timeout > Duration(0) ? terms.when_late : WhenLate::cancel),
        limit_(terms.timeout > Duration(0) ? to_seconds(terms.timeout) : std::numeric_limits<double>::max()),
        time_for_pages_(std::max(to_seconds(terms.downtime_max) - k_.switchover - k_.decision - last_trips * k_.rtt,
                                 time_for_pages_least)) {
    if (terms.by != MovingBy::pre_copy && k_.rtt > 0)
      k_.bytes_per_second = std::min(k_.bytes_per_second, pipe_window / k_.rtt);
  }

  Course run() {
    const double first = k_.memory * k_.shrinks.first + k_.disks;
    now_ = k_.setup + k_.comparing + agree_least + (agree_trips + (k_.disks > 0 ? disk_trips : 0)) * k_.rtt +
           k_.ramp * slow_start_off * slow_start(first, k_.bytes_per_second, k_.rtt);
    const double took = time_for(first, k_.memory);
    if (now_ + took > limit_ && late_ != WhenLate::cancel) return late_in_first(first, took);
    send(first, took);
    double left = written_in(took);
    if (terms_.by == MovingBy::post_copy && late_ != WhenLate::post_copy) return goes_first(left);
    if (terms_.timeout == Duration(0)) limit_ = now_ + std::max(never, rounds_most * took);
    double to_beat = 0, progressed_at = now_;
    for (unsigned idle = 0; on_line(left) > time_for_pages_;) {
      if (now_ >= limit_) {
        if (late_ == WhenLate::stop_guest) return stops(left, on_line(left));
        return late_ == WhenLate::post_copy ? goes_first(left) : given_up();
      }
      idle = to_beat == 0 || left < progress * to_beat ? 0 : idle + 1;
      const bool can_throttle = throttle_ * 100 < terms_.throttle_max;
      if (idle >= patience && now_ - progressed_at >= (can_throttle ? remedy_after : give_up_after)) {
        if (can_throttle) {
          const double next = throttle_ == 0 ? throttle_first : throttle_ + throttle_step;
          throttle_ = std::min(next, terms_.throttle_max / 100.0);
          idle = 0;
        } else if (terms_.when_stubborn == WhenStubborn::cancel) {
          return given_up();
        } else if (terms_.when_stubborn == WhenStubborn::stop_guest) {
          return stops(left, on_line(left));
        } else {  // each round is as the last one, until time is up
          wire_ += std::max(0.0, limit_ - now_) * k_.bytes_per_second;
          now_ = limit_;
          continue;
        }
      }
      if (idle == 0) to_beat = left;
      if (idle == 0) progressed_at = now_;
      const double lasts = std::max(round_least, time_for(left * k_.shrinks.again, left));
      send(left * k_.shrinks.again, lasts);
      left = written_in(lasts);
    }
    Course course = fits(left);
    if (course.ends) course.downtime_early = stops(0, std::min(time_for_pages_, took)).downtime;
    return course;
  }

 private:
  // `bytes` on the wire, made of `memory`: the path limits, or processors do.
  double time_for(double bytes, double memory) const {
    return std::max(bytes / k_.bytes_per_second, k_.processed > 0 ? memory / k_.processed : 0);
  }
  // Seconds that memory takes which was written anew.
  double on_line(double written) const { return written * k_.shrinks.again / k_.bytes_per_second; }
  void send(double bytes, double took) {
    wire_ += bytes;
    now_ += took;
  }
  // Time is up before all of it was sent once.
  Course late_in_first(double first, double took) {
    const double part = std::clamp((limit_ - now_) / took, 0.0, 1.0);
    if (late_ == WhenLate::stop_guest) {
      send(first, took * part);
      return stops(0, took * (1 - part));
    }
    // It fetches the rest from there.
    send(first, took);
    return goes_first(0);
  }
  // What is `left` of its memory would fit into the downtime.
  Course fits(double left) {
    const double round = std::max(on_line(left), last_moment / 2), share = on_line(written_in(round)) / round;
    if (share >= writes_little)
      return stops(left, std::min(time_for_pages_, rest_of_round * on_line(left) + line_of_time * time_for_pages_));
    const double more = on_line(left) / (1 - share);
    send(more * k_.bytes_per_second, more + bulk_trips * k_.rtt);
    left = written_in(last_moment + last_moment_trips * k_.rtt);
    return stops(left, std::min(time_for_pages_, on_line(left)));
  }
  // The guest stands still while what is `left` travels, which `takes` so long, and for its devices.
  Course stops(double left, double takes) const {
    // What hosts learn of their switchovers has the devices in it.
    const double fixed = std::max(learned_holds * k_.switchover, devices / k_.bytes_per_second + last_least);
    const double downtime = fixed + k_.decision + last_trips * k_.rtt + takes;
    return ends(downtime, downtime, left);
  }
  // What is in line when it stops was counted when it was sent; what is `left` follows.
  Course goes_first(double left) const {
    const double line = post_copy_line / k_.bytes_per_second;
    const double downtime = std::max(k_.switchover, line + post_copy_least) + k_.decision + post_copy_trips * k_.rtt;
    return ends(downtime, downtime - std::min(line, now_ / 2) + on_line(left) + bulk_trips * k_.rtt, left);
  }
  Course ends(double downtime, double still_takes, double left) const {
    if (now_ > limit_ && late_ == WhenLate::cancel) return given_up();
    return {true, now_ + still_takes, downtime, wire_ + left * k_.shrinks.again + no_pages, throttle_};
  }
  Course given_up() const { return {false, std::min(now_, limit_), 0, wire_, throttle_}; }
  // Different pages. They grow with a power of the time, which two looks tell; without the second one each page of the
  // working set is as likely as the others.
  double written_in(double seconds) const {
    const double runs = seconds * (1 - throttle_);
    if (k_.writes <= 0 || k_.working_set <= 0 || runs <= 0) return 0;
    if (k_.at_once < 1) return k_.working_set * (1 - std::exp(-k_.writes * runs / k_.working_set));
    const double power = std::max(0.0, 1 - std::log10(k_.at_once));
    const double different = k_.writes * std::pow(runs, runs < 1 ? power : std::pow(power, settles));
    return std::min({different, burst_most * k_.at_once * k_.writes * runs, k_.working_set});
  }

  Known k_;
  const MovingTerms& terms_;
  WhenLate late_;
  double limit_, time_for_pages_;
  double now_ = 0, wire_ = 0, throttle_ = 0;
};

}  // namespace

// Windows double with each round trip, until they fill the path or there is nothing more to send.
double slow_start(double bytes, double bytes_per_second, double rtt) {
  const double window = std::min(bytes, bytes_per_second * rtt);
  if (window <= first_window) return 0;
  return std::max(0.0, rtt * std::log2(window / first_window) - (window - first_window) / bytes_per_second);
}

Course course_of(const Known& known, const MovingTerms& terms) { return Rounds(known, terms).run(); }

}  // namespace dwcp::pba
