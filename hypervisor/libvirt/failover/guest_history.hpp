// Why each guest is off, or paused. libvirt forgets that when its daemon restarts or the guest is undefined, and cannot
// tell dwcp's `destroy` from an operator's. So it is kept in one file for each guest, below /run: the files outlive the
// agent, and disappear with a reboot. Thread-safe.
//
//   UUID   "1 MARK DOMAIN_ID NAME"
//   migrating/NAME   empty
#pragma once

#include <filesystem>
#include <map>
#include <mutex>
#include <set>

#include "engine/migration/restarting.hpp"
#include "hypervisor/libvirt/daemon/statistics.hpp"

namespace dwcp::libvirt {

class GuestHistory {
 public:
  enum class Mark { ran, fenced, quarantined, shut_down, crashed, departed };

  explicit GuestHistory(std::filesystem::path directory);

  // `domains`: all of the host's.
  std::vector<migration::SurveyedGuest> update(const std::vector<DomainStatus>& domains);
  // Before dwcp stops the domain, or after it has paused it.
  void mark(const DomainStatus& domain, Mark mark);
  bool is_quarantined(const VmId& vm) const;
  // From the start of a migration until the guest is resumed or discarded.
  void set_migrating(const VmId& vm, bool migrating);
  // dwcp has removed the guest from this host.
  void forget(const VmId& vm);

 private:
  struct Entry {
    Mark mark = Mark::ran;
    unsigned id = 0;
    std::string name;
    friend bool operator==(const Entry&, const Entry&) = default;
  };
  migration::SurveyedGuest observe(const DomainStatus& domain);
  void store(const std::string& uuid, const Entry& entry);
  void end_migration(const std::string& name);
  void erase(const std::string& uuid);

  std::filesystem::path directory_;
  mutable std::mutex mutex_;
  std::map<std::string, Entry> entries_;
  std::set<std::string> interrupted_;  // guests that a previous agent was migrating
};

}  // namespace dwcp::libvirt
