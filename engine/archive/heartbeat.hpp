// How a host shows other clusters that it still runs a guest.
#pragma once

#include "engine/archive/repository.hpp"

namespace dwcp::archive {

constexpr Duration heartbeat_interval_max = std::chrono::seconds(30);
constexpr int missed_heartbeats = 3;  // until a host counts as silent

inline std::string beats_directory(const Repository& repository) { return repository.uuid + "/beats/"; }

// Rewrites the guest's index object. Where the bucket denies or ignores that, each heartbeat is a new object.
class HeartbeatWriter {
 public:
  explicit HeartbeatWriter(const Repository& repository) : repository_(repository) {}
  Task<void> write(Heartbeat beat);

 private:
  Task<bool> rewrite_index(Heartbeat beat) const;

  const Repository& repository_;
  Sequence last_beat_ = 0;
  unsigned beats_in_a_row_ = 0;  // new objects since the last rewrite or failure
};

// The heartbeat objects that no reader needs, oldest first.
Task<std::vector<std::string>> list_old_beats(const Repository& repository);
// The guest's index object, from one download. None if that is missing or damaged.
Task<std::optional<Heartbeat>> peek_index(const Repository& repository);

// All traces of an archive's writers. Comparing two of these needs no clock.
struct Activity {
  Sequence point = 0, beat = 0, epoch = 0;  // the newest
  ByteVector index = {};                    // the sealed index object, if it is intact
  std::optional<Heartbeat> heartbeat = {};  // the newest, with the longest interval that was found

  // Whether a writer has been active since `earlier` was read.
  bool follows(const Activity& earlier) const;
  // The longest time between two heartbeats of a running guest.
  Duration interval() const;
};
// Reads everything twice, so that one wrong answer hides nothing.
Task<Activity> read_activity(const Repository& repository);

}  // namespace dwcp::archive
