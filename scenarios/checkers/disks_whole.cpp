#include "scenarios/checkers/disks_whole.hpp"

namespace dwcp::scenarios {

void DisksWhole::on_guest(const GuestChange& change) {
  if (change.state == migration::GuestState::running) {
    runners_[change.vm] = change.host;
    check(change.time, change.vm, change.host);
  } else if (const auto runner = runners_.find(change.vm); runner != runners_.end() && runner->second == change.host) {
    runners_.erase(runner);
  }
}

void DisksWhole::at_end(Duration time) {
  for (const auto& [vm, host] : runners_) check(time, vm, host);
}

// A disk is damaged once.
void DisksWhole::check(Duration time, const std::string& vm, const std::string& host) {
  if (left_out_.contains(vm)) return;
  for (const Disk& disk : look_(vm, host)) {
    if ((disk.wrong_blocks == 0 && !disk.had_two_writers) || !found_.emplace(vm, disk.name).second) continue;
    std::string what = disk.had_two_writers ? "two hosts wrote to it at once" : "";
    if (disk.wrong_blocks > 0)
      what += (what.empty() ? "" : ", and ") + std::to_string(disk.wrong_blocks) +
              " blocks differ from the guest's last write";
    violated(time, "VM '" + vm + "' on " + host + ", disk " + disk.name + ": " + what);
  }
}

}  // namespace dwcp::scenarios
