// One host of a tried cluster: modelled guests, and an agent on a thread of its own that may die and live again. The
// guests outlive it.
#pragma once

#include <atomic>
#include <fstream>
#include <functional>
#include <memory>

#include "cli/agent/log.hpp"
#include "cli/try/layout.hpp"
#include "engine/platform/links/network.hpp"
#include "hypervisor/model/host.hpp"

namespace dwcp::cli {

class TryHost {
 public:
  struct Events {
    std::function<void()> ready;                 // its agent takes migrations; on the agent's thread
    std::function<void(const Failure&)> failed;  // it ended by itself; likewise
    // Powers another host off, and then sets the flag. Null: there is no fence device.
    std::function<void(const std::string&, std::shared_ptr<std::atomic<bool>>)> fence = {};
  };
  // Boots `guests`, of the catalogue. The network outlives it. Throws Error.
  TryHost(TryHostLayout layout, platform::links::Network& network, const model::Catalogue& catalogue,
          const std::vector<std::string>& guests, Events events);
  ~TryHost();
  TryHost(const TryHost&) = delete;
  TryHost& operator=(const TryHost&) = delete;

  const TryHostLayout& layout() const { return layout_; }
  bool lives() const { return life_ != nullptr; }
  // By its configuration file as it is now. Precondition: it does not live. Throws Error.
  void start();
  // As kill -9 does: coroutines are destroyed where they stand. No effect when it is dead.
  void kill();
  // Also ends its guests. Returns false if it was off already.
  bool power_off();
  bool was_rebooted() const { return rebooted_; }  // by the last start()

 private:
  struct Life;

  TryHostLayout layout_;
  platform::links::Network& network_;
  const Events events_;
  std::ofstream log_file_;
  Log log_;
  model::GuestHost guests_;
  bool off_ = false, rebooted_ = false;
  std::unique_ptr<Life> life_;
};

}  // namespace dwcp::cli
