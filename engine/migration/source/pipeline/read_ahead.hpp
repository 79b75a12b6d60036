// How far the guest's stream is read ahead of what has arrived. What is read early grows stale in line, travels again,
// and is downtime when the guest stops. Pure.
#pragma once

#include <algorithm>

#include "engine/base/units.hpp"

namespace dwcp::migration {

class ReadAhead {
 public:
  // Before anything is known of the path: what its streams can send until the first acknowledgements come.
  static constexpr Bytes first = MiB(2);
  // However slow the path is, several streams are to have work.
  static constexpr Bytes least = KiB(128);

  // Of bytes on the wire: `line` always, and `more` while the round lasts of which that was said. A hypervisor that is
  // let run through several short rounds stops its guest by itself, however long the line is.
  void allow(Bytes line, Bytes more, TimePoint now) {
    line_ = std::max(line, least);
    if (now >= said_of_round_from_) more_ = more;
  }
  void round_ended(TimePoint now) {
    more_ = growth_ = Bytes(0);
    said_of_round_from_ = now + hypervisor_tells_within;
  }
  // On top of that, while the path may carry more than is known.
  void allow_growth(Bytes more) { growth_ = more; }

  // Contents of pages, without those that are zero. The end of the round is nearer by them.
  void read(Bytes content) {
    unencoded_ += content;
    more_ -= std::min(more_, wire_of(content));
  }
  void encoded(Bytes content, Bytes wire) {
    unencoded_ -= content;
    const double weight = std::min(1.0, to_double(content) / to_double(remembered));
    if (content > Bytes(0)) shrinks_ += weight * (to_double(wire) / to_double(content) - shrinks_);
  }

  // What is read and not yet encoded will take on the wire.
  Bytes to_come() const { return wire_of(unencoded_); }
  Bytes wire_of(Bytes content) const { return Bytes(static_cast<std::uint64_t>(to_double(content) * shrinks_)); }
  // The contents that take so much.
  Bytes content_of(Bytes wire) const {
    return Bytes(static_cast<std::uint64_t>(to_double(wire) / std::max(shrinks_, shrinks_least)));
  }
  // `under_way`: encoded, and not yet acknowledged.
  bool has_room(Bytes under_way) const { return under_way + to_come() < limit(); }
  // Contents of a batch, so that the limit is several for each stream: it is kept to within one of them.
  Bytes batch() const { return std::max(batch_least, content_of(limit() / batches)); }
  // The pause lasts until its largest batch has crossed one stream. Its pages often lack an acknowledged delta base, so
  // they do not shrink as the last rounds did.
  Bytes batch_during_pause() const { return std::clamp(limit() / batches, batch_least, batch()); }

 private:
  static constexpr Bytes remembered = KiB(512), batch_least = KiB(32);
  static constexpr std::uint64_t batches = 16;
  static constexpr double shrinks_least = 0.125;  // the next batch may not shrink at all
  static constexpr Duration hypervisor_tells_within = std::chrono::milliseconds(200);
  Bytes limit() const { return line_ + more_ + growth_; }
  static double to_double(Bytes size) { return static_cast<double>(size.value); }

  Bytes line_ = first, more_{0}, growth_{0};
  TimePoint said_of_round_from_{};
  Bytes unencoded_{0};
  double shrinks_ = 1;  // of late
};

}  // namespace dwcp::migration
