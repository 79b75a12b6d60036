// A host's word, proved by its certificate: a statement, the signature of the certificate's key, and the certificate
// itself with those between it and an authority. Whoever trusts the authority can check it, wherever it comes from.
#pragma once

#include "engine/base/bytes.hpp"
#include "engine/security/credentials.hpp"

namespace dwcp::security {

constexpr std::size_t voucher_size_max = 16 * 1024;

// Precondition: the statement is at most 1024 bytes. Throws Error(bad_configuration) when the certificates are too long
// for a voucher.
ByteVector vouch(const Credentials& credentials, ByteSpan statement);

struct Vouched {
  PeerName by;
  ByteSpan statement;  // within the voucher
  CertificateId certificate = {};
};
// Errors: untrusted: it is none, no authority of `ours` vouches for the certificate `now`, it is of another cluster or
// no host's, or the signature is wrong.
Result<Vouched> check_voucher(const Credentials& ours, ByteSpan voucher, WallTime now);

}  // namespace dwcp::security
