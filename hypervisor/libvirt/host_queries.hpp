// The read-only half of the Hypervisor port over libvirt.
#pragma once

#include "hypervisor/libvirt/daemon/cpu_baseline.hpp"
#include "hypervisor/libvirt/daemon/processors.hpp"
#include "hypervisor/libvirt/guest/guest_looks.hpp"
#include "hypervisor/libvirt/offer/description.hpp"

namespace dwcp::libvirt {

class HostQueries : public migration::Hypervisor {
 public:
  explicit HostQueries(platform::Platform& platform) : clock_(platform) {}

  Task<std::vector<VmId>> list() override;
  Task<migration::GuestInfo> find(VmId vm) override;
  Duration switchover_typical() const override { return switchover_of_qemu; }
  bool carries() const override { return true; }
  Task<std::vector<VmId>> list_off() override;
  Task<migration::HostResources> resources() override;
  Task<std::optional<migration::GuestWrites>> writes(VmId vm, Duration lasts) override {
    return look_at_writes(clock_, calls(), std::move(vm), lasts);
  }
  Task<std::vector<migration::HeldDisk>> disks(VmId vm) override { return look_at_disks(calls(), std::move(vm)); }
  Task<migration::MemorySample> sample(VmId vm, Duration apart) override;
  Duration setup_typical() const override { return setup_of_qemu; }
  Task<std::optional<migration::CpuModel>> cpu_baseline(std::vector<std::string> cpus) override {
    return calls().run([cpus](virConnectPtr connection) { return std::optional(cpu_baseline_of(connection, cpus)); });
  }
  std::string definition_in(const migration::GuestOffer& offer) const override {
    return parse_description(offer.description).value().xml;
  }

 protected:
  Task<void> wait_until_broken(VmId vm);
  virtual Calls& calls() = 0;

 private:
  // A first estimate, which every migration corrects: of the 0.2 s that guests stood still between the lab's hosts on a
  // link without delay, what pages do not explain.
  static constexpr Duration switchover_of_qemu = std::chrono::milliseconds(150);
  // Likewise: most of it is the start of the destination's QEMU, and the end of the source's.
  static constexpr Duration setup_of_qemu = std::chrono::milliseconds(800);

  platform::Platform& clock_;
  std::optional<ProcessorTimes> processors_;  // when resources() was asked before
};

}  // namespace dwcp::libvirt
