#include "scenarios/hosts/host_agent.hpp"

#include "agent/membership/invitations.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/platform/deadline.hpp"
#include "scenarios/format/edge_hosts.hpp"

namespace dwcp::scenarios {
namespace {

constexpr Duration start_retry = std::chrono::seconds(5);  // as a service manager would
constexpr Duration formation_timeout = std::chrono::seconds(10), formation_poll = std::chrono::milliseconds(50);

migration::Request request_of(const node::Job& job) {
  const node::Order& order = job.order;
  return {order.vm,         {},          job.policy,     order.movement, order.copy_disks,
          NodeId(order.to), order.disks, order.encoding, order.mode};
}

}  // namespace

HostAgent::HostAgent(platform::Platform& platform, Context context)
    : platform_(platform),
      context_(std::move(context)),
      hypervisor_(context_.guests.attach(platform)),
      scope_(platform, platform.control()) {}

Task<void> HostAgent::run(std::optional<JoinTicket> ticket) {
  scope_.spawn(serve(std::move(ticket)));
  co_await scope_.join();
}

Task<agent::Settings> HostAgent::prepare(std::optional<JoinTicket> ticket) {
  Provisioning& provisioning = context_.provisioning;
  MemorySystem& system = provisioning.system(context_.host);
  const agent::NewHost host = provisioning.enrollment(context_.host);
  if (ticket && !system.status(host.folder.configuration())) {
    const auto addresses = provisioning.addresses(context_.host, ticket->sponsor);
    if (addresses.empty()) throw Error(Errc::unreachable, "no route to host '" + ticket->sponsor + "'");
    const security::Invitation invitation = security::parse_token(ticket->token).value();
    co_await agent::join_cluster(platform_, host, addresses.front(), invitation, system);
  }
  // On a real host the state directory and the platform's storage are the same.
  const std::filesystem::path mark = host.state / node::Registry::begin_mark;
  if (provisioning.scenario().cluster && system.status(mark)) {
    const auto file = co_await platform_.storage().open(node::Registry::begin_mark, platform::OpenMode::create);
    co_await file->sync();
    system.remove(mark);
  }
  co_return provisioning.settings(context_.host).value();
}

Task<void> HostAgent::serve(std::optional<JoinTicket> ticket) {
  while (!agent_) {
    try {
      const agent::Settings settings = co_await prepare(ticket);
      if (!settings.edge.site.empty()) nat_ = behind_nat(platform_, context_.provisioning.nat_of(context_.host));
      agent_.emplace(nat_ ? *nat_ : platform_, *hypervisor_, settings, context_.provisioning.system(context_.host));
    } catch (const Error& error) {
      platform_.record("agent.not_started", {{"reason", error.detail()}});
    }
    if (!agent_) co_await platform::sleep_for(platform_, start_retry);
  }
  started_ = platform_.now();
  forecaster_.emplace(platform_, node()->agent(), context_.guests, context_.knowledge);
  node()->jobs()->watch([this](const node::Job& job) { observe(job); });
  co_await agent_->run();
}

// An operator gives a new agent a moment to find its peers and the quorum.
Task<void> HostAgent::wait_for_cluster() {
  const auto formed = [this] {
    return !node()->has_registry() || (node()->registry().arbiter().can_decide() &&
                                       node()->neighbours().names().size() >= context_.provisioning.initial_peers());
  };
  while (platform_.now() - started_ < formation_timeout && !formed())
    co_await platform::sleep_for(platform_, formation_poll);
}

Task<Reply> HostAgent::execute(Call call) {
  co_await wait_for_cluster();
  Provisioning& provisioning = context_.provisioning;
  Reply reply{200};
  if (call.kind == Call::Kind::invite) {
    MemorySystem& system = provisioning.system(context_.host);
    const agent::Invitations invitations(provisioning.enrollment(context_.host).state, system);
    const std::string site = edge_site(provisioning.scenario(), call.target);
    reply.body = security::to_token(invitations.add(system.wall_time(), {.edge = !site.empty(), .site = site}));
  } else if (call.kind == Call::Kind::try_path) {
    const NodeId peer(call.target);
    co_await forecaster_->try_path(peer, provisioning.addresses(context_.host, call.target));
  } else {
    const api::Caller caller{.name = "scenario", .from = "local"};
    const api::Response response = co_await agent_->api().call(call.method, call.target, call.body, caller);
    reply.status = response.status;
    if (response.body) reply.body = *response.body;
  }
  co_return reply;
}

void HostAgent::observe(const node::Job& job) {
  using Step = MigrationUpdate::Step;
  MigrationUpdate update{Step::queued, context_.ids.vm.at(job.order.uuid), job.order.to, job.policy.downtime_max,
                         job.policy.switchover_timeout};
  const auto [known, is_new] = open_jobs_.try_emplace(job.id, job.state);
  if (job.state == node::JobState::ended) {
    open_jobs_.erase(known);
    update.step = Step::ended;
    if (job.report) {
      if (!job.order.stage) update.forecast = forecaster_->ended(*job.report);
      update.report = *job.report;
    } else {
      forecaster_->forget(job.order.vm);
      update.failure = job.failure.message();
    }
  } else if (std::exchange(known->second, job.state) != job.state) {
    update.step = Step::started;
    if (!job.order.stage) forecaster_->begins(update.vm, request_of(job));
  } else if (job.state == node::JobState::running) {
    update.step = Step::progressed;
    if (!job.order.stage) forecaster_->goes_on(job.progress);
    update.progress = job.progress;
  } else if (!is_new) {
    return;
  }
  context_.on_migration(std::move(update));
}

}  // namespace dwcp::scenarios
