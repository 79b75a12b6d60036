#include "scenarios/advise/advice.hpp"

#include <algorithm>

#include "engine/base/printable.hpp"
#include "reports/answer.hpp"
#include "scenarios/format/load.hpp"

namespace dwcp::advice {
namespace {

constexpr double helps_from = 0.03;  // a smaller gain is not worth a further step

bool has_lever(const Change& change, Lever lever) { return std::ranges::contains(change.levers, lever); }
auto effort(const Change& change) { return std::tuple(change.levers.back(), change.levers.size(), change.step); }
double completed(const reports::Result& result) { return result.metric("migrations.completed").value_or(0); }

class Advisor {
 public:
  Advisor(const scenarios::Scenario& scenario, std::optional<Duration> deadline, const Simulate& simulate)
      : scenario_(scenario), simulate_(simulate) {
    advice_.deadline = deadline;
  }

  Advice run() {
    advice_.base = simulate_({scenario_}).front();
    answer_ = reports::answer_of(advice_.base);
    if (answer_.time == Duration(0))
      throw Error(Errc::bad_value, "no migration of " + scenario_.name + " completed" +
                                       (answer_.problem.empty() ? "" : " (" + answer_.problem + ")") +
                                       ", so there is no time to shorten; see why with dwcp run");
    std::vector<Change> changes;
    for (int lever = 0; lever <= static_cast<int>(Lever::links); ++lever)
      if (auto change = propose(static_cast<Lever>(lever), 1, scenario_, advice_.base)) changes.push_back(*change);
    attempt(changes);
    advice_.meets_deadline = advice_.deadline && answer_.problem.empty() && answer_.time <= *advice_.deadline;
    if (advice_.deadline && !advice_.meets_deadline) search();
    std::ranges::stable_sort(advice_.trials, std::greater(),
                             [](const Trial& one) { return std::pair(one.usable, one.gain); });
    return std::move(advice_);
  }

 private:
  void attempt(const std::vector<Change>& changes) {
    std::vector<scenarios::Scenario> batch;
    std::vector<std::size_t> numbers;
    for (const Change& change : changes) {
      Trial& trial = advice_.trials.emplace_back(Trial{change, {}});
      auto changed = scenarios::with_overrides(scenario_, change.overrides);
      if (!changed) {
        trial.outcome.problem = "not simulated: " + one_line(changed.error().detail);
        continue;
      }
      batch.push_back(std::move(*changed));
      numbers.push_back(advice_.trials.size() - 1);
    }
    const std::vector<reports::Result> results = simulate_(batch);
    for (std::size_t i = 0; i < results.size(); ++i) {
      Trial& trial = advice_.trials[numbers[i]];
      trial.outcome = reports::alternative_of(results[i], "", "", "");
      trial.usable = results[i].violations.empty() && completed(results[i]) >= completed(advice_.base);
      trial.gain = 1 - to_seconds(trial.outcome.time) / to_seconds(answer_.time);
    }
  }

  std::optional<Trial> smallest(bool with_staging) const {
    std::optional<Trial> found;
    for (const Trial& one : advice_.trials)
      if (one.usable && one.outcome.problem.empty() && one.outcome.time <= *advice_.deadline &&
          !one.change.upper_bound && (with_staging || !has_lever(one.change, Lever::staging)) &&
          (!found || effort(one.change) < effort(found->change)))
        found = one;
    return found;
  }

  bool is_worth_trying(const Change& change) const {
    const std::optional<Trial> known = smallest(false);
    return !known || effort(change) < effort(known->change);
  }

  // The best single change of each lever that helps, in the order of the levers.
  std::vector<Change> helpful() const {
    std::map<Lever, const Trial*> best;
    for (const Trial& one : advice_.trials) {
      if (!one.usable || one.gain < helps_from || one.change.upper_bound || has_lever(one.change, Lever::staging))
        continue;
      const Trial*& known = best[one.change.levers.front()];
      if (!known || one.gain > known->gain + helps_from) known = &one;
    }
    std::vector<Change> changes;
    changes.reserve(best.size());
    for (const auto& [lever, trial] : best) changes.push_back(trial->change);
    return changes;
  }

  // First further steps of what still helps, then combinations of growing effort.
  void search() {
    for (unsigned step = 2; step <= steps_max; ++step) {
      std::vector<Change> further;
      for (const Change& change : helpful())
        if (auto next = propose(change.levers.front(), step, scenario_, advice_.base);
            next && change.step == step - 1 && is_worth_trying(*next))
          further.push_back(std::move(*next));
      attempt(further);
    }
    std::vector<Change> parts, combinations;
    for (const Change& change : with_next_limits(helpful())) {
      parts.push_back(change);
      if (parts.size() > 1 && is_worth_trying(combine(parts))) combinations.push_back(combine(parts));
    }
    attempt(combinations);
    advice_.smallest = smallest(true);
    if (advice_.smallest && has_lever(advice_.smallest->change, Lever::staging))
      advice_.smallest_unstaged = smallest(false);
  }

  // Hardware that does not help alone may be the next limit after other changes.
  std::vector<Change> with_next_limits(std::vector<Change> changes) const {
    if (changes.empty()) return changes;
    for (const Lever lever : {Lever::cpu, Lever::ports, Lever::uplinks, Lever::links})
      if (auto change = propose(lever, 1, scenario_, advice_.base);
          change && std::ranges::none_of(changes, [&](const Change& one) { return has_lever(one, lever); }))
        changes.push_back(std::move(*change));
    std::ranges::sort(changes, {}, &Change::levers);
    return changes;
  }

  const scenarios::Scenario& scenario_;
  const Simulate& simulate_;
  Advice advice_;
  reports::Answer answer_;
};

}  // namespace

Advice advise(const scenarios::Scenario& scenario, std::optional<Duration> deadline, const Simulate& simulate) {
  return Advisor(scenario, deadline, simulate).run();
}

}  // namespace dwcp::advice
