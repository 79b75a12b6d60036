#include "engine/node/view/own_part.hpp"

#include <algorithm>
#include <array>

#include "engine/base/hex.hpp"
#include "engine/node/messages/control_reply.hpp"
#include "engine/node/recovery/service.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/staging/staged_jobs.hpp"
#include "engine/node/view/replications.hpp"

namespace dwcp::node {
namespace {

std::string life_mark(platform::Platform& platform) {
  std::array<std::byte, 4> drawn{};
  platform.entropy(drawn);
  return to_hex(drawn);
}

Running running_of(migration::GuestState state) {
  return state == migration::GuestState::running ? Running::running : Running::paused;
}

std::map<std::string, Duration> cpu_times_of(const Status& status) {
  std::map<std::string, Duration> times;
  for (const GuestStatus& guest : status.guests)
    if (guest.info.cpu_time && guest.info.state == migration::GuestState::running)
      times[guest.info.uuid.empty() ? guest.vm.text : guest.info.uuid] = *guest.info.cpu_time;
  return times;
}

// Guests do not vanish with their hypervisor's daemon.
void keep_last_known(Status before, Status& now) {
  now.guests = std::move(before.guests);
  now.guests_off = std::move(before.guests_off);
  now.guests_left_off = before.guests_left_off;
  for (GuestStatus& guest : now.guests) guest.note = "last known state: the hypervisor does not respond";
}

}  // namespace

OwnPart::OwnPart(Node& node, Calendar calendar)
    : node_(node),
      calendar_(std::move(calendar)),
      jobs_(node.jobs()),
      life_(life_mark(node.platform())),
      changed_(node.platform(), node.platform().control()),
      news_(node.platform(), node.platform().control()),
      watch_(jobs_, [this](const Job& job) {
        stale_ = true;
        if (job.state == JobState::ended) moved_ = node_.platform().now();
        has_news_ = true;
        news_.notify_all();
      }) {}

OwnPart::~OwnPart() = default;

Task<void> OwnPart::run() {
  platform::Platform& platform = node_.platform();
  for (TimePoint due = platform.now() + pba::LoadForecast::interval;; due = loads_.due()) {
    while (!wanted_ && platform.now() < due) co_await changed_.wait_until(due);
    wanted_ = false;
    const TimePoint begun = platform.now();
    Status seen;
    co_await node_.add_guests(seen);
    loads_.observe(begun, cpu_times_of(seen));
    if (!seen.guests_unknown.empty()) keep_last_known(std::move(guests_), seen);
    guests_ = std::move(seen);
    looked_ = begun;
    took_ = platform.now() - begun;
    stale_ = true;
    changed_.notify_all();
  }
}

void OwnPart::show(SharedList<Plan> plans) {
  plans_ = std::move(plans);
  stale_ = has_news_ = true;
  news_.notify_all();
}

Task<void> OwnPart::news(TimePoint until) {
  if (!has_news_) co_await news_.wait_until(until);
  has_news_ = false;
}

std::string OwnPart::id_of(JobId job) const {
  return node_.config().agent.node.text + "." + life_ + "." + std::to_string(job.value);
}

void OwnPart::look_is_due() {
  if (!std::exchange(wanted_, true)) changed_.notify_all();
}

Task<ClusterStatePtr> OwnPart::look() {
  for (;;) {
    const TimePoint now = node_.platform().now();
    // A guest may come, and be here, between two calls.
    const std::uint64_t recovered = node_.has_registry() ? node_.replication().guests_started() : 0;
    if (Coming coming{node_.moving_in(), node_.agent().arrivals() + recovered}; coming != coming_) {
      coming_ = std::move(coming);
      moved_ = now;
      stale_ = true;
    }
    if (std::exchange(open_, node_.door().is_open()) != node_.door().is_open()) stale_ = true;
    if (const std::vector<Hold> holds = node_.holds(); std::exchange(holds_, holds) != holds) stale_ = true;
    if (!looked_ || now - *looked_ >= std::clamp(took_ * 10, look_least, look_most)) look_is_due();
    if (!looked_ || *looked_ < moved_ || now - *looked_ > took_ + look_most) {
      look_is_due();
      co_await changed_.wait();
      continue;
    }
    if (stale_ || now - built_ >= look_least) build();
    if (*looked_ >= moved_) co_return state_;
  }
}

CalendarTime OwnPart::calendar_of(TimePoint time) const {
  return CalendarTime(std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()) + offset_);
}

