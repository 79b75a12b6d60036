// The hosts' audit logs, checked against the digests that the history holds of them.
#include "engine/evidence/evidence.hpp"
#include "engine/node/state/calendar.hpp"

namespace dwcp::evidence {
namespace {

// A hash chain cannot show that it was truncated or recomputed. The history's copies on other hosts can.
std::string first_missing_anchor(const std::vector<history::Observation>& anchors, const HostEvidence& log,
                                 history::Interval period) {
  std::set<std::string> digests;
  for (const AuditEntry& entry : log.entries) digests.insert(entry.digest);
  for (const history::Observation& anchor : anchors) {
    const auto time = node::calendar_time(anchor.text("time"));
    if (time && period.contains(*time) && anchor.text("time") > log.rotated_until && !digests.contains(anchor.state))
      return "entry " + anchor.text("entry") + " of " + anchor.text("time") + " was removed or rewritten";
  }
  return {};
}

}  // namespace

Item assess_audit_logs(const history::Observations& observations, const Sources& sources) {
  Item item{"audit",
            "Audit logs",
            "Who requested each change, and whether the logs are as they were written.",
            {"SOC 2 CC7.2", "SOC 2 CC8.1", "GDPR Art. 5(2)", "HIPAA 164.312(b)", "HIPAA 164.308(a)(1)(ii)(D)"}};
  const history::Interval period = sources.query.period;
  Json::array_t entries;
  for (const auto& [host, log] : sources.hosts) {
    std::string damage = log.damage;
    // A machine that replaces a removed host under its name starts a new log.
    history::Interval checked = period;
    if (const history::Observation* removal = observations.latest("removed", host, history::end_of_time))
      checked.from = std::max(period.from, removal->when.from);
    const auto& anchors = observations.of("audit", host);
    if (damage.empty()) damage = first_missing_anchor(anchors, log, checked);
    if (damage.empty() && !first_missing_anchor(anchors, log, period).empty())
      item.gaps.push_back("The audit log of " + host + " lacks entries from before that host was removed and replaced");
    if (!damage.empty()) item.findings.push_back("The audit log of " + host + " was changed: " + damage);
    if (const std::string& until = log.rotated_until; until > node::to_text(period.from))
      item.gaps.push_back("The audit log of " + host + " no longer has its entries before " + until);
    item.records["logs"].push_back({{"host", host}, {"intact", damage.empty()}, {"entries", log.entries.size()}});
    for (const AuditEntry& entry : log.entries) {
      entries.push_back({{"time", entry.time}, {"host", host}});
      entries.back().update(Json::parse(fields::encode(entry)));
      if (entry.what == "left out") item.gaps.push_back("The audit log of " + host + " dropped " + entry.about);
    }
  }
  if (entries.size() > audit_entries_max)
    throw Error(Errc::bad_value, "the period has more than " + std::to_string(audit_entries_max) +
                                     " audit entries, which is the limit; choose a shorter period");
  std::ranges::stable_sort(entries, {}, [](const Json& entry) { return entry["time"].get<std::string>(); });
  if (!entries.empty()) item.records["entries"] = std::move(entries);
  for (const auto& [host, runs] : observations.of("host"))
    if (!sources.hosts.contains(host)) item.gaps.push_back("The audit log of " + host + " could not be collected");
  return item;
}

}  // namespace dwcp::evidence
