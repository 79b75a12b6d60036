// At every instant at most one host runs a VM; at the end exactly one does, and no other holds a copy.
#pragma once

#include <map>
#include <set>

#include "scenarios/checkers/checker.hpp"

namespace dwcp::scenarios {

class OneOwner final : public Checker {
 public:
  // `vms` are those that must run somewhere at the end.
  explicit OneOwner(std::set<std::string> vms) : vms_(std::move(vms)) {}

  std::string_view name() const override { return "one_owner"; }
  void on_guest(const GuestChange& change) override;
  void at_end(Duration time) override;

  // What the host has of guests that it was not given counts no more.
  void distrust(const std::string& host) {
    distrusted_.insert(host);
    settled_.reset();
  }
  // Nobody answers for the VM any more.
  void leave_out(const std::string& vm) {
    shut_down(vm);
    left_out_.insert(vm);
  }

  // Its owner shut the VM down: it need not run until it is started again.
  void shut_down(const std::string& vm) {
    vms_.erase(vm);
    settled_.reset();
  }
  bool must_run(const std::string& vm) const { return vms_.contains(vm); }

  // A person has caused a second copy. It may stay paused, and must be paused soon after its hosts have contact.
  void expect_double(const std::string& vm) {
    in_contact_since_[vm];
    settled_.reset();
  }
  // Called periodically while the VM runs on several hosts.
  void on_double(const std::string& vm, Duration now, bool in_contact);

  // Hosts that run the VM now.
  std::set<std::string> runners(const std::string& vm) const;
  // Each VM runs on exactly one host and is on no other.
  bool settled() const;
  std::size_t lost() const { return lost_.size(); }        // known after at_end()
  std::size_t doubled() const { return doubled_.size(); }  // VMs that were doubled at any time

 private:
  // Whether what the host has of the VM says anything.
  bool counts(const std::string& vm, const std::string& host) const {
    return left_out_.contains(vm) || !distrusted_.contains(host);
  }

  std::set<std::string> vms_, left_out_, distrusted_;
  std::map<std::string, std::map<std::string, migration::GuestState>>
      states_;  // by VM and host; absent ones are not there
  std::set<std::string> lost_, doubled_;
  std::map<std::string, std::optional<Duration>> in_contact_since_;  // of expected doubles
  mutable std::optional<bool> settled_;                              // a simulation asks after every event
};

}  // namespace dwcp::scenarios
