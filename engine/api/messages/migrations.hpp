// Migrations and their forecasts.
#pragma once

#include "engine/api/messages/operation.hpp"
#include "engine/node/messages/order.hpp"
#include "engine/node/messages/report.hpp"
#include "engine/node/state/foretold.hpp"

namespace dwcp::fields {

template <>
inline constexpr std::string_view words_of<node::Fits> = "yes|perhaps|no";
template <>
inline constexpr std::string_view words_of<lookup::IndexState> = "unusable|none|building|ready|failed";

void describe(Table& field, node::ClusterMigration& migration);
void describe(Table& field, node::KnownFrom& source);

}  // namespace dwcp::fields

namespace dwcp::api::v1 {

using node::messages::MigrationOptions;
using node::messages::MigrationOrder;
using node::messages::Progress;
using node::messages::Report;
using node::messages::SwitchoverRequest;
using node::messages::Tuning;

struct MigrationQuery : Paging {
  std::optional<std::string> guest = {}, from = {}, to = {}, state = {}, outcome = {};
  void describe(fields::Table& field);
};

struct ForecastOptions {
  bool try_path = false;
  unsigned beside = 0;
  node::Order order = {};  // without `vm`
  void describe(fields::Table& field);
};

struct Remedy {
  std::string option = {};
  node::Fits fits = node::Fits::no;
  pba::Range<Duration> total_time = {}, downtime = {};
  void describe(fields::Table& field);
};

struct Forecast {
  std::string guest = {}, uuid = {}, from = {}, to = {}, movement = {};
  std::optional<pba::MigrationForecast::Ends> ends = {};
  std::optional<pba::Range<Duration>> total_time = {}, downtime = {};
  std::optional<pba::Range<Bytes>> bytes_wire = {};
  std::optional<unsigned> throttle_percent = {};
  Duration downtime_max{0};
  std::string refusal = {}, unchecked = {};
  std::optional<Duration> time_max = {};
  std::optional<node::Fits> fits = {};
  std::vector<Remedy> remedies = {};
  std::vector<std::string> unknown = {};
  std::vector<node::KnownFrom> made_of = {};
  std::string text = {};
  std::optional<BitRate> writes = {};
  std::optional<double> memory_blank = {}, memory_shrinks_to = {};
  Duration setup{0}, switchover{0};
  std::vector<std::string> warnings = {};
  void describe(fields::Table& field);
};

struct DiskIndex {
  std::string guest = {}, to = {};
  lookup::IndexState state = lookup::IndexState::failed;
  Bytes bytes_allocated{0}, bytes_indexed{0};
  std::string problem = {};
  void describe(fields::Table& field);
};

Forecast forecast_message(const node::Foretold& foretold);
// What plans need of it.
node::Foretold foretold_of(const Forecast& forecast);

template <>
inline constexpr std::string_view list_key<node::ClusterMigration> = "migrations";

inline constexpr Operation<List<node::ClusterMigration>, None, MigrationQuery> list_migrations(
    "listMigrations", "GET /v1/migrations", Role::viewer, 200, "Migrations, the newest first", or_here);
inline constexpr Operation<node::ClusterMigration> get_migration("getMigration", "GET /v1/migrations/{id}",
                                                                 Role::viewer, 200, "One migration", or_here);
inline constexpr Operation<node::ClusterMigration, MigrationOrder> create_migration("createMigration",
                                                                                    "POST /v1/migrations", Role::mover,
                                                                                    202, "Starts a live migration",
                                                                                    or_here);
inline constexpr Operation<node::ClusterMigration> cancel_migration("cancelMigration", "DELETE /v1/migrations/{id}",
                                                                    Role::mover, 202, "Cancels a migration", or_here);
inline constexpr Operation<node::ClusterMigration, Tuning> tune_migration("tuneMigration",
                                                                          "POST /v1/migrations/{id}/tune", Role::mover,
                                                                          202,
                                                                          "Changes the limits of a running migration",
                                                                          or_here);
inline constexpr Operation<node::ClusterMigration, SwitchoverRequest> switch_over_migration(
    "switchOverMigration", "POST /v1/migrations/{id}/switchover", Role::mover, 202, "Completes a staged migration",
    or_here);
inline constexpr Operation<Forecast, None, ForecastOptions> get_forecast("getForecast",
                                                                         "GET /v1/guests/{guest}/forecast",
                                                                         Role::viewer, 200,
                                                                         "Forecasts a migration without starting it",
                                                                         or_here);
inline constexpr Operation<Forecast, None, ForecastOptions> probe_forecast(
    "probeForecast", "POST /v1/guests/{guest}/forecast", Role::mover, 200,
    "Measures the path's throughput for a few seconds, then forecasts a migration", or_here);
inline constexpr Operation<DiskIndex, None, ForecastOptions> get_disk_index(
    "getDiskIndex", "GET /v1/guests/{guest}/index", Role::viewer, 200,
    "The index of a guest's shared disks on the destination of a migration", or_here);
inline constexpr Operation<DiskIndex, None, ForecastOptions> build_disk_index(
    "buildDiskIndex", "POST /v1/guests/{guest}/index", Role::mover, 200,
    "Starts to build that index, so that the migration can read memory pages from the disks", or_here);

}  // namespace dwcp::api::v1
