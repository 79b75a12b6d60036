// Who should vote. Pure: from what a leader sees to the next thing that it should do about the members, one at a time.
#pragma once

#include <optional>
#include <variant>
#include <vector>

#include "engine/acp/raft/core.hpp"
#include "engine/acp/service/roster.hpp"

namespace dwcp::acp {

// A host of the roster.
struct Candidate {
  NodeId host;
  bool witness = false;
  raft::Index since;      // it takes part
  raft::MemberId member;  // its number; 0: none, or it has lost what it knew under it
  bool reachable = false;
  bool ready = false;      // it keeps the log under that number
  bool caught_up = false;  // ... nearly up to its end
  Duration silent_for{0};
  std::string site = {};
};

// The setting in which a host publishes its site, as text. The number is the format's version.
inline std::string site_key(const NodeId& host) { return "sites/1/" + host.text; }

// The host is to keep the log, under a number that nobody had.
struct GiveNumber {
  NodeId host;
};
struct Invite {
  NodeId host;
  raft::MemberId member;
};
// The leader is to leave the others to it.
struct HandOn {
  raft::MemberId to;
};
using Step = std::variant<GiveNumber, Invite, HandOn, raft::Change>;

// At most `voters_max` vote, and always an odd number: one more than that would make no failure harmless. Where only
// two hosts are there, the second one keeps a copy. None: all is as it should be, or has to wait.
std::optional<Step> next_step(std::vector<Candidate> hosts, const raft::Members& members, raft::MemberId self,
                              unsigned voters_max, Duration replace_after);

}  // namespace dwcp::acp
