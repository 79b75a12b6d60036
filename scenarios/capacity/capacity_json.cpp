#include <nlohmann/json.hpp>

#include "scenarios/capacity/capacity_text.hpp"

namespace dwcp::capacity {
namespace {

using CapacityJson = nlohmann::ordered_json;

template <class T>
CapacityJson or_null(const std::optional<T>& value) {
  return value ? CapacityJson(*value) : CapacityJson();
}
CapacityJson or_null(const std::optional<Duration>& time) {
  return time ? CapacityJson(to_seconds(*time)) : CapacityJson();
}

CapacityJson drain_json(const Drain& drain) {
  return {{"name", drain.name},
          {"cluster", drain.cluster},
          {"can_drain", drain.problem.empty()},
          {"vms", drain.vms},
          {"memory_bytes", drain.memory.value},
          {"free_elsewhere_bytes", drain.free.value},
          {"staying_vms", drain.staying},
          {"missing_bytes", drain.missing.value},
          {"problem", drain.problem}};
}

CapacityJson host_json(const Capacity& capacity, const HostDrain& host) {
  const auto seconds = [&](Duration time) { return host.problem.empty() ? CapacityJson(to_seconds(time)) : nullptr; };
  const Simulated simulated = host.simulated.value_or(Simulated());
  CapacityJson json = drain_json(host);
  json.update({{"site", host.site},
               {"rack", host.rack},
               {"passed", capacity.passes(host)},
               {"migrations", host.migrations.size()},
               {"time_s", seconds(host.time.likely)},
               {"time_least_s", seconds(host.time.least)},
               {"time_most_s", seconds(host.time.most)},
               {"limit", host.limit},
               {"limit_where", host.where},
               {"simulated_time_s", host.simulated && simulated.problem.empty() ? seconds(simulated.time) : nullptr},
               {"simulated_limit", simulated.limited_by},
               {"simulated_problem", simulated.problem}});
  return json;
}

CapacityJson cluster_json(const ClusterCapacity& cluster) {
  return {{"name", cluster.name},
          {"hosts", cluster.hosts},
          {"vms", cluster.vms},
          {"memory_bytes", cluster.memory.value},
          {"used_bytes", cluster.used.value},
          {"can_lose_host", cluster.can_lose_host},
          {"can_lose_rack", or_null(cluster.can_lose_rack)},
          {"missing", cluster.missing},
          {"hosts_to_add", or_null(cluster.hosts_to_add)},
          {"patch_round_s", or_null(cluster.patch_round)}};
}

}  // namespace

std::string capacity_json(const Capacity& capacity) {
  CapacityJson json{{"kind", "capacity"},
                    {"scenario", capacity.scenario},
                    {"passed", capacity.passed()},
                    {"answer", capacity_answer(capacity)},
                    {"caveat", capacity_caveat(capacity)},
                    {"at_once", or_null(capacity.options.at_once)},
                    {"maintenance_s", to_seconds(capacity.options.maintenance)},
                    {"deadline_s", or_null(capacity.options.deadline)},
                    {"patch_round_s", or_null(capacity.patch_round(true))},
                    {"patch_round_serial_s", or_null(capacity.patch_round(false))},
                    {"assumptions", capacity.assumptions},
                    {"clusters", CapacityJson::array()},
                    {"hosts", CapacityJson::array()},
                    {"racks", CapacityJson::array()}};
  for (const ClusterCapacity& cluster : capacity.clusters) json["clusters"].push_back(cluster_json(cluster));
  for (const HostDrain& host : capacity.hosts) json["hosts"].push_back(host_json(capacity, host));
  for (const Drain& rack : capacity.racks) json["racks"].push_back(drain_json(rack));
  return json.dump(2, ' ', false, CapacityJson::error_handler_t::replace) + "\n";
}

}  // namespace dwcp::capacity
