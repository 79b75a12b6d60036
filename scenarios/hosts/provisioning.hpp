// Sets up a scenario's hosts as an operator would: `init` on the first, `join` on the others, then the scenario's keys.
#pragma once

#include "agent/membership/enrollment.hpp"
#include "agent/settings.hpp"
#include "scenarios/format/scenario.hpp"
#include "scenarios/hosts/memory_system.hpp"
#include "scenarios/hosts/nat.hpp"
#include "scenarios/hosts/reachability.hpp"

namespace dwcp::scenarios {

class Provisioning {
 public:
  // If this file of a host has text, its agent reports that as its version.
  static constexpr const char* version_file = "/etc/dwcp-release";

  struct World {
    // The address of the host's agent on one of its links.
    std::function<platform::Endpoint(const std::string& host, std::size_t link)> address;
    std::function<MemorySystem::Hardware(const std::string& host)> hardware;
    bool own_network_stacks = true;  // false: the hosts share loopback, so none may listen on all addresses
    std::uint16_t plain_api_port = 0;
  };
  // The scenario outlives this object.
  Provisioning(const Scenario& scenario, std::uint64_t seed, World world);

  const Scenario& scenario() const { return scenario_; }
  MemorySystem& system(const std::string& host) { return *hosts_.at(host).system; }
  // From the host's files as they are now. Errors: bad_configuration.
  Result<agent::Settings> settings(const std::string& host);
  // Throws Error(bad_scenario) if the agent of an initial member would not start.
  void check();
  // The number of other core hosts in the cluster at the start.
  std::size_t initial_peers() const { return core_members_ - 1; }

  agent::NewHost enrollment(const std::string& host) const;
  // Where `host` reaches the agent of `peer`.
  std::vector<platform::Endpoint> addresses(const std::string& host, const std::string& peer) const;
  // Deletes the configuration and the keys, as a reinstallation does.
  void wipe(const std::string& host);
  // Takes effect when the agent restarts.
  void change_address(const std::string& host) { hosts_.at(host).port_offset += 2; }
  // Of an edge host.
  Nat nat_of(const std::string& host);
  void change_public_address(const std::string& site) { ++public_addresses_[site]; }
  // As `dwcp pki issue` does. Without `until` the certificate has the usual lifetime. With it, the
  // agent cannot replace the file.
  void install_certificate(const std::string& host, std::optional<security::WallTime> until);

 private:
  struct HostSetup {
    std::unique_ptr<MemorySystem> system;
    Json place, keys;  // `keys`: the scenario's and the host's `agent`
    bool discovered = false;
    unsigned port_offset = 0;
  };
  std::vector<std::string> listen(const std::string& host) const;
  Json peers(const std::string& host, const Json& written) const;

  const Scenario& scenario_;
  World world_;
  Reachability reachability_;
  std::set<std::string> members_, sources_;
  Json common_keys_;
  std::map<std::string, HostSetup> hosts_;
  std::size_t core_members_ = 0;
  std::map<std::string, unsigned> public_addresses_;  // by edge site
};

}  // namespace dwcp::scenarios
