#include "reports/result.hpp"

#include <sys/utsname.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <thread>

namespace dwcp::reports {

std::string_view to_string(Verdict verdict) {
  constexpr std::string_view names[] = {"passed", "failed", "aborted"};
  return names[static_cast<std::size_t>(verdict)];
}

double MigrationResult::utilisation() const {
  if (path_capacity.value == 0) return 0;
  return static_cast<double>(goodput.value) / static_cast<double>(path_capacity.value);
}

Distribution distribution_of(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  const auto rank = [&](double share) {
    const auto index = static_cast<std::size_t>(std::ceil(share * static_cast<double>(values.size())));
    return values[std::max<std::size_t>(index, 1) - 1];
  };
  return {rank(0.50), rank(0.90), rank(0.99), values.back()};
}

bool Result::thresholds_hold() const {
  return std::all_of(thresholds.begin(), thresholds.end(), [](const ThresholdResult& t) { return t.ok; });
}

std::vector<const Unmet*> Result::broken_requests() const {
  std::vector<const Unmet*> broken;
  for (const Unmet& one : unmet)
    if (!one.expected) broken.push_back(&one);
  return broken;
}

std::string metric_of_unmet(std::string_view what) {
  if (what == "refused") return "requests.refused";
  const bool of_evacuations = what == "left_behind" || what == "late";
  return (of_evacuations ? "evacuation." : "migrations.") + std::string(what);
}

Machine this_machine() {
  Machine machine;
  machine.cores = std::max(1u, std::thread::hardware_concurrency());
  std::ifstream cpuinfo("/proc/cpuinfo");
  for (std::string line; std::getline(cpuinfo, line);) {
    if (!line.starts_with("model name")) continue;
    machine.processor = line.substr(line.find(':') + 2);
    break;
  }
  utsname system{};
  if (uname(&system) == 0) machine.system = std::string(system.sysname) + " " + system.release + " " + system.machine;
  return machine;
}

}  // namespace dwcp::reports
