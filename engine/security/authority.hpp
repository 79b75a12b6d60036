// A private certificate authority: enough for the nodes of some clusters, and nothing more. Keys are Ed25519 (RFC
// 8410).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/bytes.hpp"
#include "engine/security/role.hpp"

namespace dwcp::security {

struct Validity {
  WallTime from, until;
};

struct Issued {
  std::string certificate, key;  // PEM; the key is not encrypted
};

// For a certificate by an authority elsewhere (PKCS #10, RFC 2986): the key stays where it was made.
struct SigningRequest {
  std::string request, key;  // PEM
};

// Fills with unpredictable bytes (Platform::entropy).
using Entropy = std::function<void(MutableByteSpan)>;
// What comes from a seed is known to whoever knows the seed: for worlds in which everything does, and for nothing else.
Entropy seeded_entropy(std::uint64_t seed, std::string_view purpose);
// For simulated worlds, too: TLS says what it says by default, whatever this machine's openssl.cnf has. To be called
// before anything else asks OpenSSL.
void ignore_machine_settings();

SigningRequest make_signing_request(const std::string& node, const Entropy& entropy);

class Authority {
 public:
  // An authority for `cluster` whose own certificate is that long valid.
  static Issued create(const std::string& cluster, Validity validity, const Entropy& entropy);
  // Errors: bad_configuration: one of the texts is none, they do not belong together, or they are no authority's.
  static Result<Authority> load(const Issued& own);
  ~Authority();
  Authority(Authority&&) noexcept;

  // A certificate for one node, and its key. A validity longer than the authority's own is cut short. `addresses`: DNS
  // names and IP addresses by which others than agents know the node. Throws Error(bad_value) for what is neither.
  Issued issue(const PeerName& name, Validity validity, const Entropy& entropy, Role role = Role::unsaid,
               const std::vector<std::string>& addresses = {}) const;
  // The same for a key that its host has proved to have, by a signing request. Errors: bad_value.
  Result<std::string> certify(const std::string& request_pem, const PeerName& name, Validity validity,
                              const Entropy& entropy, Role role, const std::vector<std::string>& addresses = {}) const;
  // A new certificate for the name and key of an existing one, which the caller has authenticated. Errors: bad_value.
  Result<std::string> renew(const std::string& certificate_pem, Validity validity, const Entropy& entropy, Role role,
                            const std::vector<std::string>& addresses) const;

 private:
  struct Data;
  explicit Authority(std::unique_ptr<Data> data);
  std::unique_ptr<Data> data_;
};

// Whether one of the CAs has signed the certificate directly.
bool is_issued_by(const std::string& certificate_pem, const std::string& authorities_pem);

// What a certificate says, for a person.
struct CertificateFacts {
  std::string subject, issuer, serial, fingerprint;  // SHA-256, hex with colons
  std::string name;                                  // dwcp://CLUSTER/ROLE/NODE; empty: none
  std::string key;                                   // kind of it, such as ED25519
  bool authority = false;
  WallTime valid_from{}, valid_until{};
  std::vector<std::string> addresses = {};  // DNS names and IP addresses
};
// Errors: bad_value: no certificate in PEM.
Result<CertificateFacts> describe(const std::string& certificate_pem);

}  // namespace dwcp::security
