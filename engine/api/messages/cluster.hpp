// The cluster's whole state, and its backups.
#pragma once

#include "engine/api/messages/hosts.hpp"
#include "engine/api/messages/plans.hpp"
#include "engine/api/messages/replication.hpp"
#include "engine/api/messages/security.hpp"

namespace dwcp::api::v1 {

struct State {
  ClusterSummary cluster = {};
  std::vector<Host> hosts = {};
  std::vector<node::ClusterGuest> guests = {};
  std::vector<node::ClusterPath> paths = {};
  std::vector<node::ClusterMigration> migrations = {};
  std::vector<node::Plan> plans = {};
  std::vector<node::ClusterReplication> replications = {};
  void describe(fields::Table& field);
};

struct BackupGuest {
  std::string uuid = {}, name = {}, definition = {};
  void describe(fields::Table& field);
};

struct BackupReplication {
  std::string uuid = {}, name = {}, from = {}, to = {};
  node::ReplicationSettings settings = {};
  void describe(fields::Table& field);
};

struct Backup {
  std::uint64_t format = 2;
  std::string cluster = {}, time = {};
  std::vector<std::string> rules = {};
  std::vector<BackupGuest> protected_guests = {};
  std::vector<BackupReplication> replicated = {};
  std::vector<std::string> revoked_serials = {};
  std::vector<RevokedName> revoked_names = {};

  // As a request, in either format.
  static Backup parse(std::string_view text);
  void describe(fields::Table& field);
};

struct RestoreOptions {
  bool dry_run = false;
  void describe(fields::Table& field);
};

struct Restore {
  std::vector<std::string> restored = {}, skipped = {};
  void describe(fields::Table& field);
};

node::ClusterState state_of(State message, TimePoint now);

inline constexpr Operation<State> get_state("getState", "GET /v1/state", Role::viewer, 200,
                                            "The full state, as at the start of the event stream", or_here);
inline constexpr Operation<Backup> get_backup("getBackup", "GET /v1/backup", Role::admin, 200,
                                              "Rules, protected guests and revocations");
inline constexpr Operation<Restore, Backup, RestoreOptions> restore_backup(
    "restoreBackup", "POST /v1/restore", Role::admin, 200,
    "Adds what the cluster lacks of a backup; starts and removes nothing");

}  // namespace dwcp::api::v1
