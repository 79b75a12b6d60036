// Replications as text, from the API's JSON.
#pragma once

#include <vector>

#include "cli/agent/foreign_json.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

// "replicating", "syncing 40 %", "source unreachable".
std::string replication_state(const OrderedJson& replication);
std::string drill_summary(const OrderedJson& drill);
// An empty line and a table of at most `most` guests, those with problems first. Nothing for an empty list.
std::vector<std::string> replication_table(const OrderedJson& replications, const reports::Style& style,
                                           std::size_t most = SIZE_MAX);
// One guest, with its settings and recovery points.
std::string render_replication(const OrderedJson& replication, const reports::Style& style);

std::string render_bucket(const OrderedJson& bucket, const reports::Style& style);
std::string bucket_recovery_progress(const OrderedJson& job);
// `started`: the request was to start the guest.
std::string render_bucket_recovery(const OrderedJson& job, bool started, const reports::Style& style);

}  // namespace dwcp::cli
