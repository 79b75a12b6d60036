// A guest has the run state and the definition that its operator last set, whatever migrations did meanwhile.
#pragma once

#include <map>
#include <set>

#include "scenarios/checkers/checker.hpp"

namespace dwcp::scenarios {

class OperatorState final : public Checker {
 public:
  // A guest that is running or paused on a host.
  struct Copy {
    std::string host;
    bool runs = false;
    std::uint32_t edits = 0;  // that its definition contains
  };

  std::string_view name() const override { return "operator_state"; }
  void on_guest(const GuestChange& change) override;

  // Commands, when they take effect.
  void suspended(const std::string& vm) { expect(vm).paused = true; }
  void resumed(const std::string& vm) { expect(vm).paused = false; }
  void edited(const std::string& vm);
  void started(const std::string& vm);

  // The VM is started from another definition, so only its run state is checked from now on.
  void forget_edits(const std::string& vm);
  void leave_out(const std::string& vm);

  // The VMs to check: those that were suspended, resumed or edited.
  const std::set<std::string>& vms() const { return vms_; }
  // At the end of the run, for each of vms() that is not shut off.
  void check(const std::string& vm, Duration now, const std::vector<Copy>& copies);

 private:
  struct Expected {
    bool paused = false;
    std::optional<std::uint32_t> edits = 0;  // none: not checked
  };
  Expected& expect(const std::string& vm);

  std::map<std::string, Expected> expected_;
  std::set<std::string> vms_, left_out_;
};

}  // namespace dwcp::scenarios
