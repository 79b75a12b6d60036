#include "cli/replication/maintenance.hpp"

#include "agent/buckets/open.hpp"
#include "cli/agent/clock.hpp"
#include "cli/agent/foreign_json.hpp"
#include "cli/replication/progress.hpp"
#include "cli/replication/restore.hpp"
#include "cli/transfer/host.hpp"
#include "engine/api/archive_maintenance.hpp"
#include "engine/archive/keyring.hpp"
#include "engine/base/printable.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::cli {
namespace {

std::string count_of(std::uint64_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string maintenance_progress(const OrderedJson& job) {
  return std::to_string(whole_of(job, "done_points")) + " of " + count_of(whole_of(job, "total_points"), "point") +
         ", " + to_string(Bytes(whole_of(job, "downloaded_bytes"))) + " downloaded";
}

std::string guest_outcome(const OrderedJson& job, const OrderedJson& guest) {
  const std::string points = count_of(whole_of(guest, "point_count"), "point");
  if (exact_text(job, "action") == "prune")
    return (job.value("dry_run", false) ? "would delete " : "deleted ") +
           count_of(whole_of(guest, "deleted_points"), "point") + " and " +
           count_of(whole_of(guest, "deleted_packs"), "pack") + "; " + points + " left";
  const std::size_t damaged = part_of(guest, "damaged").size();
  return points + (job.value("quick", false) ? " complete (data not read)" : " intact") +
         (damaged == 0 ? "" : ", " + std::to_string(damaged) + " damaged");
}

std::string note_lines(const OrderedJson& object, const std::string& indent) {
  std::string text;
  for (const OrderedJson& note : part_of(object, "notes"))
    if (note.is_string()) text += indent + printable(note.get<std::string>()) + "\n";
  return text;
}

std::string render_maintenance(const OrderedJson& job, const reports::Style& style) {
  using reports::Ink;
  std::string text = note_lines(job, "  ");
  for (const OrderedJson& guest : part_of(job, "guests")) {
    const std::string problem = text_of(guest, "problem"), name = text_of(guest, "guest");
    const bool is_well = problem.empty() && part_of(guest, "damaged").empty();
    text += "  " + (is_well ? paint(style, Ink::good, "✓ ") : paint(style, Ink::bad, "✗ ")) +
            paint(style, Ink::bold, name.empty() ? text_of(guest, "uuid") : name) + "  " + guest_outcome(job, guest) +
            "\n";
    for (const OrderedJson& point : part_of(guest, "damaged")) {
      const std::string time = exact_text(point, "time");
      text += "    #" + std::to_string(whole_of(point, "sequence")) +
              (time.empty() ? "" : "  " + local_time_text(time)) + "  " +
              paint(style, Ink::bad, text_of(point, "problem")) + "\n";
    }
    if (!problem.empty()) text += "    " + paint(style, Ink::bad, problem) + "\n";
    text += note_lines(guest, "    ");
  }
  if (const std::string detail = text_of(job, "detail"); !detail.empty())
    text += "  " + paint(style, Ink::bad, "✗ ") + detail + "\n";
  if (const Bytes downloaded(whole_of(job, "downloaded_bytes")); downloaded.value > 0)
    text += "  " + to_string(downloaded) + " downloaded in " + to_string(from_seconds(number_of(job, "took_s"))) + "\n";
  return text;
}

OrderedJson maintain_through_agent(const MaintenanceOptions& options, const OrderedJson& request) {
  ApiClient client(options.socket);
  OrderedJson job = client.ask("POST", "/v1/bucket/maintenance", request);
  WaitProgress progress(client, options.json);
  while (job["state"] == "running") {
    progress.pause(maintenance_progress(job), "the agent continues; repeat the command to follow it");
    job = client.ask("GET", "/v1/bucket/maintenance/" + segment(exact_text(job, "id")));
  }
  return job;
}

OrderedJson maintain_directly(const MaintenanceOptions& options, const OrderedJson& request) {
  platform::native::NativePlatform host({.file_threads = 1, .lane_threads = false});
  const archive::BucketPtr bucket = agent::open_bucket(options.bucket, agent::native_system());
  node::MaintenanceJob job;
  job.url = bucket->url.text;
  job.request = api::read_maintenance(request);
  const auto show_progress = [&]() -> Task<void> {
    for (WaitDisplay line(options.json);;) {
      co_await platform::sleep_for(host, WaitDisplay::interval);
      line.show(maintenance_progress(api::maintenance_json(job, "")));
    }
  };
  const std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    co_await archive::unlock(archive::Client(host, bucket, archive::Client::interactive_attempts));
    scope.spawn(show_progress());
    co_await job.run(archive::Client(host, bucket));
    scope.cancel();
  };
  run_on(host, platform::in_scope(host, body));
  return api::maintenance_json(job, "");
}

}  // namespace

ExitCode run_maintenance(const std::string& action, const MaintenanceOptions& options) {
  OrderedJson request{{"url", options.bucket.url},
                      {"action", action},
                      {"quick", options.quick},
                      {"dry_run", options.dry_run},
                      {"delete_unreadable", options.delete_unreadable}};
  if (!options.vm.empty()) request["guest"] = options.vm;
  if (!options.host.empty()) request["host"] = options.host;
  if (const std::optional<std::string>& keep = options.keep)
    request["keep_s"] = *keep == "0" || *keep == "off" ? 0 : to_seconds(flag_value("--keep", parse_duration(*keep)));
  const OrderedJson job =
      options.direct ? maintain_directly(options, request) : maintain_through_agent(options, request);
  std::cout << (options.json ? json_line(job) : render_maintenance(job, reports::style_of(STDOUT_FILENO)));
  return exact_text(job, "state") == "succeeded" ? ExitCode::passed : ExitCode::failed;
}

ExitCode run_key_rotation(const MaintenanceOptions& options) {
  platform::native::NativePlatform host({.file_threads = 1, .lane_threads = false});
  const archive::Client client(host, agent::open_bucket(options.bucket, agent::native_system()));
  agent::BucketSection with_new_key = options.bucket;
  with_new_key.key_file = options.new_key_file;
  const archive::Key next = agent::open_bucket(with_new_key, agent::native_system())->key;
  archive::KeyRotation rotation;
  const auto rotate = [&]() -> Task<void> { rotation = co_await archive::rotate_key(client, next, options.keep_old); };
  run_on(host, rotate());

  const std::string &url = client.bucket().url.text, old = archive::fingerprint(client.bucket().key);
  if (options.json) {
    std::cout << json_line({{"url", url},
                            {"keys", rotation.keys},
                            {"new_key", archive::fingerprint(next)},
                            {"retired_key", options.keep_old ? "" : old},
                            {"old_key_is_data_key", rotation.old_key_is_data_key}});
    return ExitCode::passed;
  }
  std::cout << "key " << archive::fingerprint(next) << " now opens " << url
            << (options.keep_old ? ", and key " + old + " still does\n" : ", and key " + old + " is retired\n")
            << "copy " << options.new_key_file << " to each host's key_file, and reload its agent"
            << (options.keep_old ? "; then repeat this command without --keep-old\n" : "\n");
  if (rotation.old_key_is_data_key)
    std::cout << "warning: dwcp 0.3.0 encrypted this bucket directly with the old key; if that key has leaked, "
                 "replicate to a new prefix\n";
  return ExitCode::passed;
}

}  // namespace dwcp::cli
