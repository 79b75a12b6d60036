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
          .optional("streams", &Session::streams, "Data streams of one migration.", Range{1, streams_max})
          .optional("streams_min", &Session::streams_min,
                    "As many connections on each path as measure to carry the most, from so many up to `streams`; 0: "
                    "always `streams`.",
                    Range{0, streams_max})
          .optional("congestion", &Session::congestion,
                    "Congestion control of the streams. `auto` takes `bbr`, which copes with loss, on paths of 2 ms "
                    "round trip and more where the kernel offers it, else the system's own (`cubic` in place of "
                    "`bbr`), and tries the other one "
                    "where the path loses; `default` the system's own; what is asked for by name must be there.")
          .optional("rdma", &Session::rdma,
                    "Whether data goes by RDMA where both hosts can; TCP carries on where that fails.")
          .optional("rate_limit", &Session::rate_limit, "One rate that all streams of a migration share; 0bit/s: none.")
          .optional(
              "courtesy", &Session::courtesy,
              "Whether room is left on the path for others that want it; `false` where the line is for migrations "
              "alone.")
          .optional("chunk", &Session::chunk_max, "Largest piece that travels on one stream at once.")
          .optional("window", &Session::send_window,
                    "Data under way at most, in each direction; at least the bandwidth-delay product of the path, and "
                    "twice `chunk`.")
          .optional("resume_timeout", &Session::resume_timeout,
                    "How long a migration whose path is cut waits for it to come back. The smaller of both hosts'.")
          .optional("connect_timeout", &Session::connect_timeout, "For the first connection to a peer.")
          .afterwards([](Session& session) { session.receive_window = session.send_window; });
  return table;
}

}  // namespace dwcp::config
