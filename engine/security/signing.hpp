// What vouchers and detached signatures share. Internal to this directory.
#pragma once

#include "engine/base/bytes.hpp"
#include "engine/security/credentials_data.hpp"

namespace dwcp::security {

ByteVector signature_of(const Credentials& credentials, ByteSpan text);
bool is_signed_by(X509* certificate, ByteSpan text, ByteSpan signature);
// Why the first certificate is not trusted at `now`; empty if it is.
std::string objection_to(const std::vector<Certificate>& chain, X509_STORE* authorities, WallTime now);

}  // namespace dwcp::security
