// An edge host's certificate has the role `edge`, and its site as a second URI: urn:dwcp:site:SITE.
#pragma once

#include <optional>

#include "engine/base/percent.hpp"
#include "engine/security/revocation.hpp"

namespace dwcp::security {

constexpr std::string_view site_uri_prefix = "urn:dwcp:site:";

// For the `addresses` of Authority.
inline std::string site_uri(const std::string& site) { return std::string(site_uri_prefix) + percent_encoded(site); }

struct EdgeCertificate {
  CertificateId id;
  std::string site;
};

// Empty unless the certificate has the role and a site. Does not verify the signature.
std::optional<EdgeCertificate> read_edge_certificate(const std::string& pem);

}  // namespace dwcp::security
