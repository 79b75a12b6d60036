// `dwcp cluster init` and `join`: the files that make a host a member of a cluster.
#pragma once

#include "agent/membership/host_files.hpp"
#include "engine/security/invitation.hpp"

namespace dwcp::agent {

struct NewHost {
  std::string node;
  std::string
      listen;  // ADDRESS:PORT; join_cluster() accepts an empty one, and uses the address that reached the cluster
  HostFolder folder = {"/etc/dwcp"};
  std::filesystem::path state = "/var/lib/dwcp";
  std::vector<std::string> addresses = {};  // additional DNS names and IP addresses for the certificate
  bool edge = false;
  std::string site = {};             // of an edge host, for join_offline(); otherwise the invitation decides
  std::string sponsor_address = {};  // HOST:PORT for the configuration; empty: the address that was dialled
  bool renews = false;               // it joins again: only its certificates are replaced
};

// Creates a CA, and the host's certificate and configuration. The host's agent creates the registry at its first start.
// Throws Error: already_exists, storage_failed.
void init_cluster(const std::string& cluster, const NewHost& host, System& system = native_system());

struct Joined {
  std::string cluster, listen;
};
// Obtains a certificate from the agent at `sponsor`, and writes a configuration with that agent as the only peer.
// Throws Error: already_exists, storage_failed, and as ask_to_join().
Task<Joined> join_cluster(platform::Platform& platform, NewHost host, platform::Endpoint sponsor,
                          security::Invitation invitation, System& system = native_system());

// Has the same result as join_cluster() without a connection, for programs that set up all hosts before any agent runs.
// `sponsor` is the host on which init_cluster() ran.
void join_offline(const std::string& cluster, const NewHost& host, System& system, const NewHost& sponsor,
                  System& sponsor_system);

}  // namespace dwcp::agent
