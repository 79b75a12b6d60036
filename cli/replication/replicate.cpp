#include "cli/replication/progress.hpp"
#include "cli/replication/requests.hpp"
#include "cli/replication/restore.hpp"
#include "cli/replication/sync.hpp"
#include "cli/replication/view.hpp"
#include "engine/archive/url.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

using node::ClusterReplication;

v1::ReplicationRequest replication_request(const ReplicateOptions& options) {
  v1::ReplicationRequest request{.to = options.to,
                                 .rpo = period_flag("--rpo", options.rpo),
                                 .keep = period_flag("--keep", options.keep),
                                 .max_data_loss = period_flag("--max-data-loss", options.max_data_loss),
                                 .start_order = options.start_order,
                                 .hook = options.hook};
  if (options.keep_space) request.keep_space = flag_value("--keep-space", parse_bytes(*options.keep_space));
  if (options.quiesce || options.no_quiesce) request.quiesce = options.quiesce;
  return request;
}

bool changes_settings(const v1::ReplicationRequest& request) { return fields::encode(request) != "{}"; }

// Until the replica is in sync, or verified. Agents retry after an error, so a brief one does not end the wait.
void await_replica(ApiClient& client, ClusterReplication current, const std::function<ClusterReplication()>& poll,
                   bool quiet) {
  using State = ClusterReplication::State;
  constexpr Duration stall_max = std::chrono::seconds(30);
  WaitProgress progress(client, quiet);
  Bytes compared_max{0};
  bool is_retrying = false;  // a retry shows as syncing, even if it fails at the same place
  for (Duration healthy_at{0};; current = poll()) {
    const State state = current.state;
    const ClusterReplication::Source& source = current.source;
    const bool in_sync = (state == State::replicating || (state == State::guest_off && source.problem.empty())) &&
                         current.replica.damaged == Bytes(0);
    if (in_sync && current.replica.point_count > 0 && !source.verifying) return;
    const std::string status = printable(current.guest + ": " + replication_state(current) +
                                         (source.problem.empty() ? "" : ": " + source.problem));
    is_retrying =
        state == State::failing || (is_retrying && state == State::syncing && source.compared <= compared_max);
    compared_max = std::max(compared_max, source.compared);
    const bool is_active = state == State::syncing || state == State::replicating || state == State::paused;
    if (is_active && !is_retrying) healthy_at = progress.elapsed();
    if (state == State::stopped || (!is_active && progress.elapsed() - healthy_at > stall_max))
      throw Error(Errc::timed_out, status + "; 'dwcp doctor' names a remedy");
    progress.pause(status + ", " + to_string(source.sent) + " sent");
  }
}

// Waits for the check, and for the repair of what it finds.
ExitCode scrub_replica(const ReplicateOptions& options) {
  if (options.bucket) throw Error(Errc::bad_value, "--scrub needs a replica on a host; check a bucket with --verify");
  constexpr Duration repair_margin = std::chrono::seconds(30);
  ApiClient client(options.socket);
  WaitProgress progress(client, options.json);
  auto current = client.ask(v1::scrub_replica(options.vm));
  const std::string guest = printable(current.guest);
  const ClusterReplication::Replica& replica = current.replica;
  for (Duration checked_at{0};; current = client.ask(v1::get_replication(options.vm))) {
    if (replica.checking) checked_at = progress.elapsed();
    if (!replica.checking && (replica.damaged == Bytes(0) || progress.elapsed() - checked_at > repair_margin)) break;
    progress.pause(guest + (replica.checking ? ": checking" : ": repairing"));
  }
  progress.clear();
  const std::string obstacle = printable(replica.obstacle);
  const bool is_good = obstacle.empty() && replica.point_count > 0 && replica.checked_at;
  const std::string outcome = !is_good
                                  ? " is not usable: " + (obstacle.empty() ? "its check did not complete" : obstacle)
                              : replica.found > Bytes(0) ? " was damaged: " + to_string(replica.found) + " repaired"
                                                         : " matches its digests";
  std::cout << (options.json ? current.json : "the replica of " + guest + " on " + printable(current.to) + outcome)
            << '\n';
  return is_good ? ExitCode::passed : ExitCode::failed;
}

std::string replicate_outcome(const ClusterReplication& result, const ReplicateOptions& options) {
  const std::string guest = printable(result.guest);
  if (options.off) return guest + " is no longer replicated; its replica is being deleted\n";
  if (options.discard) return "the preserved disks of " + guest + " are deleted\n";
  if (!options.verify) return render_replication(result, reports::style_of(STDOUT_FILENO));
  const Bytes repaired = result.source.repaired.value_or(Bytes(0));
  return "the replica of " + guest + " on " + printable(result.to) +
         (repaired.value == 0 ? " is intact\n" : " was damaged: " + to_string(repaired) + " repaired\n");
}

