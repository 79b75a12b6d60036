// The faults of a scenario as a list of actions in time: flaps and outages unrolled, random ones drawn from the seed.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "scenarios/format/scenario.hpp"

namespace dwcp::scenarios {

struct CutLink {
  std::size_t link;  // index into topology.links
  LinkDirection direction = LinkDirection::both;
};
struct RestoreLink {
  std::size_t link;
  LinkDirection direction = LinkDirection::both;
};
struct ChangeLink {
  std::size_t link;
  LinkChange change;
  bool back = false;  // to what the topology says
};
struct EndProcess {
  std::string host;
  bool crash;  // of the machine: what was not synced is at risk
};
struct StartProcess {
  std::string host;
};
struct ChangeStorage {
  std::string host;
  StorageFault fault;
};

struct SetClock {
  std::string host;
  std::optional<Duration> date_offset;
  std::optional<double> drift_ppm;
};

// What an agent of the host may still take; nothing: as much as there is.
struct SetMemory {
  std::string host;
  std::optional<Bytes> left;
};

// The host lies from now on; or, with a chance of 0, it is honest again.
struct SetHonesty {
  std::string host;
  double chance = 0;
  std::vector<Word> about;
};

struct SwitchRdma {
  std::string host;
  bool on;
};

// Of a machine, until its process is started again.
struct LosePower {
  std::string host;
};

// The hypervisor answers late from now on, or never; or, with neither, at once.
struct SetAnswers {
  std::string host;
  Duration late{0};
  bool never = false;
};

struct RestartHypervisor {
  std::string host;
};

struct DestroyGuest {
  std::string vm;
};

// For good.
struct LoseHost {
  std::string host;
};
// Somebody tells the cluster.
struct ConfirmLoss {
  std::string host;
};

// A step of a fault that needs only a host.
struct HostStep {
  enum class Kind {
    shut_down_guests,
    stop_agent,
    back_up_state,
    restore_state,
    change_address,
    fail_fence,
    repair_fence,
    free_images
  };
  std::string host;
  Kind kind;
  Duration backup{0};  // the time of the backup to restore
};
struct InstallCertificate {
  std::string host;
  std::optional<Duration> expires;  // from the beginning of the run; none: after the usual lifetime
};

// Nobody can tell any more whether the host's guests run.
struct IsolateWriter {
  std::string host;
};

struct FaultAction {
  Duration at{0};
  std::variant<CutLink, RestoreLink, ChangeLink, EndProcess, StartProcess, ChangeStorage, SetClock, SetMemory,
               SetHonesty, SwitchRdma, LosePower, SetAnswers, RestartHypervisor, DestroyGuest, LoseHost, ConfirmLoss,
               HostStep, InstallCertificate, BucketFault, QemuCrashFault, VirshFault, TamperFault, IsolateWriter,
               IoErrorFault, GuestRebootFault>
      action;
};

// For each fault of the scenario, in its order, what it means under this seed: itself, or, when it is random, the
// faults of its kinds that are drawn. A scenario that has these instead behaves the same.
std::vector<std::vector<Fault>> explicit_faults(const Scenario& scenario, std::uint64_t seed);

// In order of time; those of the same instant in the order of the file. Cuts of one link may overlap, as
// may failures of one adapter: it is up again when each of them is over.
std::vector<FaultAction> plan_faults(const Scenario& scenario, std::uint64_t seed);

// "cut link atlantic"
std::string describe(const FaultAction& action, const Topology& topology);

}  // namespace dwcp::scenarios
