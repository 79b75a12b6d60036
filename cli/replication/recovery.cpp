#include <algorithm>
#include <charconv>

#include "cli/agent/clock.hpp"
#include "cli/replication/progress.hpp"
#include "cli/replication/requests.hpp"
#include "cli/replication/restore.hpp"
#include "cli/replication/sync.hpp"
#include "cli/replication/view.hpp"

namespace dwcp::cli {
namespace {

// Updates a guest's entry in the response from its replication. Returns true once the entry is final.
using UpdateEntry = bool (*)(OrderedJson& entry, const OrderedJson& replication);

bool update_failover(OrderedJson& entry, const OrderedJson& replication) {
  if (exact_text(replication, "from") == exact_text(entry, "to") &&
      exact_text(replication, "state") != "failing_over") {
    entry["kept_point_count"] = whole_of(replication, "kept_point_count");
    if (const std::string error = exact_text(replication, "hook_error"); !error.empty())
      entry["error"] = "it runs on " + exact_text(entry, "to") + ", but " + error;
    return true;
  }
  if (exact_text(replication, "state") != "failing_over" || exact_text(replication, "obstacle").empty()) return false;
  entry["error"] = exact_text(replication, "obstacle");
  return true;
}

bool update_drill(OrderedJson& entry, const OrderedJson& replication) {
  for (const OrderedJson& drill : part_of(replication, "drills"))
    if (whole_of(drill, "id") == whole_of(entry["drill"], "id")) entry["drill"] = drill;
  return exact_text(entry["drill"], "state") != "running";
}

bool has_recovered(const OrderedJson& entry) {
  return exact_text(entry, "error").empty() && exact_text(part_of(entry, "drill"), "state") != "failed";
}

std::string undo_hint(const OrderedJson& entry) {
  const std::uint64_t count = whole_of(entry, "kept_point_count");
  if (count == 0) return "no other recovery point is kept, so this failover cannot be undone";
  return std::to_string(count) + " recovery points are kept until --keep ends, or until 'dwcp failover " +
         text_of(entry, "guest") + " --commit'";
}

void print_recovery(const OrderedJson& entry, bool detached) {
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  const std::string host = text_of(entry, "to"), point = exact_text(entry, "point");
  std::string text = text_of(entry, "error");
  if (text.empty() && entry.contains("drill"))
    text = "drill on " + host + " " + drill_summary(entry["drill"]);
  else if (text.empty())
    text = (detached ? "is starting on " : "runs on ") + host +
           (point.empty() ? "" : ", with its data of " + local_time_text(point));
  std::cout << "  "
            << (has_recovered(entry) ? paint(style, reports::Ink::good, "✓ ") : paint(style, reports::Ink::bad, "✗ "))
            << paint(style, reports::Ink::bold, text_of(entry, "guest")) << "  " << text << '\n';
  if (entry.contains("kept_point_count")) std::cout << "    " << undo_hint(entry) << '\n';
  std::cout << std::flush;
}

// By UUID. The list is cheaper for many guests, but up to a few seconds old.
OrderedJson poll_replications(ApiClient& client, const std::vector<OrderedJson*>& entries) {
  OrderedJson found = OrderedJson::object();
  if (entries.size() == 1) {
    const std::string uuid = exact_text(*entries.front(), "uuid");
    found[uuid] = client.ask("GET", "/v1/guests/" + segment(uuid) + "/replication");
    return found;
  }
  const OrderedJson list = client.ask("GET", "/v1/replications");
  for (const OrderedJson& one : part_of(list, "replications")) found[exact_text(one, "uuid")] = one;
  return found;
}

ExitCode recover_guests(const RecoveryOptions& options, const char* target, OrderedJson body, UpdateEntry update,
                        Duration limit) {
  if (options.vm.empty() == options.site.empty()) throw Error(Errc::bad_value, "name either a guest or --site SITE");
  body[options.vm.empty() ? "site" : "guest"] = options.vm + options.site;
  if (options.point) select_point(body, *options.point);
  ApiClient client(options.socket);
  OrderedJson result = update == update_failover ? request_failover(client, body, options.json, limit)
                                                 : client.ask("POST", target, body);
  OrderedJson& entries = result.at("guests");
  std::vector<OrderedJson*> waiting;
  for (OrderedJson& entry : entries) waiting.push_back(&entry);
  WaitProgress progress(client, options.json);
  for (OrderedJson replications;; replications = poll_replications(client, waiting)) {
    for (OrderedJson* entry : std::exchange(waiting, {})) {
      const bool is_final =
          options.detach || !has_recovered(*entry) || update(*entry, replications[exact_text(*entry, "uuid")]);
      if (!is_final && progress.elapsed() < limit) {
        waiting.push_back(entry);
        continue;
      }
      if (!is_final)
        (*entry)["error"] = "no result within " + to_string(limit) + "; 'dwcp replicate " +
                            exact_text(*entry, "guest") + "' shows its state";
      progress.clear();
      if (!options.json) print_recovery(*entry, options.detach);
    }
    if (waiting.empty()) break;
    progress.pause("waiting for " + text_of(*waiting.front(), "guest") +
                   (waiting.size() > 1 ? " and " + std::to_string(waiting.size() - 1) + " more" : ""));
  }
  const auto recovered = std::count_if(entries.begin(), entries.end(), has_recovered);
  if (options.json)
    std::cout << result.dump() << '\n';
  else if (!options.site.empty())
    std::cout << "\n  " << recovered << " of " << entries.size() << " replicated guests "
              << (options.detach ? "starting\n" : "recovered\n");
  return recovered == std::ssize(entries) ? ExitCode::passed : ExitCode::failed;
}

ExitCode commit_failover(const RecoveryOptions& options) {
  if (options.vm.empty() || !options.site.empty() || options.point || options.confirm_lost || options.accept_damage ||
      options.no_undo)
    throw Error(Errc::bad_value, "--commit takes one guest and starts nothing: dwcp failover VM --commit");
  const OrderedJson result =
      ApiClient(options.socket).ask("POST", "/v1/guests/" + segment(options.vm) + "/replication/commit");
  std::cout << (options.json ? result.dump()
                             : text_of(result, "guest") + " has no recovery points from before a failover now")
            << '\n';
  return ExitCode::passed;
}

}  // namespace

void select_point(OrderedJson& body, const std::string& text) {
  const std::string_view digits = std::string_view(text).substr(text.starts_with('#') ? 1 : 0);
  std::uint64_t sequence = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), sequence);
  if (error == std::errc() && end == digits.data() + digits.size())
    body["sequence"] = sequence;
  else
    body["point"] = node::to_text(flag_value("--point", past_time(text, std::time(nullptr))));
}