ExitCode list_replications(const ReplicateOptions& options) {
  ApiClient client(options.socket);
  const auto replications = client.ask(v1::list_replications());
  const auto archives = client.find(v1::list_archives());
  if (options.json) {
    JsonObject(replications.json).merge(archives ? archives->json : R"({"archives": null})").print();
    return ExitCode::passed;
  }
  std::vector<ClusterReplication> all = replications.items;
  if (archives)
    for (const v1::Archive& one : archives->items) all.push_back(replication_of(one));
  if (all.empty()) std::cout << "no guest is replicated; start with 'dwcp replicate VM --to HOST|SITE|URL'\n";
  for (const std::string& line : replication_table(all, reports::style_of(STDOUT_FILENO)))
    if (!line.empty()) std::cout << line << '\n';
  return ExitCode::passed;
}

// On the guest's host, which then repairs what it finds damaged.
ExitCode verify_archive(const ReplicateOptions& options) {
  const v1::Archive found = ApiClient(options.socket).ask(v1::get_archive(options.vm));
  RecoveryOptions job;
  job.vm = found.uuid;
  job.host = found.from;
  job.socket = options.socket;
  job.json = options.json;
  return run_bucket_recovery(job, {.url = found.to, .action = v1::RecoveryAction::verify});
}

ExitCode replicate_to_bucket(const ReplicateOptions& options, const v1::ReplicationRequest& request) {
  if (options.keep_space || options.max_data_loss || options.start_order || options.hook || options.discard)
    throw Error(Errc::bad_value,
                "--keep-space, --max-data-loss, --start-order, --hook and --discard need a replica on a host; a bucket "
                "takes --rpo, --keep and --quiesce");
  if (options.verify) return verify_archive(options);
  ApiClient client(options.socket);
  const v1::ArchiveRequest settings{request.to, request.rpo, request.keep, request.quiesce};
  auto result = changes_settings(request) ? client.ask(v1::archive_guest(options.vm).with(settings))
                                          : client.ask((options.off ? v1::stop_archive : v1::get_archive)(options.vm));
  const auto poll = [&] { return replication_of(result = client.ask(v1::get_archive(options.vm))); };
  if (options.wait) await_replica(client, replication_of(result), poll, options.json);
  if (options.json)
    print_json(result.json);
  else if (options.off)
    std::cout << printable(result.guest) << " is no longer replicated to " << printable(result.to)
              << "; its recovery points stay there\n";
  else
    std::cout << render_archive(result, reports::style_of(STDOUT_FILENO));
  return ExitCode::passed;
}

ExitCode sync_guest(const ReplicateOptions& options, bool bucket) {
  ApiClient client(options.socket);
  const auto sync = await_sync(client, options.vm, {.bucket = bucket}, options.json);
  if (options.json)
    print_json(sync.json);
  else
    std::cout << printable(sync.guest) << " has a new recovery point " << (bucket ? "in " : "on ") << printable(sync.to)
              << '\n';
  return ExitCode::passed;
}

bool means_bucket(const ReplicateOptions& options) {
  if (options.bucket || options.to) return options.bucket || archive::is_url(*options.to);
  return !options.discard && sole_archive(options.socket, options.vm);
}

}  // namespace

std::optional<Duration> period_flag(const std::string& flag, const std::optional<std::string>& text) {
  if (!text) return std::nullopt;
  return *text == "0" || *text == "off" ? Duration(0) : flag_value(flag, parse_duration(*text));
}

std::optional<v1::Archive> sole_archive(const std::string& socket, const std::string& vm) {
  if (vm.empty()) return std::nullopt;
  ApiClient client(socket);
  const auto found = client.find(v1::get_archive(vm).here());  // the guest's host may be down
  if (!found) return std::nullopt;
  const auto replica = client.find(v1::get_replication(vm));
  if (replica && replica->state != ClusterReplication::State::stopped) return std::nullopt;
  return *found;
}

ExitCode run_replicate(const ReplicateOptions& options) {
  const v1::ReplicationRequest request = replication_request(options);
  const std::string& vm = options.vm;
  if (vm.empty() && (changes_settings(request) || options.off || options.discard || options.verify || options.sync ||
                     options.scrub || options.wait || options.bucket))
    throw Error(Errc::bad_value, "name a guest: dwcp replicate VM ...");
  if (vm.empty()) return list_replications(options);
  if (options.scrub) return scrub_replica(options);
  if (options.sync) return sync_guest(options, means_bucket(options));
  if (means_bucket(options)) return replicate_to_bucket(options, request);
  ApiClient client(options.socket);
  auto result = options.off                 ? client.ask(v1::stop_replication(vm).where({options.force}))
                : options.verify            ? client.ask(v1::verify_replica(vm))
                : options.discard           ? client.ask(v1::discard_preserved_disks(vm))
                : changes_settings(request) ? client.ask(v1::replicate_guest(vm).with(request))
                                            : client.ask(v1::get_replication(vm));
  const auto poll = [&]() -> ClusterReplication { return result = client.ask(v1::get_replication(vm)); };
  if (options.wait || options.verify) await_replica(client, result, poll, options.json);
  if (options.verify && !result.source.repaired)
    throw Error(Errc::session_lost, "a migration or an agent restart interrupted the verification; run it again");
  std::cout << (options.json ? result.json + "\n" : replicate_outcome(result, options));
  return ExitCode::passed;
}

}  // namespace dwcp::cli
