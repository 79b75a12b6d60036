// What playing events needs from a simulated or a live world.
#pragma once

#include "scenarios/runner/guests.hpp"
#include "scenarios/runner/migration_tracker.hpp"

namespace dwcp::scenarios {

using Done = std::function<void()>;
using OnReply = std::function<void(const Reply&)>;

class HostControl {
 public:
  virtual ~HostControl() = default;
  virtual Duration now() const = 0;  // since the start of the run
  virtual void at(Duration time, std::function<void()> then) = 0;
  virtual void record(std::string_view name, platform::Fields fields) = 0;

  virtual bool is_ready(const std::string& host) const = 0;
  // Whether no fault stands between two agents.
  virtual bool in_contact(const std::string& a, const std::string& b) const = 0;
  // Precondition: is_ready(host). `then` is called exactly once, and not before this returns.
  virtual void call(const std::string& host, Call call, OnReply then) = 0;
  virtual void enable_agent(const std::string& host, JoinTicket ticket) = 0;
  virtual void disable_agent(const std::string& host) = 0;
};

// All of these outlive the run.
struct Stage {
  const Scenario& scenario;
  const GuestIds& ids;
  HostControl& world;
  Experiment& experiment;
  const MigrationTracker& tracker;
  platform::WallTime start = {};  // of a simulated run
};

}  // namespace dwcp::scenarios
