// SIGHUP. Certificates are loaded at once. A changed configuration is validated, and applied by executing the agent
// again in the same process once that interrupts nothing.
#pragma once

#include <boost/asio/signal_set.hpp>

#include "agent/agent.hpp"
#include "engine/platform/native/native_platform.hpp"

namespace dwcp::cli {

class Reload {
 public:
  // The references outlive this object. An empty `config` is never read again.
  Reload(platform::native::NativePlatform& platform, agent::Agent& agent, std::filesystem::path config);

  // Whether this object has stopped the platform; the caller then calls restart().
  bool is_due() const { return due_; }
  [[noreturn]] void restart() const;

 private:
  Task<void> run();
  bool has_valid_change();
  bool is_busy(const node::ClusterState& here);

  platform::native::NativePlatform& platform_;
  agent::Agent& agent_;
  std::filesystem::path config_;
  std::string loaded_text_;
  std::vector<std::string> command_;
  asio::signal_set hangups_;
  bool due_ = false;
  platform::Scope scope_;
};

}  // namespace dwcp::cli
