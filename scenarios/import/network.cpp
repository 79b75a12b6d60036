// Switches and links: those of the imported topology, and those that attach the hosts to it.
#include <algorithm>

#include "config/exact.hpp"
#include "config/yaml.hpp"
#include "scenarios/import/completion.hpp"

namespace dwcp::importer {
namespace {

constexpr std::size_t mesh_sites_max = 32;
constexpr BitRate assumed_port_rate{10'000'000'000}, assumed_wan_rate{1'000'000'000};
constexpr Duration assumed_port_delay = std::chrono::microseconds(25),
                   assumed_wan_delay = std::chrono::milliseconds(10);

std::string link_properties(std::optional<BitRate> rate, std::optional<Duration> delay) {
  return (rate ? ", rate: " + config::exact_text(*rate) : "") + (delay ? ", delay: " + config::exact_text(*delay) : "");
}

// Few names and prefix patterns that together match exactly `group` among `all`.
std::vector<std::string> cover(const std::set<std::string>& group, const std::set<std::string>& all) {
  const auto common = [](const std::string& a, const std::string& b) {
    auto length = static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
    while (length > 0 && (static_cast<unsigned char>(a[length]) & 0xc0) == 0x80) --length;  // within a character
    return a.substr(0, length);
  };
  std::vector<std::string> patterns;
  for (auto next = group.begin(); next != group.end();) {
    const auto first = all.find(*next);
    auto last = first;
    for (auto end = first; end != all.end() && group.contains(*end); ++end) {
      const std::string prefix = common(*first, *end);
      if (first != all.begin() && std::prev(first)->starts_with(prefix)) break;
      if (std::next(end) == all.end() || !std::next(end)->starts_with(prefix)) last = end;
    }
    patterns.push_back(last == first ? *first : common(*first, *last) + "*");
    next = group.upper_bound(*last);
  }
  return patterns;
}

class NetworkBuilder {
 public:
  NetworkBuilder(Fleet& fleet, const Options& options) : fleet_(fleet), options_(options) {}

  NetworkText build() {
    // Hosts do not forward, so a host with several links gets a switch unless the graph calls it a host.
    std::map<std::string, unsigned> degree;
    for (const FleetLink& link : fleet_.links)
      for (const std::string& end : {link.from, link.to}) ++degree[key_of(end)];
    for (const auto& [key, node] : fleet_.nodes)
      if (fleet_.hosts.contains(key) && (node.is_host || degree[key] == 1)) direct_.insert(key);
    for (const auto& [key, host] : fleet_.hosts)
      if (!direct_.contains(key)) ports_[{switch_for(host), port_properties(host)}].insert(host.name);
    for (const FleetLink& link : fleet_.links) add_imported(link);
    note_unconnected();

    const std::string hub = sites_.size() > mesh_sites_max ? add_switch("wan") : "";
    std::set<std::string> all = text_.switches;
    for (const auto& [key, host] : fleet_.hosts) all.insert(host.name);
    for (const auto& [port, hosts] : ports_)
      for (const std::string& pattern : cover(hosts, all)) add(pattern, port.first, port.second);
    if (!hub.empty()) {
      fleet_.note("the sites are joined by a hub, so each path crosses two WAN links");
      for (const std::string& pattern : cover(sites_, all)) add(pattern, hub, wan_properties({}, {}, ""));
    } else if (sites_.size() > 1) {
      const auto patterns = cover(sites_, all);
      for (std::size_t a = 0; a < patterns.size(); ++a)
        for (std::size_t b = patterns[a].ends_with('*') ? a : a + 1; b < patterns.size(); ++b)
          add(patterns[a], patterns[b], wan_properties({}, {}, ""));
    }
    if (options_.uplink_rate && racks_.empty()) fleet_.note("--uplink-rate has no effect: no rack needs an uplink");
    if ((options_.wan_rate || options_.wan_delay) && !text_.anchors.contains("wan"))
      fleet_.note("--wan-rate and --wan-delay have no effect: no link between sites lacks a rate or delay");
    return std::move(text_);
  }

 private:
  void add(const std::string& a, const std::string& b, const std::string& properties) {
    text_.links.push_back("{between: [" + config::yaml_scalar(a) + ", " + config::yaml_scalar(b) + "]" + properties +
                          "}");
  }

  void note_unconnected() {
    const auto parts = connected_parts(fleet_);
    for (std::size_t i = 1; i < parts.size(); ++i)
      for (const std::string& key : parts[i])
        fleet_.note("nodes without a link to the largest part of the topology", fleet_.nodes.at(key).name);
  }

  std::string add_switch(const std::string& name) { return *text_.switches.insert(name).first; }

  std::string endpoint(const std::string& node) {
    const std::string key = key_of(node);
    return direct_.contains(key) ? fleet_.hosts.at(key).name : add_switch("sw-" + fleet_.nodes.at(key).name);
  }

