// TCP_INFO in the kernel's own, longer layout. Apart from everything else: <linux/tcp.h> and the <netinet/tcp.h> that
// Asio includes exclude each other.
#pragma once

#include <cstdint>
#include <optional>

namespace dwcp::platform::native {

// Units are in the names; what this kernel does not give is 0.
struct KernelTcpInfo {
  std::uint64_t rtt_us = 0;
  std::uint64_t rtt_min_us = 0;
  std::uint64_t delivery_rate_bytes_per_s = 0;
  std::uint64_t congestion_window_bytes = 0;
  std::uint64_t unacknowledged_bytes = 0;
  std::uint64_t unsent_bytes = 0;
  std::uint64_t segments_sent = 0;  // with data, those sent again included
  std::uint64_t segments_retransmitted = 0;
  std::uint64_t delivered_bytes = 0;
  bool delivery_rate_application_limited = false;
  std::uint64_t segment_bytes = 0;
};

// Empty when `socket` is no TCP socket.
std::optional<KernelTcpInfo> kernel_tcp_info(int socket);

// Extends the kernel's 32-bit segment counters of one socket, which wrap after about 6 TB.
class TcpCounters {
 public:
  void extend(KernelTcpInfo& info) {
    info.segments_sent = advance(sent_, info.segments_sent);
    info.segments_retransmitted = advance(retransmitted_, info.segments_retransmitted);
    if (info.segment_bytes > 0)
      info.delivered_bytes = advance(delivered_, info.delivered_bytes / info.segment_bytes) * info.segment_bytes;
  }

 private:
  static std::uint64_t advance(std::uint64_t& total, std::uint64_t low) {
    return total += static_cast<std::uint32_t>(low - total);
  }

  std::uint64_t sent_ = 0, retransmitted_ = 0, delivered_ = 0;
};

}  // namespace dwcp::platform::native
