#include "engine/node/view/guest_loads.hpp"

#include <cmath>

namespace dwcp::node {

void GuestLoads::observe(TimePoint now, const std::map<std::string, Duration>& cpu_times) {
  std::erase_if(guests_, [&](const auto& entry) {
    const auto found = cpu_times.find(entry.first);
    return found == cpu_times.end() || found->second < entry.second.cpu_time;  // a restart resets the counter
  });
  if (now < due_) return;
  for (const auto& [uuid, cpu_time] : cpu_times) {
    const auto [entry, is_new] = guests_.try_emplace(uuid, History{cpu_time});
    if (is_new) continue;
    History& history = entry->second;
    if (!history.load) history.load.emplace();
    history.load->add(to_seconds(cpu_time - history.cpu_time) / to_seconds(now - sampled_));
    history.cpu_time = cpu_time;
  }
  sampled_ = now;
  due_ = now + pba::LoadForecast::interval;
}

std::optional<pba::Range<double>> GuestLoads::forecast(const std::string& uuid, unsigned vcpus) const {
  const auto found = guests_.find(uuid);
  if (found == guests_.end() || !found->second.load) return {};
  const pba::Quantiles<double> load = found->second.load->ahead(vcpus);
  const auto rounded = [](double cpus) { return std::round(100 * cpus) / 100; };  // steady guests cause no events
  return pba::Range<double>{rounded(load.p5), rounded(load.p50), rounded(load.p95)};
}

}  // namespace dwcp::node
