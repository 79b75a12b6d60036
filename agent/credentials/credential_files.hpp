// A node's certificate, its key and the authorities that it trusts, as files.
#pragma once

#include <filesystem>
#include <memory>

#include "agent/system.hpp"
#include "engine/security/credentials.hpp"

namespace dwcp::agent {

// Where they are when nobody says otherwise.
inline const std::filesystem::path default_pki = "/etc/dwcp/pki";

struct CredentialFiles {
  std::filesystem::path certificate, key, authorities;
};
// Names as `dwcp pki issue` gives them.
CredentialFiles files_in(const std::filesystem::path& folder);

// The whole of a small text file. Errors: not_found, storage_failed.
Result<std::string> read_text(const std::filesystem::path& file);

// Errors: not_found and bad_configuration, naming the file and what would be right; also for a key that everybody may
// read.
Result<std::shared_ptr<const security::Credentials>> load(const CredentialFiles& files, security::WallTime now,
                                                          const System& system = native_system());

// The same now, but an edge host also gets an expired certificate: it may have been offline for that long, and its
// agent must start for its local socket and its open hand-overs. No peer accepts that certificate.
Result<std::shared_ptr<const security::Credentials>> load_at_start(const CredentialFiles& files, const System& system);

security::WallTime today();

}  // namespace dwcp::agent
