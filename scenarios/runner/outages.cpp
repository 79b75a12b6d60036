#include "scenarios/runner/outages.hpp"

namespace dwcp::scenarios {

void Outages::host_down(const std::string& host, Duration now, bool permanent) {
  const auto [current, is_new] = down_.try_emplace(host, outages_.size());
  if (is_new) outages_.push_back({host, topology_.hosts.at(host).site, now});
  reports::Outage& outage = outages_[current->second];
  outage.permanent = outage.permanent || permanent;
  for (const auto& [vm, on] : hosts_of_vms_)
    if (on == host && waiting_.emplace(vm, Waiting{current->second, outage.vms.size()}).second)
      outage.vms.push_back({vm});
  if (is_new && !outage.site.empty()) check_site(outage.site, now);
}

void Outages::check_site(const std::string& site, Duration now) {
  reports::LostSite lost{site, now};
  for (const auto& [name, host] : topology_.hosts) {
    if (host.site != site) continue;
    if (!down_.contains(name)) return;
    ++lost.hosts;
  }
  for (auto& [vm, waiting] : waiting_) {
    if (waiting.lost_site || outages_[waiting.outage].site != site) continue;
    waiting.lost_site = lost_sites_.size();
    ++lost.vms;
  }
  lost_sites_.push_back(std::move(lost));
}

void Outages::host_up(const std::string& host, Duration now) {
  if (const auto current = down_.extract(host)) outages_[current.mapped()].back = now;
}

void Outages::on_guest(const GuestChange& change) {
  if (change.state == migration::GuestState::absent && hosts_of_vms_[change.vm] == change.host)
    hosts_of_vms_.erase(change.vm);
  if (change.state != migration::GuestState::running) return;
  hosts_of_vms_[change.vm] = change.host;
  const auto entry = waiting_.extract(change.vm);
  if (!entry) return;
  const Waiting& waiting = entry.mapped();
  reports::Outage& outage = outages_[waiting.outage];
  outage.vms[waiting.vm] = {change.vm, change.host, change.time - outage.time};
  if (!waiting.lost_site) return;
  reports::LostSite& site = lost_sites_[*waiting.lost_site];
  ++site.recovered;
  site.recovery = change.time - site.time;
}

void Outages::add_to(reports::Result& result) const {
  result.outages = outages_;
  result.lost_sites = lost_sites_;
}

}  // namespace dwcp::scenarios
