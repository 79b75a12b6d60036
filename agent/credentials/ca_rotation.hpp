// The state of a CA rotation, in the registry. No private key ever leaves its host.
//
//   "pki/ca"          "1 trust\n" or "1 retire\n", then the new CA's certificate in PEM
//   "pki/hosts/HOST"  the host's stage as a digit, then the new CA's fingerprint
#pragma once

#include "engine/api/certificate_service.hpp"
#include "engine/node/assembly/node.hpp"

namespace dwcp::agent {

class CaRotation {
 public:
  enum class Stage : char { none = '0', trusted, reissued, retired };

  // Reads the current state. The node outlives this object.
  explicit CaRotation(node::Node& node);

  const std::string& ca() const { return ca_; }  // PEM; empty if there has been no rotation
  bool is_retiring() const { return retiring_; }
  std::string announcement() const;  // "pki/ca"; an edge host gets it from its gateways
  Stage stage_of(const std::string& host) const;
  std::vector<std::string> hosts_before(Stage stage) const;
  api::RotationStatus status() const;

  // These throw Error without a quorum.
  Task<void> announce(std::string ca, bool retire);
  Task<void> report(Stage stage);

 private:
  node::Node& node_;
  std::string ca_, fingerprint_;
  bool retiring_ = false;
};

}  // namespace dwcp::agent
