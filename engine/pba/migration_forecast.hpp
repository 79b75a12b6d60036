// What a migration will take, before it begins: whether it comes to an end, how long it lasts, how long the guest
// stands still, what goes over the wire. Pure: a few microseconds of arithmetic.
#pragma once

#include <optional>
#include <string_view>

#include "engine/base/units.hpp"
#include "engine/pba/quantiles.hpp"

namespace dwcp::pba {

// Nine of ten truths lie between `least` and `most`.
template <class T>
struct Range {
  T least{}, likely{}, most{};
  friend bool operator==(const Range&, const Range&) = default;
};

// How memory shrinks on its way: bytes on the wire for each byte of the guest's memory.
struct Shrinks {
  double first = 0;  // of what is sent the first time, zeros included
  double again = 0;  // of pages that were written since
};

// Of a migration that is over: the memory that it read and the bytes that it made of it, for pages that were encoded by
// themselves, and for those that were told by what had been sent before (deltas, unchanged ones). Empty: it read none.
std::optional<Shrinks> shrinks_of(Bytes first_read, Bytes first_sent, Bytes again_read, Bytes again_sent);

struct MovingGuest {
  Bytes memory{0};
  BitRate writes{0};                    // memory that it writes anew, whole pages; 0: none
  Bytes working_set{0};                 // the part of its memory that it writes; 0: unknown, and then all of it
  Bytes disks{0};                       // what they hold and has to travel
  std::optional<Shrinks> shrinks = {};  // as its last move showed, or those of its kind; empty: unknown
  double shrinks_off = 0;               // factor by which these may be off; 0: as little as those of its own last move
  // Between which `writes` lies, where that is known less well than just measured; 0: it is not.
  BitRate writes_least{0}, writes_most{0};
  // As `writes`, which is of a second, of a tenth of it: more where it writes the same pages again and again. 0:
  // unknown.
  BitRate writes_at_once{0};
  std::optional<double> blank = {};  // the share of its memory that holds nothing but zeros; empty: unknown
  double again_off = 0;              // as `shrinks_off`, where Shrinks::again is known less well than that
  Bytes disks_compared{0};           // contents that the destination copies from its replica
};

// The path as it is expected to be meanwhile.
struct MovingPath {
  Quantiles<BitRate> rate;     // on average: PathOutlook::rate_until
  bool rate_is_least = false;  // it may carry more
  Duration rtt{0};
  double loss = 0;                                      // share of segments
  Duration switchover = std::chrono::milliseconds(20);  // what the hypervisors take of it (SwitchoverCost)
  Duration decision{0};                                 // what others take to agree to it
  // Guest memory that the processors of both hosts get through: read, made smaller, written. 0: they never limit.
  Range<BitRate> processed = {};
  Duration setup{0};    // what the hypervisors take before the first page, and after the downtime
  unsigned cores = 0;   // of the source; 0: unknown
  unsigned others = 0;  // migrations that leave the source meanwhile, to any host
};

//   pre_copy   encoded, in rounds, while the guest runs at the source
//   carried    the same as the hypervisors make it
//   post_copy  it runs at the destination after one round
enum class MovingBy { pre_copy, carried, post_copy };

enum class WhenStubborn { stop_guest, cancel, go_on };

// When `timeout` is over: it stays; it is moved with the downtime that this costs; it runs at the destination at once.
enum class WhenLate { cancel, stop_guest, post_copy };

struct MovingTerms {
  MovingBy by = MovingBy::pre_copy;
  Duration downtime_max = std::chrono::milliseconds(300);
  unsigned throttle_max = 99;  // percent of vCPU time that the guest may lose
  WhenStubborn when_stubborn = WhenStubborn::cancel;
  Duration timeout{0};  // 0: none
  WhenLate when_late = WhenLate::cancel;
};

struct MigrationForecast {
  enum class Ends { yes, no, perhaps };
  //   yes      what is left fits into the downtime in time, or the guest is stopped as its owner allows
  //   no       the guest stays where it is: it writes faster than the path carries, or time runs out
  //   perhaps  that depends on what is not known well enough
  Ends ends = Ends::yes;
  Range<Duration> total_time;  // until it runs there; with `no` until it is given up
  Range<Duration> downtime;    // 0 with `no`
  Range<Bytes> wire;
  unsigned throttle_percent = 0;  // of vCPU time, that the guest is likely to lose meanwhile
  bool over_downtime = false;     // likely to stand still for longer than downtime_max
};

std::string_view name_of(MigrationForecast::Ends ends);  // "yes", "no", "perhaps"

// Empty: nothing is known of the path.
std::optional<MigrationForecast> forecast(const MovingGuest& guest, const MovingPath& path, const MovingTerms& terms);

}  // namespace dwcp::pba
