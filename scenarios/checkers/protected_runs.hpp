// A protected guest runs again within a bound, once a quorum and capacity exist.
#pragma once

#include <map>
#include <set>

#include "scenarios/checkers/checker.hpp"

namespace dwcp::scenarios {

class ProtectedRuns final : public Checker {
 public:
  explicit ProtectedRuns(Duration bound) : bound_(bound) {}

  std::string_view name() const override { return "protected_runs"; }
  void on_guest(const GuestChange& change) override {
    if (change.state == migration::GuestState::running) recoverable_since_.erase(change.vm);
  }
  // Called periodically for a protected guest that is down. The bound counts only while it is `recoverable`.
  void on_down(const std::string& vm, Duration now, bool recoverable) {
    if (!recoverable) {
      recoverable_since_.erase(vm);
      return;
    }
    const Duration since = recoverable_since_.try_emplace(vm, now).first->second;
    if (now - since > bound_ && reported_.insert(vm).second)
      violated(now, "protected VM '" + vm + "' is still down, although a quorum and capacity have existed for " +
                        dwcp::to_string(bound_));
  }

 private:
  Duration bound_;
  std::map<std::string, Duration> recoverable_since_;
  std::set<std::string> reported_;
};

}  // namespace dwcp::scenarios
