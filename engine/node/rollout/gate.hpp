// The decision after a stage. Only evidence against the release itself rolls back; other trouble pauses. Pure.
#pragma once

#include "engine/node/rollout/record.hpp"

namespace dwcp::node {

// Failures among the hosts with the release, and among the others.
struct Comparison {
  struct Tally {
    unsigned failed = 0, total = 0;
    double share() const { return total == 0 ? 0 : static_cast<double>(failed) / total; }
  };
  Tally upgraded, others;
  std::string example;  // of a failure among the upgraded

  // An empty `failure` counts as a success.
  void add(bool is_upgraded, const std::string& failure);
};

struct StageEvidence {
  Comparison health, migrations;
  std::string trouble;  // of an upgraded host, of a kind that a release is unlikely to cause
};

struct StageVerdict {
  enum class Action { proceed, pause, roll_back };
  Action action = Action::proceed;
  std::string reason = {};
};
StageVerdict judge_stage(const Rollout& rollout, const StageEvidence& evidence);

// By how many percent `measured` is slower than `reference`, in the worse direction.
unsigned slowdown_percent(const RoundTrip& measured, const RoundTrip& reference);

}  // namespace dwcp::node
