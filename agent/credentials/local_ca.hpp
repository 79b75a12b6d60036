// The CA's files on this host, if it has them.
#pragma once

#include "agent/settings.hpp"

namespace dwcp::agent {

class LocalCa {
 public:
  // Precondition: the settings have credential files. The system outlives this object.
  LocalCa(const Settings& settings, System& system)
      : directory_(settings.authority),
        trusted_(settings.credential_files->authorities),
        cluster_(settings.node.agent.cluster),
        system_(system) {}

  // Errors: refused if this host has no key of a CA that it trusts.
  Result<security::Issued> load() const;
  // Creates the next CA beside the current one, and returns its certificate. Throws Error(storage_failed).
  std::string create_next();
  // Makes the next CA the current one, if it has this certificate. Safe to repeat after a crash.
  void promote(const std::string& certificate);

 private:
  std::filesystem::path directory_, trusted_;
  std::string cluster_;
  System& system_;
};

}  // namespace dwcp::agent
