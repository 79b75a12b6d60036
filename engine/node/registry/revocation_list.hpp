// Distributes revoked certificates. The list only grows: every host keeps a copy in the state file "revoked", and
// writes back what the registry lacks, so that no restore makes a certificate valid again.
//
//   settings  "revoked/serial/HEX": "1"; "revoked/name/NAME": seconds since 1970, in decimal
//   file      for each setting: key text, value text
#pragma once

#include "engine/security/credentials.hpp"

namespace dwcp::node {

class Registry;

class RevocationList {
 public:
  static constexpr std::size_t entries_max = 512;

  // The references outlive this object.
  RevocationList(platform::Platform& platform, Registry& registry, security::CredentialStore& store)
      : platform_(platform), registry_(registry), store_(store) {}

  // Before the agent accepts connections.
  Task<void> load();
  // Until it is cancelled.
  Task<void> run();
  // Throws Error: bad_value, out_of_budget, and timed_out without a quorum.
  Task<void> revoke(security::Revocations more);
  security::Revocations all() const { return store_.revocations(); }

 private:
  security::Revocations in_registry() const;
  Task<void> publish(security::Revocations wanted);

  platform::Platform& platform_;
  Registry& registry_;
  security::CredentialStore& store_;
  security::Revocations stored_;
};

}  // namespace dwcp::node
