// What can be known of a guest that stays: how much it writes, and what its memory and its disks hold.
#include <algorithm>

#include "engine/lookup/keys.hpp"
#include "engine/platform/deadline.hpp"
#include "hypervisor/model/port.hpp"

namespace dwcp::model {

namespace {

migration::GuestWrites writes_of(const Guest& guest, TimePoint from, TimePoint to) {
  std::vector<Frame> frames = guest.would_write(from, to);
  const auto different = static_cast<std::uint64_t>(std::ranges::unique(frames).begin() - frames.begin());
  const BitRate rate = rate_of(page_size * different, to - from);
  return {.rate = rate, .least = rate, .most = rate};
}

migration::MemorySample sample_of(const Guest& guest, TimePoint from, TimePoint to) {
  using migration::MemorySample;
  const Blueprint& blueprint = guest.blueprint();
  const std::vector<Frame> written = guest.would_write(from, to);
  MemorySample sample;
  constexpr unsigned fleet_runs_max = 64;  // a plan samples hundreds of guests at once
  const unsigned runs = MemorySample::runs_of(blueprint.memory());
  sample.before.resize((blueprint.uses_extents() ? std::min(runs, fleet_runs_max) : runs) * MemorySample::run.value);
  sample.after.resize(written.empty() ? 0 : sample.before.size());
  for (std::size_t at = 0; at < sample.before.size(); at += page_size.value) {
    const Bytes run = MemorySample::place_of(static_cast<unsigned>(at / MemorySample::run.value), blueprint.memory());
    const Frame frame((run.value + at % MemorySample::run.value) / page_size.value);
    blueprint.generate(frame, guest.version(frame), PageBytes(&sample.before[at], page_size.value));
    if (written.empty()) continue;
    const auto writes = static_cast<std::uint32_t>(std::ranges::equal_range(written, frame).size());
    if (writes == 0)
      std::copy_n(&sample.before[at], page_size.value, &sample.after[at]);
    else
      blueprint.generate(frame, guest.version(frame) + writes, PageBytes(&sample.after[at], page_size.value));
  }
  return sample;
}

}  // namespace

Task<std::vector<lookup::IndexableGuest>> GuestHost::Port::indexable_guests() {
  std::vector<lookup::IndexableGuest> guests;
  for (const auto& [vm, resident] : state_->residents) {
    const auto& blueprint = state_->blueprint(resident.listed);
    if (!blueprint->config().cached.exists() || blueprint->uses_extents()) continue;
    const std::string uuid = state_->uuid(resident.listed);
    const GuestDisk& disk = resident.guest->disks().front();
    resident.guest->sync_disks(state_->now());
    auto contents =
        std::make_shared<CachedDisk>(platform_, uuid, blueprint, disk.image(), false,
                                     std::bind_front(&State::begin_image_operation, state_, ImageOperation::read));
    const std::string revision = std::to_string(hash64(std::as_bytes(std::span(disk.image()->holds()))));
    guests.push_back({vm, uuid});
    guests.back().layers.push_back({disk.config().name, uuid, revision, std::move(contents)});
  }
  co_return guests;
}

Task<std::vector<std::uint64_t>> GuestHost::Port::memory_keys(VmId vm, std::size_t sample) {
  const Guest& guest = *state_->resident(vm).guest;
  const std::uint64_t frames = guest.blueprint().memory().value / page_size.value;
  std::vector<lookup::Key> keys;
  ByteVector page(page_size.value);
  for (std::uint64_t frame = 0; frame < frames; frame += sample == 0 ? 1 : frames / sample | 1) {
    guest.blueprint().generate(Frame(frame), guest.version(Frame(frame)), PageBytes(page.data(), page.size()));
    std::ranges::copy(lookup::keys_of_pages(page, 1), std::back_inserter(keys));
  }
  co_return keys;
}

Task<void> GuestHost::Port::begin_query(VmId vm) {
  co_await trouble_.worker();
  if (!state_->admits(vm, State::Job::query))
    throw Error(ErrorKind::busy, "guest '" + vm.text + "' is migrating to this host");
}

Task<std::optional<migration::GuestWrites>> GuestHost::Port::writes(VmId vm, Duration lasts) {
  co_await begin_query(vm);
  if (!state_->admits(vm, State::Job::modify)) co_return std::nullopt;
  const TimePoint from = state_->now();
  co_await platform::sleep_for(platform_, lasts);
  const TimePoint to = std::max(state_->now(), from + lasts);
  co_return writes_of(*state_->resident(vm).guest, from, to);  // throws when it has gone
}

Task<migration::MemorySample> GuestHost::Port::sample(VmId vm, Duration apart) {
  co_await begin_query(vm);
  const TimePoint from = state_->now();
  co_await platform::sleep_for(platform_, apart);
  co_return sample_of(*state_->resident(vm).guest, from, from + apart);
}

Task<std::vector<migration::HeldDisk>> GuestHost::Port::disks(VmId vm) {
  co_await begin_query(vm);
  if (state_->defined.contains(vm) && !state_->residents.contains(vm)) co_return std::vector<migration::HeldDisk>();
  co_return state_->disks_of(state_->resident(vm));
}

std::vector<migration::HeldDisk> GuestHost::State::disks_of(const Resident& resident) const {
  std::vector<migration::HeldDisk> all;
  for (const GuestDisk& disk : resident.guest->disks()) {
    const Writes& holds = disk.image()->holds();
    const auto written =
        static_cast<std::uint64_t>(std::ranges::count_if(holds, [](auto number) { return number > 0; }));
    all.push_back({.name = disk.config().name,
                   .holds = disk.config().block() * written,
                   .is_local = !is_shared(resident.listed, disk)});
  }
  return all;
}

std::optional<GuestHost::Glance> GuestHost::glance(const VmId& vm, Duration lasts) const {
  const State::Resident* resident = state_->find_listed(vm);
  if (resident == nullptr || !resident->guest->running()) return {};
  const TimePoint from = std::max(TimePoint{}, state_->now() - lasts);
  return Glance{state_->look_up(state_->name_of(vm)), writes_of(*resident->guest, from, from + lasts),
                state_->disks_of(*resident)};
}

migration::MemorySample GuestHost::sample(const VmId& vm, Duration apart) const {
  const State::Resident* resident = state_->find_listed(vm);
  if (resident == nullptr || !resident->guest->running()) return {};
  const TimePoint from = std::max(TimePoint{}, state_->now() - apart);
  return sample_of(*resident->guest, from, from + apart);
}

}  // namespace dwcp::model
