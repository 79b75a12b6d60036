// libvirt domain XML and GraphML. pugixml loads no external entities and expands no declared ones.
#include <charconv>
#include <cmath>
#include <numbers>
#include <pugixml.hpp>

#include "scenarios/import/cells.hpp"
#include "scenarios/import/readers.hpp"

namespace dwcp::importer {
namespace {

std::string_view local_name(const pugi::xml_node& node) {
  const std::string_view name = node.name();
  return name.substr(name.find(':') + 1);
}

// Document order, without recursion.
std::vector<pugi::xml_node> descendants(const pugi::xml_node& root, std::string_view name) {
  std::vector<pugi::xml_node> found;
  root.find_node([&](const pugi::xml_node& node) {
    if (local_name(node) == name) found.push_back(node);
    return false;
  });
  return found;
}

// In libvirt, KB and MB are decimal; K, M, KiB and MiB are binary.
Bytes domain_memory(const std::string& where, const pugi::xml_node& memory) {
  const std::string unit = lower_case(trimmed(memory.attribute("unit").as_string("KiB")));
  std::uint64_t bytes =
      CellReader("point", ',')
          .read(where, trimmed(memory.text().get()), Dimension::size, unit, "set the attribute 'unit'");
  if (unit.size() == 2 && unit.back() == 'b')
    for (std::size_t i = 0; i < std::string_view("kmgt").find(unit.front()) + 1; ++i) bytes = bytes / 1024 * 1000;
  if (bytes < page_size.value) reject(where, "expected at least 4 KiB, got " + to_string(Bytes(bytes)));
  return Bytes(bytes);
}

void read_domain(const Source& source, const pugi::xml_node& domain, Fleet& fleet) {
  FleetVm vm;
  vm.name = trimmed(domain.child("name").text().get());
  if (vm.name.empty()) reject(source.name, "a domain has no <name>; export it with 'virsh dumpxml'");
  const std::string where = source.name + ", domain '" + vm.name + "'";
  vm.host = identifier(source.host).empty() ? "host-1" : source.host;
  vm.uuid = key_of(domain.child("uuid").text().get());
  if (!vm.uuid.empty()) {
    const auto [first, is_new] = fleet.uuids.emplace(vm.uuid, source.name);
    if (fleet.domain_hosts.emplace(vm.uuid, key_of(vm.host)).first->second != key_of(vm.host))
      reject(where, "its UUID is also in " + first->second + "; import only the definition from the host that runs it");
    if (!is_new) return fleet.skip(where, "domains that one host has twice are imported once", vm.name);
  }
  vm.memory = domain_memory(where + ", <memory>", domain.child("memory"));
  if (const auto current = domain.child("currentMemory");
      current && domain_memory(where + ", <currentMemory>", current) < vm.memory)
    fleet.note("VMs have their configured <memory>, not the smaller <currentMemory>", vm.name);
  if (const auto vcpu = domain.child("vcpu"))
    vm.vcpus = static_cast<unsigned>(CellReader("point", ',')
                                         .read(where + ", <vcpu>",
                                               trimmed(vcpu.attribute("current").as_string(vcpu.text().get())),
                                               Dimension::count));
  if (domain.child("devices").child("hostdev"))
    fleet.note("host devices, which can prevent live migration, are not modelled", vm.name);
  fleet.add_once(std::move(vm), source.name, where);
}

class GraphReader {
 public:
  GraphReader(const Source& source, const Options& options, Fleet& fleet)
      : file_(source.name), options_(options), fleet_(fleet) {}

  void read(const pugi::xml_node& root) {
    for (const auto& key : descendants(root, "key")) declare(key);
    if (!descendants(root, "hyperedge").empty())
      reject(file_, "hyperedges are not supported; replace each with a node and edges");
    for (const auto& node : descendants(root, "node")) read_node(node);
    for (const auto& edge : descendants(root, "edge")) read_edge(edge);
    if (fleet_.links.empty()) reject(file_, "the graph has no edges; add the links between its nodes");
    for (const auto& [id, place] : places_) {
      const std::string item = file_ + ", node '" + id + "'";
      if (fleet_.nodes.contains(key_of(place.name)))
        fleet_.ledger.use(item);
      else
        fleet_.skip(item, "skipped nodes without an edge", place.name);
    }
  }

 private:
  struct Value {
    std::string text, unit;
  };
  using Values = std::map<std::string, Value>;
  struct Place {
    std::string name;
    std::optional<double> latitude, longitude;  // radians
  };

