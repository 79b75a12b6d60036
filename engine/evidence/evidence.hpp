// Audit evidence for a period: records, findings and gaps, by topic. Pure.
#pragma once

#include <nlohmann/json.hpp>

#include "engine/evidence/messages.hpp"
#include "engine/history/slo.hpp"
#include "engine/security/revocation.hpp"

namespace dwcp::evidence {

using Json = nlohmann::ordered_json;

constexpr std::size_t audit_entries_max = 50'000;  // in one bundle

struct Sources {
  std::string cluster, collector, version;
  history::Time created{};
  history::SloQuery query;
  std::map<std::string, HostEvidence> hosts;
  std::vector<std::string> missing;  // why hosts did not contribute
  security::Revocations revocations;
};

struct Item {
  std::string id, title, about;
  std::vector<std::string> controls;
  std::vector<std::string> findings = {};  // what the records show to be wrong
  std::vector<std::string> gaps = {};      // what they cannot show
  Json records = Json::object();           // lists of flat objects, by name
};

constexpr const char* disclaimer =
    "This is evidence for an assessor. It is not a certification, and it does not state that any control is met.";

std::vector<Item> assess(const history::Observations& observations, const Sources& sources);

// Parts of assess().
Item assess_audit_logs(const history::Observations& observations, const Sources& sources);
Item assess_residency(const history::Observations& observations, const Sources& sources);
std::string interval_text(history::Interval interval);

}  // namespace dwcp::evidence
