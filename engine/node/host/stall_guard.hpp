// A deadline for reads from the hypervisor, whose calls cannot be cancelled.
#pragma once

#include <vector>

#include "engine/platform/scope.hpp"

namespace dwcp::node {

class StallGuard {
 public:
  // A read calls `progress` after each answer. It may outlive its caller, so it must own its result.
  using Progress = std::function<void()>;
  using Read = std::function<Task<void>(Progress progress)>;

  // Reads run in `scope`, which must be on the control executor.
  StallGuard(platform::Platform& platform, platform::Scope& scope, Duration timeout)
      : platform_(platform), scope_(scope), timeout_(timeout) {}

  // Throws what `read` throws, or Error(timed_out) after `timeout` without progress. While a stalled read is
  // outstanding, later ones fail without starting, so that they do not use up the hypervisor's threads.
  Task<void> run(Read read);

 private:
  struct Pending;
  static Task<void> execute(platform::Platform& platform, std::shared_ptr<Pending> pending, Read read);
  void throw_if_stalled(const Pending& pending) const;

  platform::Platform& platform_;
  platform::Scope& scope_;
  const Duration timeout_;
  std::vector<std::shared_ptr<Pending>> pending_;
};

}  // namespace dwcp::node