  void declare(const pugi::xml_node& key) {
    constexpr std::size_t keys_max = 1000;
    const std::string id = key.attribute("id").value(), scope = key.attribute("for").as_string("all");
    const Heading& heading = keys_[id] = parse_heading(key.attribute("attr.name").as_string(id.c_str()));
    if (keys_.size() > keys_max) reject(file_, "more than " + std::to_string(keys_max) + " keys; remove unused ones");
    for (const auto& child : key.children())
      for (const char* kind : {"node", "edge"})
        if (local_name(child) == "default" && (scope == "all" || scope == kind))
          defaults_[kind][heading.name] = {trimmed(child.text().get()), heading.unit};
  }

  Values values_of(const pugi::xml_node& element) {
    Values values = defaults_[std::string(local_name(element))];
    for (const auto& data : element.children()) {
      if (local_name(data) != "data") continue;
      const std::string id = data.attribute("key").value();
      const Heading heading = keys_.contains(id) ? keys_.at(id) : parse_heading(id);
      values[heading.name] = {trimmed(data.text().get()), heading.unit};
      for (const auto& label : data.first_child().children())  // yEd
        if (is_one_of(local_name(label), {"NodeLabel", "EdgeLabel"}))
          values.emplace("label", Value{trimmed(label.text().get()), ""});
    }
    return values;
  }

  static Value first_of(const Values& values, std::initializer_list<const char*> names) {
    for (const char* name : names)
      if (const auto found = values.find(name); found != values.end() && !is_blank(found->second.text))
        return found->second;
    return {};
  }

  static std::optional<double> angle(const std::string& where, std::string text, int limit) {
    if (text.empty()) return std::nullopt;
    std::ranges::replace(text, ',', '.');
    double degrees = 0;
    const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), degrees);
    if (error != std::errc() || rest != text.data() + text.size() || !(std::abs(degrees) <= limit))
      reject(where, "expected a coordinate of at most " + std::to_string(limit) + " degrees, got '" + text + "'");
    return degrees * std::numbers::pi / 180;
  }

  // Light in fibre along the great circle.
  static std::optional<Duration> propagation(const Place& a, const Place& b) {
    constexpr double earth_radius_km = 6371, us_per_km = 5;
    if (!a.latitude || !a.longitude || !b.latitude || !b.longitude) return std::nullopt;
    const double cosine = std::sin(*a.latitude) * std::sin(*b.latitude) +
                          std::cos(*a.latitude) * std::cos(*b.latitude) * std::cos(*a.longitude - *b.longitude);
    return std::chrono::microseconds(
        std::llround(std::max(1.0, earth_radius_km * std::acos(std::clamp(cosine, -1.0, 1.0))) * us_per_km));
  }

  void read_node(const pugi::xml_node& node) {
    const std::string id = node.attribute("id").value(), where = file_ + ", node '" + id + "'";
    if (identifier(id).empty() || places_.contains(id)) reject(where, "each node needs a unique id");
    const Values values = values_of(node);
    std::string name = identifier(first_of(values, {"label", "name"}).text);
    if (name.empty()) name = identifier(id);
    while (!names_.insert(key_of(name)).second) name += "-" + identifier(id);
    if (is_one_of(lower_case(first_of(values, {"type", "kind", "role"}).text), {"host", "server", "hypervisor"}))
      fleet_.node(name).is_host = true;
    places_[id] = {name, angle(where, first_of(values, {"latitude", "lat"}).text, 90),
                   angle(where, first_of(values, {"longitude", "lon", "lng"}).text, 360)};
  }

  std::optional<BitRate> rate(const std::string& where, const Values& values) const {
    Value given = first_of(values, {"bandwidth", "rate", "capacity", "speed", "bw", "linkspeed"});
    // The Internet Topology Zoo has LinkSpeedRaw in bit/s, or LinkSpeed with a prefix in LinkSpeedUnits.
    if (const Value prefix = first_of(values, {"linkspeedunits"}); prefix.text.size() == 1)
      given.unit = prefix.text + "bps";
    if (const Value raw = first_of(values, {"linkspeedraw"}); !raw.text.empty()) given = {raw.text, "bit/s"};
    if (given.text.empty()) {
      const auto label = parse_bit_rate(first_of(values, {"linklabel", "label"}).text);
      return label ? std::optional(*label) : std::nullopt;
    }
    const BitRate result(numbers_.read(where, given.text, Dimension::rate,
                                       given.unit.empty() ? options_.rate_unit : given.unit,
                                       "pass one, as in --rate-unit Mbit/s"));
    if (result.value == 0)
      reject(where, "the rate '" + given.text + "' must be above 0; correct it, or remove the edge");
    return result;
  }

