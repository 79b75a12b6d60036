#include "cli/agent/elsewhere.hpp"

#include <iostream>

#include "cli/agent/foreign_json.hpp"
#include "cli/agent/view.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

constexpr Duration asked_every = std::chrono::milliseconds(300);
constexpr unsigned looks_without_news = 10;  // then whoever moves the guest is looked at
constexpr double silent_most_s = 10;

// As the control protocol tells it, which is what people are shown.
OrderedJson as_job(OrderedJson migration) {
  migration["vm"] = exact_text(migration, "guest");
  return migration;
}

std::string target_of(const OrderedJson& migration) { return "/v1/migrations/" + segment(exact_text(migration, "id")); }

// Of a host that is gone the last that it said stays, for ever.
void must_answer(ApiClient& client, const std::string& host) {
  const OrderedJson known = client.ask("GET", "/v1/hosts/" + segment(host));
  const auto age = known.find("known_s_ago");
  if (exact_text(known, "state") == "alive" || age == known.end() || !age->is_number() || *age < silent_most_s) return;
  throw Error(Errc::unreachable, "the agent of " + printable(host) +
                                     ", which migrates the guest, does not answer. The guest keeps running; the "
                                     "migration is resolved when the agent is back");
}

// Until it has ended. Throws Error(cancelled) when the command was interrupted.
OrderedJson end_of(ApiClient& client, OrderedJson migration, MigrationProgress* progress) {
  for (unsigned same = 0; exact_text(migration, "state") != "ended";) {
    if (progress && migration.value("progress", OrderedJson()).is_object()) progress->show(as_job(migration));
    if (!client.sleep(asked_every)) throw Error(Errc::cancelled, "interrupted");
    OrderedJson now = client.ask("GET", target_of(migration));
    same = now == migration ? same + 1 : 0;
    if (same > 0 && same % looks_without_news == 0) must_answer(client, exact_text(migration, "from"));
    migration = std::move(now);
  }
  return migration;
}

// What was refused before it began has no report.
OrderedJson report_of(const OrderedJson& migration) {
  const auto report = migration.find("report");
  if (report != migration.end() && report->is_object()) return *report;
  return {{"vm", exact_text(migration, "guest")},
          {"from", exact_text(migration, "from")},
          {"to", exact_text(migration, "to")},
          {"outcome", exact_text(migration, "outcome")},
          {"reason", exact_text(migration, "reason")}};
}

}  // namespace

std::optional<std::string> host_elsewhere(ControlClient& agent, const std::string& socket, const std::string& vm) {
  OrderedJson status;
  std::string host;
  try {
    status = agent.ask({{"do", "status"}}).value("status", OrderedJson::object());
    for (const OrderedJson& guest : status.value("guests", OrderedJson::array()))
      if (exact_text(guest, "vm") == vm) return {};
    host = exact_text(ApiClient(socket).ask("GET", "/v1/guests/" + segment(vm)), "host");
  } catch (const Error& error) {
    if (error.code() == make_error_code(Errc::ownership_conflict)) throw;
    return {};
  }
  if (host.empty() || host == exact_text(status, "node")) return {};
  return host;
}

OrderedJson begin_elsewhere(const std::string& socket, OrderedJson order) {
  order["guest"] = order.at("vm");
  for (const char* key : {"do", "vm", "follow"}) order.erase(key);
  return as_job(ApiClient(socket).ask("POST", "/v1/migrations", order));
}

ExitCode follow_elsewhere(const std::string& socket, OrderedJson migration, const FollowOptions& options) {
  ApiClient client(socket);
  const std::string vm = printable(exact_text(migration, "guest")), from = printable(exact_text(migration, "from"));
  if (!options.json && !options.quiet) std::cerr << vm << " runs on " << from << ", which migrates it" << std::endl;
  MigrationProgress progress(options.quiet || options.json);
  try {
    migration = end_of(client, std::move(migration), &progress);
  } catch (const Error& error) {
    progress.clear();
    if (error.code() != make_error_code(Errc::cancelled)) throw;
    std::cerr << "dwcp: the migration of " << vm << " continues; dwcp status --watch follows it, dwcp cancel " << vm
              << " cancels it" << std::endl;
    return ExitCode::aborted;
  }
  progress.clear();
  return tell_end(report_of(migration), options);
}

std::optional<OrderedJson> cancel_elsewhere(const std::string& socket, const std::string& vm) {
  ApiClient client(socket);
  const OrderedJson known = client.ask("GET", "/v1/migrations");
  for (const OrderedJson& migration : known.value("migrations", OrderedJson::array())) {
    if (exact_text(migration, "state") == "ended") continue;
    if (exact_text(migration, "guest") != vm && exact_text(migration, "uuid") != vm) continue;
    return report_of(end_of(client, client.ask("DELETE", target_of(migration)), nullptr));
  }
  return {};
}

}  // namespace dwcp::cli
