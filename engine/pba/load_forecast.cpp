#include "engine/pba/load_forecast.hpp"

#include <algorithm>

namespace dwcp::pba {

// The series counts a minute as a second, so its models remember minutes to hours.
void LoadForecast::add(double cpus) {
  const TimePoint begin = end_;
  end_ += std::chrono::seconds(1);
  series_.add({begin, end_, cpus});
}

Quantiles<double> LoadForecast::ahead(unsigned vcpus) const {
  Quantiles<double> load = series_.ahead(horizons.size() - 1).quantiles();
  for (double* value : {&load.p5, &load.p10, &load.p50, &load.p90, &load.p95}) *value = std::min<double>(*value, vcpus);
  return load;
}

}  // namespace dwcp::pba
