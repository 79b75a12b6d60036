#include "scenarios/checkers/operator_state.hpp"

namespace dwcp::scenarios {

OperatorState::Expected& OperatorState::expect(const std::string& vm) {
  if (!left_out_.contains(vm)) vms_.insert(vm);
  return expected_[vm];
}

void OperatorState::edited(const std::string& vm) {
  if (auto& edits = expect(vm).edits) ++*edits;
}

void OperatorState::started(const std::string& vm) {
  if (vms_.contains(vm)) expected_.at(vm).paused = false;
}

void OperatorState::forget_edits(const std::string& vm) {
  if (vms_.contains(vm)) expected_.at(vm).edits.reset();
}

void OperatorState::leave_out(const std::string& vm) {
  vms_.erase(vm);
  left_out_.insert(vm);
}

void OperatorState::on_guest(const GuestChange& change) {
  if (change.state == migration::GuestState::running && vms_.contains(change.vm) && expected_.at(change.vm).paused)
    violated(change.time, "VM '" + change.vm + "' runs on " + change.host + ", although it was suspended");
}

void OperatorState::check(const std::string& vm, Duration now, const std::vector<Copy>& copies) {
  if (copies.size() != 1)
    return violated(now, "VM '" + vm + "' is on " + std::to_string(copies.size()) + " hosts; expected 1");
  const Expected& expected = expected_.at(vm);
  const Copy& copy = copies.front();
  const std::string subject = "VM '" + vm + "' on " + copy.host;
  if (copy.runs == expected.paused)
    violated(now, subject + (copy.runs ? " is running; expected paused" : " is paused; expected running"));
  if (expected.edits && copy.edits != *expected.edits)
    violated(now, subject + " has a definition with " + std::to_string(copy.edits) + " edits; expected " +
                      std::to_string(*expected.edits));
}

}  // namespace dwcp::scenarios
