#include "hypervisor/model/port.hpp"

#include "engine/lookup/disk_index.hpp"
#include "engine/migration/disk_comparison.hpp"
#include "engine/platform/deadline.hpp"
#include "hypervisor/model/cached_copy.hpp"
#include "hypervisor/model/papers.hpp"
#include "hypervisor/model/post_copy.hpp"

namespace dwcp::model {

using migration::GuestInfo;
using migration::GuestState;
using migration::Movement;

std::unique_ptr<migration::Hypervisor> GuestHost::attach(platform::Platform& platform) {
  agent_died();
  return std::make_unique<Port>(state_, platform);
}

Task<std::vector<VmId>> GuestHost::Port::list() {
  std::vector<VmId> vms;
  for (const auto& [vm, resident] : state_->residents) vms.push_back(vm);
  co_return vms;
}

Task<std::vector<VmId>> GuestHost::Port::list_off() {
  std::vector<VmId> vms;
  for (const auto& [vm, off] : state_->defined)
    if (!state_->residents.contains(vm)) vms.push_back(vm);
  co_return vms;
}

// Modelled guests use their processors to the full, as far as the host has so many.
Task<migration::HostResources> GuestHost::Port::resources() {
  migration::HostResources all;
  const HostOptions& options = state_->options;
  all.memory = options.memory;
  all.memory_free = options.memory - std::min(options.memory, state_->memory_used());
  if (options.reported_memory) {
    Bytes used{0};
    for (const auto& [vm, resident] : state_->residents) used += resident.guest->blueprint().config().memory;
    for (const auto& [vm, arrival] : state_->incoming) used += state_->blueprint(arrival->listed)->config().memory;
    all.memory = options.reported_memory;
    all.memory_free = *all.memory - std::min(*all.memory, used);
  }
  all.processors = options.processors;
  unsigned wanted = 0;
  for (const auto& [vm, resident] : state_->residents)
    if (state_->state_of(vm) == GuestState::running) wanted += resident.guest->blueprint().config().vcpus;
  all.processors_used = std::min(wanted, options.processors);
  co_return all;
}

Task<GuestInfo> GuestHost::Port::find(VmId vm) {
  co_await trouble_.before();
  GuestInfo info = look_up(vm);
  if (state_->options.reported_memory && info.state != GuestState::absent)
    info.memory = state_->resident(vm).guest->blueprint().config().memory;
  co_await trouble_.after();
  co_return info;
}

GuestInfo GuestHost::Port::look_up(const VmId& vm) const { return state_->look_up(vm); }

GuestInfo GuestHost::State::look_up(const VmId& vm) const {
  GuestInfo info;
  if (const auto off = defined.find(vm); off != defined.end()) info.uuid = uuid(off->second.listed);
  const auto found = residents.find(vm);
  if (found == residents.end()) return info;
  const State::Resident& resident = found->second;
  const Blueprint& blueprint = resident.guest->blueprint();
  info = {state_of(vm), blueprint.memory(), blueprint.config().vcpus, uuid(resident.listed)};
  info.owes_pages = resident.giving && resident.giving->given && !resident.giving->emptied && !resident.giving->served;
  return info;
}

Task<migration::GuestOffer> GuestHost::Port::describe(VmId vm, migration::MoveOptions options) {
  co_await trouble_.worker();
  if (options.offline && !state_->residents.contains(vm)) {
    if (auto off = state_->defined.extract(vm)) {
      State::Resident& started = state_->add(off.mapped().listed, off.mapped().images);
      started.hold = State::Hold::off;
      started.guest->settings().definition = off.mapped().definition;
    }
  }
  const State::Resident& resident = state_->resident(vm);
  const std::vector<DiskConfig>& disks = resident.guest->blueprint().config().disks;
  const GuestInfo guest = look_up(vm);
  migration::GuestOffer offer{guest, options, {}};
  if (resident.hold != State::Hold::none) offer.description = resident.hold == State::Hold::off ? "!off" : "!paused";
  if (disks.empty() && !state_->has_names) co_return offer;
  Papers papers{guest.uuid, {}};
  for (const GuestDisk& disk : resident.guest->disks())
    papers.disks.push_back(state_->is_shared(resident.listed, disk) ? DiskPlace::shared : DiskPlace::local);
  apply(options.disks, disks, papers);
  offer.description.insert(0, to_text(papers, disks));
  co_return offer;
}

// As the destination said; of one that says nothing, by the rule that both follow.
std::set<std::size_t> GuestHost::Port::leaving_disks(State::Resident& resident,
                                                     const migration::MoveOptions& options) const {
  if (!options.agreed.empty()) return parse_agreement(options.agreed, resident.guest->blueprint().config().disks);
  const auto& disks = resident.guest->disks();
  std::set<std::size_t> leaving;
  for (std::size_t i = 0; i < disks.size() && options.copy_disks; ++i)
    if (!state_->is_shared(resident.listed, disks[i])) leaving.insert(i);
  return leaving;
}

void GuestHost::Port::spawn(const VmId& vm, Task<void> task) {
  if (!scope_) scope_.emplace(platform_, platform_.control());
  scope_->spawn([](platform::Platform& platform, VmId name, Task<void> carried) -> Task<void> {
    try {
      co_await std::move(carried);
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      platform.record("model.pipe_ended", {{"vm", name.text}, {"reason", error.what()}});
    }
  }(platform_, vm, std::move(task)));
}

Task<std::unique_ptr<migration::OutgoingGuest>> GuestHost::Port::start_outgoing(VmId vm, migration::MoveOptions options,
                                                                                migration::Pipes& pipes) {
  // Only with disk lookups can the engine use the setup time.
  const Duration setup = state_->options.setup_time;
  const bool overlaps_setup = setup > Duration(0) && options.movement == Movement::pre_copy &&
                              state_->resident(vm).guest->blueprint().config().cached.exists() &&
                              leaving_disks(state_->resident(vm), options).empty();
  if (setup > Duration(0) && !overlaps_setup) co_await platform::sleep_for(platform_, setup);
  co_await trouble_.worker();
  State::Resident& resident = state_->resident(vm);
  const auto& giving = resident.giving;
  const bool given = giving && giving->given && !giving->served;
  if ((resident.outgoing && !resident.outgoing->ended()) || (giving && !(given && options.recover)))
    throw Error(Errc::hypervisor_failed, "guest '" + vm.text + "' is already being migrated");
  if (options.recover && !given)
    throw Error(Errc::hypervisor_failed, "guest '" + vm.text + "' has no post-copy migration to resume");
  if (resident.late && resident.late->missing() > 0)
    throw Error(Errc::hypervisor_failed, "the memory of guest '" + vm.text + "' is still being received");
  std::shared_ptr<DiskMirror> mirror;
  const auto leaving = leaving_disks(resident, options);
  const bool all_travel = leaving.size() == resident.guest->disks().size();
  if (!leaving.empty() && !options.recover) {
    if (options.disks.sync_writes)
      throw Error(ErrorKind::not_supported, "modelled guests do not support synchronous writes; omit sync_writes");
    std::vector<std::size_t> disks(leaving.begin(), leaving.end());
    auto pipe = pipes.open({.purpose = static_cast<std::uint8_t>(Purpose::disks),
                            .urgent = false,
                            .compress = false,
                            .disk = true,
                            .gathered = resident.guest->blueprint().uses_extents()});
    mirror = std::make_shared<DiskMirror>(platform_, resident.guest, std::move(disks), state_->now, std::move(pipe));
    if (options.agreed.ends_with(replica_word)) mirror->use_replica();
    if (options.agreed.ends_with(cache_word)) mirror->use_cache(state_->uuid(resident.listed));
    if (auto* comparison = migration::comparison_of(pipes))
      comparison->announce_comparison(
          [weak = std::weak_ptr(mirror)] { return !weak.expired() && weak.lock()->is_comparing(); });
    spawn(vm, mirror->run());
  }
  if (options.movement != Movement::pre_copy) {
    auto giver = std::make_shared<Giver>(state_, platform_, vm, std::move(mirror), pipes, options.recover);
    spawn(vm, giver->push());
    spawn(vm, giver->answer());
    co_return std::make_unique<Given>(std::move(giver), all_travel);
  }
  resident.outgoing = std::make_shared<OutgoingStream>(resident.guest, state_->now());
  auto outgoing = std::make_unique<Outgoing>(state_, platform_, vm, resident.outgoing, std::move(mirror), all_travel);
  if (overlaps_setup) outgoing->delay_stream(setup);
  outgoing->set_indexed(options.agreed.ends_with(index_word));
  co_return outgoing;
}

// What both hosts reach stays where it is; all else travels, if it may.
void GuestHost::Port::place_disks(State::Arrival& arrival, const migration::GuestOffer& offer) const {
  const auto& disks = state_->blueprint(arrival.listed)->config().disks;
  if (disks.empty()) return;
  const Papers papers = parse_papers(offer.description, disks);
  for (std::size_t i = 0; i < disks.size(); ++i) {
    const std::string who = "disk '" + disks[i].name + "' of guest '" + arrival.listed.text + "' ";
    const std::pair place(papers.uuid, disks[i].name);
    const bool seen = state_->options.shared && state_->options.shared->contains(place);
    const DiskPlace said = papers.disks[i];
    if (said == DiskPlace::copy && seen)
      throw Error(Errc::hypervisor_failed, who + "is shared by both hosts: it would be copied onto itself");
    const bool stays = said == DiskPlace::keep || (said == DiskPlace::shared && seen);
    if (stays && !seen) throw Error(Errc::hypervisor_failed, who + "is kept in place but is not accessible here");
    const bool selected = said == DiskPlace::copy || offer.options.copy_disks || state_->replicas.contains(papers.uuid);
    if (!stays && !selected)
      throw Error(Errc::hypervisor_failed, who + "is not accessible here and was not selected for copying");
    arrival.images.push_back(stays ? state_->options.shared->at(place)
                                   : std::make_shared<DiskImage>(disks[i].blocks()));
    if (!stays) arrival.travelling.insert(i);
  }
}

std::shared_ptr<GuestHost::State::Arrival> GuestHost::Port::admit(const VmId& vm, migration::GuestOffer offer) const {
  const State::Hold hold = offer.description.ends_with("!off")      ? State::Hold::off
                           : offer.description.ends_with("!paused") ? State::Hold::paused
                                                                    : State::Hold::none;
  if (hold != State::Hold::none) offer.description.erase(offer.description.rfind('!'));
  const std::string said = offer.guest.uuid.empty() ? uuid_of_papers(offer.description) : offer.guest.uuid;
  const VmId listed = state_->listed(vm, said);
  state_->check_room(listed);
  const auto& blueprint = state_->blueprint(listed);
  if (offer.guest.memory != blueprint->memory())
    throw Error(Errc::hypervisor_failed, "guest '" + vm.text + "' is offered with " + to_string(offer.guest.memory) +
                                             " of memory; expected " + to_string(blueprint->memory()));
  auto arrival = std::make_shared<State::Arrival>();
  arrival->listed = listed;
  place_disks(*arrival, offer);
  arrival->hold = hold;
  return arrival;
}

Task<void> GuestHost::Port::check_incoming(VmId vm, migration::GuestOffer offer) {
  co_await trouble_.worker();
  admit(vm, std::move(offer));
}

std::shared_ptr<CachedDisk> GuestHost::Port::cached_disk_of(const State::Arrival& arrival) const {
  const auto& blueprint = state_->blueprint(arrival.listed);
  if (!blueprint->config().cached.exists()) return nullptr;
  return std::make_shared<CachedDisk>(platform_, state_->uuid(arrival.listed), blueprint, arrival.images.front(),
                                      arrival.travelling.contains(0),
                                      std::bind_front(&State::begin_image_operation, state_, ImageOperation::read));
}

Task<std::shared_ptr<lookup::Disks>> GuestHost::Port::shared_disks(VmId vm, migration::GuestOffer offer) {
  const auto arrival = admit(vm, std::move(offer));
  co_return arrival->travelling.contains(0) ? nullptr : cached_disk_of(*arrival);
}

Task<std::optional<migration::Preview>> GuestHost::Port::preview(VmId vm, migration::MoveOptions options) {
  if (!state_->residents.contains(vm)) co_return std::nullopt;
  migration::Preview result;
  result.offer = co_await describe(vm, options);
  co_return result;
}

Task<std::unique_ptr<migration::IncomingGuest>> GuestHost::Port::start_incoming(VmId vm, migration::GuestOffer offer,
                                                                                migration::Pipes& pipes) {
  co_await trouble_.worker();
  const std::string said = offer.guest.uuid.empty() ? uuid_of_papers(offer.description) : offer.guest.uuid;
  if (offer.options.recover) {
    State::Resident& here = state_->resident(vm);
    if (!here.late || (!said.empty() && said != state_->uuid(here.listed)))
      throw Error(Errc::hypervisor_failed, "guest '" + vm.text + "' is not waiting for pages here");
    auto taker = std::make_shared<Taker>(state_, platform_, vm, here.late, true);
    spawn(vm, take_pipes(vm, nullptr, taker, 2, pipes));
    co_return std::make_unique<Recovery>(state_, vm, std::move(taker));
  }
  const auto arrival = admit(vm, offer);
  const auto& blueprint = state_->blueprint(arrival->listed);
  for (const std::size_t i : arrival->travelling)
    state_->storage[{state_->uuid(arrival->listed), blueprint->config().disks[i].name}] = arrival->images[i];
  std::shared_ptr<Taker> taker;
  if (offer.options.movement != Movement::pre_copy) {
    arrival->late = std::make_shared<LateMemory>(blueprint);
    taker = std::make_shared<Taker>(state_, platform_, vm, arrival->late, false);
    arrival->on_abort = [weak = std::weak_ptr(taker)] {
      if (const auto aborted = weak.lock()) aborted->abort();
    };
  } else {
    arrival->stream = std::make_shared<IncomingStream>(blueprint, state_->options.compare);
  }
  const auto* comparison = migration::comparison_of(pipes);
  arrival->uses_cache = comparison && cache_for(comparison->peer()) && !blueprint->uses_extents() &&
                        !state_->replicas.contains(state_->uuid(arrival->listed));
  state_->incoming[vm] = arrival;
  const unsigned expected = (taker ? 2 : 0) + (arrival->travelling.empty() ? 0 : 1);
  if (expected > 0) spawn(vm, take_pipes(vm, arrival, taker, expected, pipes));
  auto disk = taker ? nullptr : cached_disk_of(*arrival);
  if (disk && blueprint->uses_extents()) {
    const std::string index = lookup::stored_index_name(state_->uuid(arrival->listed), *disk);
    arrival->is_indexed = index.empty();  // the disk is copied
    if (!index.empty()) arrival->is_indexed = co_await disk->index_storage().exists(index);
    disk.reset();
  }
  if (disk && disk->list().front().is_copied) spawn(vm, CachedDisk::report_copy(disk));
  co_return std::make_unique<Incoming>(state_, platform_, vm, std::move(arrival), std::move(taker), disk);
}

Task<void> GuestHost::Port::take_pipes(VmId vm, std::shared_ptr<State::Arrival> arrival, std::shared_ptr<Taker> taker,
                                       unsigned count, migration::Pipes& pipes) {
  for (; count > 0; --count) {
    auto pipe = co_await pipes.accept();
    const auto purpose = static_cast<Purpose>(pipe->purpose());
    if (purpose == Purpose::disks && arrival && !arrival->travelling.empty()) {
      std::function<void()> on_end = [arrival] { arrival->disks_here = true; };
      FindReplica replica = std::bind_front(&State::replica_image, state_, state_->uuid(arrival->listed));
      std::shared_ptr<CachedCopyReceiver> cached;
      if (arrival->uses_cache)
        cached = std::make_shared<CachedCopyReceiver>(
            cache_for(migration::comparison_of(pipes)->peer()), state_->uuid(arrival->listed),
            state_->blueprint(arrival->listed)->config().disks, arrival->images);
      spawn(vm, take_disks(platform_, vm, state_->blueprint(arrival->listed), arrival->images, std::move(replica), pipe,
                           std::move(on_end), std::move(cached)));
    } else if (purpose == Purpose::pages && taker) {
      spawn(vm, taker->take_pages(pipe));
    } else if (purpose == Purpose::urgent && taker) {
      spawn(vm, taker->take_urgent(pipe));
      spawn(vm, taker->ask());
    } else {
      throw Error(Errc::protocol_error,
                  "unexpected pipe with purpose " + std::to_string(pipe->purpose()) + " for guest '" + vm.text + "'");
    }
  }
}

Task<void> GuestHost::Port::resume(VmId vm) {
  const bool aborts = !state_->admits(vm, State::Job::modify);
  co_await trouble_.before(aborts ? Trouble::Priority::high : Trouble::Priority::normal);
  let_run(vm);
  state_->serve_calls();
  co_await trouble_.after();
}

void GuestHost::Port::let_run(const VmId& vm) {
  // It has run here, and somebody ended it, or the power failed: whoever gave it away must not let it run again.
  if (const auto off = state_->defined.find(vm);
      off != state_->defined.end() && (off->second.was_let_run || off->second.was_held))
    return;
  State::Resident& resident = state_->resident(vm);
  if (resident.outgoing && !resident.outgoing->ended() && !resident.guest->running())
    throw Error(Errc::hypervisor_failed, "guest '" + vm.text + "' is in switchover and its stream has not ended");
  if (resident.late && resident.late->missing() > 0 && resident.taker == nullptr) {
    if (resident.runs > 0)
      throw Error(Errc::hypervisor_failed, "guest '" + vm.text + "' needs pages that are still at its source");
    state_->discard(vm);  // all of it is at its source
    throw Error(Errc::not_found, "guest '" + vm.text + "' never ran here, and its source has stopped sending pages");
  }
  state_->run(resident);
  if (resident.hold != State::Hold::none) ++resident.runs;  // it is this host's
  if (resident.hold == State::Hold::off) state_->end(vm);
}

Task<void> GuestHost::Port::discard(VmId vm) {
  co_await trouble_.before(Trouble::Priority::high);
  state_->discard(vm);
  co_await trouble_.after();
}

Task<void> GuestHost::Port::switch_off(VmId vm) {
  co_await trouble_.before(Trouble::Priority::high);
  if (state_->state_of(vm) == GuestState::running)
    throw Error(Errc::hypervisor_failed, "guest '" + vm.text + "' is running; only a paused guest can be powered off");
  state_->end(vm);
  co_await trouble_.after();
}

}  // namespace dwcp::model
