// The agent's configuration file as it is written. What each key means, its bounds and its default are said once, in
// config_table.cpp and beside the engine's own structs (keys.cpp), from where the JSON Schema and
// docs/reference/agent.md come too.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "config/environment.hpp"
#include "config/fraction.hpp"
#include "config/table.hpp"
#include "engine/amst/session_config.hpp"
#include "engine/history/config.hpp"
#include "engine/migration/encoding_config.hpp"
#include "engine/migration/link_config.hpp"
#include "engine/migration/policy.hpp"
#include "hypervisor/libvirt/config.hpp"

namespace dwcp::agent {

using config::Environment;
using config::process_environment;

enum class LogFormat { text, json };
enum class PathMode { automatic, datacenter, hybrid, internet };

struct LimitsSection {
  unsigned incoming = 8;
  unsigned outgoing = 4;
  std::optional<unsigned> lanes;
};

struct SecuritySection {
  std::string certificate = "/etc/dwcp/pki/node.pem", key = "/etc/dwcp/pki/node.key",
              authorities = "/etc/dwcp/pki/ca.pem";
  std::string key_agreement;
  bool plain_text = false;
  bool named_peers_only = false;
  std::optional<std::vector<std::string>> offers_from;
  std::string authority = "/etc/dwcp/authority";
  bool renew = true;
  bool require_post_quantum = false;
};

enum class RegistryKind { none, hosts, etcd };

struct EtcdSection {
  std::vector<std::string> endpoints;
  std::string authorities, certificate, key, user, password_file;
};

enum class FenceProfile : std::uint8_t { standard, fast };

struct FenceSection {
  std::string program;
  std::vector<std::string> arguments = {};
  std::map<std::string, config::AnyValue> parameters = {};
  std::map<std::string, std::map<std::string, config::AnyValue>> hosts = {};
  Duration after = std::chrono::minutes(2), timeout = std::chrono::minutes(1);
  std::string watchdog = {};
  Duration watchdog_timeout = std::chrono::minutes(1);
  std::optional<bool> test = {};
  std::string password_file = {};
  FenceProfile profile = FenceProfile::standard;
};

struct RegistrySection {
  RegistryKind kind = RegistryKind::none;
  unsigned voters = 5;
  bool witness = false;
  EtcdSection etcd;
  Duration lease = std::chrono::seconds(30);
  FenceSection fence;
  std::map<std::string, std::map<std::string, std::string>> domains;  // keys of voters by host, by who runs it
  std::map<std::string, std::vector<std::string>> groups;             // hosts that decide about their own guests
};

struct PlaceSection {
  std::string site, rack;
  std::vector<std::string> has;
  std::optional<BitRate> port, uplink;
  std::string provider = {};
  double price_per_hour = 0, egress_price_per_gib = 0;
  static constexpr double price_max = 1e6;
};

struct BucketSection {
  std::string url, endpoint, region;
  std::string key_file = "/etc/dwcp/archive.key";
  std::string credentials_file, authorities;
  std::vector<std::string> place;
  std::optional<BitRate> rate_limit;
};

struct CacheSection {
  Bytes size{0};
};

struct EdgeSection {
  std::vector<std::string> advertise;
  bool gateway = true;
  BitRate relay_rate{100'000'000};
};

struct ControlSection {
  std::string socket = "/run/dwcp/control.sock";
  std::string group;
};

struct LogSection {
  LogFormat format = LogFormat::text;
  bool detail = false;
};

struct HistorySection {
  bool enabled = true;
  Duration keep = history::Config().keep, window = history::Config().window;
  Bytes space = history::Config().space;
  config::Fraction objective{history::Config().objective};
};

enum class TraceFormat { otlp, zipkin };

struct TracingSection {
  std::string endpoint;
  TraceFormat format = TraceFormat::otlp;
  std::string authorities;
  std::map<std::string, config::AnyValue> headers;
  bool log = false;
};

struct MigrationHooksSection {
  std::vector<std::string> prepare = {}, resume = {}, release = {}, rollback = {};
  Duration timeout = std::chrono::seconds(10);
};

struct AgentFile {
  std::string node, cluster;
  std::vector<std::string> listen;
  std::map<std::string, std::vector<std::string>> peers;
  amst::SessionConfig session;
  migration::EncodingConfig encoding;
  migration::UsualPolicy migration;
  LimitsSection limits;
  SecuritySection security;
  libvirt::Config libvirt;
  ControlSection control;
  LogSection log;
  std::string state = "/var/lib/dwcp";
  PathMode mode = PathMode::automatic;
  std::map<std::string, PathMode> peer_modes;
  bool discovery = true;
  RegistrySection registry;
  std::map<std::string, migration::LinkConfig> links;
  PlaceSection place;
  TracingSection tracing = {};
  std::map<std::string, std::string> hooks = {};
  HistorySection history = {};
  CacheSection cache = {};
  EdgeSection edge = {};
  std::map<std::string, BucketSection> buckets = {};
  MigrationHooksSection migration_hooks = {};
};

const config::Shape& agent_file_shape();

// The file with the environment above it, checked whole. Errors: not_found, or bad_configuration with every problem:
// file, line, column, key, value, and what would be right.
struct LoadedFile {
  AgentFile file;
  config::Document document;  // for problems that are found later
};
Result<LoadedFile> load_agent_file(const std::filesystem::path& path, const Environment& environment);
// Checks a document that is already in memory.
Result<LoadedFile> read_agent_file(config::Document document);

// docs/reference/agent.md and the JSON Schema.
std::string agent_reference();
std::string agent_schema_text();

}  // namespace dwcp::agent

namespace dwcp::config {

DWCP_TABLE(agent::AgentFile);

}  // namespace dwcp::config
