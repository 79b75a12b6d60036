// The agent's `libvirt`.
#include "config/table.hpp"
#include "hypervisor/libvirt/config.hpp"

namespace dwcp::config {

DWCP_TABLE(libvirt::DirectConfig) {
  using Direct = libvirt::DirectConfig;
  static const auto table =
      ObjectTable<Direct>(
          "direct", "Lets QEMU send memory straight to the other host's QEMU. Used only with `security.plain_text`.")
          .optional("address", &Direct::address,
                    "This host's IP address on the migration network. Set it on both hosts to enable the direct path.")
          .optional("first_port", &Direct::first_port, "First TCP port for incoming migrations.", Range{1024, 65000})
          .optional("ports", &Direct::ports, "Number of ports; each incoming migration takes one.", Range{1, 256});
  return table;
}

DWCP_TABLE(libvirt::ReplicationConfig) {
  using Settings = libvirt::ReplicationConfig;
  static const auto table =
      ObjectTable<Settings>("replication", "Where disk replication stores its working files.")
          .optional("spool", &Settings::spool,
                    "Directory for rounds in transit and for recovery points; not shared with other hosts. Default: "
                    "`disks` in the agent's state directory.")
          .optional("scratch", &Settings::scratch,
                    "Directory for the blocks that guests overwrite during a round. Must be accessible to QEMU's user. "
                    "Default: the first of `disk_folders`.")
          .optional("reserve", &Settings::reserve,
                    "Replication stops when a file system has only this much free space. 0 means 5 % of its size, at "
                    "most 10 GiB.")
          .optional("scrub_interval", &Settings::scrub_interval,
                    "How often each replica on this host is read in full and compared with its digests. 0s means only "
                    "on request.")
          .optional("scrub_per_second", &Settings::scrub_per_second,
                    "How much the scheduled checks of all replicas may read each second; at least 1 MiB is used.");
  return table;
}

DWCP_TABLE(libvirt::Config) {
  using libvirt::Config;
  static const auto table =
      ObjectTable<Config>("libvirt", "The hypervisor of this host.")
          .optional("uri", &Config::uri, "URI of the local libvirt daemon.")
          .optional("socket", &Config::socket,
                    "The daemon's read-write socket. Default: the standard path of virtqemud or libvirtd.")
          .optional("runtime", &Config::runtime,
                    "Directory for the sockets between QEMU and the agent. Must be accessible to QEMU's user. Created "
                    "if missing.")
          .optional("disk_folders", &Config::disk_folders,
                    "Directories, including their subdirectories, in which storage migration may create or overwrite "
                    "disks. The source host chooses the paths.")
          .optional("set_clock", &Config::set_clock,
                    "Set a migrated guest's clock through its guest agent, because the clock lags by the downtime. Has "
                    "no effect without a guest agent.")
          .optional("reclaim_free_memory", &Config::reclaim_free_memory,
                    "Inflate an outgoing guest's balloon, so that its free memory is not sent, and deflate it "
                    "afterwards. Applies to guests whose `memballoon` has `autodeflate='on'`.")
          .optional("compare_cpus", &Config::compare_cpus,
                    "Move a running host-passthrough guest only to a host that has all CPU features of this one.")
          .optional("map", &Config::map,
                    "This host's names for the resources of incoming guests, as in `--map`: `bridge:br0=br1`, "
                    "`network:a=b`, `pool:a=b`, `path:/from=/to`. Give all hosts of a site the same list.")
          .optional("direct", &Config::direct, "The direct path between QEMU processes.")
          .optional("replication", &Config::replication, "Directories and free space for disk replication.")
          .optional("overcommit", &Config::overcommit,
                    "Accept guests whose disks may outgrow the free disk space. If space runs out, guests on this host "
                    "stop with I/O errors.");
  return table;
}

}  // namespace dwcp::config
