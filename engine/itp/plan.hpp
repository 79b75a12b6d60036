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
// Fixes rule violations and CPU overload, then packs the guests of each site onto as few hosts as the solver finds.
FleetPlan consolidate(const Fleet& fleet);
// How far that fills a host: the share of its memory, vCPUs per CPU, and the share of its CPUs that is busy.
inline constexpr double consolidated_memory_max = 0.9, consolidated_vcpus_max = 4, consolidated_cpu_max = 0.8;

// By host: whether it has guests after the plan and the migrations in progress.
std::vector<bool> hosts_in_use(const Fleet& fleet, const FleetPlan& plan);

// Whether the guest may be at `host`, too, as things are.
bool takes(const Fleet& fleet, Index guest, Index host);

}  // namespace dwcp::itp
