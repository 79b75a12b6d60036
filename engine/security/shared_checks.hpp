// Every simulated host verifies the same gossip signatures. Within one simulation, they can share the results.
#pragma once

#include <string>
#include <unordered_map>
#include "engine/base/bytes.hpp"

namespace dwcp::security {

// Only the simulator sets this, on its thread.
inline thread_local bool share_checks = false;

// The result of `check`. `describe` writes everything that the result depends on.
template <class Describe, class Check>
auto shared_check(const Describe& describe, const Check& check) {
  constexpr std::size_t results_max = 16'384;
  if (!share_checks) return check();
  static thread_local std::unordered_map<std::string, decltype(check())> results;
  FieldWriter inputs;
  describe(inputs);
  std::string key(as_text(inputs.take()));
  if (const auto found = results.find(key); found != results.end()) return found->second;
  if (results.size() >= results_max) results.clear();
  return results.emplace(std::move(key), check()).first->second;
}

}  // namespace dwcp::security
