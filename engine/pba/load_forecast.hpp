// Forecasts a guest's mean CPU load over the next 30 minutes from one sample a minute.
#pragma once

#include "engine/pba/series_forecast.hpp"

namespace dwcp::pba {

class LoadForecast {
 public:
  static constexpr Duration interval = std::chrono::minutes(1);

  // `cpus`: the mean number of busy CPUs since the previous sample.
  void add(double cpus);
  // In CPUs, and at most `vcpus`. Precondition: a sample was added.
  Quantiles<double> ahead(unsigned vcpus) const;

 private:
  SeriesForecast series_{Of::mean};
  TimePoint end_{};
};

// The load to plan a guest with. The median alone underestimates bursty guests, and the upper bound wastes hosts,
// because the guests of a host rarely peak together.
inline double planning_load(double median, double upper) { return median + (upper - median) / 4; }

}  // namespace dwcp::pba
