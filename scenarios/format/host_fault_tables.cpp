// The keys of the faults that come from operating a host.
#include "scenarios/format/known_names.hpp"
#include "scenarios/format/table.hpp"

namespace dwcp::config {

using namespace scenarios;

DWCP_TABLE(RebootFault) {
  static const auto table =
      ObjectTable<RebootFault>("reboot", "The guests are shut down, the agent gets SIGTERM, and the machine restarts.")
          .required("host", &RebootFault::host, "The host.", StandsFor{a_host})
          .optional("shutdown", &RebootFault::shutdown,
                    "The time from the shutdown of the guests until the agent is stopped.")
          .optional("restart_after", &RebootFault::restart_after, "The time until the agent starts again.")
          .shorthand("host");
  return table;
}

DWCP_TABLE(RestoreFault) {
  static const auto table =
      ObjectTable<RestoreFault>("restore_state",
                                "The agent is killed, and starts again with an earlier copy of its state directory.")
          .required("host", &RestoreFault::host, "The host.", StandsFor{a_host})
          .required("age", &RestoreFault::age, "The age of the copy.")
          .optional("restart_after", &RestoreFault::restart_after, "The time until the agent starts again.");
  return table;
}

DWCP_TABLE(AddressFault) {
  static const auto table =
      ObjectTable<AddressFault>("readdress",
                                "The agent restarts with another port in `listen`. The other hosts' files stay "
                                "unchanged. For an edge host, the NAT of its site gets another public address instead.")
          .required("host", &AddressFault::host, "The host.", StandsFor{a_host})
          .optional("restart_after", &AddressFault::restart_after, "The time until the agent starts again.")
          .shorthand("host");
  return table;
}

DWCP_TABLE(ExpireFault) {
  static const auto table =
      ObjectTable<ExpireFault>("expire", "The host gets a certificate that expires at the time of the fault.")
          .required("host", &ExpireFault::host, "The host.", StandsFor{a_host})
          .optional("for", &ExpireFault::lasting, "The time until an operator installs a valid one; never by default.")
          .shorthand("host");
  return table;
}

DWCP_TABLE(FenceFault) {
  static const auto table =
      ObjectTable<FenceFault>("fence_down", "The device that powers this host off does not respond.")
          .required("host", &FenceFault::host, "The host.", StandsFor{a_host})
          .optional("for", &FenceFault::lasting, "The duration; until the end by default.")
          .shorthand("host");
  return table;
}

DWCP_TABLE(QemuCrashFault) {
  static const auto table =
      ObjectTable<QemuCrashFault>("qemu_crash",
                                  "The guest stops at once. An operator starts it again, unless it is protected.")
          .required("vm", &QemuCrashFault::vm, "The VM.", StandsFor{a_vm})
          .optional("incoming", &QemuCrashFault::incoming,
                    "Instead kills the QEMU at the destination of its migration, unless the guest has run there.")
          .shorthand("vm");
  return table;
}

DWCP_TABLE(LibvirtRestartFault) {
  static const auto table =
      ObjectTable<LibvirtRestartFault>(
          "libvirt_restart",
          "Pending calls fail, and migrations from and to the host are aborted. Guests keep running.")
          .required("host", &LibvirtRestartFault::host, "The host.", StandsFor{a_host})
          .shorthand("host");
  return table;
}

DWCP_TABLE(IoErrorFault) {
  static const auto table =
      ObjectTable<IoErrorFault>("io_error", "A running guest is paused at once, and stays paused until `virsh resume`.")
          .required("vm", &IoErrorFault::vm, "The VM.", StandsFor{a_vm})
          .optional("for", &IoErrorFault::lasting, "The time until an operator resumes it; never by default.")
          .shorthand("vm");
  return table;
}

DWCP_TABLE(GuestRebootFault) {
  static const auto table =
      ObjectTable<GuestRebootFault>("guest_reboot",
                                    "A running guest reboots within its QEMU, which rewrites a quarter of its memory.")
          .required("vm", &GuestRebootFault::vm, "The VM.", StandsFor{a_vm})
          .shorthand("vm");
  return table;
}

DWCP_TABLE(VirshFault) {
  static const auto table =
      ObjectTable<VirshFault>("virsh", "A command goes directly to the hypervisor. The event log shows a refusal.")
          .required("do", &VirshFault::command,
                    "The command. `migrate` takes no time, and needs shared disks. `resume` waits up to 30 s for a "
                    "migration of the VM to end. `edit` changes the definition of a running or paused VM.")
          .required("vm", &VirshFault::vm, "The VM.", StandsFor{a_vm})
          .optional("host", &VirshFault::host,
                    "The destination of `migrate`, or the host of `start`. By default `start` uses the last host, if "
                    "the VM is off.",
                    StandsFor{a_host})
          .optional("for", &VirshFault::lasting, "With `shutdown` or `suspend`: the time until the VM runs again.");
  return table;
}

}  // namespace dwcp::config
