// What breaks in a scenario.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "config/choices.hpp"
#include "config/fraction.hpp"
#include "engine/base/units.hpp"

namespace dwcp::scenarios {

using config::Fraction;

// Faults of links act on the link named, or on all links when it is "all". Forward is from the first end to the second.
enum class LinkDirection { both, forward, backward };
struct CutFault {
  std::string link;
  std::optional<Duration> lasting;
  LinkDirection direction = LinkDirection::both;
};
struct FlapFault {
  std::string link;
  unsigned times = 3;
  Duration down = std::chrono::milliseconds(500), up = std::chrono::milliseconds(500);
};
// A rate, or a share of the one that the topology says.
struct RateOrShare {
  BitRate rate{0};
  std::optional<Fraction> share{};
  BitRate of(BitRate described) const;
};
struct LinkChange {
  std::string link;
  std::optional<RateOrShare> rate;
  std::optional<Duration> delay, jitter;
  std::optional<Fraction> loss;
  std::optional<double> loss_burst;
  std::optional<Fraction> duplicate, reorder, corrupt;
  LinkDirection direction = LinkDirection::both;
  std::optional<Duration> lasting;
};
struct PartitionFault {
  std::vector<std::string> nodes;  // hosts and switches; the others are the other side
  std::optional<Duration> lasting;
};
struct ProcessFault {
  std::string host;
  std::optional<Duration> restart_after;
};
struct KillFault : ProcessFault {};   // of the agent
struct CrashFault : ProcessFault {};  // of the machine: what was not synced is at risk
struct PowerFault : ProcessFault {};  // the guests' memory is lost, too
// A hypervisor that answers its agent late, or not before it is restarted.
enum class Answers { late, never };
struct HypervisorFault {
  std::string host;
  Answers answers = Answers::late;
  Duration by = std::chrono::milliseconds(300);  // of `late`, at most
  std::optional<Duration> lasting;
};
// Somebody ends a guest.
struct DestroyFault {
  std::string vm;
};
// A host that never comes back.
struct LoseFault {
  std::string host;  // or a pattern of names
  Duration confirmed_after = std::chrono::seconds(5);
  std::string site = {}, rack = {};  // instead of `host`
  bool confirm = true;
};
struct StorageFault {
  std::string host;
  std::optional<Bytes> capacity;
  std::optional<Duration> access, sync;
  std::optional<BitRate> rate;
  bool tear = false;
  std::optional<Duration> full_for = {};
  std::optional<std::string> corrupt_replica = {};  // of this VM
  bool corrupt_cache = false;
};
struct RdmaFault {
  std::string host;
  std::optional<Duration> lasting;
};
// A clock that tells another date, or runs fast or slow.
struct ClockFault {
  std::string host;
  std::optional<Duration> ahead, behind;
  std::optional<double> drift_ppm;  // how much faster it runs, -100,000..100,000 in 10^6
  std::optional<Duration> lasting;
};
// A host that is short of memory.
struct MemoryFault {
  std::string host;
  Bytes left{0};
  std::optional<Duration> lasting;
};
// Rare paths that the engine offers (Platform::maybe).
struct RareFault {
  Fraction chance{0.01};
  std::vector<std::string> points;  // all when empty
};
// A host that lies to its peers (platform::Liar).
enum class Word { message, control, chunk, vote, load, paths };
struct ByzantineFault {
  std::string host;
  Fraction chance{0.2};
  std::vector<Word> about;  // all when empty
  std::optional<Duration> lasting;
};
struct RebootFault {
  std::string host;
  Duration shutdown = std::chrono::seconds(10), restart_after = std::chrono::seconds(30);
};
struct RestoreFault {
  std::string host;
  Duration age{0}, restart_after = std::chrono::seconds(1);
};
struct AddressFault {
  std::string host;
  Duration restart_after = std::chrono::seconds(1);
};
struct ExpireFault {
  std::string host;
  std::optional<Duration> lasting;
};
struct FenceFault {
  std::string host;
  std::optional<Duration> lasting;
};
struct BucketFault {
  Fraction errors{0}, cuts{0};
  std::optional<Duration> lasting;
  Fraction wrong_reads{0}, denied_deletes{0};
  bool immutable = false, full = false;
  std::string host = {};  // whose requests; empty: all
};
enum class TamperKind { replace, cut, remove, change, misread };
struct TamperFault {
  std::string vm;
  TamperKind how = TamperKind::change;
  bool bucket = false;  // instead of the replica
};
struct ReturningWriterFault {
  std::string host;
  Duration lasting = std::chrono::seconds(60), rejoin_after = std::chrono::seconds(20);
};
struct QemuCrashFault {
  std::string vm;
  bool incoming = false;  // the QEMU at the destination of its migration
};
struct LibvirtRestartFault {
  std::string host;
};
struct IoErrorFault {
  std::string vm;
  std::optional<Duration> lasting;
};
struct GuestRebootFault {
  std::string vm;
};
enum class VirshCommand { start, shutdown, migrate, suspend, resume, edit };
struct VirshFault {
  VirshCommand command = VirshCommand::start;
  std::string vm, host;
  std::optional<Duration> lasting;  // of a shutdown
};
enum class RandomKind {
  cut,
  flap,
  kill,
  crash,
  memory,
  power,
  hypervisor,
  reboot,
  restore_state,
  readdress,
  expire,
  qemu_crash,
  virsh,
  fence_down,
  full,
  tamper,
  clock,
  wrong_read,
  denied_delete,
  returning_writer,
  suspend,
  edit,
  io_error,
  guest_reboot,
  incoming_crash,
  libvirt_restart
};
struct RandomFaults {
  Duration from{0}, until{0};
  unsigned count_min = 1, count_max = 4;
  std::vector<RandomKind> kinds;
  Duration outage_max = std::chrono::seconds(2);
};
struct Fault {
  std::optional<Duration> at;
  std::variant<CutFault, FlapFault, LinkChange, PartitionFault, KillFault, CrashFault, StorageFault, RdmaFault,
               ClockFault, MemoryFault, ByzantineFault, RareFault, RandomFaults, PowerFault, HypervisorFault,
               DestroyFault, LoseFault, RebootFault, RestoreFault, AddressFault, ExpireFault, FenceFault,
               QemuCrashFault, VirshFault, BucketFault, TamperFault, ReturningWriterFault, LibvirtRestartFault,
               IoErrorFault, GuestRebootFault>
      what;

