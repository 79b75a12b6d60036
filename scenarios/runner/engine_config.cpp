#include "scenarios/runner/engine_config.hpp"

#include "scenarios/format/paths.hpp"

namespace dwcp::scenarios {
namespace {

constexpr Bytes headers{52};  // IPv4 20, TCP 20, timestamps 12

}  // namespace

BitRate tcp_payload_rate(BitRate link, Bytes mtu) {
  const double share = static_cast<double>(mtu.value - headers.value) / static_cast<double>(mtu.value);
  return BitRate(static_cast<std::uint64_t>(static_cast<double>(link.value) * share));
}

BitRate path_capacity(const Topology& topology, const std::string& a, const std::string& b) {
  return tcp_payload_rate(rate_between(topology, a, b), topology.mtu);
}

}  // namespace dwcp::scenarios
