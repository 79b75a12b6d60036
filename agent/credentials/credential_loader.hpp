// How certificates are read for one purpose or another, and what is told of those that say none.
#pragma once

#include "agent/credentials/credential_files.hpp"
#include "engine/security/role.hpp"

namespace dwcp::agent {

using CredentialLoader = Result<std::shared_ptr<const security::Credentials>> (*)(const security::Pem& pem,
                                                                                  security::WallTime now);
// load() of credential_files.hpp is for hosts; this is for whoever `loader` is for (security::load_for_files).
Result<std::shared_ptr<const security::Credentials>> load(const CredentialFiles& files, security::WallTime now,
                                                          CredentialLoader loader,
                                                          const System& system = native_system());

// What its owner is told of a certificate without a role.
std::string words_without_role(const security::PeerName& name, const std::string& role);

}  // namespace dwcp::agent
