// Guests that are to be apart never share a host, a rack or a site, and none is where it must not be; who moves is at
// both hosts.
#pragma once

#include <map>
#include <set>

#include "engine/itp/fleet.hpp"
#include "scenarios/checkers/checker.hpp"

namespace dwcp::scenarios {

class RulesKept final : public Checker {
 public:
  // Rules that do not hold in the beginning are left out, as are those that keep guests together: of two that move one
  // arrives first.
  explicit RulesKept(itp::Fleet fleet);

  std::string_view name() const override { return "rules_kept"; }
  void on_guest(const GuestChange& change) override;
  // The rule was removed from the cluster.
  void forget(const std::string& text) {
    for (itp::Rule& rule : fleet_.rules)
      if (rule.text == text) rule.guests.clear();
  }

 private:
  itp::Fleet fleet_;
  std::map<std::string, itp::Index, std::less<>> hosts_, guests_;
  std::vector<std::vector<itp::Index>> at_;  // by guest; one that is nowhere yet is where it begins
  std::vector<std::string> told_;            // by rule: what breaks it now
};

}  // namespace dwcp::scenarios