  std::optional<Duration> delay(const std::string& where, const Values& values) {
    const Value one_way = first_of(values, {"delay", "latency"});
    Value given = one_way.text.empty() ? first_of(values, {"rtt"}) : one_way;
    if (given.text.empty()) return std::nullopt;
    if (given.unit.empty()) given.unit = options_.latency_unit;
    if (given.unit.empty() && !parse_duration(given.text))
      fleet_.note("delays without a unit are read as ms (--latency-unit)");
    return Duration(numbers_.read(where, given.text, Dimension::time, given.unit.empty() ? "ms" : given.unit)) /
           (one_way.text.empty() ? 2 : 1);
  }

  void read_edge(const pugi::xml_node& edge) {
    const std::string from = edge.attribute("source").value(), to = edge.attribute("target").value();
    const std::string where = file_ + ", edge from '" + from + "' to '" + to + "'";
    for (const std::string& id : {from, to})
      if (!places_.contains(id)) reject(where, "there is no node with the id '" + id + "'");
    if (from == to) return fleet_.skip(where, "skipped edges from a node to itself", places_[from].name);
    fleet_.ledger.use(where);
    const Values values = values_of(edge);
    FleetLink link{places_[from].name, places_[to].name, rate(where, values), delay(where, values)};
    if (!link.delay && (link.delay = propagation(places_[from], places_[to])))
      fleet_.note("delays are estimated from coordinates at 5 us per km; real routes are longer");
    const bool directed = edge.attribute("directed")
                              .as_bool(std::string_view(edge.parent().attribute("edgedefault").value()) == "directed");
    if (const auto reverse = unpaired_.find({to, from}); directed && reverse != unpaired_.end()) {
      merge_reverse(fleet_.links[reverse->second], link);
      unpaired_.erase(reverse);
      return;
    }
    if (directed) unpaired_.emplace(std::pair(from, to), fleet_.links.size());
    fleet_.add(std::move(link));
  }

  void merge_reverse(FleetLink& link, const FleetLink& reverse) {
    if (link.rate != reverse.rate || link.delay != reverse.delay)
      fleet_.note("asymmetric links get the lower rate and the mean delay", link.from + " to " + link.to);
    if (reverse.rate) link.rate = std::min(*reverse.rate, link.rate.value_or(*reverse.rate));
    if (reverse.delay) link.delay = (*reverse.delay + link.delay.value_or(*reverse.delay)) / 2;
  }

  const std::string& file_;
  const Options& options_;
  Fleet& fleet_;
  CellReader numbers_{options_.decimal, ','};
  std::map<std::string, Heading> keys_;
  std::map<std::string, Values> defaults_;  // for nodes and for edges
  std::map<std::string, Place> places_;
  std::set<std::string> names_;
  std::multimap<std::pair<std::string, std::string>, std::size_t> unpaired_;  // directed edges
};

}  // namespace

void read_xml(const Source& source, const std::string& text, const Options& options, Fleet& fleet) {
  pugi::xml_document document;
  if (const auto parsed = document.load_buffer(text.data(), text.size(), pugi::parse_default, pugi::encoding_utf8);
      !parsed) {
    const auto line =
        std::ranges::count(std::string_view(text).substr(0, static_cast<std::size_t>(parsed.offset)), '\n') + 1;
    reject(source.name + ", line " + std::to_string(line), std::string("malformed XML: ") + parsed.description());
  }
  // Several dumps in one file make several roots.
  for (const pugi::xml_node& root : document.children()) {
    if (local_name(root) == "graphml")
      GraphReader(source, options, fleet).read(root);
    else if (local_name(root) == "domain")
      read_domain(source, root, fleet);
    else if (is_one_of(local_name(root), {"domstatus", "domains"}))
      for (const auto& domain : root.children("domain")) read_domain(source, domain, fleet);
    else if (is_one_of(local_name(root), {"network", "pool"}))
      fleet.skip(source.name, "skipped libvirt networks and pools", source.name);
    else if (source.was_found && !options.strict)
      fleet.skip(source.name, "skipped XML files that hold no domain or graph", source.name);
    else
      reject(source.name, "expected <domain> or <graphml>, got <" + std::string(root.name()) + ">");
  }
}

}  // namespace dwcp::importer
