#include "scenarios/hosts/provisioning.hpp"

#include <algorithm>

#include "agent/native/written_files.hpp"
#include "engine/node/rollout/cluster_version.hpp"
#include "engine/security/edge_certificate.hpp"
#include "scenarios/format/edge_hosts.hpp"
#include "scenarios/format/operations.hpp"
#include "scenarios/format/parties.hpp"
#include "scenarios/runner/cluster_plan.hpp"
#include "scenarios/runner/engine_config.hpp"

namespace dwcp::config {

DWCP_TABLE(amst::SessionConfig);
DWCP_TABLE(migration::EncodingConfig);
DWCP_TABLE(migration::LinkConfig);

}  // namespace dwcp::config

namespace dwcp::scenarios {
namespace {

template <class T>
Json as_key(const T& value) {
  Json json;
  Binding<T>::write(value, json);
  return json;
}

std::vector<std::string> as_texts(const std::vector<platform::Endpoint>& endpoints) {
  std::vector<std::string> texts;
  texts.reserve(endpoints.size());
  for (const platform::Endpoint& at : endpoints) texts.push_back(to_string(at));
  return texts;
}

// The agents' limit must not undercut the `at_once` of an event, or hold back `migrate` events.
unsigned outgoing_limit(const Scenario& scenario) {
  constexpr unsigned limit_max = 256;
  const auto single_migrations = std::ranges::count_if(
      scenario.events, [](const Event& event) { return event.as<MigrateEvent>() || event.as<RecallEvent>(); });
  unsigned limit = std::max(agent::LimitsSection().outgoing, static_cast<unsigned>(single_migrations));
  for (const Event& event : scenario.events)
    std::visit(
        [&](const auto& what) {
          if constexpr (requires { what.at_once; }) limit = std::max(limit, what.at_once);
        },
        event.what);
  return std::min(limit, limit_max);
}

Json common_keys(const Scenario& scenario) {
  const Engine& engine = scenario.engine;
  Json keys{{"cluster", scenario_cluster},         {"session", as_key(engine.session)},
            {"encoding", as_key(engine.encoding)}, {"links", as_key(engine.links)},
            {"mode", as_key(scenario.mode)},       {"discovery", scenario.cluster.has_value()}};
  keys["history"]["enabled"] = false;
  keys["limits"]["outgoing"] = outgoing_limit(scenario);
  keys["security"]["plain_text"] = engine.security == Security::plain_text;
  if (has_rollout(scenario))
    for (const char* hook : {install_hook, remove_hook, check_hook}) keys["hooks"][hook] = hook;
  Json& registry = keys["registry"];
  if (!scenario.cluster) {
    registry["kind"] = "none";
    return keys;
  }
  registry = {{"voters", scenario.cluster->voters}, {"groups", scenario.cluster->groups}};
  for (const auto& [domain, hosts] : scenario.cluster->domains)
    for (const std::string& host : hosts)
      registry["domains"][domain][host] = acp::to_text(acp::public_key_of(voter_secret(host)));
  return keys;
}

// The hosts that may send guests or run a plan. Only these get `peers`, because all pairs of a large fabric would take
// gigabytes.
std::set<std::string> possible_sources(const Scenario& scenario) {
  const auto* only = scenario.events.size() == 1 ? scenario.events.front().as<EvacuateEvent>() : nullptr;
  std::set<std::string> hosts;
  if (only && !scenario.cluster) {
    hosts = {only->emptied.begin(), only->emptied.end()};
    hosts.insert(scenario.events.front().via);
    for (const auto& [name, vm] : scenario.vms) hosts.insert(vm.host);
  } else {
    for (const auto& [name, host] : scenario.topology.hosts) hosts.insert(name);
  }
  return hosts;
}

// In a topology with separate parts, the quorum belongs where the guests are.
std::string founder_of(const Scenario& scenario, const Reachability& reachability) {
  if (!scenario.vms.empty())
    for (const std::string& host : initial_members(scenario))
      if (!is_edge_host(scenario, host) && reachability.connected(host, scenario.vms.begin()->second.host)) return host;
  return first_core_host(scenario);
}

}  // namespace

Provisioning::Provisioning(const Scenario& scenario, std::uint64_t seed, World world)
    : scenario_(scenario),
      world_(std::move(world)),
      reachability_(scenario.topology),
      members_(initial_members(scenario)),
      sources_(possible_sources(scenario)),
      common_keys_(common_keys(scenario)) {
  const auto lifetime = scenario.cluster ? scenario.cluster->certificate_lifetime : std::nullopt;
  const itp::Fleet fleet = fleet_of(scenario);
  const std::string first_name = founder_of(scenario, reachability_);
  for (const itp::FleetHost& host : fleet.hosts) {
    HostSetup& setup = hosts_[host.name];
    setup.system = std::make_unique<MemorySystem>(host.name, seed, world_.hardware(host.name), lifetime);
    setup.place = {{"port", as_key(host.port)}, {"uplink", as_key(host.uplink)}};
    setup.keys = Json::parse(scenario.agent.json);
    setup.keys.merge_patch(Json::parse(scenario.topology.hosts.at(host.name).agent.json));
    if (members_.contains(host.name) && !is_edge_host(scenario, host.name)) ++core_members_;
    // Gossip starts at the first host, so it finds none that has no route to that one.
    setup.discovered = is_discovered(scenario, host.name) && setup.keys.value("discovery", true) &&
                       !reachability_.links(first_name, host.name).empty();
    if (scenario.cluster && scenario.cluster->domains.size() > 1)
      setup.system->write(enrollment(host.name).state / "voter.key", acp::to_text(voter_secret(host.name)), true);
  }
  const agent::NewHost first = enrollment(first_name);
  agent::init_cluster(scenario_cluster, first, system(first.node));
  for (const std::string& host : members_)
    if (host != first.node)
      agent::join_offline(scenario_cluster, enrollment(host), system(host), first, system(first.node));
}

agent::NewHost Provisioning::enrollment(const std::string& host) const {
  agent::NewHost enrolled{host, listen(host).front()};
  enrolled.state = hosts_.at(host).keys.value("state", enrolled.state.string());
  enrolled.site = edge_site(scenario_, host);
  enrolled.edge = !enrolled.site.empty();
  return enrolled;
}

std::vector<platform::Endpoint> Provisioning::addresses(const std::string& host, const std::string& peer) const {
  std::vector<platform::Endpoint> found;
  for (const std::size_t link : reachability_.links(host, peer)) {
    found.push_back(world_.address(peer, link));
    found.back().port = static_cast<std::uint16_t>(found.back().port + hosts_.at(peer).port_offset);
  }
  return found;
}

std::vector<std::string> Provisioning::listen(const std::string& host) const {
  const std::vector<platform::Endpoint> own = addresses(host, host);
  if (own.empty()) return {"127.0.0.1:0"};
  if (own.size() > 1 && world_.own_network_stacks) return {"0.0.0.0:" + std::to_string(own.front().port)};
  return as_texts(own);
}

// Gossip finds a host with one link. An operator lists the others, with an address for each path.
Json Provisioning::peers(const std::string& host, const Json& written) const {
  Json all = Json::object();
  if (!sources_.contains(host)) return all;
  for (const auto& [peer, setup] : hosts_) {
    if (setup.discovered && written.contains(peer)) all[peer] = written[peer];
    if (setup.discovered || peer == host || is_edge_host(scenario_, peer)) continue;
    if (const auto paths = addresses(host, peer); !paths.empty()) all[peer] = as_texts(paths);
  }
  return all;
}

Result<agent::Settings> Provisioning::settings(const std::string& host) {
  const HostSetup& setup = hosts_.at(host);
  const auto text = setup.system->read(enrollment(host).folder.configuration());
  if (!text) return text.error();
  Document document;
  document.values[""] = {"the agent of " + host};
  Json& root = document.root = parse_document(*text, host).value().root;
  root["listen"] = listen(host);
  root["peers"] = peers(host, root.value("peers", Json::object()));
  root["place"].merge_patch(setup.place);
  root.merge_patch(common_keys_);
  root.merge_patch(setup.keys);
  if (is_edge_host(scenario_, host)) root.erase("registry");
  const auto loaded = agent::read_agent_file(std::move(document));
  if (!loaded) return loaded.error();
  auto settings = agent::make_settings(*loaded, *setup.system);
  if (!settings) return settings;
  // A topology allows names that the agent's file does not, such as sites with spaces.
  const Host& described = scenario_.topology.hosts.at(host);
  node::HostPlace& place = settings->node.place;
  if (place.site.empty()) place.site = described.site;
  if (place.rack.empty()) place.rack = described.rack;
  if (place.has.empty()) place.has = described.has;
  // The build's description would change the size of messages.
  const auto installed = setup.system->read(version_file);
  settings->node.version = installed && !installed->empty() ? *installed : node::this_release.text() + ".0+sc";
  settings->node.plain_api_port = world_.plain_api_port;
  return settings;
}

Nat Provisioning::nat_of(const std::string& host) {
  const std::string site = edge_site(scenario_, host);
  std::set<asio::ip::address> inside;
  for (const auto& [other, described] : scenario_.topology.hosts)
    if (described.edge && described.site == site)
      for (const platform::Endpoint& at : addresses(other, other)) inside.insert(at.address);
  return {[inside](const asio::ip::address& address) { return inside.contains(address); },
          [&current = public_addresses_[site]] { return current; }};
}

void Provisioning::check() {
  std::set<std::string> checked;  // hosts with equal keys have equal problems
  for (const std::string& host : members_) {
    if (!checked.insert(hosts_.at(host).keys.dump()).second) continue;
    if (const auto made = settings(host); !made) throw Error(Errc::bad_scenario, made.error().detail);
  }
}

void Provisioning::wipe(const std::string& host) {
  const agent::HostFolder folder = enrollment(host).folder;
  for (const auto& file : {folder.configuration(), folder.credentials().certificate, folder.credentials().key,
                           folder.authority() / "ca.key"})
    system(host).remove(file);
}

void Provisioning::install_certificate(const std::string& host, std::optional<security::WallTime> until) {
  const agent::HostFolder folder = enrollment(host).folder;
  const auto trusted = system(host).read(folder.credentials().authorities);
  const auto holder = std::ranges::find_if(hosts_, [&](const auto& other) {
    const auto pem = other.second.system->read(folder.authority() / "ca.pem");
    return trusted && pem && other.second.system->status(folder.authority() / "ca.key") &&
           security::is_issued_by(*pem, *trusted);
  });
  if (holder == hosts_.end()) return;  // the host has not joined, or the CA is lost
  MemorySystem& issuer = *holder->second.system;
  const security::Issued ca{issuer.read(folder.authority() / "ca.pem").value(),
                            issuer.read(folder.authority() / "ca.key").value()};
  security::Validity validity = issuer.certificate_validity(agent::host_days);
  validity.until = until.value_or(validity.until);
  const std::string site = edge_site(scenario_, host);
  const auto issued = security::Authority::load(ca).value().issue(
      security::PeerName(scenario_cluster, NodeId(host)), validity, issuer.entropy(),
      site.empty() ? security::Role::host : security::Role::edge,
      site.empty() ? std::vector<std::string>() : std::vector{security::site_uri(site)});
  system(host).set_read_only({});
  system(host).write(folder.credentials().key, issued.key, true);
  system(host).write(folder.credentials().certificate, issued.certificate, false);
  if (until) system(host).set_read_only(folder.credentials().certificate);
}

}  // namespace dwcp::scenarios
