// What Credentials are made of, for the channels. Internal to this folder.
#pragma once

#include "engine/security/credentials.hpp"
#include "engine/security/invited.hpp"
#include "engine/security/openssl.hpp"
#include "engine/security/role.hpp"

namespace dwcp::security {

constexpr Roles guests_carriers{Role::unsaid, Role::host};
constexpr Roles files_carriers{Role::unsaid, Role::host, Role::transfer};
constexpr Roles api_callers{Role::unsaid, Role::host, Role::viewer, Role::mover, Role::admin};

// Application protocols (ALPN, RFC 7301): a server of something else is not spoken to by mistake.
constexpr unsigned char sessions_protocol[] = {4, 'd', 'w', 'c', 'p'};
constexpr unsigned char http_protocol[] = {8, 'h', 't', 't', 'p', '/', '1', '.', '1'};

// What is asked of the peer on one connection; SSL's application data.
struct Verdict {
  Roles peers;                  // whose certificates will do
  std::string refused = {};     // whose was not trusted
  bool http = false;            // may be spoken, too
  FindInvited invited = {};     // whose secrets will do as well
  std::string invitation = {};  // that was taken
  bool edge = false;            // edge certificates are accepted too
};
bool speaks_http(const SSL* ssl);  // was agreed

struct Credentials::Data {
  SslContext context;  // of either side
  PeerName name;
  CertificateId id;
  WallTime valid_until{};
  Role role = Role::unsaid;
  mutable Roles peers = guests_carriers;  // whose certificates will do; set before anybody else has the credentials
};

// The one dwcp:// name of a certificate (subjectAltName, RFC 5280, section 4.2.1.6). Errors: untrusted.
Result<PeerName> name_in(const X509* certificate);
CertificateId id_of(const X509* certificate);
std::vector<std::string> uris_in(const X509* certificate, std::string_view prefix);
// The dwcp:// name as it is written.
Result<std::string> uri_in(const X509* certificate);

}  // namespace dwcp::security
