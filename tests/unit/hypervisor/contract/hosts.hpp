// The two hosts on which the contract of the Hypervisor port is tested. Each implementation provides make_hosts().
#pragma once

#include <ostream>

#include "engine/migration/hypervisor.hpp"
#include "engine/platform/native/native_platform.hpp"

namespace dwcp::contract {

// The source has `first` and `second`, which have no disks, and `source_local`. The destination has
// `destination_local`. These two have a local disk each. All are defined, and shut off.
inline const VmId first{"first"}, second{"second"}, source_local{"source-local"},
    destination_local{"destination-local"};
constexpr unsigned source_workers = 37;

enum class State { undefined, off, paused, running };

inline std::ostream& operator<<(std::ostream& out, State state) {
  constexpr std::array names{"undefined", "off", "paused", "running"};
  return out << names.at(static_cast<std::size_t>(state));
}

// One host: the port under test, and what an operator does and sees without it.
class Host {
 public:
  virtual ~Host() = default;
  virtual migration::Hypervisor& port() = 0;

  // Commands return when the hypervisor has executed them. They throw Error if it refuses.
  virtual Task<void> start(VmId vm) = 0;
  virtual Task<void> suspend(VmId vm) = 0;
  // Waits for the end of a migration. A guest that runs by then is no error.
  virtual Task<void> resume(VmId vm) = 0;
  virtual Task<void> edit(VmId vm) = 0;
  virtual Task<void> destroy(VmId vm) = 0;

  virtual Task<State> state(VmId vm) = 0;
  virtual Task<bool> is_edited(VmId vm) = 0;
};

struct Hosts {
  std::unique_ptr<Host> source, destination;
  // How long a test watches for something that must not happen.
  Duration observation{0};
};

Hosts make_hosts(platform::native::NativePlatform& platform);

}  // namespace dwcp::contract
