// This host's guests, as its hypervisor reports them.
#pragma once

#include <functional>
#include <map>

#include "engine/migration/restarting.hpp"
#include "engine/node/ha/restart_book.hpp"

namespace dwcp::node {

// In place of the definition of a replicated guest, so that no host can start it from disks of an earlier stay.
constexpr std::string_view replicated_definition = "replicated";

struct LocalSurvey {
  std::map<std::string, migration::SurveyedGuest, std::less<>> guests;  // by their key in the registry
  bool shutting_down = false;
};

using SurveyObserver = std::function<void(const LocalSurvey&)>;

class LocalGuests {
 public:
  explicit LocalGuests(migration::Hypervisor& hypervisor) : hypervisor_(hypervisor) {}

  migration::Hypervisor& hypervisor() { return hypervisor_; }
  Task<LocalSurvey> survey();
  // It is called with each survey, for as long as it exists.
  void observe(std::weak_ptr<SurveyObserver> observer) { observer_ = std::move(observer); }
  // As of the last survey.
  const LocalSurvey& last() const { return last_; }
  Task<void> power_off(std::string id, VmId vm);
  // The restart record of an active guest, without an epoch. `packed`: its last definition, to save the compression.
  // Throws Error: not_found, and refused or bad_value if it cannot start elsewhere.
  Task<RestartRecord> describe(VmId vm, ByteVector packed, bool replicated = false);

 private:
  Task<migration::HostSurvey> survey_by_listing();

  migration::Hypervisor& hypervisor_;
  LocalSurvey last_;
  std::weak_ptr<SurveyObserver> observer_;
};

}  // namespace dwcp::node
