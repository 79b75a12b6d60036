// A scenario as the program sees it. What each field means, its bounds and its default are said once, in the tables
// beside this file and beside the engine's own structs, from where the JSON Schema and docs/reference/scenario.md come
// too.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "config/binding.hpp"
#include "config/document.hpp"
#include "engine/amst/session_config.hpp"
#include "engine/migration/encoding_config.hpp"
#include "engine/migration/link_config.hpp"
#include "scenarios/format/events.hpp"
#include "scenarios/format/faults.hpp"
#include "scenarios/format/threshold.hpp"
#include "scenarios/format/topology.hpp"
#include "scenarios/format/vms.hpp"

namespace dwcp::scenarios {

// Documents, their problems and their tables of keys are those of any configuration.
using namespace config;

enum class WorldKind { sim, live };
enum class Fidelity { packet, flow, fleet };
enum class Security { tls, plain_text };
enum class Versus { none, qemu };

// What every agent is configured with.
struct Engine {
  amst::SessionConfig session;
  migration::EncodingConfig encoding;
  Security security = Security::tls;
  std::map<std::string, migration::LinkConfig> links = {};
};

// The hosts decide together who has a guest.
struct ClusterOfHosts {
  unsigned voters = 5;
  std::map<std::string, std::vector<std::string>> domains = {};  // hosts that vote, by who runs them
  std::vector<std::string> rules = {};                           // for guests, in words (engine/itp/rule_words.hpp)
  std::map<std::string, std::vector<std::string>> groups = {};   // hosts that decide about their own guests, by domain
  Duration recovery_bound = std::chrono::minutes(5);
  Duration power_on_after = std::chrono::minutes(1);  // of a host that was fenced, or reset by its watchdog
  std::optional<Duration> certificate_lifetime = {};
};

// Others' data between two hosts: TCP that takes its part of the links, and no more than `rate`.
struct Traffic {
  std::string from, to;
  std::optional<BitRate> rate;
  unsigned streams = 1;
  Duration at{0};
  std::optional<Duration> lasting;
};

struct Expectation {
  std::string that;
  bool abort = false;
  Duration after{0};
  Threshold threshold;  // `that`, parsed
};

struct Scenario {
  std::filesystem::path file;
  std::string name, about;
  std::uint64_t seed = 1;
  Duration duration = std::chrono::minutes(10);
  Mode mode = Mode::automatic;
  WorldKind world = WorldKind::sim;
  Fidelity fidelity = Fidelity::packet;
  unsigned repeat = 1;
  Topology topology;
  std::map<std::string, Vm> vms;
  Engine engine;
  std::vector<Event> events;
  std::vector<Fault> faults;
  std::vector<Expectation> expect;
  std::map<std::string, std::vector<config::AnyValue>> sweep;  // values by key, as in --set
  std::vector<std::string> swept;          // of sweep: what this one was given, as for --set (load_sweep)
  std::string hash;                        // Document::hash
  std::vector<std::string> overrides;      // Document::overrides
  std::vector<std::string> warnings = {};  // "FILE:LINE:COLUMN: text", about input that has no effect
  std::vector<Traffic> traffic;
  std::string starts = "00:00";  // the time of day at which the run begins
  unsigned one_page_in = 1;      // above 1: as Fidelity::fleet
  std::optional<ClusterOfHosts> cluster = {};
  AgentKeys agent = {};
  bool fidelity_by_size = false;  // fleet was chosen because the file names no fidelity
  std::vector<std::string> assumptions = {};
  std::map<std::string, std::map<std::string, config::AnyValue>> range = {};  // by variant: values by key, as in --set
  Versus versus = Versus::none;
  std::shared_ptr<const Document> document = {};  // that it was read from; set by load_sweep()
};

}  // namespace dwcp::scenarios

namespace dwcp::config {

template <>
struct Choices<scenarios::WorldKind> {
  static constexpr std::array<std::string_view, 2> names{"sim", "live"};
};
template <>
struct Choices<scenarios::Fidelity> {
  static constexpr std::array<std::string_view, 3> names{"packet", "flow", "fleet"};
};
template <>
struct Choices<scenarios::Mode> {
  static constexpr std::array<std::string_view, 4> names{"auto", "datacenter", "internet", "hybrid"};
};
template <>
struct Choices<scenarios::DirtyPattern> {
  static constexpr std::array<std::string_view, 6> names{"none", "constant", "bursty", "sinusoidal", "zipf", "trace"};
};
template <>
struct Choices<scenarios::Aged> {
  static constexpr std::array<std::string_view, 5> names{"none", "nginx", "mariadb", "postgresql", "python"};
};
template <>
struct Choices<scenarios::StorageScope> {
  static constexpr std::array<std::string_view, 3> names{"everywhere", "site", "rack"};
};
template <>
struct Choices<scenarios::Versus> {
  static constexpr std::array<std::string_view, 2> names{"none", "qemu"};
};
template <>
struct Choices<scenarios::Security> {
  static constexpr std::array<std::string_view, 2> names{"tls", "plain-text"};
};

}  // namespace dwcp::config
