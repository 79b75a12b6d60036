// What the parts of failover share.
#pragma once

#include "engine/node/ha/local_guests.hpp"
#include "engine/node/ha/local_state.hpp"
#include "engine/node/ha/protection_store.hpp"
#include "engine/node/ha/restarts.hpp"

namespace dwcp::node {

struct FailoverContext {
  platform::Platform& platform;
  ProtectionStore store;
  LocalGuests guests;
  LocalState state;
  Restarts::Here here = {};
  Restarts::Peers peers = {};

  bool is_promoting(const std::string& guest) const { return here.is_promoting && here.is_promoting(guest); }
  bool can_act() const { return here.is_ready && here.is_ready() && store.has_quorum(); }
};

}  // namespace dwcp::node