ExitCode run_failover(const RecoveryOptions& options) {
  if (options.commit) return commit_failover(options);
  if (const std::string url = exact_text(sole_archive(options.socket, options.vm), "to"); !url.empty())
    throw Error(Errc::not_found, "guest '" + options.vm + "' has no replica on a host; run 'dwcp restore " + url + " " +
                                     options.vm + " --start --confirm-lost'");
  OrderedJson body{{"confirm_lost", options.confirm_lost}};
  if (options.accept_damage) body["accept_damage"] = true;  // agents of 0.3.0 reject these two
  if (options.no_undo) body["no_undo"] = true;
  return recover_guests(options, "/v1/failovers", std::move(body), update_failover,
                        flag_value("--timeout", parse_duration(options.timeout)));
}

ExitCode run_drill(const RecoveryOptions& options) {
  constexpr Duration setup_max = std::chrono::minutes(5);  // overlays and boot, before the check
  const Duration timeout = flag_value("--timeout", parse_duration(options.timeout));
  OrderedJson body{{"check", options.check.value_or("")}, {"timeout_s", to_seconds(timeout)}};
  std::string bucket = options.from;
  if (bucket.empty() && options.site.empty()) bucket = exact_text(sole_archive(options.socket, options.vm), "to");
  if (!bucket.empty()) {
    body.update({{"action", "drill"}, {"url", bucket}});
    return run_bucket_recovery(options, std::move(body));
  }
  return recover_guests(options, "/v1/drills", std::move(body), update_drill, timeout + setup_max);
}

}  // namespace dwcp::cli
