// One guest on its host, as the loop and one sink share it.
#pragma once

#include "engine/replication/port.hpp"
#include "engine/replication/status.hpp"

namespace dwcp::replication {

// A verification advances by one digest window per round, so recovery points continue meanwhile.
struct Verification {
  std::size_t disk = 0;
  std::uint64_t offset = 0;
  Bytes repaired{0};
};

// A snapshot that has kept its instant until it was closed.
struct Instant {
  Mark mark = 0;
  TimePoint time = {};  // the data is no older than this
  bool quiesced = false, stopped = false;
};

struct Source {
  VmId vm;
  std::string uuid = {};
  Duration rpo{0};
  bool quiesce = false;
  std::function<bool()> must_yield = [] { return false; };

  SourceStatus status = {};
  std::optional<Verification> verification = {};
  bool has_snapshot = false;
  Instant last_snapshot = {};
  std::string warning = {};  // of the last snapshot
  // The sink's newest recovery point. Only mark and time are known of one from an earlier run of the agent.
  std::optional<Instant> newest_point = {};
  // Called with what each pass finds in the dirty bitmaps. May be empty.
  std::function<void(const std::string& disk, Extent)> on_written = {};

  // Throws Error(ownership_conflict) if must_yield().
  void check_turn() const {
    if (must_yield()) throw Error(ErrorKind::busy, "a migration is in progress");
  }
  // The sink has made the last snapshot a recovery point.
  void point_added() {
    newest_point = last_snapshot;
    ++status.points;
  }
  // The sink has reported its newest point. 0: there is none.
  void point_found(Mark mark, TimePoint time) {
    if (mark == 0)
      newest_point.reset();
    else if (!newest_point || newest_point->mark != mark)
      newest_point = Instant{mark, time};
  }
};

}  // namespace dwcp::replication