  template <class Kind>
  const Kind* as() const {
    return std::get_if<Kind>(&what);
  }
};

}  // namespace dwcp::scenarios

namespace dwcp::config {

template <>
struct Choices<scenarios::LinkDirection> {
  static constexpr std::array<std::string_view, 3> names{"both", "forward", "backward"};
};
template <>
struct Choices<scenarios::Word> {
  static constexpr std::array<std::string_view, 6> names{"message", "control", "chunk", "vote", "load", "paths"};
};
template <>
struct Choices<scenarios::RandomKind> {
  static constexpr std::array<std::string_view, 26> names{"cut",
                                                          "flap",
                                                          "kill",
                                                          "crash",
                                                          "memory",
                                                          "power",
                                                          "hypervisor",
                                                          "reboot",
                                                          "restore_state",
                                                          "readdress",
                                                          "expire",
                                                          "qemu_crash",
                                                          "virsh",
                                                          "fence_down",
                                                          "full",
                                                          "tamper",
                                                          "clock",
                                                          "wrong_read",
                                                          "denied_delete",
                                                          "returning_writer",
                                                          "suspend",
                                                          "edit",
                                                          "io_error",
                                                          "guest_reboot",
                                                          "incoming_crash",
                                                          "libvirt_restart"};
};
template <>
struct Choices<scenarios::TamperKind> {
  static constexpr std::array<std::string_view, 5> names{"replace", "cut", "delete", "change", "misread"};
};
template <>
struct Choices<scenarios::VirshCommand> {
  static constexpr std::array<std::string_view, 6> names{"start", "shutdown", "migrate", "suspend", "resume", "edit"};
};
template <>
struct Choices<scenarios::Answers> {
  static constexpr std::array<std::string_view, 2> names{"late", "never"};
};

}  // namespace dwcp::config
