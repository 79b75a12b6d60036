#include "hypervisor/libvirt/migration/direct_offer.hpp"

#include <sys/socket.h>
#include <unistd.h>
#include <boost/asio/ip/tcp.hpp>
#include "hypervisor/libvirt/relay/direct_sockets.hpp"

namespace dwcp::libvirt {
namespace {

// Each host checks this for itself.
std::string obstacle_to_direct(migration::Movement movement, bool encrypted, const Agreement& agreed) {
  if (encrypted) return "it would bypass the agents' TLS";
  if (movement != migration::Movement::carried) return "the migration is encoded or uses post-copy";
  // The relay holds memory back until the destination has confirmed all disk writes.
  return agreed.copy.empty() ? "" : "the migration copies disks";
}

std::error_code try_bind(const platform::Endpoint& at) {
  const asio::ip::tcp::endpoint address(at.address, at.port);
  const int socket = ::socket(address.protocol().family(), SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
  if (socket < 0) return {errno, std::generic_category()};
  ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  const int error = ::bind(socket, address.data(), static_cast<socklen_t>(address.size())) == 0 ? 0 : errno;
  ::close(socket);
  return {error, std::generic_category()};
}

}  // namespace

bool DirectOffers::offers(const migration::MoveOptions& options, const std::optional<QemuProcess>& qemu) const {
  return options.direct && !config_.address.empty() && qemu && can_control_sockets(qemu->id);
}

void DirectOffers::answer(migration::Movement movement, bool encrypted, Agreement& agreed) {
  if (config_.address.empty() || !obstacle_to_direct(movement, encrypted, agreed).empty()) return;
  for (unsigned tried = 0; tried < config_.ports; ++tried) {
    const platform::Endpoint at{asio::ip::make_address(config_.address),
                                static_cast<std::uint16_t>(config_.first_port + turn_++ % config_.ports)};
    const std::error_code error = try_bind(at);
    if (!error) {
      agreed.direct = to_string(at);
      agreed.direct_obstacle.clear();
      return;
    }
    agreed.direct_obstacle =
        "the destination cannot listen at " + to_string(at) + " (" + error.message() + "); check its libvirt.direct";
  }
}

DirectChoice DirectOffers::accept(const migration::MoveOptions& options, bool offered, bool encrypted,
                                  const Agreement& agreed) const {
  const std::string obstacle = obstacle_to_direct(options.movement, encrypted, agreed);
  if (!agreed.direct.empty()) {
    const auto to = platform::parse_endpoint(agreed.direct);
    if (!offered || !obstacle.empty() || !to)
      throw Error(Errc::protocol_error,
                  "the destination chose the direct path '" + agreed.direct + "', which does not match the offer");
    return {.to = *to};
  }
  if (!options.direct || config_.address.empty()) return {};
  if (!obstacle.empty()) return {.obstacle = obstacle};
  if (!offered)
    return {.obstacle =
                "the agent cannot control QEMU's sockets; it needs Linux 5.6, CAP_SYS_PTRACE, and "
                "SystemCallFilter=pidfd_getfd in its unit"};
  if (!agreed.direct_obstacle.empty()) return {.obstacle = agreed.direct_obstacle};
  return {.obstacle = "the destination has no libvirt.direct.address, or its agent is older"};
}

}  // namespace dwcp::libvirt
