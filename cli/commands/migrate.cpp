// dwcp migrate: asks this host's agent to move a VM of the cluster, or what that would take.
#include <unistd.h>

#include <iostream>
#include <memory>
#include <thread>

#include "agent/native/addresses.hpp"
#include "cli/agent/api_client.hpp"
#include "cli/agent/clock.hpp"
#include "cli/agent/follow.hpp"
#include "cli/agent/forecast_view.hpp"
#include "cli/agent/staging.hpp"
#include "cli/agent_names.hpp"
#include "cli/command.hpp"
#include "cli/commands/migration_options.hpp"
#include "engine/api/messages/hosts.hpp"

namespace dwcp::cli {
namespace {

struct MigrateCommand : MigrationOptions {
  std::string vm, to, socket = default_control_socket, within, by;
  bool detach = false, json = false, quiet = false, dry_run = false, try_path = false, index = false;
};

// The agent takes names of its peers and addresses; other names are looked up here.
std::string destination(const std::string& to) {
  if (to.find(':') == std::string::npos) return to;
  return to_string(first_that_answers(resolve(to).value()));
}

node::Order order_of(const MigrateCommand& o) {
  node::Order order = migration_options_of(o);
  order.vm = VmId(o.vm);
  order.to = destination(o.to);
  order.within = optional_duration(o.within);
  return order;
}

// The place that the agent would choose.
std::string best_place(const MigrateCommand& o) {
  v1::PlanOrder wanted{.place = o.vm};
  if (o.offline || !o.map.empty()) wanted.migration = migration_options_of(o);
  const node::Plan plan = ApiClient(o.socket).ask(v1::create_plan().with(wanted));
  if (!plan.stay.empty())
    throw Error(ErrorKind::no_destination, "VM '" + o.vm + "' has no eligible destination: " + plan.stay[0].reason);
  if (plan.moves.size() > 1)
    throw Error(ErrorKind::no_destination, "VM '" + o.vm + "' can only migrate together with other guests: " +
                                               std::to_string(plan.moves.size() - 1) +
                                               " more; use --to HOST to migrate it alone");
  const node::PlannedMove& move = plan.moves.at(0);
  if (!o.quiet && !o.json) std::cerr << o.vm << " will migrate to " << move.to << ": " << move.why << std::endl;
  return move.to;
}

bool has_guest(const MigrateCommand& o) {
  const auto guests = ApiClient(o.socket).ask(v1::list_guests().here());
  return std::ranges::count(guests.items, o.vm, &node::ClusterGuest::name) > 0;
}

// Returns when the destination has the index. An interrupted command leaves the build running.
void index_disks(const MigrateCommand& o, const v1::ForecastOptions& options, bool here) {
  const bool shows_progress = !o.quiet && !o.json && ::isatty(STDERR_FILENO) == 1;
  v1::DiskIndex index = ApiClient(o.socket).ask(v1::build_disk_index(o.vm).where(options).here(here));
  constexpr unsigned missed_polls_max = 10;  // in a row; indexing keeps the destination busy
  for (unsigned missed = 0; index.state == lookup::IndexState::building;) {
    if (shows_progress)
      std::cerr << "indexing: " << to_string(index.bytes_indexed) << " of " << to_string(index.bytes_allocated)
                << "\033[K\r";
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
    try {
      index = ApiClient(o.socket).ask(v1::get_disk_index(o.vm).where(options).here(here));
      missed = 0;
    } catch (const Error& error) {
      if ((error.code() != Errc::unreachable && error.code() != Errc::timed_out) || ++missed > missed_polls_max) throw;
    }
  }
  if (shows_progress) std::cerr << "\033[K";
  if (index.state == lookup::IndexState::none)
    throw Error(Errc::cancelled, "host '" + o.to + "' has stopped indexing, as after a restart of its agent; retry");
  if (index.state != lookup::IndexState::ready)
    throw Error(ErrorKind::precondition, "the disks of '" + o.vm + "' were not indexed: " + index.problem);
}

// Any host's guest: the agent passes it on.
ExitCode look_ahead(const MigrateCommand& o) {
  v1::ForecastOptions options{.order = order_of(o)};
  options.order.switchover_at.clear();  // no forecast depends on it, and older agents refuse it
  const auto ask = [&](bool here) {
    if (o.index) index_disks(o, options, here);
    return ApiClient(o.socket).ask(
        (o.try_path ? v1::probe_forecast : v1::get_forecast)(o.vm).where(options).here(here));
  };
  Answer<v1::Forecast> forecast;
  try {
    forecast = ask(false);
  } catch (const Error& error) {
    // Of several guests with this name, the migration itself would take this host's.
    if (error.code() != Errc::ownership_conflict || !has_guest(o)) throw;
    forecast = ask(true);
  }
  if (o.json)
    print_json(forecast.json);
  else
    std::cout << render_forecast(forecast, reports::style_of(STDOUT_FILENO)) << std::flush;
  return forecast.fits && forecast.fits != node::Fits::no ? ExitCode::passed : ExitCode::failed;
}

// A guest of another host is refused by this one because it is not here, or because here is where it shall go.
bool may_be_elsewhere(const Error& error) {
  return error.code() == make_error_code(Errc::not_found) || error.code() == make_error_code(Errc::bad_value);
}

ExitCode migrate(MigrateCommand o) {
  if (!o.by.empty()) {
    const Duration left = time_until(o.by, std::time(nullptr)).value();
    o.within = std::to_string(std::chrono::ceil<std::chrono::seconds>(left).count()) + "s";
  }
  check_migration_options(o);
  if (o.dry_run) return look_ahead(o);
  std::optional<ControlClient> client;
  Answer<ControlJob> job;
  std::optional<Migration> remote;
  try {
    if (o.to.empty()) o.to = best_place(o);
    const node::Order order = order_of(o);
    client.emplace(o.socket);
    try {
      job = Answer<ControlJob>(client->ask({.verb = "migrate", .order = order, .follow = !o.detach && !o.stage}).job);
    } catch (const Error& error) {
      if (!may_be_elsewhere(error) || !other_host_of(*client, o.socket, o.vm, error)) throw;
      remote = ApiClient(o.socket).ask(v1::create_migration().with({order}));
    }
  } catch (const Error& error) {
    if (fall_back_to_delay(error, o.at)) return migrate(std::move(o));
    if (o.json) print_refusal(o.vm, o.to, Failure(error.code(), error.detail()));
    throw;
  }
  if (!o.detach && o.stage)
    return follow_staging(o.socket, remote ? *remote : local_migration(o.socket, job), {o.json, o.quiet});
  if (!o.detach)
    return remote ? follow_remote(o.socket, *remote, {o.json, o.quiet})
                  : follow_to_the_end(*client, job, {o.json, o.quiet});
  if (o.json)
    print_json(remote ? JsonObject(remote->json).set("vm", remote->guest).text() : job.json);
  else
    std::cout << o.vm << " is migrating to " << o.to << "; dwcp status " << o.vm << " --watch follows it, dwcp cancel "
              << o.vm << " cancels it" << std::endl;
  return ExitCode::passed;
}

}  // namespace

Run setup_migrate(CLI::App& app) {
  auto options = std::make_shared<MigrateCommand>();
  app.add_option("VM", options->vm, "a running VM on any host of the cluster")->required();
  app.add_option("--to", options->to,
                 "destination host, or ADDRESS:PORT; default: the host with the most free capacity");
  add_migration_options(app, *options);
  const auto within = app.add_option("--within", options->within,
                                     "deadline, such as 10min; reserves the bandwidth needed on shared links");
  app.add_option("--by", options->by, "deadline as a time of day, such as 22:30")->excludes(within);
  const auto dry_run = app.add_flag("--dry-run", options->dry_run,
                                    "forecast the duration and whether the limits are met; do not migrate");
  app.add_flag("--try-path", options->try_path, "first measure the path's throughput for a few seconds")
      ->needs(dry_run);
  app.add_flag("--index", options->index,
               "first index the guest's shared disks on the destination, so that it can read memory from them")
      ->needs(dry_run)
      ->needs("--to");
  app.add_flag("--detach", options->detach, "return once the migration has started");
  app.add_flag("--json", options->json, "print the result as JSON");
  app.add_flag("--quiet", options->quiet, "do not show progress");
  app.add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  return [options] { return migrate(*options); };
}

}  // namespace dwcp::cli
