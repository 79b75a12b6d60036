#include "scenarios/explore/parts.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "scenarios/format/known_names.hpp"
#include "scenarios/format/table.hpp"

namespace dwcp::scenarios {
namespace {

using Names = std::set<std::string>;
using Pointer = Json::json_pointer;

std::size_t size_at(const Json& document, const char* key) { return document.contains(key) ? document[key].size() : 0; }

// ---- lists
// Where nothing is left, the key goes too.
Json keep_items(const Json& document, const char* key, const Subset& kept) {
  Json smaller = document;
  Json list = Json::array();
  for (const std::size_t i : kept) list.push_back(document[key][i]);
  if (list.empty())
    smaller.erase(key);
  else
    smaller[key] = std::move(list);
  return smaller;
}

std::size_t count_faults(const Json& d) { return size_at(d, "faults"); }
Json keep_faults(const Json& d, const Subset& kept) { return keep_items(d, "faults", kept); }
std::size_t count_events(const Json& d) { return size_at(d, "events"); }
Json keep_events(const Json& d, const Subset& kept) { return keep_items(d, "events", kept); }
std::size_t count_expectations(const Json& d) { return size_at(d, "expect"); }
Json keep_expectations(const Json& d, const Subset& kept) { return keep_items(d, "expect", kept); }

// ---- what has a name
// The names of the mapping's keys that are not kept.
Names lost_keys(const Json& mapping, const Subset& kept) {
  Names lost;
  std::size_t i = 0;
  for (const auto& [key, value] : mapping.items()) {
    if (!std::binary_search(kept.begin(), kept.end(), i)) lost.insert(key);
    ++i;
  }
  return lost;
}

// By what they stand for (known_names.hpp): names that nothing has any more.
using Lost = std::map<std::string, Names>;

Lost without_hosts(const Names& hosts) {
  return {{a_host, hosts}, {some_hosts, hosts}, {a_node, hosts}, {a_host_or_site, hosts}};
}

bool survives(Json& value, const Shape& shape, const Lost& lost);

// Of a list or mapping, those items that can do without what is lost.
bool keep_surviving(Json& items, const Shape& shape, const Lost& lost) {
  Json left = items.is_array() ? Json::array() : Json::object();
  for (auto& [key, item] : items.items()) {
    if (!survives(item, *shape.element, lost)) continue;
    if (items.is_array())
      left.push_back(item);
    else
      left[key] = item;
  }
  if (left.size() == items.size()) return true;
  items = std::move(left);
  return items.size() >= std::max<std::size_t>(1, shape.items_min);
}

// Leaves out of a value what names something that is lost. False where the value cannot do without it.
bool survives(Json& value, const Shape& shape, const Lost& lost) {
  if (shape.element) return keep_surviving(value, shape, lost);
  if (shape.kind == Shape::Kind::object) {
    if (!value.is_object()) return survives(value, *shape.field(shape.shorthand)->shape, lost);
    return std::ranges::all_of(shape.fields, [&](const FieldShape& field) {
      return !value.contains(field.key) || survives(value[field.key], *field.shape, lost);
    });
  }
  const auto names = lost.find(shape.stands_for);
  return names == lost.end() || !names->second.contains(value.get<std::string>());
}

// The names of those links that are not left; what names them must go, too.
Names names_of(const Json& links) {
  Names names;
  for (const Json& link : links) names.insert(link.value("name", ""));
  return names;
}

Names without(const Names& all, const Names& left) {
  Names gone;
  std::ranges::set_difference(all, left, std::inserter(gone, gone.end()));
  return gone;
}

void keep_surviving(Json& mapping, const Shape& shape, const char* key, const Lost& lost) {
  if (mapping.contains(key) && !keep_surviving(mapping[key], *shape.field(key)->shape, lost) && mapping[key].empty())
    mapping.erase(key);
}

// Leaves out what names something that is lost, and what names that in turn.
void leave_out(Json& document, Lost lost) {
  const Shape& shape = scenario_shape();
  Json& topology = document["topology"];
  if (topology.contains("links")) {
    const Names before = names_of(topology["links"]);
    keep_surviving(topology["links"], *shape.field("topology")->shape->field("links")->shape, lost);
    lost[a_link].merge(without(before, names_of(topology["links"])));
  }
  const auto vms = [&] {
    Names names;
    for (const auto& [name, vm] : document["vms"].items()) names.insert(name);
    return names;
  };
  const Names before = vms();
  keep_surviving(document["vms"], *shape.field("vms")->shape, lost);
  lost[a_vm].merge(without(before, vms()));
  for (const char* key : {"events", "faults", "traffic"}) keep_surviving(document, shape, key, lost);
}

std::size_t count_vms(const Json& d) { return size_at(d, "vms"); }
Json keep_vms(const Json& d, const Subset& kept) {
  Json smaller = d;
  const Names lost = lost_keys(d["vms"], kept);
  for (const std::string& vm : lost) smaller["vms"].erase(vm);
  leave_out(smaller, {{a_vm, lost}});
  return smaller;
}

std::size_t count_links(const Json& d) { return size_at(d["topology"], "links"); }
Json keep_links(const Json& d, const Subset& kept) {
  Json smaller = d;
  Json& links = smaller["topology"]["links"] = Json::array();
  for (const std::size_t i : kept) links.push_back(d["topology"]["links"][i]);
  leave_out(smaller, {{a_link, without(names_of(d["topology"]["links"]), names_of(links))}});
  return smaller;
}

std::size_t count_hosts(const Json& d) { return size_at(d["topology"], "hosts"); }
Json keep_hosts(const Json& d, const Subset& kept) {
  Json smaller = d;
  const Names lost = lost_keys(d["topology"]["hosts"], kept);
  for (const std::string& host : lost) smaller["topology"]["hosts"].erase(host);
  leave_out(smaller, without_hosts(lost));
  return smaller;
}

std::size_t count_switches(const Json& d) { return size_at(d["topology"], "switches"); }
Json keep_switches(const Json& d, const Subset& kept) {
  Json smaller = d;
  smaller["topology"] = keep_items(d["topology"], "switches", kept);
  Names lost;
  for (std::size_t i = 0; i < count_switches(d); ++i)
    if (!std::binary_search(kept.begin(), kept.end(), i)) lost.insert(d["topology"]["switches"][i]);
  leave_out(smaller, {{a_node, lost}});
  return smaller;
}

// ---- settings
void add_keys(const Json& document, const Pointer& object, const std::vector<std::string>& keys,
              std::vector<Pointer>& found) {
  if (!document.contains(object)) return;
  for (const std::string& key : keys)
    if (document[object].contains(key)) found.push_back(object / key);
}

// Every key of the mapping.
void add_all(const Json& document, const Pointer& object, std::vector<Pointer>& found) {
  if (!document.contains(object)) return;
  for (const auto& [key, value] : document[object].items()) found.push_back(object / key);
}

// Settings that may be left out: where the default is no larger world. A VM's memory is none of them, nor a duration.
std::vector<Pointer> settings_of(const Json& d) {
  std::vector<Pointer> found;
  add_keys(d, Pointer(), {"mode", "world"}, found);
  add_all(d, Pointer("/engine"), found);
  add_keys(d, Pointer("/topology"), {"mtu"}, found);
  const Pointer hosts("/topology/hosts"), links("/topology/links"), vms("/vms"), events("/events");
  for (const auto& [name, host] : d[hosts].items())
    add_keys(d, hosts / name, {"site", "memory", "cores", "rdma"}, found);
  for (std::size_t i = 0; i < count_links(d); ++i)
    add_keys(d, links / i, {"jitter", "loss", "loss_burst", "duplicate", "reorder", "corrupt", "queue"}, found);
  for (const auto& [name, vm] : d[vms].items())
    add_keys(d, vms / name, {"vcpus", "dirty", "image", "content", "name", "disks"}, found);
  for (std::size_t i = 0; i < count_events(d); ++i) {
    add_all(d, events / i / "migrate" / "policy", found);
    add_keys(d, events / i / "migrate", {"post_copy", "copy_disks", "carry"}, found);
  }
  return found;
}

void erase_at(Json& document, const Pointer& pointer) { document[pointer.parent_pointer()].erase(pointer.back()); }

void erase_if_empty(Json& document, const Pointer& pointer) {
  if (document.contains(pointer) && document[pointer].empty()) erase_at(document, pointer);
}

std::size_t count_settings(const Json& d) { return settings_of(d).size(); }
Json keep_settings(const Json& d, const Subset& kept) {
  Json smaller = d;
  const auto settings = settings_of(d);
  for (std::size_t i = 0; i < settings.size(); ++i)
    if (!std::binary_search(kept.begin(), kept.end(), i)) erase_at(smaller, settings[i]);
  erase_if_empty(smaller, Pointer("/engine"));
  for (std::size_t i = 0; i < count_events(d); ++i)
    erase_if_empty(smaller, Pointer("/events") / i / "migrate" / "policy");
  const Json& hosts = smaller["topology"]["hosts"];
  if (std::none_of(hosts.begin(), hosts.end(), [](const Json& host) { return host.contains("site"); }))
    smaller["topology"].erase("sites");
  return smaller;
}

}  // namespace

const std::vector<PartKind>& part_kinds() {
  static const std::vector<PartKind> kinds{{"faults", count_faults, keep_faults},
                                           {"VMs", count_vms, keep_vms},
                                           {"events", count_events, keep_events},
                                           {"hosts", count_hosts, keep_hosts},
                                           {"switches", count_switches, keep_switches},
                                           {"links", count_links, keep_links},
                                           {"expectations", count_expectations, keep_expectations},
                                           {"settings", count_settings, keep_settings}};
  return kinds;
}

}  // namespace dwcp::scenarios