void OwnPart::build() {
  platform::Platform& platform = node_.platform();
  built_ = platform.now();
  stale_ = false;
  // What was said of a time stays as it was said, unless the calendar was set anew.
  const auto offset =
      calendar_().time_since_epoch() - std::chrono::floor<std::chrono::milliseconds>(built_.time_since_epoch());
  if (std::chrono::abs(offset - offset_) > std::chrono::seconds(1)) offset_ = offset;

  const Status status = node_.without_guests();
  ClusterState state = state_ ? *state_ : ClusterState();
  state.guests = renewed(state.guests, guests_of(status));
  std::vector<ClusterPath> paths;
  for (const Status::Path& path : status.paths)
    paths.push_back({.from = status.node,
                     .to = path.peer,
                     .mode = path.mode,
                     .insisted = path.insisted,
                     .epoch = path.epoch,
                     .rtt = path.rtt,
                     .rate = path.rate,
                     .rate_is_least = path.rate_is_least,
                     .loss = path.loss,
                     .text = path.text});
  state.paths = renewed(state.paths, std::move(paths));
  std::vector<ClusterMigration> migrations;
  for (auto job = status.jobs.rbegin(); job != status.jobs.rend(); ++job) migrations.push_back(migration_of(**job));
  state.migrations = renewed(state.migrations, std::move(migrations));
  state.plans = plans_;
  std::vector<ClusterReplication> replications = local_replications(node_);
  state.replications = replications.empty() ? no_replications() : share(std::move(replications));
  std::erase_if(ended_, [this](const auto& entry) { return !jobs_->find(entry.first); });
  state.hosts = share<ClusterHost>({host_of(status)});
  state_ = std::make_shared<const ClusterState>(std::move(state));
}

// A guest on its way here is its source's.
std::vector<ClusterGuest> OwnPart::guests_of(const Status& status) const {
  std::vector<ClusterGuest> guests;
  for (const GuestStatus& seen : guests_.guests) {
    if (std::ranges::find(status.incoming, seen.vm) != status.incoming.end()) continue;
    guests.push_back({.uuid = seen.info.uuid.empty() ? seen.vm.text : seen.info.uuid,
                      .name = seen.vm.text,
                      .host = status.node,
                      .state = running_of(seen.info.state),
                      .memory = seen.info.memory,
                      .vcpus = seen.info.vcpus,
                      .note = seen.note});
  }
  for (const GuestStatus& seen : guests_.guests_off)
    guests.push_back({.uuid = seen.info.uuid.empty() ? seen.vm.text : seen.info.uuid,
                      .name = seen.vm.text,
                      .host = status.node,
                      .state = Running::off});
  for (ClusterGuest& guest : guests) {
    if (const JobPtr job = jobs_->under_way(VmId(guest.name))) guest.migration = id_of(job->id);
    note_protection(guest);
    guest.indexed_on = node_.agent().indexed_on(VmId(guest.name));
    if (const auto index = node_.agent().disk_index(VmId(guest.name)).state; index > lookup::IndexState::none)
      guest.disk_index = name_of(index);
    guest.cpu_forecast = loads_.forecast(guest.uuid, guest.vcpus);
  }
  std::ranges::sort(guests, {}, &ClusterGuest::name);
  return guests;
}

void OwnPart::note_protection(ClusterGuest& guest) const {
  if (!node_.has_registry()) return;
  const Restarts& restarts = node_.registry().restarts();
  guest.restarts = restarts.is_protected(guest.uuid);
  if (guest.restarts) guest.tie = restarts.trouble(guest.uuid);
  if (guest.state == Running::paused && restarts.is_quarantined(guest.uuid)) guest.duplicates = {guest.host};
}

