// What the API needs from the code that has the CA's files.
#pragma once

#include "engine/node/state/finding.hpp"
#include "engine/platform/task.hpp"
#include "engine/security/role.hpp"

namespace dwcp::api {

struct RotationStatus {
  std::string phase = "none";                 // none, trusting, reissuing, reissued, retiring, done
  std::vector<std::string> waiting_for = {};  // hosts
};

// All functions may throw Error.
class CertificateService {
 public:
  virtual ~CertificateService() = default;
  // A new certificate for the one that a host has authenticated with. Both are PEM.
  virtual std::string reissue(const std::string& certificate, security::Role role,
                              const std::vector<std::string>& addresses) = 0;
  // Creates a CA on this host, which all hosts then change to.
  virtual Task<void> start_rotation() = 0;
  // All hosts stop trusting other CAs.
  virtual Task<void> finish_rotation() = 0;
  virtual RotationStatus rotation() = 0;
  virtual bool has_ca_key() = 0;
  virtual node::Findings findings() = 0;
};

}  // namespace dwcp::api
