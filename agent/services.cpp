#include "agent/services.hpp"

#include "agent/credentials/credential_watch.hpp"
#include "agent/membership/admission.hpp"

namespace dwcp::agent {
namespace {

constexpr Duration flush_timeout = std::chrono::milliseconds(500);

}  // namespace

Services::Services(node::Node& node, const Settings& settings, System& system)
    : node_(node),
      system_(system),
      credential_files_(settings.credential_files),
      api_(std::make_shared<api::Server>(node, [&system] { return system.time_of_day(); })) {
  if (!settings.authority.empty())
    api_->admit_by(
        admission(settings.authority, Invitations(settings.state, system), node.config().agent.cluster, system));
}

Task<void> Services::run(LocalClients* local) {
  platform::Platform& platform = node_.platform();
  platform::Scope services(platform, platform.control());
  services.spawn(api_->run());
  api::Server::serve_network(api_, services);
  if (local) {
    local->give_http_to(api_);
    services.spawn(local->serve());
  }
  if (credential_files_)
    services.spawn(watch_credentials(platform, *credential_files_, node_.config().agent.credentials, system_));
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
