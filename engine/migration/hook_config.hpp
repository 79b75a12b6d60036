// The operator's programs that run around a migration (docs/migration-hooks.md).
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "engine/base/units.hpp"
#include "engine/platform/task.hpp"

namespace dwcp::migration {

struct HookConfig {
  // The source waits 30 s for the answer to its offer, which follows the `prepare` hooks.
  static constexpr Duration timeout_max = std::chrono::seconds(20);

  using Variables = std::map<std::string, std::string>;
  // Throws Error unless the program succeeds within `timeout`.
  using Program = std::function<Task<void>(Variables variables, Duration timeout)>;

  std::vector<Program> prepare = {}, resume = {}, release = {}, rollback = {};
  Duration timeout = std::chrono::seconds(10);  // for all programs of one event
  std::string site = {};

  bool empty() const { return prepare.empty() && resume.empty() && release.empty() && rollback.empty(); }
};

}  // namespace dwcp::migration
