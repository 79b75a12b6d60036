// The modelled guests of a scenario.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "config/fraction.hpp"
#include "engine/base/units.hpp"
#include "scenarios/format/replication.hpp"

namespace dwcp::scenarios {

using config::Fraction;

struct Content {
  Fraction zero{0.30}, repetitive{0.40}, low_entropy{0.20}, random{0.10};
};

// What a guest's writes are, as shares of them.
struct WriteMix {
  Fraction text{0}, counters{0}, random{0}, freed{0};
};

enum class DirtyPattern { none, constant, bursty, sinusoidal, zipf, trace };
struct Dirtying {
  DirtyPattern pattern = DirtyPattern::none;
  BitRate rate{0};
  Bytes working_set = MiB(64);
  Duration period = std::chrono::seconds(2);
  Fraction burst{0.25};
  double exponent = 1.0;
  std::optional<std::string> trace;  // of `trace`, relative to the scenario's file
  Fraction changed{0.10};
  std::optional<WriteMix> writes;
};

struct DiskGrowth {
  Duration at{0};
  Bytes size{0};
};

struct GuestDisk {
  Bytes size{0};
  bool shared = false;
  Fraction filled{0.10};
  double writes = 0;  // a second
  Bytes write_size = KiB(64);
  std::optional<Duration> attach_at = {};
  std::optional<DiskGrowth> grow = {};
  std::string image = {};
};

constexpr Bytes vm_memory_max = GiB(32 << 10);

enum class Aged { none, nginx, mariadb, postgresql, python };

struct Vm {
  std::string host;
  Bytes memory = MiB(256);
  unsigned vcpus = 2;
  Content content;
  std::optional<std::string> image;
  Dirtying dirty;
  std::optional<std::string> name;  // at its hosts; its key when left out
  std::map<std::string, GuestDisk> disks;
  unsigned priority = 0;  // those with more leave first
  bool protect = false;   // starts elsewhere when its host is lost for good

  std::optional<unsigned> count = {};  // unset once the scenario is read
  std::string entry = {};              // the key in `vms` that this VM was generated from
  std::optional<ReplicationKeys> replicate = {};
  Fraction page_cache{0}, buffer_pool{0};
  Aged aged = Aged::none;
  Fraction untouched{0};
};

// `content`, with the untouched memory as zeros.
inline Content initial_content(const Vm& vm) {
  const double rest = 1 - vm.untouched.value;
  return {{vm.untouched.value + rest * vm.content.zero.value},
          {rest * vm.content.repetitive.value},
          {rest * vm.content.low_entropy.value},
          {rest * vm.content.random.value}};
}

}  // namespace dwcp::scenarios
