#include "hypervisor/libvirt/host_queries.hpp"

#include "hypervisor/libvirt/daemon/guests.hpp"
#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/lookups/guest_memory.hpp"

namespace dwcp::libvirt {

Task<std::vector<VmId>> HostQueries::list() { co_return co_await calls().run(active_guests); }

Task<std::vector<VmId>> HostQueries::list_off() { co_return co_await calls().run(inactive_guests); }

Task<migration::MemorySample> HostQueries::sample(VmId vm, Duration apart) {
  return look_at_memory(clock_, calls(), std::move(vm), apart, reader_of_ram);
}

Task<migration::HostResources> HostQueries::resources() {
  const HostMemory memory = read_host_memory();
  const ProcessorTimes now = co_await calls().run(processor_times);
  migration::HostResources all;
  all.memory = memory.total;
  all.memory_free = free_for_guests(memory);
  all.processors = now.processors;
  if (processors_) all.processors_used = processors_used(*processors_, now);
  processors_ = now;
  co_return all;
}

// Decisions hang on what it says: a daemon that is being restarted is waited for.
Task<migration::GuestInfo> HostQueries::find(VmId vm) {
  const auto ask = [vm](virConnectPtr connection) { return info_of(connection, vm); };
  co_return co_await calls().insist(clock_, ask);
}

// QEMU and libvirt take a moment to see that a path of theirs is gone.
Task<void> HostQueries::wait_until_broken(VmId vm) {
  constexpr Duration look_again = std::chrono::milliseconds(50), break_patience = std::chrono::seconds(30);
  const auto ask = [vm](virConnectPtr connection) { return broke_in_post_copy(connection, vm); };
  for (const TimePoint deadline = clock_.now() + break_patience;;) {
    const bool broke = co_await calls().insist(clock_, ask);
    if (broke) co_return;
    if (clock_.now() > deadline)
      throw Error(Errc::hypervisor_failed, "guest '" + vm.text + "' has no interrupted post-copy migration to resume");
    co_await platform::sleep_for(clock_, look_again);
  }
}

}  // namespace dwcp::libvirt
