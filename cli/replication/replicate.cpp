#include "cli/replication/progress.hpp"
#include "cli/replication/requests.hpp"
#include "cli/replication/view.hpp"

namespace dwcp::cli {
namespace {

OrderedJson replication_request(const ReplicateOptions& options) {
  OrderedJson body = OrderedJson::object();
  const auto add_duration = [&](const char* key, const char* flag, const std::optional<std::string>& text) {
    if (text) body[key] = *text == "0" || *text == "off" ? 0 : to_seconds(flag_value(flag, parse_duration(*text)));
  };
  if (options.to) body["to"] = *options.to;
  add_duration("rpo_s", "--rpo", options.rpo);
  add_duration("keep_s", "--keep", options.keep);
  add_duration("max_data_loss_s", "--max-data-loss", options.max_data_loss);
  if (options.keep_space) body["keep_space_bytes"] = flag_value("--keep-space", parse_bytes(*options.keep_space)).value;
  if (options.quiesce || options.no_quiesce) body["quiesce"] = options.quiesce;
  if (options.start_order) body["start_order"] = *options.start_order;
  if (options.hook) body["hook"] = *options.hook;
  return body;
}

// Until the replica is in sync, or verified. Agents retry after an error, so a brief one does not end the wait.
OrderedJson await_replica(ApiClient& client, const std::string& target, OrderedJson current,
                          const ReplicateOptions& options) {
  constexpr Duration stall_max = std::chrono::seconds(30);
  WaitProgress progress(client, options.json);
  for (Duration healthy_at{0};; current = client.ask("GET", target)) {
    const std::string state = exact_text(current, "state"), problem = text_of(current, "problem");
    if (state == "replicating" && whole_of(current, "point_count") > 0 && !current.value("verifying", false))
      return current;
    const std::string status =
        text_of(current, "guest") + ": " + replication_state(current) + (problem.empty() ? "" : ": " + problem);
    if (state == "syncing" || state == "replicating" || state == "paused") healthy_at = progress.elapsed();
    if (state == "stopped" || progress.elapsed() - healthy_at > stall_max)
      throw Error(Errc::timed_out, status + "; 'dwcp doctor' names a remedy");
    progress.pause(status + ", " + to_string(Bytes(whole_of(current, "sent_bytes"))) + " sent");
  }
}

std::string replicate_outcome(const OrderedJson& result, const ReplicateOptions& options) {
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  const std::string guest = text_of(result, "guest");
  if (options.off) return guest + " is no longer replicated; its replica is being deleted\n";
  if (options.discard) return "the preserved disks of " + guest + " are deleted\n";
  if (options.verify) {
    const Bytes repaired(whole_of(result, "repaired_bytes"));
    return "the replica of " + guest + " on " + text_of(result, "to") +
           (repaired.value == 0 ? " is intact\n" : " was damaged: " + to_string(repaired) + " repaired\n");
  }
  if (!options.vm.empty()) return render_replication(result, style);
  std::string text;
  for (const std::string& line : replication_table(part_of(result, "replications"), style))
    if (!line.empty()) text += line + "\n";
  return text.empty() ? "no guest is replicated; start with 'dwcp replicate VM --to HOST|SITE'\n" : text;
}

}  // namespace

ExitCode run_replicate(const ReplicateOptions& options) {
  const OrderedJson body = replication_request(options);
  if (options.vm.empty() && (!body.empty() || options.off || options.discard || options.verify || options.wait))
    throw Error(Errc::bad_value, "name a guest: dwcp replicate VM ...");
  const std::string target =
      options.vm.empty() ? "/v1/replications" : "/v1/guests/" + segment(options.vm) + "/replication";
  ApiClient client(options.socket);
  OrderedJson result;
  if (options.off)
    result = client.ask("DELETE", target + (options.force ? "?force" : ""));
  else if (options.verify || options.discard)
    result = client.ask("POST", target + (options.verify ? "/verify" : "/discard"));
  else
    result = body.empty() ? client.ask("GET", target) : client.ask("PUT", target, body);
  if (options.wait || options.verify) result = await_replica(client, target, std::move(result), options);
  if (options.verify && result["repaired_bytes"].is_null())
    throw Error(Errc::session_lost, "a migration or an agent restart interrupted the verification; run it again");
  std::cout << (options.json ? result.dump() + "\n" : replicate_outcome(result, options));
  return ExitCode::passed;
}

}  // namespace dwcp::cli
