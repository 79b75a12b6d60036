// Maintenance mode: this host takes no guests while anyone holds it, whatever becomes of its agent.
#pragma once

#include <functional>
#include <vector>

#include "engine/node/state/hold.hpp"
#include "engine/platform/event.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::node {

class Door {
 public:
  static constexpr std::size_t plan_holds_max = 8;  // the oldest gives way

  // The platform outlives it.
  Door(platform::Platform& platform, std::string node)
      : platform_(platform), node_(std::move(node)), stored_(platform, platform.control()) {}

  // Finds out how it was left. Throws Error as the platform's storage does, like the following four.
  Task<void> load();
  // Replaces the same owner's hold. Returns when a crash of the machine would not open the host again.
  Task<void> hold(Hold hold);
  // Ends the holds for which `ends` is true.
  Task<void> release(std::function<bool(const Hold&)> ends);
  // An operator's hold; and the end of all holds.
  Task<void> close();
  Task<void> open();

  // While a hook runs, its hold cannot be released.
  void set_hook_running(bool running) { hook_running_ = running; }
  const std::vector<Hold>& holds() const { return holds_; }
  bool is_open() const { return open_; }
  // Why guests are refused, and what to do about it; empty: they are not.
  std::string objection() const;

 private:
  Task<void> store();

  platform::Platform& platform_;
  const std::string node_;
  std::vector<Hold> holds_;
  platform::Event stored_;
  bool open_ = true, storing_ = false, hook_running_ = false;
};

// The text of objection().
std::string maintenance_objection(const std::string& node, const std::vector<Hold>& holds);

}  // namespace dwcp::node
