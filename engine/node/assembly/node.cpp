#include "engine/node/assembly/node.hpp"

#include <algorithm>

#include "engine/edge/network.hpp"
#include "engine/migration/path/peer_paths.hpp"
#include "engine/node/assembly/edge_destination.hpp"
#include "engine/node/forecasts/forecast.hpp"
#include "engine/node/ha/lease_relay.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/registry/revocation_list.hpp"
#include "engine/node/staging/staged_jobs.hpp"

namespace dwcp::node {
namespace {

using migration::GuestState;

std::string in_quotes(const VmId& vm) { return "VM '" + vm.text + "'"; }

std::string joined(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text.empty() ? "none" : text;
}

Task<std::vector<platform::Endpoint>> find(migration::FindPeer configured, std::shared_ptr<const Neighbours> neighbours,
                                           NodeId peer) {
  std::vector<platform::Endpoint> paths;
  if (configured) paths = co_await configured(peer);
  co_return paths.empty() ? neighbours->paths(peer.text) : std::move(paths);
}

std::vector<migration::Agent::Peer> peers_of(const Neighbours& neighbours) {
  std::vector<migration::Agent::Peer> peers;
  for (const std::string& name : neighbours.names())
    if (auto paths = neighbours.paths(name); !paths.empty()) peers.push_back({NodeId(name), std::move(paths)});
  return peers;
}

// The agent asks them whenever an offer comes, and whenever it connects to a node.
NodeConfig with(NodeConfig config, std::shared_ptr<const Door> door, std::shared_ptr<const Neighbours> neighbours,
                Registry* registry) {
  config.agent.closed = [door = std::move(door), registry, node = config.agent.node.text] {
    std::string why = door->objection();
    if (!why.empty() || !registry) return why;
    const std::optional<Hold> hold = registry->deferred_hold(node);
    return hold ? maintenance_objection(node, {*hold}) : registry->why_no_guests();
  };
  if (registry) config.agent.arbiter = &registry->arbiter();
  if (config.registry && config.registry->witness)
    config.agent.closed = [node = config.agent.node.text] {
      return "node '" + node + "' is a witness and accepts no guests";
    };
  const auto& credentials = config.agent.credentials;
  if (config.discovery || (credentials && security::role_of(*credentials->current()) == security::Role::edge))
    config.agent.find_peer = [configured = std::move(config.agent.find_peer), neighbours = std::move(neighbours)](
                                 const NodeId& peer) { return find(configured, neighbours, peer); };
  return config;
}

std::unique_ptr<Registry> make_registry(platform::Platform& platform, migration::Hypervisor& hypervisor,
                                        const NodeConfig& config, std::shared_ptr<const Neighbours> neighbours) {
  if (!config.registry) return nullptr;
  return std::make_unique<Registry>(platform, hypervisor, config, std::move(neighbours));
}

}  // namespace

Forecaster::Forecaster(Node& node) : node_(node) {}

Node::Node(platform::Platform& platform, migration::Hypervisor& hypervisor, NodeConfig config)
    : platform_(platform),
      hypervisor_(hypervisor),
      door_(std::make_shared<Door>(platform, config.agent.node.text)),
      neighbours_(std::make_shared<Neighbours>(platform, config)),
      registry_(make_registry(platform, hypervisor, config, neighbours_)),
      config_(with(std::move(config), door_, neighbours_, registry_.get())),
      forecaster_(std::make_unique<Forecaster>(*this)),
      agent_(platform, hypervisor, config_.agent),
      staged_(std::make_unique<StagedJobs>(*this)),
      changed_(platform, platform.control()),
      job_scope_(platform, platform.control()),
      agent_scope_(platform, platform.control(), [this](std::exception_ptr failure) {
        agent_failure_ = failure;
        changed_.notify_all();
      }) {
  if (config_.outgoing_max < 1) throw Error(Errc::bad_configuration, "outgoing_max is 0; expected at least 1");
  if (registry_ && config_.agent.credentials)
    revocations_ = std::make_unique<RevocationList>(platform, *registry_, *config_.agent.credentials);
  if (registry_) {
    replication_ = std::make_unique<ReplicationService>(*this);
    Restarts::Here here = Restarts::here(agent_, config_.agent.closed, config_.place);
    here.is_migrating = [jobs = jobs_](const VmId& vm) {
      const JobPtr job = jobs->under_way(vm);
      return job && !is_dormant(*job);
    };
    here.is_promoting = [this](const std::string& guest) { return replication_->is_failing_over(guest); };
    registry_->restarts().know(std::move(here));
    if (!registry_->is_byzantine())
      registry_->restarts().store().lease_relay = [this](NodeId host) {
        return ask_lease_relay(platform_, config_, *neighbours_, std::move(host));
      };
    neighbours_->hide([this](const std::string& host) { return registry_->members().is_removed(host); });
    agent_.on_session([this](std::shared_ptr<amst::Session> session, ByteVector first) {
      if (first.front() == lease_relay_opening)
        return agent_scope_.spawn(
            serve_lease_relay(registry_->restarts().store(), std::move(session), std::move(first)));
      if (ReplicationService::accepts(first)) return replication_->accept(std::move(session), first);
      registry_->accept(std::move(session), std::move(first));
    });
  }
  agent_.on_progress([this](const migration::Progress& progress) { on_progress(progress); });
}

void Node::on_progress(migration::Progress progress) {
  const JobPtr job = jobs_->under_way(progress.vm);
  if (!job || job->state != JobState::running) return;
  if (job->cancel_asked) agent_.cancel(progress.vm);
  staged_->observe(*job, progress);
  const bool changes_state =
      is_staged(*job) && progress.staging && job->progress.staging->state != progress.staging->state;
  jobs_->progress(job->id, progress);
  if (changes_state) free_slot();
  if (job->order.stage) return;  // its pace says nothing about the path
  forecaster_->look_at(*job);
  foretell(*job, platform_.now());
}

Node::~Node() = default;

std::vector<Hold> Node::holds() const {
  std::vector<Hold> all = door_->holds();
  if (const auto hold = registry_ ? registry_->deferred_hold(config_.agent.node.text) : std::nullopt)
    all.push_back(*hold);
  return all;
}

Task<void> Node::run() {
  co_await door_->load();
  // Members of a registry must reach each other even if discovery was turned off after they joined.
  if (config().discovery || registry_) co_await neighbours_->load();
  if (registry_) co_await registry_->members().load();
  if (revocations_) co_await revocations_->load();
  if (revocations_) agent_scope_.spawn(revocations_->run());
  agent_scope_.spawn(neighbours_->run());
  if (registry_) agent_scope_.spawn(run_registry());
  agent_scope_.spawn(agent_.run());
  agent_scope_.spawn(agent_.keep_disk_indexes([this] { return peers_of(*neighbours_); }));
  if (replication_) agent_scope_.spawn(replication_->run());
  job_scope_.spawn(staged_->resume());
  job_scope_.spawn(staged_->follow_clock());
  std::exception_ptr ended;
  try {
    while (!agent_failure_) co_await changed_.wait();
    ended = agent_failure_;
  } catch (...) {
    ended = std::current_exception();
  }
  // Guests that run here are let run on, and those whose hand-over is decided stay so: neither is cut short.
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  ending_ = true;
  job_scope_.cancel();
  try {
    co_await job_scope_.join();
  } catch (...) {
    // A job keeps its failures on the board; what ended the node is the one that is told.
  }
  if (registry_) co_await registry_->restarts().lay_down();
  agent_scope_.cancel();
  try {
    co_await agent_scope_.join();
  } catch (...) {
    // As above.
  }
  co_await asio::this_coro::reset_cancellation_state(asio::enable_terminal_cancellation());
  std::rethrow_exception(ended);
}

// Guests run on without it, and it says itself what is wrong.
Task<void> Node::run_registry() {
  try {
    co_await registry_->run();
  } catch (const Error& error) {
    platform_.record("node.no_registry", {{"reason", error.what()}});
  }
}

Registry& Node::registry() {
  if (registry_) return *registry_;
  if (edge::uplink_of(platform_))
    throw Error(ErrorKind::not_supported,
                "'" + config_.agent.node.text +
                    "' is an edge host, which has no registry; failover, replication and cluster "
                    "administration need a core host");
  throw Error(ErrorKind::not_enabled,
              "node '" + config_.agent.node.text +
                  "' has no registry, so hosts resolve hand-overs directly; set 'registry: {kind: "
                  "hosts}' in each host's configuration");
}

ReplicationService& Node::replication() {
  registry();  // throws
  return *replication_;
}

RevocationList& Node::revocations() {
  registry();  // throws
  if (!revocations_) throw Error(ErrorKind::not_enabled, "this cluster uses no certificates (security.plain_text)");
  return *revocations_;
}

Task<JobPtr> Node::start(Order order) {
  if (ending_) throw Error(ErrorKind::not_ready, "this agent is shutting down");
  if (!ready())
    throw Error(ErrorKind::not_ready, "this agent is not ready yet: it is recovering the state of its previous run");
  if (Failure failure = jobs_->objection(order.vm); failure.code) throw Error(failure);
  destination_of(order.to);  // throws for what is none
  // What may turn to post-copy must begin so: QEMU is told beforehand.
  if (order.on_timeout == migration::OnTimeout::post_copy || order.allow_post_copy)
    order.movement = migration::Movement::post_copy;
  const PendingRequests::Ticket ticket = pending_.add(order.vm);
  const migration::GuestInfo guest = co_await movable_guest(order);
  ticket.require_wanted(order, platform_.now());
  if (!order.uuid.empty() && !guest.uuid.empty() && order.uuid != guest.uuid)
    throw Error(Errc::not_found, in_quotes(order.vm) + " of node '" + config_.agent.node.text +
                                     "' is another guest now, with the UUID " + guest.uuid);
  order.uuid = guest.uuid;
  check_edge_destination(*this, order);
  forecaster_->saw(order.vm, guest);
  // The question took time: the board judges once more.
  const migration::Policy policy = policy_of(order);
  JobPtr job = jobs_->add(std::move(order), policy, platform_.now()).value();
  platform_.record("node.job_added", {{"job", job->id.value}, {"vm", job->order.vm.text}, {"to", job->order.to}});
  job_scope_.spawn(run_job(job->id));
  co_return job;
}

// By its name, which its certificate must prove.
bool Node::is_neighbour(const std::string& name) const {
  return config_.peers.contains(name) || (!config_.named_peers_only && !neighbours_->paths(name).empty());
}

std::vector<platform::Endpoint> Node::destination_of(const std::string& to) const {
  if (is_neighbour(to)) return neighbours_->paths(to);
  if (to == config_.agent.node.text)
    throw Error(Errc::bad_value, "'" + to + "' is the source node; choose another destination");
  if (const auto endpoint = platform::parse_endpoint(to); endpoint && endpoint->port != 0) {
    if (!config_.named_peers_only) return {*endpoint};
    throw Error(Errc::bad_value, "'" + to + "' is an address, and node '" + config_.agent.node.text +
                                     "' migrates guests only to configured peers (security.named_peers_only); peers: " +
                                     joined(neighbours_->names()));
  }
  throw Error(Errc::bad_value, "'" + to + "' is neither a peer of node '" + config_.agent.node.text +
                                   "' nor ADDRESS:PORT; peers: " + joined(neighbours_->names()));
}

// What a job ends with is on the board, whatever it is: the node itself lives on.
Task<void> Node::run_job(JobId id) {
  Failure failure;
  try {
    co_await move(id);
  } catch (const Error& error) {
    failure = Failure(error.code(), error.detail());
  } catch (const boost::system::system_error& error) {
    const bool aborted = error.code() == asio::error::operation_aborted;
    failure = aborted ? Failure(Errc::cancelled, "the agent stopped") : Failure(error.code(), error.what());
  } catch (const std::exception& error) {
    failure = Failure(Errc::internal, error.what());
  }
  const JobPtr job = jobs_->find(id);
  if (job->state != JobState::ended) {
    // A decided hand-over whose confirmation nobody waits for any more is not rolled back: the next life settles it.
    if (is_decided(job->order.vm)) {
      migration::Report report;
      report.vm = job->order.vm;
      report.outcome = migration::Outcome::undecided;
      report.reason = failure.message();
      report.total_time = platform_.now() - job->began;
      jobs_->end(id, std::move(report), platform_.now());
    } else {
      jobs_->fail(id, std::move(failure), platform_.now());
    }
  }
  platform_.record("node.job_ended",
                   {{"job", id.value},
                    {"vm", job->order.vm.text},
                    {"completed", job->report && job->report->outcome == migration::Outcome::completed},
                    {"reason", job->report ? job->report->reason : job->failure.message()}});
  changed_.notify_all();
}

Task<migration::Report> Node::attempt(JobPtr job) {
  // Nothing announces a larger pool of workers, or that a schedule has become due.
  constexpr Duration room_poll = std::chrono::seconds(1);
  while (!job->cancel_asked) {
    const std::optional<unsigned> workers = hypervisor_.workers().outgoing_max();
    const bool has_worker = !workers || jobs_->workers_taken(*job) < *workers;
    if (has_worker && jobs_->slots_taken(*job, platform_.now()) < config_.outgoing_max) break;
    if (has_worker && !job->policy.staging)
      co_await changed_.wait();
    else
      co_await changed_.wait_until(platform_.now() + room_poll);
  }
  if (job->cancel_asked) throw Error(Errc::cancelled, "the migration had not started");
  if (job->state == JobState::waiting) jobs_->begin(job->id, platform_.now());
  if (const auto& staging = job->policy.staging) {
    migration::Progress progress{.vm = job->order.vm};
    if (!staging->is_due(platform_.now()))
      progress.staging = migration::status_of(*staging, migration::StagingState::copying, platform_.now());
    on_progress(std::move(progress));
  } else {
    foretell(*job, job->began);
  }

  if (replication_) co_await replication_->yield_to_migration(job->order.uuid);
  migration::Request request = co_await request_for(job->order);
  request.policy = job->policy;
  co_return co_await agent_.migrate(std::move(request));
}

Task<void> Node::move(JobId id) {
  const JobPtr job = jobs_->find(id);
  StagedJobs::Attempt once = [this, job] { return attempt(job); };
  Task<migration::Report> run = job->order.stage ? staged_->run(job, std::move(once)) : attempt(job);
  migration::Report report = co_await std::move(run);
  jobs_->end(id, std::move(report), platform_.now());
  if (!job->order.stage) forecaster_->learn(*job);
}

void Node::foretell(const Job& job, TimePoint now) {
  // A real hypervisor takes a second to start, so the first sample of a new path may be of a few messages.
  constexpr Bytes shows_path = MiB(4);
  const mode::Detector* path = agent_.paths().find(NodeId(job.order.to));
  const bool is_guess =
      job.foretold_after > Duration(0) && path && path->rate_is_least() && job.progress.wire < shows_path;
  const auto said = job.foretold && !is_guess ? std::optional(job.foretold_after) : std::nullopt;
  if (!is_time_to_foretell(said, now - job.began)) return;
  if (const auto forecast = forecaster_->at_begin(job)) jobs_->foretell(job.id, *forecast, now);
}

bool Node::is_decided(const VmId& vm) const {
  const std::vector<migration::HandOver> open = agent_.unsettled();
  return std::ranges::any_of(open, [&](const auto& over) { return over.vm == vm && over.outgoing && over.decided; });
}

void Node::cancel(const VmId& vm) {
  const JobPtr job = jobs_->under_way(vm);
  const std::string dropped = pending_.cancel(vm) ? "; a request that waited for the hypervisor was dropped" : "";
  if (!job) throw Error(Errc::not_found, in_quotes(vm) + " has no migration in progress on this node" + dropped);
  // The agent takes no cancellation before it has looked at the guest, either: then it is asked again at the next
  // progress.
  if (job->state == JobState::running && !agent_.cancel(vm) && is_decided(vm))
    throw Error(ErrorKind::busy,
                in_quotes(vm) + " is being handed over to '" + job->order.to + "': too late to cancel");
  jobs_->ask_cancel(job->id);
  staged_->wake();
  changed_.notify_all();
}

Task<migration::GuestInfo> Node::movable_guest(const Order& order) {
  const migration::GuestInfo guest = co_await hypervisor_.find(order.vm);
  if (const std::string note = note_on(order.vm); !note.empty() && guest.state != GuestState::running)
    throw Error(Errc::ownership_conflict, in_quotes(order.vm) + ": " + note);
  if (guest.state == GuestState::absent && guest.uuid.empty())
    throw Error(Errc::not_found, in_quotes(order.vm) + " is not on node '" + config_.agent.node.text + "'");

  if (guest.state == GuestState::running) co_return guest;
  if (guest.state == GuestState::absent && !order.offline)
    throw Error(Errc::not_found, in_quotes(order.vm) + " is shut off on node '" + config_.agent.node.text +
                                     "'; --offline moves its definition and disks");
  if (const acp::Guest* known = registry_ ? registry_->known().guest(guest.uuid) : nullptr;
      known && known->owner != config_.agent.node)
    throw Error(Errc::ownership_conflict,
                in_quotes(order.vm) + " belongs to host '" + known->owner.text + "'; this is a stale copy");
  std::optional<migration::HostSurvey> survey;
  if (auto* restarting = dynamic_cast<migration::Restarting*>(&hypervisor_)) survey = co_await restarting->survey();
  if (!survey)
    throw Error(ErrorKind::not_supported,
                in_quotes(order.vm) + " is paused or shut off; this hypervisor migrates only running guests");
  const auto found = std::ranges::find(survey->guests, order.vm, &migration::SurveyedGuest::vm);
  if (found != survey->guests.end() && (found->quarantined || found->awaits_hand_over))
    throw Error(ErrorKind::unsafe,
                in_quotes(order.vm) + " is paused by dwcp, and may be a stale copy; see 'dwcp doctor'");
  co_return guest;
}

Task<migration::Request> Node::request_for(const Order& order) {
  migration::Request request;
  request.vm = order.vm;
  request.destination = destination_of(order.to);
  if (is_neighbour(order.to)) {
    const NodeId peer(order.to);
    request.destination_node = peer;
    request.destination =
        co_await migration::paths_to(platform_, config_.agent.find_peer, peer, std::move(request.destination));
  }

  request.movement = order.movement;
  request.encoding = order.stage ? migration::Encoding::engine : order.encoding;
  request.copy_disks = order.copy_disks;
  request.disks = order.disks;
  request.mode = order.mode;
  request.paused = true;
  request.offline = order.offline;
  request.map = order.map;
  co_return request;
}

Task<migration::Precheck> Node::precheck(Order order) { return precheck(std::move(order), {}); }

Task<migration::Precheck> Node::precheck(Order order, lookup::IndexRequest index) {
  migration::Precheck result;
  // Viewers may ask for a dry run, and must not make this agent connect to arbitrary addresses.
  if (const auto at = platform::parse_endpoint(order.to)) order.to = neighbours_->name_at(*at);
  result.skipped = "it is not a known host";
  if (!is_neighbour(order.to)) co_return result;
  migration::Request request = co_await request_for(order);
  request.movement = agent_.movement_to(NodeId(order.to), request);
  co_return co_await agent_.check(std::move(request), std::move(index));
}

void Node::tune(const VmId& vm, const migration::Tuning& tuning) {
  const JobPtr job = jobs_->under_way(vm);
  if (!job) throw Error(Errc::not_found, in_quotes(vm) + " has no migration in progress on this node");
  if (tuning.post_copy && job->order.movement != migration::Movement::post_copy)
    throw Error(ErrorKind::not_supported, "QEMU must be prepared for post-copy; cancel the migration of " +
                                              in_quotes(vm) + " and start it with --allow-post-copy");
  if (job->state == JobState::running && !is_dormant(*job)) agent_.tune(vm, tuning);
  jobs_->tune(job->id, tuning);
  platform_.record("node.job_tuned", {{"vm", vm.text},
                                      {"bandwidth_max_bps", job->policy.bandwidth_max},
                                      {"downtime_max_ns", job->policy.downtime_max},
                                      {"post_copy", tuning.post_copy}});
}

}  // namespace dwcp::node