  void add_imported(const FleetLink& link) {
    const std::string from = endpoint(link.from), to = endpoint(link.to), subject = link.from + " to " + link.to;
    const bool has_host = direct_.contains(key_of(link.from)) || direct_.contains(key_of(link.to));
    if (!imported_.insert(std::minmax(from, to)).second && !has_host)
      fleet_.note("of parallel links between switches, one carries the traffic and the others are backups", subject);
    add(from, to,
        (has_host && !link.end_to_end ? port_properties(link.rate, link.delay)
                                      : wan_properties(link.rate, link.delay, subject)) +
            (link.end_to_end && !has_host ? ", cost: 1" : ""));
  }

  std::string port_properties(const FleetHost& host) { return port_properties(host.port, host.port_delay); }

  std::string port_properties(std::optional<BitRate> rate, std::optional<Duration> delay) {
    if (rate && delay) return link_properties(rate, delay);
    if (!rate && !options_.port_rate)
      fleet_.note("assumed " + to_string(assumed_port_rate) + " for host ports (--port-rate)");
    text_.anchors["port"] =
        link_properties(options_.port_rate.value_or(assumed_port_rate), assumed_port_delay).substr(2);
    return ", <<: *port" + link_properties(rate, delay);
  }

  std::string wan_properties(std::optional<BitRate> rate, std::optional<Duration> delay, const std::string& subject) {
    if (rate && delay) return link_properties(rate, delay);
    if (!rate && !options_.wan_rate)
      fleet_.note("assumed " + to_string(assumed_wan_rate) + " between sites (--wan-rate)", subject);
    if (!delay && !options_.wan_delay)
      fleet_.note("assumed " + to_string(assumed_wan_delay) + " one way between sites (--wan-delay)", subject);
    text_.anchors["wan"] =
        link_properties(options_.wan_rate.value_or(assumed_wan_rate), options_.wan_delay.value_or(assumed_wan_delay))
            .substr(2);
    return ", <<: *wan" + link_properties(rate, delay);
  }

  std::string site_switch(const FleetHost& host) {
    if (fleet_.nodes.empty()) return *sites_.insert(add_switch("sw-" + (host.site.empty() ? "core" : host.site))).first;
    if (fleet_.nodes.contains(key_of(host.site))) return endpoint(host.site);
    std::vector<std::string> names;
    for (const auto& [key, node] : fleet_.nodes) names.push_back(node.name);
    reject("host '" + host.name + "'", "no node of the topology has its name, its rack '" + host.rack +
                                           "' or its site '" + host.site +
                                           "'; give it one of these sites: " + abridged(names, 20));
  }

  std::string switch_for(const FleetHost& host) {
    for (const std::string& name : {host.name, host.name.substr(0, host.name.find('.')), host.rack})
      if (fleet_.nodes.contains(key_of(name)) && !direct_.contains(key_of(name))) return endpoint(name);
    std::string site = site_switch(host);
    if (host.rack.empty()) return site;
    const auto uplink = host.uplink ? host.uplink : options_.uplink_rate;
    if (!uplink) {
      fleet_.note("assumed that rack uplinks are no bottleneck (--uplink-rate)");
      return site;
    }
    const std::string rack = (host.site.empty() ? "" : host.site + "-") + host.rack;
    if (racks_.insert(rack).second)
      add("tor-" + rack, site,
          ", name: " + config::yaml_scalar("uplink-" + rack) + link_properties(uplink, assumed_port_delay));
    return add_switch("tor-" + rack);
  }

  Fleet& fleet_;
  const Options& options_;
  NetworkText text_;
  std::set<std::string> direct_;         // keys of the hosts that are nodes of the topology themselves
  std::set<std::string> sites_, racks_;  // with a generated switch
  std::set<std::pair<std::string, std::string>> imported_;
  std::map<std::pair<std::string, std::string>, std::set<std::string>> ports_;  // hosts by switch and properties
};

}  // namespace

std::vector<std::vector<std::string>> connected_parts(const Fleet& fleet) {
  std::map<std::string, std::vector<std::string>> neighbours;
  for (const FleetLink& link : fleet.links) {
    neighbours[key_of(link.from)].push_back(key_of(link.to));
    neighbours[key_of(link.to)].push_back(key_of(link.from));
  }
  std::set<std::string> seen;
  std::vector<std::vector<std::string>> parts;
  for (const auto& [key, node] : fleet.nodes) {
    if (!seen.insert(key).second) continue;
    std::vector<std::string>& part = parts.emplace_back(1, key);
    for (std::size_t i = 0; i < part.size(); ++i)
      for (const std::string& next : neighbours[part[i]])
        if (seen.insert(next).second) part.push_back(next);
  }
  std::ranges::stable_sort(parts, std::greater(), &std::vector<std::string>::size);
  return parts;
}

std::set<std::string> connected_hosts(const Fleet& fleet) {
  std::set<std::string> largest, hosts;
  if (const auto parts = connected_parts(fleet); !parts.empty()) largest.insert(parts[0].begin(), parts[0].end());
  for (const auto& [key, host] : fleet.hosts)
    for (const std::string& name : {host.name, host.name.substr(0, host.name.find('.')), host.rack, host.site})
      if (largest.empty() || largest.contains(key_of(name))) hosts.insert(host.name);
  return hosts;
}

NetworkText build_network(Fleet& fleet, const Options& options) { return NetworkBuilder(fleet, options).build(); }

}  // namespace dwcp::importer
