// Who goes where, in which order, and why: to move one guest, to empty hosts, to even out their load. Pure, and the
// same for the same fleet.
//
//   const auto plan = itp::empty(fleet, {0});
//   for (const itp::Move& move : plan.moves) ...   // by wave
//
// At no moment of a plan a host has more guests than it has memory for, or a rule is broken that was kept before;
// whoever is under way counts at both hosts.
#pragma once

#include "engine/itp/fleet.hpp"

namespace dwcp::itp {

struct Move {
  Index guest = 0, from = 0, to = 0;
  unsigned wave = 1;           // it begins when all of the wave before have arrived
  std::string why = {};        // there
  std::string elsewhere = {};  // what speaks against other hosts; empty: there are none
};

struct Stay {
  Index guest = 0;
  std::string why = {};  // what is missing, and where the most of it is
};

struct FleetPlan {
  std::vector<Move> moves = {};  // by wave, and in the order in which they are to begin
  std::vector<Stay> stay = {};   // of those who were to go
};

// The guest goes to the host that is then least full, on its own site if one there takes it, and of those whose lines
// do not keep the plan waiting. Others move where nothing else helps.
FleetPlan place(const Fleet& fleet, Index guest);
// All guests of the hosts go, and nobody comes there.
FleetPlan empty(Fleet fleet, const std::vector<Index>& hosts);
// Rules that are broken are kept again, as far as that is possible; then guests go from the fullest hosts to emptier
// ones of their site, few of them: who stays has no part in the plan.
FleetPlan rebalance(const Fleet& fleet);

// Whether the guest may be at `host`, too, as things are.
bool takes(const Fleet& fleet, Index guest, Index host);

}  // namespace dwcp::itp
