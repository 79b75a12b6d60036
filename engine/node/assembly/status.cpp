// What a node says about itself.
#include <algorithm>

#include "engine/node/assembly/node.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/node/state/merge.hpp"

namespace dwcp::node {

std::string Node::name_of(const std::vector<platform::Endpoint>& peer) const {
  for (const platform::Endpoint& endpoint : peer)
    if (std::string name = neighbours_->name_at(endpoint); !name.empty()) return name;
  return peer.empty() ? "" : to_string(peer.front());
}

namespace {

std::string wait_text(const migration::HandOver& over, const std::string& peer) {
  if (over.decided && over.majority_awaited > Duration(0))
    return "waiting for quorum for " + to_string(over.majority_awaited);
  if (over.outgoing && over.decided) return "committed: belongs to " + peer + ", waiting for confirmation that it runs";
  if (over.outgoing) return "aborted: runs here, waiting until " + peer + " acknowledges";
  if (!over.staged_by.text.empty())
    return "a staged copy; the guest runs on " + over.staged_by.text + " until its switchover";
  if (!over.decided) return "not handed over; this copy is discarded unless its migration completes";
  return "received, waiting for the source to commit";
}

void set_guests(Status& status, Status guests) {
  status.guests = std::move(guests.guests);
  status.guests_left_off = guests.guests_left_off;
  status.guests_unknown = std::move(guests.guests_unknown);
  status.guests_off = std::move(guests.guests_off);
  status.resources = guests.resources;
}

}  // namespace

std::string Node::note_on(const VmId& vm) const {
  for (const migration::HandOver& over : agent_.unsettled())
    if (over.vm == vm && (over.decided || !over.outgoing)) return wait_text(over, name_of(over.peer));
  return {};
}

GuestStatus Node::status_of(const VmId& vm, migration::GuestInfo info) const {
  const std::string id = info.uuid.empty() ? vm.text : info.uuid;
  GuestStatus guest{vm, std::move(info), note_on(vm)};
  if (!registry_) return guest;
  guest.restarts = registry_->restarts().is_protected(id);
  if (guest.restarts) guest.tie = registry_->restarts().trouble(id);
  if (guest.info.state == migration::GuestState::paused && registry_->restarts().is_quarantined(id))
    guest.note = stale_copy_note(vm.text, config_.agent.node.text);
  return guest;
}

Task<void> Node::read_guests(std::shared_ptr<Status> result, StallGuard::Progress progress) {
  Status& status = *result;
  std::vector<VmId> names = co_await hypervisor_.list();
  progress();
  std::ranges::sort(names);
  status.guests_left_off = names.size() - std::min(names.size(), Status::guests_max);
  names.resize(std::min(names.size(), Status::guests_max));
  for (const VmId& vm : names) {
    const migration::GuestInfo info = co_await hypervisor_.find(vm);
    progress();
    if (info.state == migration::GuestState::absent) continue;  // it went since it was listed
    status.guests.push_back(status_of(vm, info));
  }
  std::vector<VmId> off = co_await hypervisor_.list_off();
  progress();
  std::ranges::sort(off);
  const std::size_t room = Status::guests_max - status.guests.size();
  status.guests_left_off += off.size() - std::min(off.size(), room);
  off.resize(std::min(off.size(), room));
  for (const VmId& vm : off) {
    const migration::GuestInfo info = co_await hypervisor_.find(vm);
    progress();
    if (info.state == migration::GuestState::absent) status.guests_off.push_back({vm, info, {}, false, {}});
  }
  status.resources = co_await hypervisor_.resources();
}

Task<void> Node::add_guests(Status& status) {
  const auto result = std::make_shared<Status>();
  StallGuard::Read read = std::bind_front(&Node::read_guests, this, result);
  try {
    co_await guest_reads_.run(std::move(read));
    set_guests(status, std::move(*result));
  } catch (const Error& error) {
    status.guests_unknown = Failure(error.code(), error.detail()).message();
  }
}

std::vector<Status::Path> Node::paths() const {
  std::vector<Status::Path> all;
  for (const NodeId& peer : agent_.paths().peers()) {
    const mode::Detector& path = *agent_.paths().find(peer);
    all.push_back({.peer = peer.text,
                   .mode = path.mode(),
                   .insisted = path.insisted(),
                   .epoch = path.epoch(),
                   .rtt = path.rtt(),
                   .rate = path.rate(),
                   .rate_is_least = path.rate_is_least(),
                   .loss = path.loss(),
                   .text = path.reason(platform_.now(), platform_.wall_time())});
  }
  return all;
}

std::vector<VmId> Node::moving_in() const {
  std::vector<VmId> guests = agent_.incoming();
  for (const migration::HandOver& over : agent_.unsettled())
    if (!over.outgoing) guests.push_back(over.vm);
  return guests;
}

Status Node::without_guests() const {
  Status status;
  status.node = config_.agent.node.text;
  status.cluster = config_.agent.cluster;
  status.version = config_.version;
  status.uptime = platform_.now().time_since_epoch();
  status.processor_times = platform_.processor_times();
  status.ready = ready();
  status.jobs = jobs_->all();
  status.incoming = agent_.incoming();
  for (migration::HandOver& over : agent_.unsettled()) {
    Status::HandOver entry{over, name_of(over.peer), {}};
    // A migration that is under way is unsettled as well, and is told of as a job or as an incoming one.
    const bool moving = over.outgoing ? jobs_->under_way(over.vm) != nullptr && !over.decided
                                      : std::ranges::find(status.incoming, over.vm) != status.incoming.end();
    if (moving) continue;
    entry.text = wait_text(over, entry.peer);
    status.unsettled.push_back(std::move(entry));
  }
  status.paths = paths();
  if (const std::vector<Hold> all = holds(); !all.empty() || !door_->is_open())
    status.closed = maintenance_objection(config_.agent.node.text, all);
  if (status.closed.empty() && registry_) status.closed = registry_->why_no_guests();
  return status;
}

Task<Status> Node::status() {
  Status guests;
  co_await add_guests(guests);
  Status status = without_guests();
  set_guests(status, std::move(guests));
  co_return status;
}

Task<Status> Node::status(VmId vm) {
  Status status = co_await this->status();
  std::erase_if(status.guests, [&](const GuestStatus& guest) { return guest.vm != vm; });
  std::erase_if(status.jobs, [&](const JobPtr& job) { return job->order.vm != vm; });
  std::erase_if(status.incoming, [&](const VmId& other) { return other != vm; });
  std::erase_if(status.unsettled, [&](const Status::HandOver& over) { return over.what.vm != vm; });
  status.guests_left_off = 0;
  std::erase_if(status.paths, [&](const Status::Path& path) {
    return std::ranges::none_of(status.jobs, [&](const JobPtr& job) { return job->order.to == path.peer; });
  });
  const bool known = !status.guests.empty() || !status.jobs.empty() || !status.incoming.empty() ||
                     !status.unsettled.empty() || !status.guests_unknown.empty();
  if (!known) throw Error(Errc::not_found, "VM '" + vm.text + "' is not on node '" + status.node + "'");
  co_return status;
}

}  // namespace dwcp::node
