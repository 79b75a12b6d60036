// dwcp migrate: asks this host's agent to move a VM of the cluster, or what that would take.
#include <unistd.h>

#include <iostream>
#include <memory>

#include "cli/agent/api_client.hpp"
#include "cli/agent/clock.hpp"
#include "cli/agent/elsewhere.hpp"
#include "cli/agent/follow.hpp"
#include "cli/agent/forecast_view.hpp"
#include "cli/command.hpp"
#include "cli/transfer/addresses.hpp"

namespace dwcp::cli {
namespace {

struct MigrateCommand {
  std::string vm, to, socket = default_control_socket, max_downtime, timeout, on_timeout, mode, within, by;
  std::vector<std::string> copy_disks, keep_disks;
  bool post_copy = false, carry = false, encode = false, copy_storage = false, overwrite = false, eject = false;
  bool sync_writes = false, detach = false, json = false, quiet = false, dry_run = false, try_path = false;
  std::optional<unsigned> throttle_max, priority;
};

// The agent takes names of its peers and addresses; other names are looked up here.
std::string destination(const std::string& to) {
  if (to.find(':') == std::string::npos) return to;
  return to_string(first_that_answers(resolve(to).value()));
}

OrderedJson request_of(const MigrateCommand& o) {
  OrderedJson request{{"do", "migrate"}, {"vm", o.vm}, {"to", destination(o.to)}, {"follow", !o.detach}};
  // A guest that may go by post-copy is set up for it before it moves.
  if (o.post_copy || o.on_timeout == "post-copy") request["post_copy"] = true;
  if (o.carry) request["carry"] = true;
  if (o.encode) request["encode"] = true;
  if (o.copy_storage) request["copy_storage"] = true;
  if (!o.copy_disks.empty()) request["copy_disks"] = o.copy_disks;
  if (!o.keep_disks.empty()) request["keep_disks"] = o.keep_disks;
  if (o.overwrite) request["overwrite"] = true;
  if (o.eject) request["eject"] = true;
  if (o.sync_writes) request["sync_writes"] = true;
  if (!o.max_downtime.empty()) request["downtime_max_s"] = to_seconds(parse_duration(o.max_downtime).value());
  if (!o.timeout.empty()) request["timeout_s"] = to_seconds(parse_duration(o.timeout).value());
  if (!o.on_timeout.empty()) request["on_timeout"] = o.on_timeout;
  if (!o.mode.empty()) request["mode"] = o.mode;
  if (!o.within.empty()) request["within_s"] = to_seconds(parse_duration(o.within).value());
  if (o.priority) request["priority"] = *o.priority;
  if (o.throttle_max) request["throttle_max_percent"] = *o.throttle_max;
  return request;
}

// The place that the agent would choose.
std::string best_place(const MigrateCommand& o) {
  const OrderedJson plan = ApiClient(o.socket).ask("POST", "/v1/plans", {{"place", o.vm}});
  for (const OrderedJson& guest : plan.value("stay", OrderedJson::array()))
    throw Error(Errc::refused, "VM '" + o.vm + "' has no place to go: " + guest.value("reason", std::string()));
  if (plan.at("moves").size() > 1)
    throw Error(Errc::refused, "VM '" + o.vm + "' can only go when others move, too: " +
                                   std::to_string(plan["moves"].size() - 1) + " of them; --to HOST moves it alone");
  const OrderedJson move = plan.at("moves").at(0);
  const std::string to = move.value("to", std::string());
  if (!o.quiet && !o.json)
    std::cerr << o.vm << " goes to " << to << ": " << move.value("why", std::string()) << std::endl;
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

// Any host's guest: the agent passes it on.
ExitCode look_ahead(const MigrateCommand& o) {
  OrderedJson order = request_of(o);
  for (const char* key : {"do", "vm", "follow"}) order.erase(key);
  if (o.to.empty()) order.erase("to");
  const OrderedJson forecast = ApiClient(o.socket).ask(o.try_path ? "POST" : "GET",
                                                       "/v1/guests/" + segment(o.vm) + "/forecast" + query_of(order));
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
  if (o.on_timeout == "post-copy" && !o.post_copy && o.timeout.empty())
    throw Error(Errc::bad_value, "--on-timeout post-copy needs --timeout: how long the ordinary way is tried before");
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
  if (!o.detach && is_elsewhere) return follow_elsewhere(o.socket, std::move(job), {o.json, o.quiet});
  if (!o.detach) return follow_to_the_end(*client, std::move(job), {o.json, o.quiet});
  if (o.json)
    std::cout << job.dump() << std::endl;
  else
    std::cout << o.vm << " is on its way to " << o.to << "; dwcp status " << o.vm << " --watch follows it, dwcp cancel "
              << o.vm << " calls it off" << std::endl;
  return ExitCode::passed;
}

}  // namespace

Run setup_migrate(CLI::App& app) {
  auto options = std::make_shared<MigrateCommand>();
  app.add_option("VM", options->vm, "a running VM of this host, or of another one of its cluster")->required();
  app.add_option("--to", options->to, "a host of the cluster, or ADDRESS:PORT; the one with most room when left out");
  const auto post_copy =
      app.add_flag("--post-copy", options->post_copy, "run it there first, and let it fetch its memory");
  const auto carry = app.add_flag("--carry", options->carry,
                                  "carry the hypervisors' own streams, whatever the path; usually on fast ones only");
  app.add_flag("--encode", options->encode, "encode its memory, whatever the path; usually on slow ones only")
      ->excludes(carry)
      ->excludes(post_copy);
  carry->excludes(post_copy);
  app.add_flag("--copy-storage", options->copy_storage, "disks that the hosts do not share travel with it");
  app.add_option("--copy-disk", options->copy_disks, "a disk that travels, such as vda; may be given several times")
      ->allow_extra_args(false);
  app.add_option("--keep-disk", options->keep_disks, "a disk that stays: the destination has it under the same path")
      ->allow_extra_args(false);
  app.add_flag("--overwrite", options->overwrite, "write over files that lie at the destination in its disks' places");
  app.add_flag("--eject", options->eject, "take out media that the destination lacks");
  app.add_flag("--sync-writes", options->sync_writes,
               "writes to disks that travel wait for the destination, so that their copy catches up");
  app.add_option("--max-downtime", options->max_downtime, "such as 300ms; the configuration's when left out");
  app.add_option("--timeout,--max-time", options->timeout,
                 "how long it may take, such as 10min; the configuration's when left out");
  app.add_option("--on-timeout", options->on_timeout, "cancel, post-copy, or pause: stop it, and move it so")
      ->check(CLI::IsMember({"cancel", "post-copy", "pause"}));
  app.add_option("--throttle-max", options->throttle_max, "percent of processor time that it may lose")
      ->check(CLI::Range(0, 99));
  const auto within =
      app.add_option("--within", options->within,
                     "such as 10min: it is to be over by then, and gets what it needs of lines that several share");
  app.add_option("--by", options->by, "the same as a time of day, such as 22:30")->excludes(within);
  app.add_option("--priority", options->priority, "of its share of such lines, from 0 to 9")->check(CLI::Range(0, 9));
  app.add_option("--mode", options->mode, "take the path for this, whatever is measured: datacenter, hybrid, internet")
      ->check(CLI::IsMember({"auto", "datacenter", "hybrid", "internet"}));
  const auto dry_run =
      app.add_flag("--dry-run", options->dry_run, "say how long it would take, and whether that fits; move nothing");
  app.add_flag("--try-path", options->try_path, "send data there for some seconds before, to see what the path carries")
      ->needs(dry_run);
  app.add_flag("--detach", options->detach, "end when it has begun");
  app.add_flag("--json", options->json, "print one object with the result, and nothing else");
  app.add_flag("--quiet", options->quiet, "no progress");
  app.add_option("--socket", options->socket, "of the agent")->capture_default_str();
  return [options] { return migrate(*options); };
}

}  // namespace dwcp::cli
