#include "engine/node/view/cluster.hpp"

#include <algorithm>
#include <set>

#include "engine/node/forecasts/forecast.hpp"
#include "engine/node/ha/protection_store.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/view/replications.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

// Edge hosts are not asked, and report a guest's arrival a moment after its source knows of it.
constexpr std::chrono::seconds edge_report_wait{2};

bool awaits_edge_report(const ClusterState& own, const ClusterState& whole, CalendarTime now) {
  if (own.migrations->empty() || std::ranges::none_of(*whole.hosts, is_edge)) return false;
  const std::string recent = to_text(now - edge_report_wait);
  return std::ranges::any_of(*own.migrations, [&](const ClusterMigration& move) {
    return move.ended_at > recent && move.outcome == "completed" &&
           std::ranges::count(*whole.guests, move.uuid, &ClusterGuest::uuid) == 0;
  });
}

}  // namespace

Cluster::Cluster(Node& node, Calendar calendar, std::shared_ptr<Others> others)
    : node_(node),
      calendar_(calendar),
      others_(std::move(others)),
      own_(node, std::move(calendar)),
      jobs_(node.jobs()),
      answered_(node.platform(), node.platform().control()),
      watch_(jobs_,
             [this](const Job& job) {
               // What its destination has to tell is news.
               if (job.state != JobState::ended) return;
               if (parts_.contains(job.order.to)) has_moved(job.order.to);
             }),
      asking_(node.platform(), node.platform().control()) {}

Cluster::~Cluster() = default;

Task<void> Cluster::run() {
  std::exception_ptr ended;
  try {
    co_await own_.run();
  } catch (...) {
    ended = std::current_exception();
  }
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  asking_.cancel();
  try {
    co_await asking_.join();
  } catch (...) {
    // What ended this is what is told.
  }
  std::rethrow_exception(ended);
}

Task<void> Cluster::ask(std::string host) {
  const TimePoint asked = node_.platform().now();
  ClusterStatePtr said;
  Failure failure;
  try {
    said = co_await others_->part_of(host, parts_[host].part.said);
  } catch (const Error& error) {
    failure = Failure(error.code(), error.detail());
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    failure = Failure(error.code(), error.what());
  }
  Other& other = parts_[host];
  const Presence before = other.part.presence;
  other.asking = false;
  const bool is_first = !std::exchange(other.tried, asked);
  if (said) {
    other.part = {host, Presence::alive, "", asked, node_.platform().now(), std::move(said)};
  } else {
    const auto member = node_.neighbours().member(host);
    const bool dead = member && member->state == ass::State::dead;
    other.part.presence = dead ? Presence::dead : other.part.said ? Presence::suspect : Presence::unknown;
    other.part.text = failure.message();
  }
  if (is_first || other.part.presence != before)
    node_.platform().record(
        "cluster.host_seen",
        {{"host", host}, {"answers", other.part.presence == Presence::alive}, {"reason", other.part.text}});
  has_answers_ = true;
  answered_.notify_all();
}

Task<void> Cluster::refresh() {
  co_await whole();
  const TimePoint deadline = node_.platform().now() + look_every;
  const auto is_due = [](const auto& entry) {
    return entry.second.asking && entry.second.part.presence == Presence::alive;
  };
  while (node_.platform().now() < deadline && std::ranges::any_of(parts_, is_due))
    co_await answered_.wait_until(deadline);
}

void Cluster::has_moved(const std::string& host) {
  if (node_.has_registry() && edge_site_of(node_, host)) return;  // it reports by itself
  parts_[host].moved = node_.platform().now();
  enough_until_ = TimePoint{};
}

// Gossip has heard from a host since the last request to it failed.
bool Cluster::has_returned(const std::string& host, const Other& other) const {
  const auto member = node_.neighbours().member(host);
  return member && member->state == ass::State::alive && other.tried && member->since > *other.tried;
}

