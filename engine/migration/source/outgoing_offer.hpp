// Connects to the destination, and agrees on the migration in the newest common protocol version.
#pragma once

#include "engine/migration/source/attempt.hpp"

namespace dwcp::migration {

class Handshake {
 public:
  explicit Handshake(Attempt& attempt) : attempt_(attempt) {}

  Task<void> connect();
  // Applies to the next connect().
  void use_streams(unsigned count) { streams_ = count; }
  Task<void> agree(Offer terms);
  // The match window that both sides still have from an earlier migration.
  hde::KeptWindow take_window() { return std::move(window_); }

 private:
  // None: the destination does not support the version of `terms`.
  Task<std::optional<Message>> offer(const Offer& terms, std::optional<KeptWindows::Kept>& kept);
  void encode_for_older_peer(Offer& terms);

  Attempt& attempt_;
  std::optional<unsigned> streams_;
  hde::KeptWindow window_;
};

}  // namespace dwcp::migration
