#include "engine/evidence/evidence.hpp"

#include "engine/node/state/calendar.hpp"

namespace dwcp::evidence {
namespace {

using history::Interval;
using history::Observation;
using history::Observations;
using node::to_text;

std::string name_list(const auto& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text;
}

// When each host recorded, and what is missing between those times.
Item assess_coverage(const Observations& all, const Sources& sources) {
  Item item{"coverage", "Coverage", "When each agent was recording. The other items describe only these times.", {}};
  const Interval period = sources.query.period;
  item.gaps = sources.missing;
  for (const auto& [host, runs] : all.of("host")) {
    std::vector<Interval> recorded;
    for (const Observation& run : runs)
      if (run.when.touches(period)) recorded.push_back(run.when.within(period));
    const auto note_gap = [&item, name = host](Interval gap) {
      if (gap.length() > history::sample_interval) item.gaps.push_back(name + " has no records " + interval_text(gap));
    };
    history::Time reached = period.from;
    for (const Interval part : joined(recorded)) {
      note_gap({std::exchange(reached, part.to), part.from});
      item.records["recording"].push_back({{"host", host}, {"from", to_text(part.from)}, {"to", to_text(part.to)}});
    }
    note_gap({reached, period.to});
  }
  if (item.records.empty()) item.gaps.emplace_back("No host has records of this period");
  item.gaps.emplace_back("Edge hosts, if there are any, are not covered");
  return item;
}

Item assess_access(const Observations& all, const Sources& sources) {
  Item item{
      "access",
      "Access",
      "Who used the API, including read-only use, and whose certificates are revoked now.",
      {"SOC 2 CC6.1", "SOC 2 CC6.2", "SOC 2 CC6.3", "GDPR Art. 32(1)(b)", "HIPAA 164.312(a)(1)", "HIPAA 164.312(d)"}};
  const Interval period{sources.query.period.from - history::access_interval, sources.query.period.to};
  for (const auto& [user, uses] : all.of("access")) {
    std::map<std::pair<std::string, std::string>, std::vector<const Observation*>> by_credential;
    for (const Observation& use : uses)
      if (use.when.touches(period)) by_credential[{use.state, use.text("serial")}].push_back(&use);
    for (const auto& [credential, seen] : by_credential) {
      std::set<std::string> hosts;
      for (const Observation* use : seen) hosts.insert(use->observer);
      item.records["users"].push_back({{"user", user},
                                       {"role", credential.first},
                                       {"certificate", credential.second},
                                       {"valid_until", seen.back()->text("valid_until")},
                                       {"hosts", name_list(hosts)},
                                       {"first_seen", to_text(seen.front()->when.from)},
                                       {"last_seen", to_text(seen.back()->when.from)}});
    }
  }
  for (const auto& [name, until] : sources.revocations.names)
    item.records["revoked_names"].push_back({{"name", name}, {"issued_until", to_text(until)}});
  for (const std::string& serial : sources.revocations.serials)
    item.records["revoked_certificates"].push_back({{"certificate", serial}});
  item.gaps = {"Certificates that were issued but not used are not listed",
               "Logins to the hosts, and direct use of libvirt, are not recorded"};
  return item;
}

bool is_encrypted(const std::string& security) { return security.starts_with("TLS"); }

void add_migrations(const Observations& all, Interval period, Item& item) {
  for (const auto& [id, steps] : all.of("migration")) {
    if (steps.empty() || !period.touches({steps.front().when.from, steps.back().when.to})) continue;
    const Observation& last = steps.back();
    // Without a negotiated cipher, the host's configuration at the start still tells.
    const std::string security = (last.text("security").empty() ? steps.front() : last).text("security");
    const std::string time = to_text(steps.front().when.from);
    item.records["migrations"].push_back({{"time", time},
                                          {"guest", last.text("name")},
                                          {"source", last.observer},
                                          {"destination", last.text("to")},
                                          {"by", last.text("by")},
                                          {"outcome", last.state},
                                          {"encryption", security},
                                          {"id", id}});
    if (!is_encrypted(security))
      item.findings.push_back("The migration of " + last.text("name") + " from " + last.observer + " to " +
                              last.text("to") + " at " + time + " was not encrypted");
  }
  if (item.records.contains("migrations"))
    std::ranges::stable_sort(item.records["migrations"].get_ref<Json::array_t&>(), {},
                             [](const Json& row) { return row["time"].get<std::string>(); });
}

Item assess_encryption(const Observations& all, const Sources& sources) {
  Item item{"encryption",
            "Encryption in transit",
            "The encryption of each migration and replication.",
            {"SOC 2 CC6.7", "GDPR Art. 32(1)(a)", "HIPAA 164.312(e)(1)"}};
  add_migrations(all, sources.query.period, item);
  for (const auto& [uuid, stays] : all.of("replica"))
    for (const Observation& stay : stays) {
      if (!stay.when.touches(sources.query.period) || stay.text("from").empty()) continue;
      const Interval when = stay.when.within(sources.query.period);
      item.records["replications"].push_back({{"guest", stay.text("name")},
                                              {"source", stay.text("from")},
                                              {"destination", stay.observer},
                                              {"from", to_text(when.from)},
                                              {"to", to_text(when.to)},
                                              {"encryption", stay.text("security")}});
      if (!is_encrypted(stay.text("security")))
        item.findings.push_back("The replication of " + stay.text("name") + " to " + stay.observer +
                                " was not encrypted " + interval_text(when));
    }
  // The archive format has no plain-text mode.
  std::set<std::pair<std::string, std::string>> archives;
  for (const auto& [uuid, stays] : all.of("archive"))
    for (const Observation& stay : stays)
      if (stay.when.touches(sources.query.period)) archives.emplace(stay.text("name"), stay.text("url"));
  for (const auto& [guest, url] : archives)
    item.records["archives"].push_back(
        {{"guest", guest}, {"bucket", url}, {"encryption", "on the host, before upload"}});
  item.gaps = {"Encryption at rest, traffic to shared storage, 'dwcp send' and migrations by virsh are not recorded"};
  return item;
}

Item assess_drills(const Observations& all, const Sources& sources) {
  Item item{"drills",
            "Recovery drills",
            "Replicas that were booted in isolation and checked.",
            {"SOC 2 A1.3", "GDPR Art. 32(1)(c)", "GDPR Art. 32(1)(d)", "HIPAA 164.308(a)(7)(ii)(D)"}};
  const Interval period = sources.query.period;
  std::set<std::string> drilled;
  for (const auto& [id, reports] : all.of("drill")) {
    if (reports.empty()) continue;
    const Observation& drill = reports.front();  // each restart of its agent records it again
    const history::Time started(drill.millis("started"));
    if (!period.contains(started)) continue;
    drilled.insert(drill.text("uuid"));
    item.records["drills"].push_back({{"time", to_text(started)},
                                      {"guest", drill.text("name")},
                                      {"host", drill.observer},
                                      {"result", drill.state},
                                      {"recovery_s", to_seconds(drill.millis("recovery"))},
                                      {"data_age_s", to_seconds(drill.millis("data_age"))},
                                      {"detail", drill.text("detail")}});
    if (drill.state != "passed")
      item.findings.push_back("The drill of " + drill.text("name") + " at " + to_text(started) +
                              " failed: " + drill.text("detail"));
  }
  for (const std::string kind : {"replica", "archive"})
    for (const auto& [uuid, stays] : all.of(kind))
      if (!drilled.contains(uuid) &&
          std::ranges::any_of(stays, [&](const auto& stay) { return stay.when.touches(period); }))
        item.gaps.push_back("The " + kind + " of " + stays.back().text("name") + " had no drill");
  if (drilled.empty()) item.gaps.emplace_back("No drill ran in this period");
  return item;
}

Item assess_availability(const Observations& all, const Sources& sources) {
  Item item{"availability",
            "Availability and incidents",
            "Downtime of each guest, and the time to detect and recover.",
            {"SOC 2 A1.2", "SOC 2 CC7.4", "GDPR Art. 32(1)(b)", "HIPAA 164.308(a)(6)(ii)"}};
  const history::Slo report = slo_report(all, sources.query, {});
  for (const history::GuestSlo& guest : report.guests)
    item.records["guests"].push_back({{"guest", guest.guest},
                                      {"up_s", guest.service.up_s},
                                      {"pause_s", guest.service.pause_s},
                                      {"outage_s", guest.service.outage_s},
                                      {"unknown_s", guest.service.unknown_s},
                                      {"budget_s", guest.service.budget_s}});
  for (const history::IncidentReport& incident : report.incidents)
    item.records["incidents"].push_back({{"kind", incident.kind},
                                         {"hosts", name_list(incident.hosts)},
                                         {"guests", name_list(incident.guests)},
                                         {"started_at", to_text(incident.started_at)},
                                         {"ended_at", incident.ended_at ? Json(to_text(*incident.ended_at)) : Json()},
                                         {"detect_s", incident.detect_s},
                                         {"recover_s", incident.recover_s ? Json(*incident.recover_s) : Json()}});
  item.gaps = {"A guest counts as up while its hypervisor runs it; its applications are not monitored"};
  return item;
}

Item assess_software(const Observations& all, const Sources& sources) {
  Item item{"software",
            "Software",
            "The agents' versions. sbom.cdx.json lists their libraries and hypervisors.",
            {"SOC 2 CC7.1", "HIPAA 164.308(a)(1)(ii)(A)"}};
  for (const auto& [host, runs] : all.of("host")) {
    std::string version;
    for (const Observation& run : runs)
      if (run.when.touches(sources.query.period) && std::exchange(version, run.text("version")) != run.text("version"))
        item.records["agents"].push_back({{"host", host}, {"version", version}, {"from", to_text(run.when.from)}});
  }
  item.gaps = {"The SBOM shows the packages at the time of collection, and is not checked for vulnerabilities"};
  for (const auto& [host, reported] : sources.hosts)
    for (const Software& component : reported.software)
      if (component.version.empty())
        item.gaps.push_back("The version of " + component.name + " on " + host + " is unknown");
  return item;
}

}  // namespace

std::string interval_text(Interval interval) {
  return "from " + to_text(interval.from) + " to " + to_text(interval.to);
}

std::vector<Item> assess(const Observations& observations, const Sources& sources) {
  std::vector<Item> items;
  for (const auto part : {assess_coverage, assess_access, assess_audit_logs, assess_encryption, assess_residency,
                          assess_drills, assess_availability, assess_software})
    items.push_back(part(observations, sources));
  return items;
}

}  // namespace dwcp::evidence