bool Cluster::ask_as_needed() {
  if (!others_) return true;
  const TimePoint now = node_.platform().now();
  if (enough_until_ > now) return true;
  std::vector<std::string> names = others_->names();
  if (!std::ranges::is_sorted(names)) std::ranges::sort(names);
  const std::size_t known = parts_.size();
  std::erase_if(parts_, [&](const auto& entry) {
    return !entry.second.asking && !std::ranges::binary_search(names, entry.first);
  });
  has_answers_ = has_answers_ || parts_.size() != known;
  bool is_enough = true;
  for (const std::string& name : names) {
    Other& other = parts_[name];
    other.part.host = name;
    const auto answers = [&other] { return other.part.presence == Presence::alive; };
    const auto moved = [&] { return answers() ? other.part.asked < other.moved : has_returned(name, other); };
    if (!other.tried || now - *other.tried >= (answers() ? ask_every : ask_again) || moved()) ask_now(name);
    if (!other.tried || moved() || (answers() && now - other.part.heard > old_max)) is_enough = false;
  }
  if (is_enough) enough_until_ = now + look_every;
  return is_enough;
}

void Cluster::ask_now(const std::string& host) {
  if (!std::exchange(parts_[host].asking, true)) asking_.spawn(ask(host));  // which may have its answer at once
}

Task<void> Cluster::recheck(Duration limit) {
  platform::Platform& platform = node_.platform();
  const TimePoint began = platform.now();
  while (platform.now() < began + limit) {
    bool waiting = false;
    for (const auto& [host, other] : parts_) {
      if (other.part.presence == Presence::alive || (other.tried && *other.tried >= began)) continue;
      ask_now(host);
      waiting = waiting || other.asking;
    }
    if (!waiting) break;
    co_await answered_.wait_until(began + limit);
  }
}

Task<ClusterStatePtr> Cluster::whole() {
  constexpr Duration conflict_wait_max = std::chrono::seconds(3);
  platform::Platform& platform = node_.platform();
  const TimePoint began = platform.now();
  // While somebody polls, ask_as_needed() keeps trying the silent hosts.
  if (began - std::exchange(wanted_at_, began) > ask_again) co_await recheck();
  for (bool is_repeat = false;; is_repeat = true) {
    while (!ask_as_needed()) co_await answered_.wait();
    const ClusterStatePtr own = co_await own_.look();
    if (own != merged_own_ || has_answers_) merge(own);
    const bool is_complete = merger_.in_conflict().empty() && !awaits_edge_report(*own, *whole_, calendar_());
    if (is_complete || platform.now() - began > conflict_wait_max) co_return whole_;
    if (is_repeat) co_await platform::sleep_for(platform, OwnPart::look_least);
    for (const std::string& host : merger_.in_conflict())
      if (host != name()) has_moved(host);
  }
}

Task<ClusterStatePtr> Cluster::current_for(std::string guest) {
  const TimePoint began = node_.platform().now();
  for (std::set<std::string> asked;;) {
    const ClusterStatePtr state = co_await whole();
    std::set<std::string> hosts;
    for (const ClusterGuest& one : *state->guests)
      if (one.uuid == guest || one.name == guest) hosts.insert(one.host);
    const std::size_t asked_before = asked.size();
    for (const auto& [host, other] : parts_) {
      if (other.part.presence != Presence::alive || other.part.asked >= began) continue;
      // A guest that no host has listed may be on any of them.
      if ((hosts.empty() || hosts.contains(host)) && asked.insert(host).second) has_moved(host);
    }
    if (asked.size() == asked_before) co_return state;
  }
}

void Cluster::merge(const ClusterStatePtr& own) {
  const TimePoint now = node_.platform().now();
  std::vector<HostPart> parts;
  parts.push_back({name(), Presence::alive, "", own_.looked(), now, own});
  for (const auto& [host, other] : parts_) parts.push_back(other.part);
  for (HostPart& part : parts) {
    if (!node_.has_registry()) break;
    part.round_trips = node_.registry().round_trips_of(part.host);
    part.caught = node_.registry().why_no_guests(NodeId(part.host));
    if (part.said) continue;
    if (const HostRecord* record = node_.registry().restarts().store().hosts().find(NodeId(part.host)))
      part.recorded_place = record->place;
  }
  const std::size_t core_parts = parts.size();
  if (others_) others_->add_edge_parts(parts);
  ClusterState merged = merger_.merge(parts);
  if (node_.has_registry()) merged.replications = share(merge_replications(node_.replication().policies(), parts));
  whole_ = std::make_shared<const ClusterState>(std::move(merged));
  if (parts.size() == core_parts) {
    node_.forecaster().learn(*whole_->migrations);
  } else {  // what edge hosts claim must not shape forecasts
    for (const HostPart& part : std::span(parts).first(core_parts))
      if (part.said) node_.forecaster().learn(*part.said->migrations);
  }
  merged_own_ = own;
  has_answers_ = false;
}

