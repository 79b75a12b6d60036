// How files configure sessions: the agent's `session`, and the `engine` of scenarios.
#include "config/table.hpp"
#include "engine/amst/session_config.hpp"

namespace dwcp::config {

template <>
struct Choices<platform::CongestionControl> {
  static constexpr std::array<std::string_view, 4> names{"default", "bbr", "cubic", "auto"};
};

namespace {

constexpr unsigned streams_max = 64;  // amst::Limits::streams_max; checked again by amst::check()

// Whoever says nothing wants what suits the path, also one of 10 Gbit/s to the other side of the earth.
amst::SessionConfig usual_session() {
  amst::SessionConfig usual;
  usual.congestion = platform::CongestionControl::by_path;
  usual.send_window = usual.receive_window = MiB(256);
  return usual;
}

}  // namespace

DWCP_TABLE(amst::SessionConfig) {
  using Session = amst::SessionConfig;
  static const auto table =
      ObjectTable<Session>("session", "How this agent's migrations use the network.", usual_session())
          .optional("streams", &Session::streams, "Data streams per migration.", Range{1, streams_max})
          .optional("streams_min", &Session::streams_min,
                    "Minimum connections per path. The count adapts to measured throughput, up to `streams`. 0: always "
                    "use `streams`.",
                    Range{0, streams_max})
          .optional(
              "congestion", &Session::congestion,
              "TCP congestion control. `auto` uses the loss-tolerant `bbr`, if available, on paths with an RTT of at "
              "least 2 ms, otherwise the system default (`cubic` if that is `bbr`), and tries the alternative on lossy "
              "paths. `default` uses the system default. A named algorithm must be available.")
          .optional("rdma", &Session::rdma,
                    "Whether to use RDMA if both hosts support it. Falls back to TCP on failure.")
          .optional("dscp", &Session::dscp, "DSCP of outgoing migrations over TCP. Simulated links ignore it.",
                    Range{0, 63})
          .optional("rdma_traffic_class", &Session::rdma_traffic_class,
                    "RoCE traffic class: 4 × DSCP + ECN, such as 106. Simulated links ignore it.", Range{0, 255})
          .optional("rdma_service_level", &Session::rdma_service_level,
                    "RoCE service level, which selects the VLAN priority. Simulated links ignore it.", Range{0, 15})
          .optional("rate_limit", &Session::rate_limit,
                    "Bandwidth limit shared by all streams of a migration. 0bit/s: no limit.")
          .optional("courtesy", &Session::courtesy,
                    "Whether to back off to leave bandwidth for other traffic. Set to `false` on links dedicated to "
                    "migrations.")
          .optional("chunk", &Session::chunk_max, "Maximum size of a chunk, the unit sent on one stream.")
          .optional("window", &Session::send_window,
                    "Maximum data in flight in each direction. Use at least the path's bandwidth-delay product, and at "
                    "least twice `chunk`.")
          .optional("resume_timeout", &Session::resume_timeout,
                    "How long a migration waits for an interrupted path to recover. The smaller of the two hosts' "
                    "values applies.")
          .optional("connect_timeout", &Session::connect_timeout, "Timeout for the first connection to a peer.")
          .afterwards([](Session& session) { session.receive_window = session.send_window; });
  return table;
}

}  // namespace dwcp::config
