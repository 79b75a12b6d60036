#include "cli/replication/progress.hpp"
#include "cli/replication/requests.hpp"
#include "cli/replication/restore.hpp"
#include "cli/replication/sync.hpp"
#include "cli/replication/view.hpp"
#include "engine/archive/url.hpp"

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
  std::uint64_t compared_max = 0;
  bool is_retrying = false;  // a retry shows as syncing, even if it fails at the same place
  for (Duration healthy_at{0};; current = client.ask("GET", target)) {
    const std::string state = exact_text(current, "state"), problem = text_of(current, "problem");
    const bool in_sync = (state == "replicating" || (state == "guest_off" && problem.empty())) &&
                         whole_of(current, "damaged_bytes") == 0;
    if (in_sync && whole_of(current, "point_count") > 0 && !current.value("verifying", false)) return current;
    const std::string status =
        text_of(current, "guest") + ": " + replication_state(current) + (problem.empty() ? "" : ": " + problem);
    const std::uint64_t compared = whole_of(current, "compared_bytes");
    is_retrying = state == "failing" || (is_retrying && state == "syncing" && compared <= compared_max);
    compared_max = std::max(compared_max, compared);
    const bool is_active = state == "syncing" || state == "replicating" || state == "paused";
    if (is_active && !is_retrying) healthy_at = progress.elapsed();
    if (state == "stopped" || (!is_active && progress.elapsed() - healthy_at > stall_max))
      throw Error(Errc::timed_out, status + "; 'dwcp doctor' names a remedy");
    progress.pause(status + ", " + to_string(Bytes(whole_of(current, "sent_bytes"))) + " sent");
  }
}

// Waits for the check, and for the repair of what it finds.
ExitCode scrub_replica(const ReplicateOptions& options) {
  if (options.bucket) throw Error(Errc::bad_value, "--scrub needs a replica on a host; check a bucket with --verify");
  constexpr Duration repair_margin = std::chrono::seconds(30);
  ApiClient client(options.socket);
  const std::string target = "/v1/guests/" + segment(options.vm) + "/replication";
  WaitProgress progress(client, options.json);
  OrderedJson current = client.ask("POST", target + "/scrub");
  const std::string guest = text_of(current, "guest");
  for (Duration checked_at{0};; current = client.ask("GET", target)) {
    const bool checking = current.value("checking", false), damaged = whole_of(current, "damaged_bytes") > 0;
    if (checking) checked_at = progress.elapsed();
    if (!checking && (!damaged || progress.elapsed() - checked_at > repair_margin)) break;
    progress.pause(guest + (checking ? ": checking" : ": repairing"));
  }
  progress.clear();
  const std::string obstacle = text_of(current, "obstacle");
  const Bytes found(whole_of(current, "damage_found_bytes"));
  const bool is_good = obstacle.empty() && whole_of(current, "point_count") > 0 && current["checked_at"].is_string();
  const std::string outcome = !is_good
                                  ? " is not usable: " + (obstacle.empty() ? "its check did not complete" : obstacle)
                              : found > Bytes(0) ? " was damaged: " + to_string(found) + " repaired"
                                                 : " matches its digests";
  std::cout << (options.json ? current.dump() : "the replica of " + guest + " on " + text_of(current, "to") + outcome)
            << '\n';
  return is_good ? ExitCode::passed : ExitCode::failed;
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
  OrderedJson all = OrderedJson::array();
  for (const char* kind : {"replications", "archives"})
    for (const OrderedJson& one : part_of(result, kind)) all.push_back(one);
  for (const std::string& line : replication_table(all, style))
    if (!line.empty()) text += line + "\n";
  return text.empty() ? "no guest is replicated; start with 'dwcp replicate VM --to HOST|SITE|URL'\n" : text;
}

// Null if it does not exist, or the agent is too old for it.
OrderedJson get_if_present(ApiClient& client, const std::string& target) {
  try {
    return client.ask("GET", target);
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
    return {};
  }
}

