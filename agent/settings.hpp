// What an agent's process is made with: the file's words as addresses, policies and paths.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "agent/config.hpp"
#include "agent/credentials/credential_files.hpp"
#include "engine/edge/config.hpp"
#include "engine/node/state/config.hpp"

namespace dwcp::agent {

struct Collector;

struct Settings {
  node::NodeConfig node;
  libvirt::Config libvirt;
  std::filesystem::path state, socket;
  std::string socket_group;  // empty: the process's own
  LogSection log;
  std::optional<CredentialFiles> credential_files;  // none: plain text
  std::vector<std::string> warnings = {};           // of what may be mended while the agent runs
  std::optional<unsigned> lanes = {};               // none: as suits the processors
  std::filesystem::path authority = {};             // the folder that lets hosts join
  bool renew_certificate = true;
  std::vector<std::string> fence_targets = {};  // the hosts that the configuration names
  std::shared_ptr<Collector> collector = {};    // of spans; null: none
  bool log_spans = false;
  std::optional<dwcp::history::Config> history = {};  // none: disabled
  CacheSection cache = {};
  dwcp::edge::Config edge = {};  // the part from the file; edge_config() completes it
};

// Errors: bad_configuration with the place of what cannot work: an address that is none, a session that cannot be.
Result<Settings> make_settings(const LoadedFile& loaded, System& system = native_system());
// load_agent_file(), then make_settings().
Result<Settings> load_settings(const std::filesystem::path& path, const Environment& environment);

// Some lines for a person: who this node is, where it listens, whom it knows.
std::string describe(const Settings& settings);

}  // namespace dwcp::agent
