// Restores, drills, checks and prunings. Each job runs on one host, whose name its ID begins with.
#include "engine/api/handlers.hpp"
#include "engine/api/messages/bucket_jobs.hpp"
#include "engine/node/recovery/service.hpp"

namespace dwcp::api {
namespace {

node::BucketRecoveries& recoveries_of(Service& service) { return service.cluster.node().replication().recoveries(); }

Task<Response> post_bucket_recovery(Service& service, CallTo<v1::create_bucket_recovery> call) {
  const node::BucketRecoveryRequest request = v1::recovery_of(call.body);
  if (request.intent.confirm_lost && !may(call.caller, security::Role::admin))
    throw Error(Errc::untrusted, "confirming that a host is lost needs the role admin");
  if (const std::string& host = call.body.host; !host.empty() && !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  const node::BucketRecoveryPtr job = co_await recoveries_of(service).start(request);
  co_return call.reply(v1::recovery_message(*job, service.cluster.name()));
}

Task<Response> get_bucket_recovery(Service& service, CallTo<v1::get_bucket_recovery> call) {
  const std::string &id = call.names.at("id"), host = id.substr(0, id.rfind('-'));
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  co_return call.reply(v1::recovery_message(*recoveries_of(service).find(id), host));
}

Task<Response> post_bucket_maintenance(Service& service, CallTo<v1::create_bucket_maintenance> call) {
  const archive::MaintenanceRequest request = v1::maintenance_of(call.body);
  if (call.body.action == v1::MaintenanceAction::prune && !may(call.caller, security::Role::admin))
    throw Error(Errc::untrusted, "pruning a bucket needs the role admin");
  if (const std::string& host = call.body.host; !host.empty() && !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  const node::MaintenanceJobPtr job = co_await recoveries_of(service).maintenance().start(call.body.url, request);
  co_return call.reply(v1::maintenance_message(*job, service.cluster.name()));
}

Task<Response> get_bucket_maintenance(Service& service, CallTo<v1::get_bucket_maintenance> call) {
  const std::string &id = call.names.at("id"), host = id.substr(0, id.rfind('-'));
  if (!is_here(service, call, host)) co_return co_await pass_on(service, call, host);
  co_return call.reply(v1::maintenance_message(*recoveries_of(service).maintenance().find(id), host));
}

}  // namespace

std::vector<Route> bucket_job_routes() {
  return {route<post_bucket_recovery>(), route<get_bucket_recovery>(), route<post_bucket_maintenance>(),
          route<get_bucket_maintenance>()};
}

}  // namespace dwcp::api
