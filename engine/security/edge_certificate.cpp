#include "engine/security/edge_certificate.hpp"

#include "engine/security/credentials_data.hpp"

namespace dwcp::security {

std::optional<EdgeCertificate> read_edge_certificate(const std::string& pem) {
  const auto chain = read_certificates(pem);
  if (chain.empty()) return {};
  const X509* certificate = chain.front().get();
  if (const auto name = uri_in(certificate); !name || role_in(*name) != Role::edge) return {};
  const std::vector<std::string> uris = uris_in(certificate, site_uri_prefix);
  if (uris.size() != 1) return {};
  const auto site = percent_decoded(uris.front().substr(site_uri_prefix.size()));
  if (!site || site->empty()) return {};
  return EdgeCertificate{id_of(certificate), *site};
}

}  // namespace dwcp::security
