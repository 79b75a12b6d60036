#include "scenarios/format/trace_samples.hpp"

#include <algorithm>
#include <cmath>

namespace dwcp::scenarios {
namespace {

constexpr double trace_seconds_max = 1e8, trace_megabits_max = 1e7;

}  // namespace

Failure wrong_sample(std::size_t line, const std::string& what) {
  return {Errc::bad_value, "line " + std::to_string(line) + ": " + what};
}

std::string figure(double value) {
  char text[32];
  std::snprintf(text, sizeof text, "%.6g", value);
  return text;
}

Result<void> TraceSamples::add(std::size_t line, double seconds, double megabits) {
  // Also false for what is no number.
  if (!(seconds >= 0 && seconds <= trace_seconds_max))
    return wrong_sample(line, "expected seconds from 0 to 100000000, got " + figure(seconds));
  if (!(megabits >= 0 && megabits <= trace_megabits_max))
    return wrong_sample(line, "expected Mbit/s from 0 to 10000000, got " + figure(megabits));
  const RateSample sample{Duration(std::llround(seconds * 1e9)),
                          std::max(least_, BitRate(static_cast<std::uint64_t>(std::llround(megabits * 1e6))))};
  if (!samples_.empty() && sample.at == samples_.back().at && same_times_) {
    RateSample& last = samples_.back();
    last.rate = (last.rate * at_once_ + sample.rate) / (at_once_ + 1);
    ++at_once_;
    return {};
  }
  if (!samples_.empty() && sample.at <= samples_.back().at)
    return wrong_sample(line, "times must ascend, and " + figure(seconds) + " s comes after " +
                                  figure(to_seconds(samples_.back().at)) + " s");
  if (samples_.size() == trace_samples_max)
    return wrong_sample(line, "more than " + std::to_string(trace_samples_max) + " samples");
  samples_.push_back(sample);
  at_once_ = 1;
  return {};
}

}  // namespace dwcp::scenarios
