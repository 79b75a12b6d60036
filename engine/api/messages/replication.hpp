// Replication to hosts, failovers, drills, and recovery points on request.
#pragma once

#include "engine/api/messages/operation.hpp"
#include "engine/node/state/cluster_replication.hpp"

namespace dwcp::fields {

template <>
inline constexpr std::string_view words_of<node::ClusterReplication::State> =
    "syncing|replicating|paused|guest_off|failing|source_unreachable|failing_over|stopped";

template <>
inline constexpr std::string_view words_of<node::ClusterFailoverJob::State> = "running|succeeded|failed";
template <>
inline constexpr std::string_view words_of<node::ClusterFailoverJob::Action> = "failover|undo|commit";

void describe(Table& field, node::ClusterFailoverJob& job);
void describe(Table& field, node::ClusterPoint& point);
void describe(Table& field, node::ClusterDrill& drill);
void describe(Table& field, node::ClusterPreserved& disks);
void describe(Table& field, node::ClusterReplication& one);

}  // namespace dwcp::fields

namespace dwcp::api::v1 {

struct ReplicationRequest {
  std::optional<std::string> to = {};
  std::optional<Duration> rpo = {}, keep = {};
  std::optional<Bytes> keep_space = {};
  std::optional<bool> quiesce = {};
  std::optional<Duration> max_data_loss = {};
  std::optional<unsigned> start_order = {};
  std::optional<std::string> hook = {};
  bool remove_hook = false;

  // Overwrites the settings that the request names.
  void apply_to(node::ReplicationSettings& settings) const;
  void describe(fields::Table& field);
};

struct ReplicationQuery : Paging {
  std::optional<std::string> from = {}, to = {};
  std::optional<bool> rpo_missed = {};
  void describe(fields::Table& field);
};

struct StopReplicationOptions {
  bool force = false;
  void describe(fields::Table& field);
};

// The part of a request that names guests and a recovery point.
struct RecoveryTarget {
  std::optional<std::string> guest = {}, site = {};
  std::optional<Timestamp> point = {};
  std::optional<std::uint64_t> sequence = {};
  void add_target(fields::Table& field);
};

struct FailoverRequest : RecoveryTarget {
  bool confirm_lost = false, accept_damage = false, no_undo = false, power_off = false;
  void describe(fields::Table& field);
};

struct DrillRequest : RecoveryTarget {
  std::string check = {};
  std::optional<Duration> timeout = {};
  void describe(fields::Table& field);
};

struct GuestFailover {
  std::string guest = {}, uuid = {}, from = {}, to = {};
  std::optional<Timestamp> point = {};
  std::string error = {}, job = {};
  void describe(fields::Table& field);
};

struct GuestDrill {
  std::string guest = {}, uuid = {}, from = {}, to = {};
  std::optional<node::ClusterDrill> drill = {};
  std::string error = {};
  void describe(fields::Table& field);
};

struct Failovers {
  std::vector<GuestFailover> guests = {};
  void describe(fields::Table& field);
};

struct Drills {
  std::vector<GuestDrill> guests = {};
  void describe(fields::Table& field);
};

enum class TaskState : std::uint8_t { running, succeeded, failed };

struct SyncRequest {
  bool bucket = false, last = false;
  void describe(fields::Table& field);
};

struct Sync {
  std::string id = {}, guest = {}, uuid = {}, to = {};
  TaskState state = TaskState::failed;
  std::string problem = {};
  Bytes remaining{0};
  void describe(fields::Table& field);
};

void add_settings(fields::Table& field, node::ReplicationSettings& settings);

template <>
inline constexpr std::string_view list_key<node::ClusterReplication> = "replications";

inline constexpr Operation<List<node::ClusterReplication>, None, ReplicationQuery> list_replications(
    "listReplications", "GET /v1/replications", Role::viewer, 200, "All replicated guests", or_here);
inline constexpr Operation<node::ClusterReplication> get_replication("getReplication",
                                                                     "GET /v1/guests/{guest}/replication", Role::viewer,
                                                                     200,
                                                                     "A guest's replication, with its recovery points",
                                                                     or_here);
inline constexpr Operation<node::ClusterReplication, ReplicationRequest> replicate_guest(
    "replicateGuest", "PUT /v1/guests/{guest}/replication", Role::mover, 200,
    "Starts replication, or changes its settings", or_here);
inline constexpr Operation<node::ClusterReplication, None, StopReplicationOptions> stop_replication(
    "stopReplication", "DELETE /v1/guests/{guest}/replication", Role::mover, 200,
    "Stops replication, and deletes the replica");
inline constexpr Operation<node::ClusterReplication> verify_replica(
    "verifyReplica", "POST /v1/guests/{guest}/replication/verify", Role::mover, 202,
    "Compares the replica with the guest's disks, and repairs it", or_here);
inline constexpr Operation<node::ClusterReplication> scrub_replica(
    "scrubReplica", "POST /v1/guests/{guest}/replication/scrub", Role::mover, 202,
    "Checks the replica against its digests, and has any damage repaired", or_here);
inline constexpr Operation<node::ClusterReplication> commit_failover(
    "commitFailover", "POST /v1/guests/{guest}/replication/commit", Role::mover, 200,
    "Deletes the recovery points that were kept after a failover", or_here);
inline constexpr Operation<node::ClusterReplication> discard_preserved_disks(
    "discardPreservedDisks", "POST /v1/guests/{guest}/replication/discard", Role::admin, 200,
    "Deletes the disks that a guest had before a failover", or_here);
inline constexpr Operation<Sync, SyncRequest> create_sync("createSync", "POST /v1/guests/{guest}/syncs", Role::mover,
                                                          202, "Makes a recovery point now", or_here);
inline constexpr Operation<Sync> get_sync("getSync", "GET /v1/guests/{guest}/syncs/{id}", Role::viewer, 200,
                                          "Whether that recovery point exists", or_here);
inline constexpr Operation<Failovers, FailoverRequest> create_failover("createFailover", "POST /v1/failovers",
                                                                       Role::mover, 202,
                                                                       "Starts guests from their replicas", or_here);
inline constexpr Operation<Drills, DrillRequest> create_drill("createDrill", "POST /v1/drills", Role::mover, 202,
                                                              "Boots replicas in isolation, and checks them", or_here);

}  // namespace dwcp::api::v1

namespace dwcp::fields {

template <>
inline constexpr std::string_view words_of<api::v1::TaskState> = "running|succeeded|failed";

}  // namespace dwcp::fields
