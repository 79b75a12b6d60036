// Carries out the actions of reconcile().
#pragma once

#include "engine/node/ha/lease.hpp"

namespace dwcp::node {

struct ReconcileStep {
  acp::Guest entry;  // on which the decision is based
  GuestFacts facts;
  GuestAction action;
  TimePoint decided_at;
  unsigned failures = 0;  // of earlier attempts
};

class Actuator {
 public:
  Actuator(FailoverContext& context, Lease& lease)
      : ha_(context),
        lease_(lease),
        describing_(std::make_shared<platform::Mutex>(context.platform, context.platform.control())) {}
  // Returns what the operator should know about the guest, if anything. Throws Error if the action has failed.
  Task<std::string> execute(ReconcileStep step);

 private:
  RestartRecord record_of(const acp::Guest& entry);
  Task<std::string> record_running(acp::Guest entry, VmId vm);
  Task<void> record_off(acp::Guest entry, std::string reason);
  Task<std::string> definition_for(const ReconcileStep& step);
  Task<void> start(ReconcileStep step);
  Task<void> boot(RestartRecord record, std::string definition);
  Task<void> handle_failed_start(RestartRecord record, Failure failure, unsigned failures);

  FailoverContext& ha_;
  Lease& lease_;
  std::shared_ptr<platform::Mutex> describing_;  // routine updates must not occupy all connections to the hypervisor
};

}  // namespace dwcp::node
