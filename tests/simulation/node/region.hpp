// Some hosts with modelled guests on one storage, and a registry in memory that all of them reach; without migrations.
#pragma once

#include <set>

#include "engine/acp/core/alone.hpp"
#include "engine/node/ha/fence.hpp"
#include "engine/node/ha/restarts.hpp"
#include "hypervisor/model/host.hpp"
#include "sim/world.hpp"

namespace dwcp::node::test {

class Region {
 public:
  struct HostWanted {
    std::string name;
    Bytes memory = GiB(1);
    bool open = true;
    bool reaches_disks = true;
    HostPlace place = {};
  };
  // How lost hosts are switched off; `works`: whether that does what it says.
  struct FenceWanted {
    Duration after = std::chrono::minutes(1), lease = std::chrono::seconds(30), takes = std::chrono::seconds(3);
    bool works = true;
    bool program = true;      // false: hosts have nothing but their watchdogs
    Duration watchdog{0};     // counts to so much; 0: there is none
    bool no_way_out = false;  // of it
  };
  // `guests`: by name, with their memory; each has a disk that all hosts see, but for "local".
  Region(const std::vector<HostWanted>& hosts, const std::map<std::string, Bytes>& guests,
         std::optional<FenceWanted> fence = {});
  ~Region();

  model::GuestHost& guests(const std::string& host) { return *hosts_.at(host).guests; }
  void boot(const std::string& vm, const std::string& host) { guests(host).boot(VmId(vm)); }
  // Asks the host's part in it, and waits for the end. What it threw.
  Failure ask(const std::string& host, std::function<Task<void>(Restarts&)> what);
  Failure protect(const std::string& vm, const std::string& host);
  void open(const std::string& host) { hosts_.at(host).open = true; }  // it takes guests
  // The host sees the disks that all others do, from now on.
  void connect_disks(const std::string& host) { *elsewhere_.at(host) = *storage_; }
  // Its power fails for good; and that is confirmed.
  void lose(const std::string& host);
  // It runs, and reaches nobody; until it does again.
  void cut(const std::string& host, bool away = true) { hosts_.at(host).away = away; }
  // It hears all, and others do not hear it, but for the registry.
  void mute(const std::string& host) { hosts_.at(host).mute = true; }
  // Hosts that their watchdogs have started anew, in their order.
  const std::vector<std::string>& started_anew() const { return started_anew_; }
  // Hosts that were to be switched off, in their order; and the most that were at it at once for one of them.
  const std::vector<std::string>& fenced() const { return fenced_; }
  std::size_t fencing_at_once() const { return fencing_at_once_; }
  void mend_fence() { fence_->works = true; }
  void bury(const std::string& host) { decide(acp::Bury{NodeId(host)}); }
  void kill_agent(const std::string& host);
  // A host whose power had failed; its guests are off.
  void start(const std::string& host) { hosts_.at(host).program->start(); }
  acp::Answer decide(acp::Order order);
  void make_rule(unsigned id, const std::string& text);
  void run_for(Duration time) { world_.run_until(world_.now() + time); }
  // False: it did not come to that.
  bool until(const std::function<bool()>& goal, Duration limit);

  // Hosts that run the guest now, and the most at any moment.
  std::set<std::string> runners(const std::string& vm) const;
  std::size_t runners_max() const { return runners_max_; }
  bool runs_on(const std::string& vm, const std::string& host) const {
    return runners(vm) == std::set<std::string>{host};
  }
  // Protected guests that run nowhere, as the host has it: "web: b, c".
  std::string waiting(const std::string& host) const;
  const acp::Registry& registry() const { return decided_->registry; }
  std::string uuid(const std::string& vm) const;
  Duration now() const { return world_.now().time_since_epoch(); }

 private:
  class TestWatchdog;
  struct Host {
    std::optional<TimePoint> ends;  // its watchdog's count; none: it does not count
    std::unique_ptr<model::GuestHost> guests;
    sim::Program* program = nullptr;
    Restarts* restarts = nullptr;  // of the present life
    bool open = true, away = false, mute = false;
    HostPlace place = {};
    std::size_t fencing = 0;  // by how many
  };
  Task<void> switch_off(platform::Platform& platform, std::string host);
  std::shared_ptr<Fence> make_fence(platform::Platform& platform, std::shared_ptr<acp::Decisions> decisions,
                                    RegistryArbiter& arbiter, const NodeId& self);
  Task<void> live(std::string name, platform::Platform& platform);
  Task<void> watch(platform::Platform& platform);

  sim::World world_;
  const std::shared_ptr<acp::Alone::Shared> decided_ = std::make_shared<acp::Alone::Shared>();
  const std::shared_ptr<model::Storage> storage_ = std::make_shared<model::Storage>();
  std::map<std::string, std::shared_ptr<model::Storage>> elsewhere_ = {};  // of hosts that do not reach it
  model::Catalogue catalogue_;
  std::map<std::string, Host> hosts_;
  acp::Caller operator_{NodeId("operator"), 1};
  std::size_t runners_max_ = 0;
  std::optional<FenceWanted> fence_;
  std::vector<std::string> fenced_, started_anew_;
  sim::Program* power_ = nullptr;  // starts hosts anew whose watchdog was not fed
  std::size_t fencing_at_once_ = 0;
};

}  // namespace dwcp::node::test
