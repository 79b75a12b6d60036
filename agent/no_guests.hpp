// The hypervisor of a host that has none: a witness votes in the cluster's registry, and takes no guests.
#pragma once

#include "engine/migration/hypervisor.hpp"

namespace dwcp::agent {

class NoGuests final : public migration::Hypervisor {
 public:
  Task<std::vector<VmId>> list() override { co_return std::vector<VmId>(); }
  Task<migration::GuestInfo> find(VmId) override { co_return migration::GuestInfo(); }
  Task<migration::GuestOffer> describe(VmId vm, migration::MoveOptions) override { throw none(vm); }
  Task<std::unique_ptr<migration::OutgoingGuest>> start_outgoing(VmId vm, migration::MoveOptions,
                                                                 migration::Pipes&) override {
    throw none(vm);
  }
  Task<std::unique_ptr<migration::IncomingGuest>> start_incoming(VmId vm, migration::GuestOffer,
                                                                 migration::Pipes&) override {
    throw none(vm);
  }
  Task<void> resume(VmId vm) override { throw none(vm); }
  Task<void> discard(VmId) override { co_return; }
  Duration switchover_typical() const override { return Duration(0); }

 private:
  static Error none(const VmId& vm) {
    return Error(Errc::not_found, "VM '" + vm.text + "' is not here: this host is a witness, and has no guests");
  }
};

}  // namespace dwcp::agent
