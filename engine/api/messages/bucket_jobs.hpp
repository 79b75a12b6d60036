// Between the jobs that read or maintain a bucket and their messages, also for commands that need no agent.
#pragma once

#include "engine/api/messages/archives.hpp"
#include "engine/node/archives/recoveries.hpp"

namespace dwcp::api::v1 {

// Both throw Error(bad_value).
node::BucketRecoveryRequest recovery_of(const BucketRecoveryRequest& message);
archive::MaintenanceRequest maintenance_of(const BucketMaintenanceRequest& message);

// For an Archive or a BucketGuest.
void add_points(auto& message, const std::vector<archive::PointEntry>& points) {
  message.point_count = points.size();
  if (!points.empty()) message.newest_point = points.back().time;
  for (const archive::PointEntry& point : points)
    message.points.push_back({point.time, point.quiesced, point.sequence});
}

Bucket bucket_message(const std::vector<archive::Summary>& guests, bool with_points);
BucketRecovery recovery_message(const node::BucketRecovery& job, const std::string& host);
BucketMaintenance maintenance_message(const node::MaintenanceJob& job, const std::string& host);

}  // namespace dwcp::api::v1
