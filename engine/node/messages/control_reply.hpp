// What the agent says to a client of the control protocol, as one line with its break (docs/agent.md).
#pragma once

#include <optional>
#include <string>

#include "engine/node/state/status.hpp"

namespace dwcp::node {

struct ClusterReplication;

using RequestId = std::optional<std::uint64_t>;

std::string status_reply(RequestId id, const Status& status, TimePoint now);
std::string status_reply(RequestId id, const Status& status, TimePoint now,
                         const std::vector<ClusterReplication>& sources);
// `node`: this host's name.
std::string job_reply(RequestId id, const Job& job, const std::string& node, TimePoint now);
std::string error_reply(RequestId id, const Failure& failure);
// "progress", or "ended" with the report.
std::string job_event(const Job& job, const std::string& node, TimePoint now);

// "progress" and "report" of a job alone: JSON objects.
std::string progress_text(const migration::Progress& progress);
std::string report_text(const Job& job, const std::string& node);
// Of such a report: nothing of the guest had travelled, its destination did not want it, or was not there.
bool never_left(const std::string& report);

// "completed", "rolled_back" (the guest runs on here), "cancelled" (the same, because it was asked for), "undecided"
// (handed over, and not confirmed), "guest_ended" (it was shut down or destroyed here meanwhile), "failed" (an error
// before it began, or after which the status tells more); empty: not ended.
std::string_view outcome_of(const Job& job);

}  // namespace dwcp::node
