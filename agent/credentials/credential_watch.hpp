// New certificates for a running agent.
#pragma once

#include "agent/credentials/credential_files.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::agent {

struct FileTimes {
  std::array<std::filesystem::file_time_type, 3> times{};
  friend bool operator==(const FileTimes&, const FileTimes&) = default;
};

// Looks at the files now and then, for ever: when one has changed and all fit together, connections made from then on
// take them. Records "security.renewed", "security.not_renewed" with what is wrong with new files, and
// "security.expires" in the last fifth of the certificate's lifetime.
Task<void> watch_credentials(platform::Platform& platform, CredentialFiles files,
                             std::shared_ptr<security::CredentialStore> store, const System& system = native_system(),
                             std::shared_ptr<FileTimes> seen = std::make_shared<FileTimes>());

// One look of it; true: the store has new ones. `seen` is what was there at the last look.
bool renew(platform::Platform& platform, const CredentialFiles& files, security::CredentialStore& store,
           FileTimes& seen, const System& system = native_system());

}  // namespace dwcp::agent
