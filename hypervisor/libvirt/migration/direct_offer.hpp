// Decides whether a migration takes the direct path, from QEMU to QEMU, and at which port.
#pragma once

#include <optional>
#include "engine/migration/hypervisor.hpp"
#include "engine/platform/endpoint.hpp"
#include "hypervisor/libvirt/config.hpp"
#include "hypervisor/libvirt/daemon/qemu_process.hpp"
#include "hypervisor/libvirt/disks/disk_choice.hpp"

namespace dwcp::libvirt {

struct DirectChoice {
  std::optional<platform::Endpoint> to = {};
  std::string obstacle = {};  // why not, if the source is configured for it
};

class DirectOffers {
 public:
  explicit DirectOffers(DirectConfig config) : config_(std::move(config)) {}

  // At the source.
  bool offers(const migration::MoveOptions& options, const std::optional<QemuProcess>& qemu) const;
  // At the destination: adds its answer to `agreed`.
  void answer(migration::Movement movement, bool encrypted, Agreement& agreed);
  // At the source. Throws Error(protocol_error) if the destination chose a direct path that is not allowed.
  DirectChoice accept(const migration::MoveOptions& options, bool offered, bool encrypted,
                      const Agreement& agreed) const;

 private:
  const DirectConfig config_;
  unsigned turn_ = 0;  // ports are used in turn, because QEMU binds its port later
};

}  // namespace dwcp::libvirt
