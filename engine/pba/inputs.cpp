#include "engine/pba/inputs.hpp"

#include <type_traits>

namespace dwcp::pba {
namespace {

// Calls take(name, member) for each; one list for both directions.
template <class Inputs, class Take>
void each_input(Inputs& in, const Take& take) {
  take("memory_bytes", in.guest.memory);
  take("writes_bps", in.guest.writes);
  take("writes_least_bps", in.guest.writes_least);
  take("writes_most_bps", in.guest.writes_most);
  take("writes_at_once_bps", in.guest.writes_at_once);
  take("working_set_bytes", in.guest.working_set);
  take("disk_bytes", in.guest.disks);
  take("shrinks_off", in.guest.shrinks_off);
  take("again_off", in.guest.again_off);
  take("rate_p5_bps", in.path.rate.p5);
  take("rate_p10_bps", in.path.rate.p10);
  take("rate_p50_bps", in.path.rate.p50);
  take("rate_p90_bps", in.path.rate.p90);
  take("rate_p95_bps", in.path.rate.p95);
  take("rate_is_least", in.path.rate_is_least);
  take("rtt_s", in.path.rtt);
  take("loss", in.path.loss);
  take("switchover_s", in.path.switchover);
  take("decision_s", in.path.decision);
  take("setup_s", in.path.setup);
  take("processed_least_bps", in.path.processed.least);
  take("processed_bps", in.path.processed.likely);
  take("processed_most_bps", in.path.processed.most);
  take("cores", in.path.cores);
  take("others", in.path.others);
  take("by", in.terms.by);
  take("downtime_max_s", in.terms.downtime_max);
  take("throttle_max", in.terms.throttle_max);
  take("when_stubborn", in.terms.when_stubborn);
  take("timeout_s", in.terms.timeout);
  take("when_late", in.terms.when_late);
}

template <class T>
double number_of(const T& value) {
  if constexpr (std::is_same_v<T, Duration>)
    return to_seconds(value);
  else if constexpr (std::is_arithmetic_v<T> || std::is_enum_v<T>)
    return static_cast<double>(value);
  else
    return static_cast<double>(value.value);
}

template <class T>
void set(T& value, double number) {
  if constexpr (std::is_same_v<T, Duration>)
    value = from_seconds(number);
  else if constexpr (std::is_enum_v<T>)
    value = static_cast<T>(static_cast<int>(number));
  else if constexpr (std::is_arithmetic_v<T>)
    value = static_cast<T>(number);
  else
    value = T(static_cast<std::uint64_t>(number));
}

}  // namespace

NamedNumbers named(const ForecastInputs& inputs) {
  NamedNumbers numbers;
  each_input(inputs, [&](const char* name, const auto& value) { numbers[name] = number_of(value); });
  if (inputs.guest.disks_compared > Bytes(0)) numbers["disk_compared_bytes"] = number_of(inputs.guest.disks_compared);
  if (inputs.guest.blank) numbers["blank"] = *inputs.guest.blank;
  if (!inputs.guest.shrinks) return numbers;
  numbers["shrinks_first"] = inputs.guest.shrinks->first;
  numbers["shrinks_again"] = inputs.guest.shrinks->again;
  return numbers;
}

ForecastInputs inputs_in(const NamedNumbers& numbers) {
  ForecastInputs inputs;
  each_input(inputs, [&](const char* name, auto& value) {
    if (const auto found = numbers.find(name); found != numbers.end()) set(value, found->second);
  });
  if (const auto found = numbers.find("disk_compared_bytes"); found != numbers.end())
    set(inputs.guest.disks_compared, found->second);
  if (const auto blank = numbers.find("blank"); blank != numbers.end()) inputs.guest.blank = blank->second;
  const auto first = numbers.find("shrinks_first"), again = numbers.find("shrinks_again");
  if (first != numbers.end() && again != numbers.end()) inputs.guest.shrinks = Shrinks{first->second, again->second};
  return inputs;
}

}  // namespace dwcp::pba
