#include "engine/node/rollout/gate.hpp"

#include <algorithm>

namespace dwcp::node {
namespace {

using Action = StageVerdict::Action;

constexpr Duration timing_noise = std::chrono::milliseconds(50);
constexpr double failure_share_margin = 0.2, clearly_worse_factor = 4;
constexpr unsigned failed_hosts_min = 1, failed_migrations_min = 3;

std::string tally_text(const Comparison::Tally& tally) {
  return std::to_string(tally.failed) + " of " + std::to_string(tally.total);
}

StageVerdict compare_failures(const Comparison& seen, unsigned failed_min, double margin, const std::string& what) {
  const double ours = seen.upgraded.share(), theirs = seen.others.share();
  if (seen.upgraded.failed < failed_min || ours < theirs + margin) return {};
  const bool is_clear = ours > 0.5 && seen.others.total > 0 && ours >= theirs * clearly_worse_factor;
  return {is_clear ? Action::roll_back : Action::pause, tally_text(seen.upgraded) + " " + what +
                                                            " failed with the release, and " + tally_text(seen.others) +
                                                            " without it; " + seen.example};
}

StageVerdict compare_speed(const Rollout& rollout) {
  Comparison::Tally slower;
  std::string reason;
  for (const RolloutHost& host : rollout.hosts) {
    if (host.stage != rollout.stage || !host.has_release() || host.trial < RolloutHost::Trial::as_fast) continue;
    ++slower.total;
    const std::string took =
        "migrations of " + host.name + " take " + std::to_string(host.slowdown_percent) + " % longer than before";
    if (host.trial == RolloutHost::Trial::slower) {
      ++slower.failed;
      reason = took + ", and longer than those of a host without the release";
    } else if (host.trial == RolloutHost::Trial::inconclusive && reason.empty()) {
      reason = took + ", but no host without the release is known to be faster";
    }
  }
  if (reason.empty()) return {};
  return {slower.share() > 0.5 ? Action::roll_back : Action::pause,
          reason + " (confirmed on " + tally_text(slower) + " timed hosts)"};
}

unsigned leg_slowdown(Duration measured, Duration reference) {
  if (measured < reference + timing_noise) return 0;
  return static_cast<unsigned>((measured - reference) * 100 / std::max(reference, timing_noise));
}

}  // namespace

void Comparison::add(bool is_upgraded, const std::string& failure) {
  Tally& tally = is_upgraded ? upgraded : others;
  ++tally.total;
  if (!failure.empty()) ++tally.failed;
  if (is_upgraded && example.empty()) example = failure;
}

StageVerdict judge_stage(const Rollout& rollout, const StageEvidence& evidence) {
  if (!evidence.trouble.empty()) return {Action::pause, evidence.trouble};
  const std::array verdicts{
      compare_speed(rollout), compare_failures(evidence.health, failed_hosts_min, 0, "health checks"),
      compare_failures(evidence.migrations, failed_migrations_min, failure_share_margin, "migrations")};
  return *std::ranges::max_element(verdicts, {}, &StageVerdict::action);
}

unsigned slowdown_percent(const RoundTrip& measured, const RoundTrip& reference) {
  return std::max(leg_slowdown(measured.in, reference.in), leg_slowdown(measured.out, reference.out));
}

}  // namespace dwcp::node
