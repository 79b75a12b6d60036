// The paths of this host: one detector for each peer. What other parts of the engine ask how a guest is best moved.
#pragma once

#include <map>
#include <vector>

#include "engine/mode/detector.hpp"

namespace dwcp::mode {

// What `mode:` in a configuration insists on; empty: what is measured.
struct Wanted {
  std::optional<Mode> usual;
  std::map<NodeId, std::optional<Mode>> by_peer;  // above `usual`
  std::optional<Mode> of(const NodeId& peer) const {
    const auto own = by_peer.find(peer);
    return own == by_peer.end() ? usual : own->second;
  }
};

// Who sends to a peer, such as one migration. Several share a path, and together they measure it.
using Source = Quantity<struct SourceTag>;

class Paths {
 public:
  static constexpr std::size_t peers_max = 256;   // those that were not seen for longest are forgotten
  static constexpr std::size_t sources_max = 64;  // of one path that are summed

  explicit Paths(Wanted wanted = {}) : wanted_(std::move(wanted)) {}

  Source new_source() { return ++last_source_; }

  struct Change {
    std::optional<Mode> from;
    Mode to;
    std::uint64_t epoch;
    std::string reason;
  };
  // What `source` sees of the path to `peer`. Tells when that changes its mode.
  std::optional<Change> add(const NodeId& peer, Source source, Sample sample);

  // It sends no more: what it saw last is not added to what others see.
  void leave(const NodeId& peer, Source source);

  // Of the path to `peer`; empty and 0: not known.
  std::optional<Mode> mode(const NodeId& peer) const;
  BitRate rate(const NodeId& peer) const;  // payload that it carries, or at least that much
  Duration rtt(const NodeId& peer) const;  // without the queue of our own traffic
  // Null: nothing was seen of it.
  const Detector* find(const NodeId& peer) const;
  std::vector<NodeId> peers() const;

 private:
  struct Share {
    TimePoint time{};
    BitRate rate{0};
    bool limited = true;
  };
  struct Path {
    Detector detector;
    std::map<Source, Share> shares;
  };
  Path& path_to(const NodeId& peer);

  Wanted wanted_;
  std::map<NodeId, Path> paths_;
  Source last_source_{0};
};

}  // namespace dwcp::mode