Task<ClusterMigration> Cluster::migrate(Order order) {
  platform::Platform& platform = node_.platform();
  bool has_asked_again = false;
  for (const TimePoint until = platform.now() + edge_report_wait;;) {
    const ClusterStatePtr state = co_await whole();
    std::string source;
    try {
      const ClusterGuest guest = find_guest(*state, order.vm.text);
      order.vm = VmId(guest.uuid);
      source = guest.host;
      co_return co_await migrate_from(source, order);
    } catch (const Error& error) {
      if (error.code() != Errc::not_found) throw;
      // What other hosts have said is up to `old_max` old, and the guest may have moved between two of them since.
      const bool may_be_stale = !source.empty() && source != name() && !std::exchange(has_asked_again, true);
      if (!may_be_stale && (platform.now() >= until || std::ranges::none_of(*state->hosts, is_edge))) throw;
      if (may_be_stale)
        for (const ClusterHost& host : *state->hosts)
          if (parts_.contains(host.name)) has_moved(host.name);
    }
    co_await platform::sleep_for(platform, OwnPart::look_least);
  }
}

Task<ClusterMigration> Cluster::migrate_from(std::string host, Order order) {
  if (host == name()) co_return co_await own_.migrate(std::move(order));
  if (!others_) throw Error(Errc::not_found, "this agent knows no host '" + host + "'");
  const ClusterMigration migration = co_await others_->migrate(host, std::move(order));
  has_moved(host);
  co_return migration;
}

Task<Foretold> Cluster::forecast(std::string host, Order order, Look look, unsigned beside) {
  if (host == name()) co_return co_await node::forecast(*this, std::move(order), look, beside);
  if (!others_) throw Error(Errc::not_found, "this agent knows no host '" + host + "'");
  co_return co_await others_->forecast(std::move(host), std::move(order), beside);
}

Task<ClusterMigration> Cluster::cancel(std::string id, std::string asked_by) {
  const std::string host = host_in(id);
  if (!others_ || !(parts_.contains(host) || (node_.has_registry() && edge_site_of(node_, host))))
    co_return co_await own_.cancel(std::move(id));
  const ClusterMigration migration = co_await others_->cancel(host, std::move(id), std::move(asked_by));
  has_moved(host);
  co_return migration;
}

Task<ClusterMigration> Cluster::switch_over(std::string id, Duration delay, std::string asked_by) {
  const std::string host = host_in(id);
  if (!others_ || host == name()) co_return co_await own_.switch_over(std::move(id), delay);
  const ClusterMigration migration = co_await others_->switch_over(host, std::move(id), delay, std::move(asked_by));
  has_moved(host);
  co_return migration;
}

Task<void> Cluster::take_guests(std::string host, bool yes, std::string asked_by) {
  if (host == name() && yes) co_return co_await node_.door().open();
  if (host == name()) co_return co_await node_.door().close();
  if (!others_) throw Error(Errc::not_found, "this agent knows no host '" + host + "'");
  co_await others_->take_guests(host, yes, std::move(asked_by));
  has_moved(host);
}

Task<bool> Cluster::hold(std::string host, bool held, Hold hold) {
  if (host != name()) {
    if (!others_) throw Error(Errc::not_found, "this agent knows no host '" + host + "'");
    const bool is_open = co_await others_->hold(host, held, std::move(hold));
    has_moved(host);
    co_return is_open;
  }
  std::function<bool(const Hold&)> is_own = [owner = hold.owner](const Hold& one) {
    return one.owner == owner || one.owner == Hold::by_unknown;
  };
  if (held)
    co_await node_.door().hold(std::move(hold));
  else
    co_await node_.door().release(std::move(is_own));
  co_return node_.holds().empty();
}

Task<Foretold> forecast(Cluster& cluster, Order order, Look look, unsigned beside) {
  // The forecaster learns from other hosts' migrations. A plan asks all of its sources at once, so in a large cluster
  // polling all hosts here would cost a connection for each pair.
  constexpr std::size_t polled_hosts_max = 64;
  if (cluster.node().neighbours().names().size() <= polled_hosts_max) co_await cluster.whole();
  const ClusterStatePtr state = co_await cluster.here();
  const ClusterGuest& guest = find_guest(*state, order.vm.text);
  order.vm = VmId(guest.name);
  co_return co_await cluster.node().forecaster().forecast(std::move(order), look, beside);
}

}  // namespace dwcp::node
