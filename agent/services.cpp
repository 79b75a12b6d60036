#include "agent/services.hpp"

#include "agent/membership/admission.hpp"
#include "agent/membership/identity.hpp"

namespace dwcp::agent {
namespace {

constexpr Duration flush_timeout = std::chrono::milliseconds(500);

}  // namespace

Services::Services(node::Node& node, const Settings& settings, System& system)
    : node_(node),
      system_(system),
      state_(settings.state),
      api_(std::make_shared<api::Server>(node, [&system] { return system.time_of_day(); })) {
  if (settings.credential_files) api_->manage_certificates_by(certificates_.emplace(node, *api_, settings, system));
  if (settings.authority.empty()) return;
  const api::Admit admit =
      admission(settings.authority, Invitations(settings.state, system), node.config().agent.cluster, system);
  api_->admit_by(certificates_ ? certificates_->guard(admit) : admit);
}

Task<void> Services::run(LocalClients* local) {
  platform::Platform& platform = node_.platform();
  if (node_.has_registry()) {
    const auto machine = system_.read("/etc/machine-id");
    const std::string id = machine ? *machine : "";
    co_await check_identity(platform, node_.config(), state_, id);
  }
  platform::Scope services(platform, platform.control());
  services.spawn(api_->run());
  api::Server::serve_network(api_, services);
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
  services.cancel();
  try {
    co_await services.join();
  } catch (const std::exception& error) {
    platform.record("agent.service_failed", {{"reason", error.what()}});
  }
  std::rethrow_exception(cause);
}

}  // namespace dwcp::agent
