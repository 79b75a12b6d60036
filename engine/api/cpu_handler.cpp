#include <algorithm>
#include <set>
#include "engine/api/handlers.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::api {
namespace {

struct HostCpus {
  std::map<std::string, migration::CpuModel> models;  // without witnesses
  std::set<std::string> missing;
};

Task<void> add_cpu_of(Service& service, const Call& call, std::string host, HostCpus& all) {
  try {
    const Response response = co_await pass_on(service, call, host);
    if (response.status != 200) throw Error(Errc::refused, fields::decode_response<v1::Problem>(*response.body).detail);
    const auto theirs = fields::decode_response<v1::CpuBaseline>(*response.body);
    const migration::CpuModel model{theirs.model, theirs.definition};
    if (!model.definition.empty()) all.models[host] = model;
  } catch (const Error& error) {
    all.missing.insert(host + ": " + error.detail());
  }
}

Task<Response> get_cpu_baseline(Service& service, CallTo<v1::get_cpu_baseline> call) {
  node::Node& node = service.cluster.node();
  std::vector<std::string> definitions;
  std::optional<migration::CpuModel> common = co_await node.hypervisor().cpu_baseline(definitions);
  HostCpus all;
  if (common) all.models[service.cluster.name()] = *common;
  const node::ClusterStatePtr state = co_await state_for(service, call);
  std::function<Task<void>(platform::Scope&)> ask_all = [&](platform::Scope& scope) -> Task<void> {
    for (const node::ClusterHost& host : *state->hosts)
      if (host.name != service.cluster.name() && !node::is_edge(host))
        scope.spawn(add_cpu_of(service, call, host.name, all));
    co_return;
  };
  co_await platform::in_scope(node.platform(), std::move(ask_all));
  if (!common && !all.models.empty())
    throw Error(ErrorKind::not_supported,
                "this host has no hypervisor that can compare CPUs; ask host '" + all.models.begin()->first + "'");
  std::vector<v1::HostCpu> hosts;
  for (const auto& [host, model] : all.models) {
    hosts.push_back({host, model.name});
    if (!std::ranges::contains(definitions, model.definition)) definitions.push_back(model.definition);
  }
  if (definitions.size() > 1) common = co_await node.hypervisor().cpu_baseline(definitions);
  const migration::CpuModel model = common.value_or(migration::CpuModel());
  co_return call.reply({model.name, model.definition, hosts, {all.missing.begin(), all.missing.end()}});
}

}  // namespace

std::vector<Route> cpu_routes() { return {route<get_cpu_baseline>()}; }

}  // namespace dwcp::api
