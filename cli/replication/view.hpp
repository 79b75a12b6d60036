// Replications as text.
#pragma once

#include "engine/api/messages/archives.hpp"
#include "engine/node/messages/control.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

// What an archive, or a line of a host's status, has in common with a replication.
node::ClusterReplication replication_of(const api::v1::Archive& archive);
node::ClusterReplication replication_of(const node::messages::ControlStatus::Replication& line);

// "replicating", "syncing 40 %", "source unreachable".
std::string replication_state(const node::ClusterReplication& one);
std::string drill_summary(const node::ClusterDrill& drill);
// An empty line and a table of at most `most` guests, those with problems first. Nothing for an empty list.
std::vector<std::string> replication_table(const std::vector<node::ClusterReplication>& replications,
                                           const reports::Style& style, std::size_t most = SIZE_MAX);
// One guest, with its settings and recovery points.
std::string render_replication(const node::ClusterReplication& one, const reports::Style& style);
std::string render_archive(const api::v1::Archive& archive, const reports::Style& style);

std::string render_bucket(const api::v1::Bucket& bucket, const reports::Style& style);
std::string bucket_recovery_progress(const api::v1::BucketRecovery& job);
// `started`: the request was to start the guest. `images`: the files that were written.
std::string render_bucket_recovery(const api::v1::BucketRecovery& job, bool started,
                                   const std::vector<std::string>& images, const reports::Style& style);

}  // namespace dwcp::cli
