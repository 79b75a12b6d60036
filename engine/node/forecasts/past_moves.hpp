// What moves that are over showed of their guests' memory, for those that are still to come. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "engine/migration/agent.hpp"
#include "engine/pba/migration_forecast.hpp"

namespace dwcp::node {

struct PastMove {
  std::string id, guest, uuid;
  std::string ended_at;  // as calendar.hpp writes times: a later one is greater
  pba::Shrinks shrinks = {};
  double blank = 0;  // the share of its memory that held nothing but zeros
  // The share of the other pages that the destination read from its disks. `shrinks` is as if they had been sent.
  double on_disk = 0;
};

// Of pages that were encoded, by class, of a guest with so much memory (0: not known). None: none were.
std::optional<PastMove> shown_by(const hde::ClassStats& classes, Bytes memory = Bytes(0));

// "web-12" is of the kind "web-", as "web-1" is.
std::string kind_of(const std::string& guest);

class PastMoves {
 public:
  static constexpr std::size_t guests_max = 4096;  // those whose last move is the oldest are forgotten

  bool knows(const std::string& uuid, const std::string& id) const;
  bool has_moved(const std::string& uuid) const { return last_.contains(uuid); }
  // The last one of each guest counts.
  void learn(PastMove move);

  struct Known {
    pba::Shrinks shrinks;
    double off = 0;  // factor by which they may be off
    double blank = 0;
    std::string says;    // from what: "its last move"
    double on_disk = 0;  // only of the guest itself
  };
  // Of this very guest, or else of those of its kind. None: neither moved.
  std::optional<Known> of(const std::string& guest, const std::string& uuid) const;

 private:
  std::map<std::string, PastMove> last_;  // by UUID
};

}  // namespace dwcp::node
