// Replication to buckets, and the jobs that read or maintain them.
#pragma once

#include "engine/api/messages/replication.hpp"

namespace dwcp::api::v1 {

struct Archive {
  std::string uuid = {}, guest = {}, to = {};
  Duration rpo{0}, keep{0};
  bool quiesce = false;
  std::string from = {};
  std::string state = {};
  std::string problem = {}, warning = {};
  bool stale = false;
  std::optional<Duration> lag = {};
  bool rpo_missed = false;
  Bytes sent{0}, backlog{0}, stored{0};
  std::uint64_t point_count = 0;
  std::optional<Timestamp> newest_point = {};
  std::vector<node::ClusterPoint> points = {};
  void describe(fields::Table& field);
};

struct ArchiveRequest {
  std::optional<std::string> to = {};
  std::optional<Duration> rpo = {}, keep = {};
  std::optional<bool> quiesce = {};
  void describe(fields::Table& field);
};

struct BucketQuery {
  std::string url = {}, guest = {}, host = {};
  void describe(fields::Table& field);
};

struct BucketGuest {
  std::string uuid = {}, guest = {}, problem = {}, writer = {};
  std::uint64_t epoch = 0;
  Bytes disk{0}, stored{0};
  std::uint64_t point_count = 0;
  std::optional<Timestamp> newest_point = {};
  std::vector<node::ClusterPoint> points = {};
  void describe(fields::Table& field);
};

struct Bucket {
  std::vector<BucketGuest> guests = {};
  void describe(fields::Table& field);
};

enum class RecoveryAction : std::uint8_t { restore, drill, verify, discard };
enum class RecoveryState : std::uint8_t { downloading, checking, succeeded, failed };
enum class MaintenanceAction : std::uint8_t { check, prune };

struct BucketRecoveryRequest {
  std::string url = {}, guest = {}, host = {};
  RecoveryAction action = RecoveryAction::restore;
  std::optional<Timestamp> point = {};
  std::optional<std::uint64_t> sequence = {};
  bool start = false, confirm_lost = false;
  std::string check = {};
  std::optional<Duration> timeout = {};
  void describe(fields::Table& field);
};

struct BucketRecovery {
  std::string id = {}, host = {};
  RecoveryAction action = RecoveryAction::restore;
  std::string url = {}, uuid = {}, guest = {};
  std::optional<Timestamp> point = {};
  std::uint64_t sequence = 0;
  RecoveryState state = RecoveryState::failed;
  Bytes done{0}, total{0}, downloaded{0};
  Duration took{0}, data_age{0};
  std::string detail = {}, warning = {};
  void describe(fields::Table& field);
};

struct BucketMaintenanceRequest {
  std::string url = {}, guest = {}, host = {};
  MaintenanceAction action = MaintenanceAction::check;
  bool quick = false;
  std::optional<Duration> keep = {};
  bool delete_unreadable = false, dry_run = false;
  void describe(fields::Table& field);
};

struct DamagedPoint {
  std::uint64_t sequence = 0;
  std::optional<Timestamp> time = {};
  std::string problem = {};
  void describe(fields::Table& field);
};

struct GuestMaintenance {
  std::string uuid = {}, guest = {};
  std::uint64_t point_count = 0;
  std::vector<DamagedPoint> damaged = {};
  std::uint64_t deleted_points = 0, deleted_packs = 0;
  std::vector<std::string> notes = {};
  std::string problem = {};
  void describe(fields::Table& field);
};

struct BucketMaintenance {
  std::string id = {}, host = {};
  MaintenanceAction action = MaintenanceAction::check;
  std::string url = {};
  bool quick = false, dry_run = false;
  TaskState state = TaskState::failed;
  std::uint64_t done_points = 0, total_points = 0;
  Bytes downloaded{0};
  Duration took{0};
  std::vector<GuestMaintenance> guests = {};
  std::vector<std::string> notes = {};
  std::string detail = {};
  void describe(fields::Table& field);
};

template <>
inline constexpr std::string_view list_key<Archive> = "archives";

inline constexpr Operation<List<Archive>> list_archives("listArchives", "GET /v1/archives", Role::viewer, 200,
                                                        "All guests that are replicated to buckets", or_here);
inline constexpr Operation<Archive> get_archive("getArchive", "GET /v1/guests/{guest}/archive", Role::viewer, 200,
                                                "A guest's replication to a bucket", or_here);
inline constexpr Operation<Archive, ArchiveRequest> archive_guest(
    "archiveGuest", "PUT /v1/guests/{guest}/archive", Role::mover, 200,
    "Starts replication to a bucket, or changes its settings", or_here);
inline constexpr Operation<Archive> stop_archive("stopArchive", "DELETE /v1/guests/{guest}/archive", Role::mover, 200,
                                                 "Stops replication to a bucket; its recovery points stay");
inline constexpr Operation<Bucket, None, BucketQuery> get_bucket("getBucket", "GET /v1/bucket", Role::viewer, 200,
                                                                 "The guests and recovery points in a bucket", or_here);
inline constexpr Operation<BucketMaintenance, BucketMaintenanceRequest> create_bucket_maintenance(
    "createBucketMaintenance", "POST /v1/bucket/maintenance", Role::mover, 202,
    "Checks or prunes the archives in a bucket", or_here);
inline constexpr Operation<BucketMaintenance> get_bucket_maintenance("getBucketMaintenance",
                                                                     "GET /v1/bucket/maintenance/{id}", Role::viewer,
                                                                     200,
                                                                     "The progress or result of a check or pruning",
                                                                     or_here);
inline constexpr Operation<BucketRecovery, BucketRecoveryRequest> create_bucket_recovery(
    "createBucketRecovery", "POST /v1/recoveries", Role::mover, 202,
    "Restores, drills or verifies a recovery point in a bucket", or_here);
inline constexpr Operation<BucketRecovery> get_bucket_recovery("getBucketRecovery", "GET /v1/recoveries/{id}",
                                                               Role::viewer, 200,
                                                               "The progress or result of a recovery from a bucket",
                                                               or_here);

}  // namespace dwcp::api::v1

namespace dwcp::fields {

template <>
inline constexpr std::string_view words_of<api::v1::RecoveryAction> = "restore|drill|verify|discard";
template <>
inline constexpr std::string_view words_of<api::v1::RecoveryState> = "downloading|checking|succeeded|failed";
template <>
inline constexpr std::string_view words_of<api::v1::MaintenanceAction> = "check|prune";

}  // namespace dwcp::fields
