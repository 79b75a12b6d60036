#include "hypervisor/libvirt/guest/guest_looks.hpp"

#include <algorithm>

#include "engine/platform/deadline.hpp"
#include "hypervisor/libvirt/daemon/pool_volumes.hpp"
#include "hypervisor/libvirt/daemon/statistics.hpp"
#include "hypervisor/libvirt/host/device_names.hpp"
#include "hypervisor/libvirt/host/shared_marks.hpp"
#include "hypervisor/libvirt/xml/domain_xml.hpp"

namespace dwcp::libvirt {
namespace {

// QEMU compares 512 pages of each GiB, so that one that changed stands for so much.
constexpr Bytes stands_for = MiB(2);
constexpr Bytes finest = MiB(1);  // libvirt says whole MiB a second
constexpr Duration look_at_result_every = std::chrono::milliseconds(100);
constexpr Duration result_patience = std::chrono::seconds(5);  // beyond the time that it looks

std::vector<migration::HeldDisk> held_disks(virConnectPtr connection, const VmId& vm) {
  const Domain domain = must_find(connection, vm);
  DomainFacts facts = read_domain(read_xml(domain.get(), VIR_DOMAIN_XML_MIGRATABLE)).value();
  find_volumes(connection, facts);
  std::vector<migration::HeldDisk> all;
  for (const Disk& disk : facts.disks) {
    if (disk.use != DiskUse::own) continue;  // never travels
    const DiskSize size = disk_size(domain.get(), disk.target, name_of(disk));
    const std::string network = disk.file ? network_file_system(disk.path) : device_facts_of(disk.path).network;
    all.push_back({.name = disk.target, .holds = size.allocation, .is_local = network.empty()});
  }
  return all;
}

// 0: where it lies is not known.
Bytes memory_of_pc(virConnectPtr connection, const VmId& vm) {
  const Domain domain = must_find(connection, vm);
  const DomainFacts facts = read_domain(read_xml(domain.get(), VIR_DOMAIN_XML_MIGRATABLE)).value();
  if ((facts.arch != "x86_64" && facts.arch != "i686") || facts.memory_plugged) return Bytes(0);
  return max_memory(domain.get());
}

// Empty if the process has no single block of that memory.
ByteVector runs_from_process(const migration::RamReader& read, Bytes memory, unsigned runs) {
  using migration::MemorySample;
  constexpr std::size_t size = MemorySample::run.value;
  if (!read) return {};
  ByteVector all(runs * size);
  try {
    for (unsigned run = 0; run < runs; ++run)
      read(MemorySample::place_of(run, memory).value, MutableByteSpan(all).subspan(run * size, size));
  } catch (const Error&) {
    return {};
  }
  return all;
}

// The first so many runs, or those that were read by then. A few at a time: other calls wait for no more.
Task<ByteVector> read_runs(platform::Platform& platform, Calls& calls, VmId vm, Bytes memory, unsigned runs,
                           TimePoint until, migration::RamReader read) {
  constexpr unsigned runs_a_call = 8;
  constexpr std::size_t size = migration::MemorySample::run.value;
  // Under AppArmor, libvirt recompiles the guest's profile for every peek.
  const auto directly = [read, memory, runs](virConnectPtr) { return runs_from_process(read, memory, runs); };
  ByteVector all = co_await calls.run(directly);
  if (!all.empty()) co_return all;
  for (unsigned first = 0; first < runs && platform.now() < until; first += runs_a_call) {
    const auto peek = [vm, memory, first, count = std::min(runs_a_call, runs - first)](virConnectPtr connection) {
      const Domain domain = must_find(connection, vm);
      ByteVector some(count * size);
      for (unsigned i = 0; i < count; ++i) {
        const Bytes address = address_of_run(first + i, memory);
        if (peek_memory(domain.get(), address, MutableByteSpan(some).subspan(i * size, size))) return ByteVector();
      }
      return some;
    };
    const ByteVector some = co_await calls.run(peek);
    if (some.empty()) break;
    all.insert(all.end(), some.begin(), some.end());
  }
  co_return all;
}

}  // namespace

// QEMU's PCs have at least their first 2 GiB from address 0 on, with video memory and ROMs in the first MiB, and at
// most 3.5 GiB there; the rest from 4 GiB on (hw/i386/pc_piix.c and pc_q35.c). To read a device may change it.
Bytes address_of_run(unsigned number, Bytes memory) {
  const Bytes low = std::min(memory, GiB(2)) - MiB(1), high = memory - std::min(memory, MiB(3584));
  const Bytes place = migration::MemorySample::place_of(number, low + high);
  return place < low ? MiB(1) + place : GiB(4) + (place - low);
}

Task<migration::MemorySample> look_at_memory(platform::Platform& platform, Calls& calls, VmId vm, Duration apart,
                                             OpenRamReader open_reader) {
  using migration::MemorySample;
  const auto ask = [vm](virConnectPtr connection) { return memory_of_pc(connection, vm); };
  const Bytes memory = co_await calls.run(ask) / MiB(1).value * MiB(1).value;
  MemorySample sample;
  if (memory <= MiB(1)) co_return sample;
  const migration::RamReader read = open_reader != nullptr ? open_reader(vm, memory) : nullptr;
  const TimePoint again = platform.now() + apart;
  sample.before = co_await read_runs(platform, calls, vm, memory, MemorySample::runs_of(memory), again, read);
  if (sample.before.empty()) co_return sample;
  co_await platform::sleep_for(platform, std::max(Duration(0), again - platform.now()));
  const auto runs = static_cast<unsigned>(sample.before.size() / MemorySample::run.value);
  sample.after = co_await read_runs(platform, calls, vm, memory, runs, platform.now() + apart, read);
  co_return sample;
}

migration::GuestWrites writes_as_sampled(Bytes said, Duration lasts) {
  const double changed = static_cast<double>(said.value) * to_seconds(lasts) / static_cast<double>(stands_for.value);
  migration::GuestWrites writes = migration::writes_by_sample(changed, stands_for, lasts);
  writes.most += rate_of(finest, std::chrono::seconds(1));
  return writes;
}

Task<std::optional<migration::GuestWrites>> look_at_writes(platform::Platform& platform, Calls& calls, VmId vm,
                                                           Duration lasts) {
  const auto seconds =
      std::clamp(std::chrono::ceil<std::chrono::seconds>(lasts), std::chrono::seconds(1), std::chrono::seconds(60));
  const auto begin = [vm, seconds](virConnectPtr connection) {
    return start_dirty_rate(must_find(connection, vm).get(), seconds);
  };
  const auto ask = [vm](virConnectPtr connection) { return read_dirty_rate(must_find(connection, vm).get()); };
  const bool begun = co_await calls.run(begin);
  const TimePoint deadline = platform.now() + seconds + result_patience;
  // Somebody else may have begun to look a moment before: his result is as good.
  DirtyRate looked = co_await calls.run(ask);
  if (!begun && looked.status != VIR_DOMAIN_DIRTYRATE_MEASURING) co_return std::nullopt;
  // QEMU says `unstarted` until the thread that measures has had its first turn on a processor.
  while (looked.status == VIR_DOMAIN_DIRTYRATE_MEASURING || looked.status == VIR_DOMAIN_DIRTYRATE_UNSTARTED) {
    if (platform.now() > deadline) co_return std::nullopt;
    co_await platform::sleep_for(platform, look_at_result_every);
    looked = co_await calls.run(ask);
  }
  if (looked.status != VIR_DOMAIN_DIRTYRATE_MEASURED) co_return std::nullopt;
  co_return writes_as_sampled(looked.per_second, seconds);
}

Task<std::vector<migration::HeldDisk>> look_at_disks(Calls& calls, VmId vm) {
  return calls.run([vm](virConnectPtr connection) { return held_disks(connection, vm); });
}

}  // namespace dwcp::libvirt
