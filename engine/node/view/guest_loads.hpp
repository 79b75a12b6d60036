// Forecasts of the CPU load of this host's guests, from their CPU time counters. Pure.
#pragma once

#include <map>

#include "engine/pba/load_forecast.hpp"
#include "engine/pba/migration_forecast.hpp"

namespace dwcp::node {

class GuestLoads {
 public:
  // The CPU time of every running guest, by UUID. Guests that are missing are forgotten. Samples are taken only when
  // due.
  void observe(TimePoint now, const std::map<std::string, Duration>& cpu_times);
  TimePoint due() const { return due_; }
  // Busy CPUs; none before a guest's second sample.
  std::optional<pba::Range<double>> forecast(const std::string& uuid, unsigned vcpus) const;

 private:
  struct History {
    Duration cpu_time;
    std::optional<pba::LoadForecast> load = {};
  };
  std::map<std::string, History> guests_;
  TimePoint sampled_{}, due_{};
};

}  // namespace dwcp::node
