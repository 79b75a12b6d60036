// The other hosts of the cluster: those that the configuration names, and those that these know of.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "engine/ass/service.hpp"
#include "engine/node/host/address_table.hpp"
#include "engine/node/state/config.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::node {

class Neighbours {
 public:
  // The platform outlives it. Throws Error(bad_configuration).
  Neighbours(platform::Platform& platform, const NodeConfig& config);

  // Finds others and is found, until cancelled; without discovery, or a port for it, it ends at once and says why in a
  // record.
  Task<void> run();
  // Before run(): reads the stored addresses.
  Task<void> load();

  // names() leaves out the hosts for which this is true.
  void hide(std::function<bool(const std::string&)> is_hidden) { is_hidden_ = std::move(is_hidden); }
  std::vector<std::string> names() const;  // without this host's
  // All paths to its agent; empty: nobody knows the host.
  std::vector<platform::Endpoint> paths(const std::string& name) const;
  // For API and registry traffic: see AddressTable::with_fallback().
  std::vector<platform::Endpoint> control_paths(const std::string& name) const {
    return addresses_.with_fallback(name, configured(name));
  }
  // Whose address that is; empty: nobody's that is known.
  std::string name_at(const platform::Endpoint& at) const;
  // What the others say of it, for a host that took part; null: nothing.
  std::optional<ass::Member> member(const std::string& name) const;

 private:
  std::vector<platform::Endpoint> configured(const std::string& name) const;
  void learn_address(const std::string& name);
  Task<void> store_addresses();

  platform::Platform& platform_;
  const std::string own_;
  const std::map<std::string, std::vector<platform::Endpoint>> peers_;
  std::shared_ptr<ass::Service> found_;  // null: no discovery
  std::function<bool(const std::string&)> is_hidden_;
  AddressTable addresses_, stored_;
  platform::Event addresses_changed_;
};

}  // namespace dwcp::node
