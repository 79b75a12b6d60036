// The interfaces through which a node's services reach the node that owns them.
#pragma once

#include "engine/node/host/job_board.hpp"
#include "engine/node/host/neighbours.hpp"

namespace dwcp::node {

class Registry;
class ReplicationService;

// For services that observe this host.
class LocalHost {
 public:
  virtual ~LocalHost() = default;

  virtual platform::Platform& platform() = 0;
  virtual migration::Hypervisor& hypervisor() = 0;
  virtual migration::Agent& agent() = 0;
  virtual const NodeConfig& config() const = 0;
  virtual const Neighbours& neighbours() const = 0;
  virtual const std::shared_ptr<JobBoard>& jobs() const = 0;
  virtual bool ready() const = 0;
  virtual bool has_registry() const = 0;
  virtual Registry& registry() = 0;
  virtual std::vector<VmId> moving_in() const = 0;
  virtual std::vector<platform::Endpoint> destination_of(const std::string& to) const = 0;
};

// For services that also check or start migrations.
class MigrationHost : public LocalHost {
 public:
  virtual Task<JobPtr> start(Order order) = 0;
  virtual Task<migration::GuestInfo> movable_guest(const Order& order) = 0;
  virtual Task<migration::Precheck> precheck(Order order) = 0;
  virtual Task<migration::Precheck> precheck(Order order, lookup::IndexRequest index) = 0;
  virtual migration::Policy policy_of(const Order& order) const = 0;
  virtual void free_slot() = 0;
  virtual bool is_ending() const = 0;
  virtual ReplicationService& replication() = 0;
};

}  // namespace dwcp::node
