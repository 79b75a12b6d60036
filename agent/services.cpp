#include "agent/services.hpp"

#include "agent/edge_role.hpp"
#include "agent/membership/admission.hpp"
#include "agent/membership/identity.hpp"
#include "agent/span_exporter.hpp"
#include "engine/api/tracer.hpp"
#include "engine/node/cache/host_cache.hpp"

namespace dwcp::agent {
namespace {

constexpr Duration flush_timeout = std::chrono::milliseconds(500);

}  // namespace

Services::Services(node::Node& node, const Settings& settings, System& system)
    : node_(node),
      system_(system),
      state_(settings.state),
      api_(std::make_shared<api::Server>(node, [&system] { return system.time_of_day(); })),
      log_spans_(settings.log_spans) {
  if (settings.history) api_->record_history(*settings.history, [&system] { return system.software(); });
  node::attach_cache(node, settings.cache.size);
  if (settings.collector) exporter_ = std::make_shared<SpanExporter>(node.platform(), settings.collector);
  if (settings.credential_files) api_->manage_certificates_by(certificates_.emplace(node, *api_, settings, system));
  if (settings.authority.empty()) return;
  const api::Admit admit =
      admission(settings.authority, Invitations(settings.state, system), node.config().agent.cluster, system);
  api_->admit_by(certificates_ ? certificates_->guard(admit) : admit);
}

void Services::start_tracing(platform::Scope& scope) {
  if (exporter_) scope.spawn(exporter_->run());
  api_->tracer().enable(scope, [this](api::Span span) {
    if (log_spans_) node_.platform().record(api::span_record, api::span_fields(span));
    if (exporter_) exporter_->add(std::move(span));
  });
}

Task<void> Services::run(LocalClients* local) {
  platform::Platform& platform = node_.platform();
  if (node_.has_registry()) {
    const auto machine = system_.read("/etc/machine-id");
    const std::string id = machine ? *machine : "";
    co_await check_identity(platform, node_.config(), state_, id);
  }
  platform::Scope services(platform, platform.control());
  if (certificates_) co_await start_edge_role(node_, *certificates_, services);
  if (exporter_ || log_spans_) start_tracing(services);
  node::start_cache(node_, services);
  services.spawn(api_->run());
  api::Server::serve_network(api_, services);
  if (node_.has_registry()) {
    const auto boot = system_.read(boot_id_file);  // without it no reboot is seen, and a rollout pauses
    services.spawn(api_->run_rollouts(boot ? *boot : ""));
  }
  if (local) {
    local->give_http_to(api_);
    services.spawn(local->serve());
  }
  if (certificates_) certificates_->start(services);
  std::exception_ptr cause;
  try {
    co_await node_.run();
  } catch (...) {
    cause = std::current_exception();
  }
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  if (local) co_await local->flush(flush_timeout);
  if (exporter_) co_await exporter_->flush(flush_timeout);
  services.cancel();
  try {
    co_await services.join();
  } catch (const std::exception& error) {
    platform.record("agent.service_failed", {{"reason", error.what()}});
  }
  std::rethrow_exception(cause);
}

}  // namespace dwcp::agent
