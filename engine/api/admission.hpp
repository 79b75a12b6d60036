// How a host joins: it has an invitation and no certificate yet, and goes with one.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace dwcp::api {

// As the host says it.
struct Newcomer {
  std::string node;                    // what it is to be called
  std::string request;                 // for a certificate (PKCS #10) in PEM
  std::vector<std::string> addresses;  // DNS names and IP addresses by which people know it
  std::string invitation;              // its id, which TLS proved
  bool edge = false;
};
struct Admitted {
  std::string certificate, authorities;  // PEM
};
// Uses the invitation up. Throws Error.
using Admit = std::function<Admitted(const Newcomer&)>;

}  // namespace dwcp::api
