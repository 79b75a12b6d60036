// What the source asks the registry: whether the guest may leave, and who owns it after the switchover.
#pragma once

#include "engine/migration/source/attempt.hpp"

namespace dwcp::migration {

class ClusterVote {
 public:
  explicit ClusterVote(Attempt& attempt) : attempt_(attempt) {}

  Task<Epoch> highest_epoch(const std::string& uuid);
  Task<void> intend();
  bool may_stop_guest();
  Task<void> give_away();
  Task<void> ask_cluster();
  Task<void> write_verdict();
  // After a rollback: undoes intend() and give_away() in the background.
  void withdraw();

 private:
  Verdict wanted() const;
  Task<void> hear_running(std::optional<Verdict>& verdict, platform::Scope& asking);
  Task<void> tell_of_waiting();

  Attempt& attempt_;
  bool intended_ = false, given_away_ = false;  // the registry may have recorded it
  bool waits_to_stop_ = false, verdict_written_ = false;
};

}  // namespace dwcp::migration
