// What the two ends of one migration say to each other over the session's message channel. docs/migration-protocol.md
// has the conversation; every message starts with its kind (1 byte). A message that does not parse is a protocol error.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/base/units.hpp"
#include "engine/migration/hypervisor.hpp"

namespace dwcp::migration {

// The source begins in the newest version, and again in an older one when the destination does not speak that.
//   4  the guest's UUID, post-copy that goes on, and what the destination's hypervisor answers
//   5  Movement::carried; who offers nothing of the kind speaks version 4
//   6  a cluster decides the hand-over (arbiter.hpp): spoken where both hosts ask one
constexpr std::uint16_t conversation_version = 6, conversation_oldest = 3, version_by_cluster = 6;
constexpr std::uint16_t version_for(Movement movement) { return movement == Movement::carried ? 5 : 4; }
constexpr std::size_t missing_pages_max = 2048;  // in one message

// What both ends still hold of a migration between them (kept_windows.hpp).
struct WindowName {
  VmId vm;
  Epoch epoch;
  friend bool operator==(const WindowName&, const WindowName&) = default;
};

// Source → destination: the first message of a migration.
struct Offer {
  VmId vm;
  Epoch epoch;  // the ownership that the destination is to take
  NodeId source;
  GuestOffer guest;
  Bytes delta_cache;   // the bases that the destination has to keep
  Bytes match_window;  // and the contents that are copied from
  // What these may begin with, where its last batch is the destination's, too.
  struct Window {
    WindowName name;
    std::uint64_t last_batch = 0;
  };
  std::optional<Window> window = {};
  std::uint16_t version = version_for(Movement::pre_copy);
};
struct Accept {
  // The window that was offered is held here, from this batch on.
  std::optional<std::uint64_t> window_from = {};
  std::string agreed = {};  // IncomingGuest::agreed(); version 4
};
// Destination → source: before anything was sent, or when the destination fails later. The guest stays with the source.
struct Refuse {
  std::uint32_t code = 0;  // Errc
  std::string reason;
};
// Destination → source: these pages cannot be decoded here; send them in full.
struct Missing {
  struct Page {
    std::uint32_t block;
    PageIndex page;
    Version version;
  };
  std::vector<Page> pages;
};
// Source → destination: every byte of the stream was sent. Not in post-copy, whose stream the engine does not see.
struct StreamEnd {
  std::uint64_t digest_low = 0, digest_high = 0;  // over the newest content of all pages
  std::uint64_t tail_bytes = 0;                   // opaque bytes after RAM
};
// Destination → source: the guest is loaded, its memory verified, and the promise to keep it is in the journal.
struct Prepared {
  Epoch epoch;
};
// Source → destination, in the session of the migration or in a later one: the hand-over is decided.
struct Commit {
  VmId vm;
  Epoch epoch;
};
// Destination → source: the guest runs here. The source may discard its own.
struct Running {
  Epoch epoch;
  bool warnings_follow = false;  // with amst::feature_warnings
};
// Destination → source, in answer to Commit: the guest is not here and never will be under this epoch.
struct CannotRun {
  Epoch epoch;
  std::string reason;
};
// Source → destination: the hand-over will never be decided; discard what you hold.
struct Abort {
  VmId vm;
  Epoch epoch;
};
struct Aborted {
  Epoch epoch;
};

// Source → destination, after Prepared, of version 6: the cluster is asked to hand the guest over, and from now on only
// its verdict counts, on both sides.
struct Asking {
  VmId vm;
  Epoch epoch;
};

// Source → destination, as the first message: a dry run. The answer is Accept or Refuse. Older agents end the session.
struct Check {
  Offer offer;
  // With amst::feature_disk_lookups: a lookup::IndexRequest. Accept::agreed is then a lookup::IndexStatus.
  std::string index = {};
};

// Source → destination, with amst::feature_staging: the first pass is complete, and the switchover may be hours away.
// It is repeated every minute.
struct Staged {};

// Source → destination, with amst::feature_switchover_check: when a staged transfer begins, and again when its
// switchover is due. The second one is answered with Accept, or with Refuse by a host that takes no guests any more.
struct Schedule {
  bool is_due = false;
};

// Destination → source, after a Running that announces it: for the migration's report.
struct Warnings {
  static constexpr std::size_t texts_max = 8;
  std::vector<std::string> texts;
};

using Message = std::variant<Offer, Accept, Refuse, Missing, StreamEnd, Prepared, Commit, Running, CannotRun, Abort,
                             Aborted, Asking, Check, Staged, Schedule, Warnings>;

ByteVector encode(const Message&);
Result<Message> decode(ByteSpan);
// For error messages: "Offer", "StreamEnd", …
std::string_view name_of(const Message&);

}  // namespace dwcp::migration
