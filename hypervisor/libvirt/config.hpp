// How the host's libvirt is reached, and what guests that come may take of the host.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/units.hpp"

namespace dwcp::libvirt {

struct DirectConfig {
  std::string address;  // where incoming QEMUs listen; empty: the direct path is off
  unsigned first_port = 4710, ports = 16;
};

struct ReplicationConfig {
  std::filesystem::path spool = {};                // empty: Config::state
  std::filesystem::path scratch = {};              // empty: the first of Config::disk_folders
  Bytes reserve{0};                                // 0: 5 % of the file system, at most 10 GiB
  Duration scrub_interval = std::chrono::days(7);  // 0: only on request
  Bytes scrub_per_second = MiB(32);
};

struct Config {
  std::string uri = "qemu:///system";  // of the host's own daemon
  // The daemon's socket for full access; empty: virtqemud's or libvirtd's usual place, whichever is there.
  std::filesystem::path socket = {};
  // Sockets between QEMU and the agent; QEMU's user must be able to enter it. Made when it is not there.
  std::filesystem::path runtime = "/run/dwcp";
  // Where disks that travel with a guest may lie, or below: only there are they made, or written over.
  std::vector<std::filesystem::path> disk_folders = {"/var/lib/libvirt/images"};
  // The clock of a guest that came is set by its guest agent, where one answers.
  bool set_clock = false;
  // What is remembered of disks across restarts; empty: in `runtime`, until the host restarts.
  std::filesystem::path state = {};
  // Disks are taken that may grow beyond the room that is left.
  bool overcommit = false;
  // Applied to every incoming guest (engine/migration/name_map.hpp).
  std::vector<std::string> map = {};
  DirectConfig direct = {};
  ReplicationConfig replication = {};
  bool reclaim_free_memory = false;  // of outgoing guests, with their balloons
  bool compare_cpus = true;          // of outgoing guests that use their host's CPU
};

}  // namespace dwcp::libvirt
