#include "scenarios/calibrate/replay.hpp"

#include <unistd.h>

#include <cmath>

#include "engine/base/printable.hpp"
#include "scenarios/calibrate/profile_text.hpp"
#include "scenarios/explore/run_pool.hpp"
#include "scenarios/format/load.hpp"
#include "scenarios/runner/interrupt.hpp"
#include "scenarios/runner/simulated.hpp"

namespace dwcp::calibration {
namespace {

using config::Json;

constexpr double mebibyte = 1 << 20, fleet_above_bytes = 1024 * mebibyte;
constexpr double queue_min_s = 0.02;
constexpr auto replay_time_max = std::chrono::minutes(30);

std::string quantity(double value, const char* unit) {
  return std::to_string(std::llround(std::clamp(value, 1.0, 1e18))) + unit;
}
std::string percentage(double share) { return std::to_string(100 * std::max(0.0, share)) + "%"; }

// Mixes program data with text or with random pages, so that memory compresses as the guest's did.
Json content_keys(const PastMigration& past) {
  constexpr double text_size = 1.0 / 20, data_size = 1.0 / 3;
  const double text = std::clamp((data_size - past.compressed) / (data_size - text_size), 0.0, 1.0);
  const double random = std::clamp((past.compressed - data_size) / (1 - data_size), 0.0, 1.0);
  return {{"zero", percentage(1 - past.filled)},
          {"repetitive", percentage(past.filled * text)},
          {"low_entropy", percentage(past.filled * (1 - text - random))},
          {"random", percentage(past.filled * random)}};
}

Json vm_keys(const PastMigration& past) {
  Json vm{{"host", "source"}, {"memory", quantity(past.memory_bytes, "B")}, {"content", content_keys(past)}};
  if (const double pages = std::floor(past.working_set_bytes / page_size.value); pages >= 1)
    vm["dirty"] = {{"rate", quantity(past.dirty_bps, "bit/s")},
                   {"working_set", quantity(pages * page_size.value, "B")},
                   {"changed", percentage(past.changed)}};
  if (past.disk_bytes >= mebibyte)
    vm["disks"]["vda"] = {{"size", quantity(past.disk_bytes / mebibyte, "MiB")}, {"filled", "100%"}};
  return vm;
}

scenarios::Scenario replay_scenario(const PastMigration& past, const std::optional<Profile>& profile) {
  config::Document document;
  if (profile) document = config::parse_document(profile_keys(*profile), "profile").value();
  Json& root = document.root;
  root["name"] = "calibration/replay";
  root["duration"] = quantity(600 + 20 * past.measured.total_s, "s");
  root["fidelity"] = past.memory_bytes + past.disk_bytes > fleet_above_bytes ? "fleet" : "flow";
  root["engine"]["security"] = past.tls ? "tls" : "plain-text";
  Json& topology = root["topology"];
  topology["mtu"] = "1500B";
  const std::string memory = quantity(2 * past.memory_bytes + 65536 * mebibyte, "B");
  topology["hosts"]["source"] = {{"cores", past.source_cores}, {"memory", memory}};
  topology["hosts"]["destination"] = {{"cores", past.destination_cores}, {"memory", memory}};
  topology["links"][0] = {
      {"between", Json::array({"source", "destination"})},
      {"rate", quantity(past.rate_bps / payload_share, "bit/s")},
      {"delay", quantity(1e6 * past.rtt_s / 2, "us")},
      {"queue", quantity(std::max(mebibyte / 16, past.rate_bps / 8 * std::max(queue_min_s, past.rtt_s)), "B")},
      {"loss", percentage(past.loss)}};
  root["vms"]["vm"] = vm_keys(past);
  Json migrate{{"vm", "vm"}, {"to", "destination"}, {"copy_disks", root["vms"]["vm"].contains("disks")}};
  migrate[past.movement == "post-copy" ? "post_copy" : "carry"] = past.movement != "pre-copy";
  if (past.downtime_max_s > 0) migrate["policy"]["downtime"] = quantity(1e6 * past.downtime_max_s, "us");
  root["events"][0] = {{"at", "1s"}, {"migrate", migrate}};
  auto scenario = scenarios::read_scenario(document, "");
  if (!scenario)
    throw Error(Errc::bad_value, "the migration of '" + printable(past.vm) +
                                     "' cannot be simulated; remove it from the history: " + scenario.error().detail);
  return std::move(*scenario);
}

Timing timing_of(const reports::Result& result, const PastMigration& past) {
  if (result.migrations.empty() || result.migrations[0].outcome != "completed")
    throw Error(
        Errc::not_converging,
        "the replay of '" + printable(past.vm) + "' did not complete (" +
            (result.reason.empty() && !result.migrations.empty() ? result.migrations[0].reason : result.reason) +
            "); remove it from the history");
  const reports::MigrationResult& migration = result.migrations[0];
  return {to_seconds(migration.total_time), to_seconds(migration.downtime), to_seconds(migration.transfer_time)};
}

}  // namespace

std::vector<Timing> replay(const std::vector<PastMigration>& migrations, const std::optional<Profile>& profile,
                           unsigned jobs) {
  if (!scenarios::has_simulator())
    throw Error(Errc::bad_configuration, "this build has no simulator (ns-3 was not found)");
  const scenarios::InterruptGuard guard;
  scenarios::RunPool pool(jobs, replay_time_max,
                          std::filesystem::temp_directory_path() / ("dwcp-calibrate-" + std::to_string(getpid())),
                          scenarios::run_simulated);
  std::vector<Timing> timings(migrations.size());
  for (std::size_t next = 0; next < migrations.size() || !pool.idle();) {
    for (; next < migrations.size() && pool.has_room(); ++next)
      pool.start(next, replay_scenario(migrations[next], profile), 1, "");
    const auto ended = pool.wait(std::chrono::milliseconds(200));
    if (scenarios::interrupted()) throw Error(Errc::cancelled, "interrupted");
    for (const scenarios::EndedRun& run : ended) timings[run.ticket] = timing_of(run.result, migrations[run.ticket]);
  }
  return timings;
}

}  // namespace dwcp::calibration
