#include "hypervisor/libvirt/guest/balloons.hpp"

#include <fstream>
#include <pugixml.hpp>

#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/daemon/statistics.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"

namespace dwcp::libvirt {
namespace {

constexpr Duration balloon_poll = std::chrono::milliseconds(50), statistics_patience = std::chrono::seconds(2);
constexpr Duration paused_poll = std::chrono::seconds(1);
constexpr Duration inflate_patience = std::chrono::seconds(5), deflate_patience = std::chrono::minutes(1);

struct BalloonRecord {
  std::string vm;
  Bytes size{0};  // 0: there is no record
};

BalloonRecord read_balloon_record(const std::filesystem::path& path) {
  std::ifstream file(path);
  BalloonRecord record;
  return std::getline(file, record.vm) && file >> record.size.value ? record : BalloonRecord();
}

pugi::xml_node balloon_of(virDomainPtr domain, pugi::xml_document& document) {
  const std::string xml = read_xml(domain, 0);
  document.load_buffer(xml.data(), xml.size());
  return document.child("domain").child("devices").child("memballoon");
}

MemoryStatistics memory_statistics(virConnectPtr connection, const VmId& vm) {
  return libvirt::memory_statistics(must_find(connection, vm).get());
}

void set_balloon(virDomainPtr domain, Bytes size) {
  require(set_balloon_size(domain, size), "setting the guest's memory to " + to_string(size));
}

}  // namespace

Bytes balloon_target(Bytes size, Bytes unused) {
  constexpr Bytes reserve_least = MiB(64), gain_least = MiB(32);
  const Bytes reserve = std::max(reserve_least, Bytes(size.value / 16));
  if (unused > size || unused < reserve + gain_least) return size;
  return MiB((size - unused + reserve).value >> 20);
}

Balloons::Balloons(platform::Platform& platform, Calls& calls, std::filesystem::path folder, bool reclaims)
    : platform_(platform), calls_(calls), folder_(std::move(folder)), reclaims_(reclaims) {
  std::filesystem::create_directories(folder_);
}

// Without autodeflate, a guest that needs its memory meanwhile would kill processes.
Bytes Balloons::size_to_restore(virConnectPtr connection, const VmId& vm, bool is_staged) const {
  const Domain domain = must_find(connection, vm);
  if (const Bytes owed = read_balloon_record(folder_ / uuid_of(domain.get())).size; owed > Bytes(0)) return owed;
  if (!reclaims_ || is_staged || state_of(domain.get()) != migration::GuestState::running) return Bytes(0);
  pugi::xml_document document;
  if (std::string_view(balloon_of(domain.get(), document).attribute("autodeflate").value()) != "on") return Bytes(0);
  return memory_statistics(connection, vm).size;
}

void Balloons::record(const VmId& vm, const std::string& uuid, Bytes size) const {
  if (size == Bytes(0)) return remove_file(folder_ / uuid);
  replace_file(folder_ / uuid, vm.text + "\n" + std::to_string(size.value) + "\n");
}

void Balloons::forget(const VmId& vm) const {
  for (const auto& entry : std::filesystem::directory_iterator(folder_))
    if (read_balloon_record(entry.path()).vm == vm.text) remove_file(entry.path());
}

std::vector<VmId> Balloons::guests() const {
  std::vector<VmId> all;
  for (const auto& entry : std::filesystem::directory_iterator(folder_))
    if (const BalloonRecord record = read_balloon_record(entry.path()); record.size > Bytes(0))
      all.emplace_back(record.vm);
  return all;
}

// A guest reports only while QEMU polls it, and an older report may be of its boot.
Task<Bytes> Balloons::unused_memory(VmId vm) {
  const auto look = [vm](virConnectPtr connection) { return memory_statistics(connection, vm); };
  const auto poll_every = [vm](int seconds) {
    return [vm, seconds](virConnectPtr connection) {
      const Domain domain = must_find(connection, vm);
      pugi::xml_document document;
      const int before = balloon_of(domain.get(), document).child("stats").attribute("period").as_int();
      require(set_statistics_period(domain.get(), seconds), "asking guest '" + vm.text + "' for memory statistics");
      return before;
    };
  };
  const MemoryStatistics old = co_await calls_.run(look);
  const auto start = poll_every(1);
  const int period = co_await calls_.run(start);
  MemoryStatistics fresh = old;
  for (const TimePoint end = platform_.now() + statistics_patience;
       fresh.updated == old.updated && platform_.now() < end;) {
    co_await platform::sleep_for(platform_, balloon_poll);
    fresh = co_await calls_.run(look);
  }
  const auto restore = poll_every(period);
  co_await calls_.run(restore);
  if (fresh.updated == old.updated) throw Error(Errc::timed_out, "the guest's balloon driver does not answer");
  co_return fresh.unused;
}

Task<Bytes> Balloons::wait_for_size(VmId vm, Bytes target, Duration patience) {
  const auto look = [vm](virConnectPtr connection) { return memory_statistics(connection, vm).size; };
  for (const TimePoint end = platform_.now() + patience;;) {
    const Bytes size = co_await calls_.run(look);
    if (size == target || platform_.now() >= end) co_return size;
    co_await platform::sleep_for(platform_, balloon_poll);
  }
}

// An earlier migration's deflate() would remove a new record, and the guest's unused memory is still growing.
Task<void> Balloons::wait_until_deflated(VmId vm) {
  const auto is_owed = [vm, this](virConnectPtr connection) {
    const Domain domain = must_find(connection, vm);
    if (state_of(domain.get()) != migration::GuestState::running) throw Error(Errc::refused, "the guest is paused");
    return std::filesystem::exists(folder_ / uuid_of(domain.get()));
  };
  for (const TimePoint end = platform_.now() + inflate_patience;;) {
    const bool owed = co_await calls_.run(is_owed);
    if (!owed) co_return;
    if (platform_.now() >= end)
      throw Error(Errc::timed_out, "the guest has not yet got its memory back after an earlier migration");
    co_await platform::sleep_for(platform_, balloon_poll);
  }
}

Task<void> Balloons::inflate(VmId vm, Bytes size) {
  if (!reclaims_ || size == Bytes(0)) co_return;
  try {
    co_await wait_until_deflated(vm);
    const Bytes unused = co_await unused_memory(vm);
    const Bytes target = balloon_target(size, unused);
    if (target == size) co_return;
    const auto begin = [vm, size, target, this](virConnectPtr connection) {
      const Domain domain = must_find(connection, vm);
      record(vm, uuid_of(domain.get()), size);
      set_balloon(domain.get(), target);
    };
    co_await calls_.run(begin);
    const Bytes reached = co_await wait_for_size(vm, target, inflate_patience);
    platform_.record("libvirt.balloon_inflated", {{"vm", vm.text}, {"bytes", size - std::min(size, reached)}});
  } catch (const Error& error) {
    platform_.record("libvirt.balloon_failed", {{"vm", vm.text}, {"reason", error.what()}});
  }
}

// False if the guest has left or stopped, or a later deflation has taken over.
Task<bool> Balloons::wait_until_running(VmId vm, std::uint64_t deflation) {
  const auto look = [vm, this](virConnectPtr connection) -> std::optional<migration::GuestState> {
    const Domain domain = look_up(connection, vm);
    if (!domain) return std::nullopt;  // its record may be that of an arrival
    if (is_active(domain.get())) return state_of(domain.get());
    forget(vm);
    return std::nullopt;
  };
  while (deflations_[vm] == deflation) {
    const auto state = co_await calls_.insist(platform_, look);
    if (!state || *state == migration::GuestState::running) co_return state.has_value();
    co_await platform::sleep_for(platform_, paused_poll);
  }
  co_return false;
}

Task<void> Balloons::deflate(VmId vm) {
  const auto begin = [vm, this](virConnectPtr connection) {
    if (std::filesystem::is_empty(folder_)) return Bytes(0);
    const Domain domain = look_up(connection, vm);
    if (!domain || !is_active(domain.get())) {
      forget(vm);  // a guest starts with its configured size
      return Bytes(0);
    }
    const Bytes size = read_balloon_record(folder_ / uuid_of(domain.get())).size;
    if (size > Bytes(0)) set_balloon(domain.get(), size);
    return size;
  };
  const Bytes size = co_await calls_.insist(platform_, begin);
  if (size == Bytes(0)) co_return;
  const std::uint64_t deflation = ++deflations_[vm];
  const bool runs = co_await wait_until_running(vm, deflation);
  if (!runs) co_return;
  const Bytes reached = co_await wait_for_size(vm, size, deflate_patience);
  if (deflations_[vm] != deflation) co_return;
  const auto end = [vm, this](virConnectPtr) { forget(vm); };
  co_await calls_.run(end);
  platform_.record("libvirt.balloon_deflated", {{"vm", vm.text}, {"size", reached}});
}

}  // namespace dwcp::libvirt
