// Which resource limits each phase of each migration (docs/advice.md). It only reads counters.
#pragma once

#include "scenarios/runner/experiment.hpp"
#include "sim/link.hpp"

namespace dwcp::scenarios {

class LimitMeter {
 public:
  using CpuTime = std::function<Duration(const std::string& host)>;

  // `links`: those of the scenario, in its order. All arguments' objects outlive this one.
  LimitMeter(const Scenario& scenario, const std::vector<sim::Link*>& links, const Experiment& experiment, CpuTime cpu)
      : scenario_(scenario), links_(links), experiment_(experiment), cpu_(std::move(cpu)) {}

  void look(Duration now);
  // Precondition: the migrations have their `waited`.
  void add_to(reports::Result& result);

 private:
  enum class Phase : std::uint8_t { planning, waiting, setup, disks, first_pass, later_rounds, staged, switchover };
  struct Hop {
    std::size_t link = 0;
    const sim::Wire* wire = nullptr;
    Bytes carried{0};  // when the phase began
    double capacity_bits = 0;
  };
  struct Watched {
    std::vector<Hop> hops;
    Duration rtt{0};
    Phase phase = Phase::setup;
    Duration began{0};
    std::array<Duration, 2> cpu{};  // of source and destination, when the phase began
    Bytes wire{0};
    double backlog_s = 0;  // for so long data waited in the transport
  };
  struct Limit {
    std::string kind, where = {};
  };

  Watched watch(const Attempt& attempt) const;
  static Phase phase_of(const Attempt& attempt);
  void begin(Watched& watched, const Attempt& attempt, Duration now) const;
  void end(const Watched& watched, const Attempt& attempt, Duration now);
  Limit limit_of(const Watched& watched, const Attempt& attempt, Duration time) const;
  bool is_rate_limit(BitRate rate) const;

  const Scenario& scenario_;
  const std::vector<sim::Link*>& links_;
  const Experiment& experiment_;
  const CpuTime cpu_;
  std::map<std::size_t, Watched> open_;  // by attempt
  std::size_t seen_ = 0;
  Duration looked_{0};
  std::map<std::pair<Phase, std::string>, std::map<std::string, Duration>> times_;  // by limit, and by where it is
};

}  // namespace dwcp::scenarios
