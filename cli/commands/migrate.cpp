// dwcp migrate: asks this host's agent to move a VM of the cluster, or what that would take.
#include <unistd.h>

#include <iostream>
#include <memory>
#include <thread>

#include "agent/native/addresses.hpp"
#include "cli/agent/api_client.hpp"
#include "cli/agent/clock.hpp"
#include "cli/agent/elsewhere.hpp"
#include "cli/agent/follow.hpp"
#include "cli/agent/forecast_view.hpp"
#include "cli/agent/staging.hpp"
#include "cli/agent_names.hpp"
#include "cli/command.hpp"
#include "cli/commands/migration_options.hpp"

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

OrderedJson request_of(const MigrateCommand& o) {
  OrderedJson request{{"do", "migrate"}, {"vm", o.vm}, {"to", destination(o.to)}, {"follow", !o.detach && !o.stage}};
  request.update(migration_options_of(o));
  if (!o.within.empty()) request["within_s"] = to_seconds(parse_duration(o.within).value());
  return request;
}

// The place that the agent would choose.
std::string best_place(const MigrateCommand& o) {
  OrderedJson wanted{{"place", o.vm}};
  if (o.offline || !o.map.empty()) wanted["migration"] = migration_options_of(o);
  const OrderedJson plan = ApiClient(o.socket).ask("POST", "/v1/plans", wanted);
  for (const OrderedJson& guest : plan.value("stay", OrderedJson::array()))
    throw Error(Errc::refused,
                "VM '" + o.vm + "' has no eligible destination: " + guest.value("reason", std::string()));
  if (plan.at("moves").size() > 1)
    throw Error(Errc::refused, "VM '" + o.vm + "' can only migrate together with other guests: " +
                                   std::to_string(plan["moves"].size() - 1) +
                                   " more; use --to HOST to migrate it alone");
  const OrderedJson move = plan.at("moves").at(0);
  const std::string to = move.value("to", std::string());
  if (!o.quiet && !o.json)
    std::cerr << o.vm << " will migrate to " << to << ": " << move.value("why", std::string()) << std::endl;
  return to;
}

// An order's options as a query has them.
std::string query_of(const OrderedJson& order) {
  std::string query;
  for (const auto& [key, value] : order.items()) {
    std::string text;
    if (value.is_array())
      for (const OrderedJson& one : value) text += (text.empty() ? "" : ",") + segment(one.get<std::string>());
    else
      text = value.is_string() ? segment(value.get<std::string>()) : value.dump();
    query += (query.empty() ? "?" : "&") + key + "=" + text;
  }
  return query;
}

bool has_guest(const MigrateCommand& o) {
  const OrderedJson guests = ApiClient(o.socket).ask("GET", "/v1/guests?here").at("guests");
  return std::any_of(guests.begin(), guests.end(), [&](const OrderedJson& one) { return one.at("name") == o.vm; });
}

// Returns when the destination has the index. An interrupted command leaves the build running.
void index_disks(const MigrateCommand& o, const OrderedJson& order) {
  const std::string target = "/v1/guests/" + segment(o.vm) + "/index" + query_of(order);
  const bool shows_progress = !o.quiet && !o.json && ::isatty(STDERR_FILENO) == 1;
  OrderedJson index = ApiClient(o.socket).ask("POST", target);
  const auto size = [&index](const char* key) { return to_string(Bytes(index.value(key, std::uint64_t{0}))); };
  for (; index.value("state", "") == "building"; index = ApiClient(o.socket).ask("GET", target)) {
    if (shows_progress)
      std::cerr << "indexing: " << size("bytes_indexed") << " of " << size("bytes_allocated") << "\033[K\r";
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
  if (shows_progress) std::cerr << "\033[K";
  if (index.value("state", "") == "none")
    throw Error(Errc::cancelled, "host '" + o.to + "' has stopped indexing, as after a restart of its agent; retry");
  if (index.value("state", "") != "ready")
    throw Error(Errc::refused, "the disks of '" + o.vm + "' were not indexed: " + index.value("problem", ""));
}

// Any host's guest: the agent passes it on.
ExitCode look_ahead(const MigrateCommand& o) {
  OrderedJson order = request_of(o);
  for (const char* key : {"do", "vm", "follow"}) order.erase(key);
  if (o.to.empty()) order.erase("to");
  const auto ask = [&] {
    if (o.index) index_disks(o, order);
    return ApiClient(o.socket).ask(o.try_path ? "POST" : "GET",
                                   "/v1/guests/" + segment(o.vm) + "/forecast" + query_of(order));
  };
  OrderedJson forecast;
  try {
    forecast = ask();
  } catch (const Error& error) {
    // Of several guests with this name, the migration itself would take this host's.
    if (error.code() != Errc::ownership_conflict || !has_guest(o)) throw;
    order["here"] = "";
    forecast = ask();
  }
  if (o.json)
    std::cout << forecast.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) << std::endl;
  else
    std::cout << render_forecast(forecast, reports::style_of(STDOUT_FILENO)) << std::flush;
  const OrderedJson fits = forecast.value("fits", OrderedJson());
  return fits == "yes" || fits == "perhaps" ? ExitCode::passed : ExitCode::failed;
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
  OrderedJson job;
  bool is_elsewhere = false;
  try {
    if (o.to.empty()) o.to = best_place(o);
    const OrderedJson request = request_of(o);
    client.emplace(o.socket);
    try {
      job = client->ask(request).value("job", OrderedJson::object());
    } catch (const Error& error) {
      is_elsewhere = may_be_elsewhere(error) && host_elsewhere(*client, o.socket, o.vm);
      if (!is_elsewhere) throw;
      job = begin_elsewhere(o.socket, request);
    }
  } catch (const Error& error) {
    if (o.json) print_refusal(o.vm, o.to, Failure(error.code(), error.detail()));
    throw;
  }
  if (!o.detach && o.stage)
    return follow_staging(o.socket, is_elsewhere ? job : local_migration(o.socket, job), {o.json, o.quiet});
  if (!o.detach && is_elsewhere) return follow_elsewhere(o.socket, std::move(job), {o.json, o.quiet});
  if (!o.detach) return follow_to_the_end(*client, std::move(job), {o.json, o.quiet});
  if (o.json)
    std::cout << job.dump() << std::endl;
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
