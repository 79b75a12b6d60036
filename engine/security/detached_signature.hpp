// A host's signature of a document, in a form that the openssl command can check.
#pragma once

#include "engine/security/credentials.hpp"

namespace dwcp::security {

// PEM: the host's certificate, then its intermediate CAs.
std::string certificate_chain(const Credentials& credentials);
// Base64. The key also signs TLS handshakes and vouchers, so a client must never be able to choose `text`.
std::string sign_detached(const Credentials& credentials, std::string_view text);
// Returns the signer. Throws Error(untrusted) unless it is a host whose certificate was valid at `signed_at`.
PeerName verify_detached(std::string_view text, std::string_view signature, std::string_view chain_pem,
                         std::string_view authorities_pem, WallTime signed_at);

}  // namespace dwcp::security
