// The segments in the state directory: this host's own, and copies of other hosts'.
//
// A file holds a segment's text and a last line of the kind "until", which each write replaces. What cannot be written
// waits in memory, and is served from there.
#pragma once

#include "engine/history/config.hpp"
#include "engine/history/observations.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::history {

constexpr Bytes segment_size_max = MiB(8);

// Returns at most `limit` bytes.
Task<std::string> read_text_file(platform::Storage& storage, std::string name, Bytes limit);

class Store {
 public:
  // The platform outlives this object.
  Store(platform::Platform& platform, std::string host, const Config& config)
      : platform_(platform), host_(std::move(host)), config_(config) {}

  Task<void> load();
  // Deletes what exceeds the limits, and writes the rest. After load(); calls must not overlap. Logs its failures.
  Task<void> flush(Time now);

  std::vector<SegmentInfo> list(Interval interval) const;
  bool has_unwritten() const;
  // 0 for an unknown segment.
  std::size_t size_of(const std::string& id) const;
  // False if the next flush would delete the segment.
  bool would_keep(const SegmentInfo& info, Time now) const;
  // `tail` is the end of the segment that `info` describes. It is ignored unless it continues what is stored.
  void extend(const SegmentInfo& info, std::string_view tail);
  // Throws Error: not_found, and as the storage does.
  Task<Segment> read(std::string id);

 private:
  struct Stored {
    SegmentInfo info;
    std::string unwritten = {};
    Time written_until{};
  };
  Task<void> load_file(std::string id);
  Task<void> write(std::string id);
  std::vector<std::string> surplus(Time now);

  platform::Platform& platform_;
  std::string host_;
  Config config_;
  std::map<std::string, Stored> segments_;
  std::map<bool, Time> evicted_until_;  // by whether the segments are this host's
  bool failing_ = false;
};

}  // namespace dwcp::history
