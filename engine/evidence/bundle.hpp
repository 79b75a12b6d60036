// The files of an evidence bundle, and their signature. Pure.
#pragma once

#include "engine/evidence/evidence.hpp"
#include "engine/security/credentials.hpp"

namespace dwcp::evidence {

using Files = std::map<std::string, std::string>;  // by name
constexpr Bytes bundle_size_max = MiB(48);         // clients accept 64 MiB of JSON

// Without credentials it is not signed. Throws Error(bad_value) if it is too large.
Evidence make_bundle(const history::Observations& observations, const Sources& sources,
                     const security::Credentials* credentials);

// The result has no files. Throws Error(untrusted) unless the files are
// exactly those that a host with a certificate from these CAs has signed.
Evidence verify_bundle(Files files, const std::string& authorities_pem);

}  // namespace dwcp::evidence
