#include "hypervisor/libvirt/migration/negotiation.hpp"

#include <unistd.h>

#include "hypervisor/libvirt/checks/checks.hpp"
#include "hypervisor/libvirt/checks/host_cpu.hpp"
#include "hypervisor/libvirt/daemon/domain.hpp"
#include "hypervisor/libvirt/daemon/uris.hpp"
#include "hypervisor/libvirt/host/libvirt_setup.hpp"
#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/xml/blockers.hpp"

namespace dwcp::libvirt {
namespace {

// Throws as check_staging().
void check_can_wait(virConnectPtr connection, const VmId& vm, const Description& guest, const Agreement& agreed) {
  check_staging(read_domain(guest.xml).value(), agreed.acknowledges);
  if (const std::string why = staging_blocker(guest.xml); !why.empty()) throw Error(Errc::version_mismatch, why);
  if (!agreed.prepared_by_hook && runs_ovn() && has_ovn_port(read_xml(must_find(connection, vm).get(), 0)))
    throw Error(Errc::version_mismatch,
                "a staged copy would claim the guest's OVN port; add /usr/share/dwcp/hooks/ovn to the destination's "
                "migration_hooks");
  // The stream would show this too, but QEMU no longer stores a bitmap once its migration has been aborted.
  if (!guest.checkpoints.empty() && !agreed.copy.empty() && !agreed.reads_bitmaps)
    throw Error(Errc::version_mismatch, "the destination's agent is too old to stage a guest with backup checkpoints");
}

}  // namespace

Leaving Negotiation::describe(virConnectPtr connection, const VmId& vm, const migration::MoveOptions& options,
                              const std::string& token, const std::string& mark) const {
  Leaving leaving = describe_guest(connection, calls, disks, vm, options, token, mark);
  if (options.recover) return leaving;
  Description& guest = leaving.description;
  guest.balloon_size = balloons.size_to_restore(connection, vm, options.staged);
  if (compares_cpus && !guest.was_off && !held.is_off(vm)) guest.host_cpu = passed_through_cpu(connection, guest.xml);
  return leaving;
}

Admission Negotiation::admit(virConnectPtr connection, const VmId& vm, const migration::GuestOffer& offer,
                             const std::vector<std::string>& own_rules) const {
  const Description description = admit_guest(connection, calls, vm, offer, own_rules);
  const Capabilities host = calls.capabilities(connection);
  Agreement agreed;
  Approval approval;
  if (!offer.options.recover) {
    const bool zstd = knows_zstd(connection);
    const std::string uuid = read_domain(description.xml).value().uuid;
    held.forget(vm);
    approval.pending_xml = disks.approve_pending(connection, description);
    agreed = disks.take_in(connection, vm, description, offer.options.copy_disks);
    agreed.zstd = zstd;
    agreed.keeps_state = true;
    agreed.acknowledges = acknowledges_switchover(connection);
    agreed.reads_bitmaps = true;
    agreed.prepared_by_hook = offer.is_prepared_by_hook;
    agreed.map = description.map;
    checkpoints.expect(vm, uuid, description.checkpoints);
    host_start.expect(vm, uuid, description.autostart);
    balloons.record(vm, uuid, description.balloon_size);
    agreed.deflates = description.balloon_size > Bytes(0);
  }
  approval.vm = vm.text;
  approval.xml = description.xml;
  approval.connection = plain_uri(calls.uri());
  approval.disks = agreed.copy;
  const QemuProcess qemu = user_of_qemu(host, description.xml).value_or(QemuProcess{0, geteuid(), getegid()});
  return {description, std::move(agreed), std::move(approval), qemu};
}

Agreement Negotiation::accept(virConnectPtr connection, const VmId& vm, const Leaving& leaving,
                              const migration::MoveOptions& options) const {
  if (options.recover) return {};  // its disks are there
  if (const auto mark = leaving.marks->missing(); !mark.empty())
    throw Error(Errc::hypervisor_failed, mark.string() + " was removed during the shared storage check");
  Agreement agreed = settle(leaving.description.disks, options.agreed);
  agreed.zstd = agreed.zstd && options.compress && knows_zstd(connection);
  if (options.disks.sync_writes && !agreed.copy.empty() && !lets_writes_wait(options.agreed))
    throw Error(ErrorKind::not_supported,
                "the destination's agent is too old for --sync-writes; upgrade it, or omit the flag");
  if (!agreed.keeps_state && (!options.map.empty() || held.of(vm) != Hold::none))
    refuse("the destination's agent is too old for --map, and for guests that are paused or shut off; upgrade it");
  agreed.acknowledges = agreed.acknowledges && acknowledges_switchover(connection);
  if (options.staged) check_can_wait(connection, vm, leaving.description, agreed);
  if (held.is_off(vm)) held.set(vm, Hold::off);
  disks.leaves(connection, vm, leaving.description.disks, agreed);
  host_start.suspend(connection, vm);  // libvirt refuses that change during the migration
  leaving.marks->remove();
  return agreed;
}

}  // namespace dwcp::libvirt