std::string archive_target(const std::string& vm) { return "/v1/guests/" + segment(vm) + "/archive"; }

// On the guest's host, which then repairs what it finds damaged.
ExitCode verify_archive(const ReplicateOptions& options) {
  const OrderedJson found = ApiClient(options.socket).ask("GET", archive_target(options.vm));
  RecoveryOptions job;
  job.vm = exact_text(found, "uuid");
  job.host = exact_text(found, "from");
  job.socket = options.socket;
  job.json = options.json;
  return run_bucket_recovery(job, {{"action", "verify"}, {"url", exact_text(found, "to")}});
}

ExitCode replicate_to_bucket(const ReplicateOptions& options, const OrderedJson& body) {
  if (options.keep_space || options.max_data_loss || options.start_order || options.hook || options.discard)
    throw Error(Errc::bad_value,
                "--keep-space, --max-data-loss, --start-order, --hook and --discard need a replica on a host; a bucket "
                "takes --rpo, --keep and --quiesce");
  if (options.verify) return verify_archive(options);
  ApiClient client(options.socket);
  const std::string target = archive_target(options.vm);
  OrderedJson result =
      body.empty() ? client.ask(options.off ? "DELETE" : "GET", target) : client.ask("PUT", target, body);
  if (options.wait) result = await_replica(client, target, std::move(result), options);
  if (options.off && !options.json)
    std::cout << text_of(result, "guest") << " is no longer replicated to " << text_of(result, "to")
              << "; its recovery points stay there\n";
  else
    std::cout << (options.json ? result.dump() + "\n" : replicate_outcome(result, options));
  return ExitCode::passed;
}

ExitCode sync_guest(const ReplicateOptions& options, bool bucket) {
  ApiClient client(options.socket);
  const OrderedJson sync = await_sync(client, options.vm, {{"bucket", bucket}}, options.json);
  if (options.json)
    std::cout << sync.dump() << '\n';
  else
    std::cout << text_of(sync, "guest") << " has a new recovery point " << (bucket ? "in " : "on ")
              << text_of(sync, "to") << '\n';
  return ExitCode::passed;
}

bool means_bucket(const ReplicateOptions& options) {
  if (options.bucket || options.to) return options.bucket || archive::is_url(*options.to);
  return !options.discard && !sole_archive(options.socket, options.vm).is_null();
}

}  // namespace

OrderedJson sole_archive(const std::string& socket, const std::string& vm) {
  if (vm.empty()) return {};
  ApiClient client(socket);
  OrderedJson found = get_if_present(client, archive_target(vm) + "?here");  // the guest's host may be down
  if (found.is_null()) return {};
  const OrderedJson replica = get_if_present(client, "/v1/guests/" + segment(vm) + "/replication");
  return replica.is_null() || exact_text(replica, "state") == "stopped" ? found : OrderedJson();
}

ExitCode run_replicate(const ReplicateOptions& options) {
  const OrderedJson body = replication_request(options);
  if (options.vm.empty() && (!body.empty() || options.off || options.discard || options.verify || options.sync ||
                             options.scrub || options.wait || options.bucket))
    throw Error(Errc::bad_value, "name a guest: dwcp replicate VM ...");
  if (options.scrub) return scrub_replica(options);
  if (options.sync) return sync_guest(options, means_bucket(options));
  if (means_bucket(options)) return replicate_to_bucket(options, body);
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
  if (options.vm.empty()) result["archives"] = get_if_present(client, "/v1/archives")["archives"];
  if (options.wait || options.verify) result = await_replica(client, target, std::move(result), options);
  if (options.verify && result["repaired_bytes"].is_null())
    throw Error(Errc::session_lost, "a migration or an agent restart interrupted the verification; run it again");
  std::cout << (options.json ? result.dump() + "\n" : replicate_outcome(result, options));
  return ExitCode::passed;
}

}  // namespace dwcp::cli
