#include "engine/edge/directory.hpp"

#include "engine/edge/tunnel.hpp"

namespace dwcp::edge {
namespace {

constexpr Bytes stored_reports_max = MiB(12);  // a state file has at most 16 MiB

// Two gateways forward the same reports, in any order. Only their clocks order the runs of an agent.
bool has_newer_report(const Record& record, const Record& known) {
  if (record.report.run == known.report.run) return record.report.sequence > known.report.sequence;
  return record.report.sequence > 0 && record.reported >= known.reported;
}

}  // namespace

Task<void> Directory::load() {
  const DirectoryFile stored = co_await file_.load();
  for (const CoreHost& host : stored.core) core[host.name] = host;
  for (const Record& record : stored.records) merge("", {record});
}

Task<void> Directory::save() {
  return file_.save([this] {
    DirectoryFile file;
    for (const auto& [name, host] : core) file.core.push_back(host);
    Bytes reports{0};
    for (const auto& [name, entry] : entries_) {
      file.records.push_back(entry.record);
      reports += Bytes(entry.record.report.state.size());
      if (reports > stored_reports_max) file.records.back().report = {};
    }
    return file;
  });
}

const Directory::Entry* Directory::find(const std::string& name) const {
  const auto found = entries_.find(name);
  return found == entries_.end() ? nullptr : &found->second;
}

const Directory::Entry* Directory::find(const platform::Endpoint& tunnel) const {
  const auto found = names_.find(tunnel.address);
  return found == names_.end() ? nullptr : find(found->second);
}

std::vector<EdgeHost> Directory::hosts_of(const std::string& site) const {
  std::vector<EdgeHost> hosts;
  for (const auto& [name, entry] : entries_)
    if (entry.record.host.site == site) hosts.push_back(entry.record.host);
  return hosts;
}

void Directory::check_capacity(const EdgeHost& host) const {
  if (entries_.contains(host.name)) return;
  if (entries_.size() >= hosts_max || hosts_of(host.site).size() >= site_hosts_max)
    throw Error(Errc::out_of_budget, "'" + host.name + "' exceeds the limit of " + std::to_string(hosts_max) +
                                         " edge hosts, or of " + std::to_string(site_hosts_max) +
                                         " in one site; remove a host with 'dwcp cluster remove'");
}

bool Directory::merge(const std::string& gateway, const Update& update) {
  const Record& record = update.record;
  if (is_revoked(record.host)) return false;
  const auto [at, is_new] = entries_.try_emplace(record.host.name);
  if (is_new) names_[tunnel_address(record.host.name).address] = record.host.name;
  Entry& entry = at->second;
  Record& known = entry.record;
  const EdgeHost before = known.host;
  if (update.attached)
    entry.gateways.insert(gateway);
  else
    entry.gateways.erase(gateway);
  if (std::tie(record.host.issued, record.last_seen) >= std::tie(known.host.issued, known.last_seen)) {
    known.host = record.host;
    known.public_address = record.public_address;
    known.last_seen = record.last_seen;
  }
  if (is_new || has_newer_report(record, known)) {
    known.report = record.report;
    known.reported = record.reported;
    entry.received = platform_.now();
    entry.revision = ++revision_;
  }
  return known.host != before;
}

void Directory::detach_all(const std::string& gateway) {
  for (auto& [name, entry] : entries_) entry.gateways.erase(gateway);
}

void Directory::drop_revoked() {
  std::erase_if(entries_, [this](const auto& entry) { return is_revoked(entry.second.record.host); });
  std::erase_if(names_, [this](const auto& name) { return !entries_.contains(name.second); });
}

}  // namespace dwcp::edge
