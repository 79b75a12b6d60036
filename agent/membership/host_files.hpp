// What makes a host a member: its certificate, and a configuration that knows another.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "agent/credentials/credential_files.hpp"

namespace dwcp::agent {

struct HostFolder {
  std::filesystem::path root;  // such as /etc/dwcp
  std::filesystem::path configuration() const { return root / "agent.yaml"; }
  std::filesystem::path authority() const { return root / "authority"; }
  CredentialFiles credentials() const { return files_in(root / "pki"); }
};

// Throws Error(already_exists): this host belongs to a cluster.
void check_new(const HostFolder& folder, const System& system = native_system());

struct Membership {
  std::string certificate, key, authorities;  // PEM
  std::string listen;                         // ADDRESS:PORT
  std::map<std::string, std::vector<std::string>> peers = {};
  std::filesystem::path state;
  bool edge = false;
};
// The configuration last: with it an agent can start. Throws Error(storage_failed).
void write_membership(const HostFolder& folder, const Membership& membership, System& system = native_system());

// "ADDRESS:PORT" for one that is not given: the address by which this host reaches the world, or its only one. Throws
// Error(bad_value) naming all when that does not tell.
std::string usual_listen_address();

// For a new member. Throws Error(bad_value) if the name has control characters.
void check_host_name(const std::string& name);

}  // namespace dwcp::agent
