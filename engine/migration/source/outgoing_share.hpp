// A migration's turn and bandwidth on links that several migrations share.
#pragma once

#include "engine/migration/source/convergence/convergence.hpp"
#include "engine/migration/source/outgoing_offer.hpp"

namespace dwcp::migration {

class LinkShare {
 public:
  LinkShare(Attempt& attempt, Handshake& handshake) : attempt_(attempt), handshake_(handshake) {}

  // Waits for earlier migrations on a slow link.
  Task<void> take_turn();
  // Applies the configured limits, until there is a share.
  void limit_rate();
  void claim_share();
  void take_share(const Measurement& now);

 private:
  Task<void> look_at_line();
  void tell_of_turn(BitRate line);
  void fit_streams(Duration rtt);

  Attempt& attempt_;
  Handshake& handshake_;
  bool late_ = false;  // the user knows that the deadline will be missed
};

}  // namespace dwcp::migration
