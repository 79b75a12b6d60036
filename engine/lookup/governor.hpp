// Decides from samples and measured rates whether lookups pay, and at which shift. Pure.
#pragma once

#include <optional>

#include "engine/base/units.hpp"
#include "engine/lookup/keys.hpp"

namespace dwcp::lookup {

// The source may always read this far ahead of the link, so a blocked source has at least this much pending.
inline constexpr Bytes backlog_least = MiB(4);

// How long the source waits for answers before it judges the destination's storage. Giving up discards the pending
// lookups, which costs more on a slower link. `plain`: as for Governor::observe.
Duration answer_patience(BitRate plain);

// While it is not active, pages are sent at once, and only samples of their keys are looked up.
class Governor {
 public:
  bool is_active() const { return active_; }
  // Why it last became active or inactive.
  const char* reason() const { return reason_; }
  // Of the pages that are looked up next, an estimate.
  double hit_share() const { return recent_hits_; }
  // Of a batch, from its first query to its last answer.
  Duration latency() const { return latency_; }

  // One of the hosts has an index, so the first pages need no sample.
  void expect_hits(TimePoint now);
  void sampled(std::size_t pages, std::size_t hits, TimePoint now);
  void resolved(std::size_t pages, std::size_t found, Duration took, TimePoint now);
  // The pages were sent without a lookup.
  void sent(std::size_t pages) { interval_pages_ += active_ ? 0 : pages; }
  // Called regularly. `blocked`: nothing can be read or sent before an answer comes. `plain`: the rate at which pages
  // would be read without lookups; 0: unknown.
  void observe(bool blocked, BitRate plain, TimePoint now);
  // For a time that doubles with each call.
  void suspend(const char* reason, TimePoint now);

 private:
  void activate(const char* reason, TimePoint now);
  void check_plain_rate(TimePoint now);

  bool active_ = false;
  const char* reason_ = "";
  double recent_hits_ = 0, lasting_hits_ = 0;
  Duration latency_{0}, back_off_ = std::chrono::seconds(2);
  TimePoint resumes_{}, interval_began_{};
  BitRate abandoned_rate_{0}, plain_measured_{0};  // of lookups that seemed too slow; of sending afterwards
  std::uint64_t interval_pages_ = 0;
  unsigned looks_ = 0, blocked_looks_ = 0;
};

// Follows the shift of a guest's buffer pool.
class ShiftEstimate {
 public:
  // None: a search for edges would cost more than it finds.
  std::optional<std::size_t> best() const;
  void probed(std::uint64_t hits);
  void tried(std::size_t pages, std::size_t found);

 private:
  std::array<double, shift_count> votes_{};
  double credit_ = 0;
};

}  // namespace dwcp::lookup
