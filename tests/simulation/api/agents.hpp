// Whole agents around a router in ns-3: each with modelled guests, a registry, and the HTTP API by which they and their
// clients speak.
#pragma once

#include <nlohmann/json.hpp>

#include "engine/api/server.hpp"
#include "hypervisor/model/host.hpp"
#include "sim/world.hpp"

namespace dwcp::api::test {

using Json = nlohmann::json;

class Agents {
 public:
  struct HostWanted {
    std::string name, rack;
    Bytes memory = GiB(2);
    bool discovery = false;
  };
  // `guests`: name by name, with the host where each begins; all have so much memory.
  Agents(const std::vector<HostWanted>& hosts, const std::map<std::string, std::string>& guests, Bytes guest_memory,
         const std::vector<model::DiskConfig>& disks = {});
  ~Agents();

  // The API's answer, asked at a host. Throws Error(refused) naming what it says, for a status of 400 or more.
  Json ask(const std::string& host, const std::string& method, const std::string& target, const Json& body = {});
  // The first host begins a registry; returns when all are in it.
  void decide_together();

  void kill(const std::string& host);
  void start(const std::string& host) { hosts_.at(host).program->start(); }
  void cut(const std::string& host) { hosts_.at(host).link->cut(); }
  void mend(const std::string& host) { hosts_.at(host).link->restore(); }
  void mend_after(const std::string& host, Duration delay);
  void set_rate(const std::string& host, BitRate rate) { hosts_.at(host).link->set_rate(rate); }
  model::GuestHost& hypervisor(const std::string& host) { return *hosts_.at(host).guests; }
  void run_for(Duration time) { world_.run_until(world_.now() + time); }
  // False: it did not come to that.
  bool until(const std::function<bool()>& goal, Duration limit);

  // Where it runs; empty: nowhere.
  std::string host_of(const std::string& guest) const;
  // How often it was let run on another host than before.
  unsigned moves_of(const std::string& guest) const { return moves_.at(guest); }
  // Records of that name so far, of all agents.
  std::vector<std::string> told(const std::string& name) const;

 private:
  struct Host {
    std::unique_ptr<model::GuestHost> guests;
    sim::Machine* machine = nullptr;
    sim::Link* link = nullptr;
    sim::Program* program = nullptr;
    std::shared_ptr<security::CredentialStore> credentials = {};
    std::string rack;
    bool discovery = false;
    std::weak_ptr<Server> server = {};  // of the present life
  };
  Task<void> live(std::string name, platform::Platform& platform);

  sim::World world_;
  model::Catalogue catalogue_;
  std::map<std::string, Host> hosts_;
  std::string first_;
  std::map<std::string, unsigned> moves_;
  std::map<std::string, std::string> last_on_;
  std::vector<std::pair<std::string, std::string>> records_;  // name, process
};

}  // namespace dwcp::api::test
