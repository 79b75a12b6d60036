// Whether this host takes guests. One that was emptied stays empty until it is released, whatever becomes of its agent.
#pragma once

#include <string>

#include "engine/platform/platform.hpp"

namespace dwcp::node {

class Door {
 public:
  // The platform outlives it.
  Door(platform::Platform& platform, std::string node) : platform_(platform), node_(std::move(node)) {}

  // Finds out how it was left. Throws Error as the platform's storage does, like the following two.
  Task<void> load();
  // Returns when a crash of the machine would not open it again.
  Task<void> close();
  Task<void> open();

  bool is_open() const { return open_; }
  // Why guests are refused, and what to do about it; empty: they are not.
  std::string objection() const;

 private:
  platform::Platform& platform_;
  const std::string node_;
  bool open_ = true;
};

}  // namespace dwcp::node
