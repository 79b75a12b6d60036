// A hypervisor and a cluster that do as a script says, and tell what they are asked.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "engine/migration/arbiter.hpp"
#include "engine/migration/hypervisor.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::migration::test {

// What the script has set. It outlives the agent's process.
struct Strings {
  struct Trouble {
    bool held = false;
    Duration takes{0};
    unsigned failures = 0;  // of the calls to come
    Errc error = Errc::internal;
  };
  std::map<std::string, Trouble> troubles;  // by the name of the call
  std::function<void(const std::string&)> tell;

  std::map<VmId, GuestInfo> guests;
  OutgoingStatus leaving;
  bool carries = true, shares_disk = false;

  Epoch highest{0};
  std::optional<Verdict> verdict;  // none: what is wanted
  std::set<NodeId> dead, members;
  bool majority = true;
};

// One life's way to the strings.
struct Calls {
  Calls(Strings& s, platform::Platform& p) : strings(s), platform(p), released(p, p.control()) {}
  // Tells of a call, if there is something to say, and returns when it is to be answered; or fails.
  Task<void> pass(std::string name, std::string told = {});

  Strings& strings;
  platform::Platform& platform;
  platform::Event released;
};

std::unique_ptr<Hypervisor> puppet_hypervisor(Calls& calls);
std::unique_ptr<Arbiter> puppet_cluster(Calls& calls);

}  // namespace dwcp::migration::test
