#include "hypervisor/model/host.hpp"

#include <algorithm>

#include "hypervisor/model/host_state.hpp"

namespace dwcp::model {

using migration::GuestState;

GuestHost::GuestHost(Catalogue catalogue, HostOptions options, Clock now) : state_(std::make_shared<State>()) {
  state_->catalogue = std::move(catalogue);
  for (const auto& [listed, blueprint] : state_->catalogue)
    state_->has_names = state_->has_names || !blueprint->config().name.empty();
  state_->options = std::move(options);
  state_->now = std::move(now);
}

GuestHost::~GuestHost() = default;

void GuestHost::boot(const VmId& vm) { state_->boot(vm); }

void GuestHost::destroy(const VmId& vm) {
  if (state_->find_listed(vm)) state_->end(state_->name_of(vm), migration::StopCause::shut_down);
}

bool GuestHost::reboot(const VmId& vm) {
  if (!is_running(vm)) return false;
  state_->resident(state_->name_of(vm)).guest->reboot(state_->now());
  return true;
}

bool GuestHost::kill_incoming(const VmId& vm) {
  const VmId name = state_->name_of(vm);
  if (const auto found = state_->incoming.find(name); found != state_->incoming.end() && found->second->listed == vm) {
    const auto arrival = found->second;
    state_->drop_arrival(name, arrival);
    if (arrival->on_abort) arrival->on_abort();
    return true;
  }
  const State::Resident* loaded = state_->find_listed(vm);
  if (loaded == nullptr || !loaded->came || loaded->runs > 0) return false;
  crash(vm);
  return true;
}

bool GuestHost::is_shut_off(const VmId& vm) const { return state_->is_defined(vm); }

void GuestHost::crash(const VmId& vm) {
  if (state_->find_listed(vm)) state_->end(state_->name_of(vm), migration::StopCause::crashed);
}

void GuestHost::begin_shutdown() {
  state_->shutting_down = true;
  state_->drop_arrivals();
  for (const VmId& vm : guests()) destroy(vm);
}

void GuestHost::migrate_directly(const VmId& vm, GuestHost& destination) {
  const State::Resident* source = state_->find_listed(vm);
  if (!is_running(vm) || source->outgoing || source->giving || (source->late && source->late->missing() > 0))
    throw Error(ErrorKind::precondition, "guest '" + vm.text + "' is not running, or is migrating");
  State& there = *destination.state_;
  there.check_room(vm);
  std::vector<std::shared_ptr<DiskImage>> images;
  for (const GuestDisk& disk : source->guest->disks()) {
    if (!there.is_shared(vm, disk))
      throw Error(ErrorKind::not_supported,
                  "disk '" + disk.config().name + "' of guest '" + vm.text + "' is not shared");
    images.push_back(disk.image());
  }
  source->guest->pause(state_->now());
  source->guest->sync(state_->now());
  state_->tell(vm);
  there.defined.erase(there.name_of(vm));
  State::Resident& arrived = there.add(vm, std::move(images));
  arrived.guest->load(source->guest->versions());
  arrived.guest->settings() = source->guest->settings();
  there.run(arrived);
  state_->discard(state_->name_of(vm));
  state_->departed.insert(vm);
}

void GuestHost::agent_died() {
  for (const VmId& vm : guests())
    if (const auto* one = state_->find_listed(vm);
        one->hold == State::Hold::off && !one->came && !one->outgoing && !one->giving)
      destroy(vm);
  state_->end_migrations();
  for (auto& [name, resident] : state_->residents) {
    if (resident.giving) resident.giving->served = false;
    if (resident.late) state_->late_stopped(name, resident.late, resident.taker);
  }
}

void GuestHost::set_answers(Answers answers) {
  state_->answers = answers;
  if (!state_->chances) state_->chances.emplace(state_->options.seed, "model.answers");
}

Answers GuestHost::answers() const { return state_->answers; }

void GuestHost::restart_daemon() {
  state_->answers.never = false;
  ++state_->daemon_lives;
  state_->calls.clear();
  const auto aborted = state_->incoming;
  state_->end_migrations();
  for (const auto& [name, arrival] : aborted)
    if (arrival->on_abort) arrival->on_abort();
}

void GuestHost::lose_unflushed() {
  Random random(state_->options.seed + static_cast<std::uint64_t>(state_->now().time_since_epoch().count()));
  for (auto& [uuid, replica] : state_->replicas)
    for (auto& [name, image] : *replica.images) image.lose_unflushed(random);
}

void GuestHost::corrupt_replica(const VmId& vm) {
  if (const auto replica = state_->replicas.find(state_->uuid(vm)); replica != state_->replicas.end())
    for (auto& [name, image] : *replica->second.images) image.corrupt();
}

void GuestHost::power_off() {
  lose_unflushed();
  state_->calls.clear();
  state_->drop_arrivals();
  while (!state_->residents.empty()) {
    const VmId name = state_->residents.begin()->first;
    state_->end(name);
  }
  for (auto& [name, off] : state_->defined) off.cause = migration::StopCause::host_boot;
  state_->departed.clear();
  state_->shutting_down = false;
}

void GuestHost::observe(Observer observer) { state_->observer = std::move(observer); }

std::vector<VmId> GuestHost::guests() const {
  std::vector<VmId> listed;
  for (const auto& [name, resident] : state_->residents) listed.push_back(resident.listed);
  return listed;
}

GuestState GuestHost::state(const VmId& vm) const {
  return state_->find_listed(vm) ? state_->state_of(state_->name_of(vm)) : GuestState::absent;
}

GuestReport GuestHost::report(const VmId& vm) const {
  const State::Resident* resident = state_->find_listed(vm);
  if (resident == nullptr) return {};
  GuestReport report{.state = state(vm),
                     .runs = resident->runs,
                     .writes = resident->guest->writes_made(),
                     .wrong_pages = resident->wrong_pages,
                     .missing_pages = resident->late ? resident->late->missing() : 0,
                     .owed = resident->giving && resident->giving->given && !resident->giving->emptied,
                     .suspended = resident->hold == State::Hold::paused,
                     .definition = resident->guest->settings().definition};
  if (!resident->guest->disks().empty()) resident->guest->sync_disks(state_->now());
  for (const GuestDisk& disk : resident->guest->disks())
    report.disks.push_back({disk.config().name, disk.wrong_blocks(), disk.image()->had_two_writers()});
  return report;
}

std::vector<Frame> GuestHost::differences(const VmId& vm, const GuestHost& there) const {
  const auto& blueprint = state_->blueprint(vm);
  const State::Resident *a = state_->find_listed(vm), *b = there.state_->find_listed(vm);
  const bool both = a != nullptr && b != nullptr;
  std::vector<Frame> different;
  if (blueprint->uses_extents()) return both ? different : std::vector<Frame>(1);
  for (Frame frame(0); frame.value < blueprint->frames(); ++frame) {
    const auto holds = [&](const auto& resident) { return !std::ranges::binary_search(resident.wrong_pages, frame); };
    // Equal versions are equal contents, and different ones may be.
    const bool same =
        both && holds(*a) && holds(*b) &&
        (a->guest->version(frame) == b->guest->version(frame) ||
         blueprint->hash(frame, a->guest->version(frame)) == blueprint->hash(frame, b->guest->version(frame)));
    if (!same) different.push_back(frame);
  }
  return different;
}

void GuestHost::read_page(const VmId& vm, Frame frame, PageBytes into) const {
  const State::Resident* resident = state_->find_listed(vm);
  if (resident == nullptr) throw Error(Errc::not_found, "no guest '" + vm.text + "' on this host");
  resident->guest->blueprint().generate(frame, resident->guest->version(frame), into);
}

}  // namespace dwcp::model