ClusterHost OwnPart::host_of(const Status& status) const {
  HostFigures figures;
  figures.version = status.version;
  figures.ready = status.ready;
  figures.uptime = status.uptime;
  for (const platform::Endpoint& at : node_.config().agent.listen) figures.endpoints.push_back(to_string(at));
  figures.takes_guests = status.closed.empty();
  figures.holds = node_.holds();
  figures.place = node_.config().place;
  figures.wires = node_.config().wires;
  figures.price = node_.config().price;
  if (guests_.resources.processors > 0) figures.processors = guests_.resources.processors;
  figures.processors_used = guests_.resources.processors_used;
  figures.memory = guests_.resources.memory;
  figures.memory_free = guests_.resources.memory_free;
  figures.guests = guests_.guests.size() + guests_.guests_left_off;
  figures.incoming = status.incoming.size();
  figures.outgoing = jobs_->running();
  figures.unsettled = status.unsettled.size();
  ClusterHost host{.name = status.node, .presence = Presence::alive, .known = looked_, .text = guests_.guests_unknown};
  host.figures = std::move(figures);
  return host;
}

ClusterMigration OwnPart::migration_of(const Job& job) {
  if (const auto known = ended_.find(job.id); known != ended_.end()) return known->second;
  const std::string& node = node_.config().agent.node.text;
  std::string movement(name_of(job.order.movement));
  std::ranges::replace(movement, '-', '_');
  ClusterMigration migration{.id = id_of(job.id),
                             .guest = job.order.vm.text,
                             .uuid = job.order.uuid,
                             .from = node,
                             .to = job.order.to,
                             .state = job.state,
                             .asked_by = job.order.asked_by,
                             .asked_at = to_text(calendar_of(job.asked)),
                             .movement = std::move(movement),
                             .copy_storage = job.order.copy_disks,
                             .cancel_asked = job.cancel_asked};
  if (job.began > TimePoint{}) migration.began_at = to_text(calendar_of(job.began));
  if (job.state == JobState::running) migration.progress = progress_text(job.progress);
  if (job.state != JobState::ended) return migration;
  migration.ended_at = to_text(calendar_of(job.ended));
  migration.outcome = outcome_of(job);
  migration.reason = job.report ? job.report->reason : job.failure.message();
  migration.report = report_text(job, node);
  return ended_.emplace(job.id, std::move(migration)).first->second;
}

Task<ClusterMigration> OwnPart::migrate(Order order) {
  const ClusterStatePtr state = co_await look();
  const ClusterGuest& guest = find_guest(*state, order.vm.text);
  order.vm = VmId(guest.name);
  order.uuid = guest.uuid == guest.name ? "" : guest.uuid;
  const JobPtr job = co_await node_.start(std::move(order));
  co_return migration_of(*job);
}

JobPtr OwnPart::open_job(const std::string& id) const {
  const std::vector<JobPtr> jobs = jobs_->all();
  const auto found = std::ranges::find_if(jobs, [&](const JobPtr& job) { return id_of(job->id) == id; });
  if (found == jobs.end()) throw Error(Errc::not_found, "there is no migration '" + id + "'");
  const JobPtr job = *found;
  if (job->state == JobState::ended)
    throw Error(ErrorKind::wrong_state, "migration '" + id + "' has ended: " + std::string(outcome_of(*job)));
  return job;
}

ClusterMigration OwnPart::tune(const std::string& id, const migration::Tuning& tuning) {
  const JobPtr job = open_job(id);
  node_.tune(job->order.vm, tuning);
  return migration_of(*job);
}

Task<ClusterMigration> OwnPart::switch_over(std::string id, Duration delay) {
  const JobPtr job = open_job(id);
  co_await node_.staged().schedule_switchover(job->order.vm, delay);
  co_return migration_of(*job);
}

Task<ClusterMigration> OwnPart::switch_over(std::string id, CalendarTime at) {
  const JobPtr job = open_job(id);
  co_await node_.staged().schedule_switchover(job->order.vm, at);
  co_return migration_of(*job);
}

Task<ClusterMigration> OwnPart::cancel(std::string id) {
  const JobPtr job = open_job(id);
  node_.cancel(job->order.vm);
  co_return migration_of(*job);
}

}  // namespace dwcp::node
