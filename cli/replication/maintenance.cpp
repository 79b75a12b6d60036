#include "cli/replication/maintenance.hpp"

#include "agent/buckets/open.hpp"
#include "cli/agent/clock.hpp"
#include "cli/replication/progress.hpp"
#include "cli/replication/restore.hpp"
#include "cli/transfer/host.hpp"
#include "engine/api/messages/bucket_jobs.hpp"
#include "engine/archive/keyring.hpp"
#include "engine/base/printable.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::cli {
namespace {

std::string count_of(std::uint64_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

std::string maintenance_progress(const v1::BucketMaintenance& job) {
  return std::to_string(job.done_points) + " of " + count_of(job.total_points, "point") + ", " +
         to_string(job.downloaded) + " downloaded";
}

std::string guest_outcome(const v1::BucketMaintenance& job, const v1::GuestMaintenance& guest) {
  const std::string points = count_of(guest.point_count, "point");
  if (job.action == v1::MaintenanceAction::prune)
    return (job.dry_run ? "would delete " : "deleted ") + count_of(guest.deleted_points, "point") + " and " +
           count_of(guest.deleted_packs, "pack") + "; " + points + " left";
  const std::size_t damaged = guest.damaged.size();
  return points + (job.quick ? " complete (data not read)" : " intact") +
         (damaged == 0 ? "" : ", " + std::to_string(damaged) + " damaged");
}

std::string note_lines(const std::vector<std::string>& notes, const std::string& indent) {
  std::string text;
  for (const std::string& note : notes) text += indent + printable(note) + "\n";
  return text;
}

std::string render_maintenance(const v1::BucketMaintenance& job, const reports::Style& style) {
  using reports::Ink;
  std::string text = note_lines(job.notes, "  ");
  for (const v1::GuestMaintenance& guest : job.guests) {
    const std::string problem = printable(guest.problem), name = printable(guest.guest);
    const bool is_well = problem.empty() && guest.damaged.empty();
    text += "  " + (is_well ? paint(style, Ink::good, "✓ ") : paint(style, Ink::bad, "✗ ")) +
            paint(style, Ink::bold, name.empty() ? printable(guest.uuid) : name) + "  " + guest_outcome(job, guest) +
            "\n";
    for (const v1::DamagedPoint& point : guest.damaged) {
      text += "    #" + std::to_string(point.sequence) + (point.time ? "  " + local_time_text(point.time) : "") + "  " +
              paint(style, Ink::bad, printable(point.problem)) + "\n";
    }
    if (!problem.empty()) text += "    " + paint(style, Ink::bad, problem) + "\n";
    text += note_lines(guest.notes, "    ");
  }
  if (const std::string detail = printable(job.detail); !detail.empty())
    text += "  " + paint(style, Ink::bad, "✗ ") + detail + "\n";
  if (job.downloaded > Bytes(0))
    text += "  " + to_string(job.downloaded) + " downloaded in " + to_string(job.took) + "\n";
  return text;
}

Answer<v1::BucketMaintenance> maintain_through_agent(const MaintenanceOptions& options,
                                                     const v1::BucketMaintenanceRequest& request) {
  ApiClient client(options.socket);
  auto job = client.ask(v1::create_bucket_maintenance().with(request));
  WaitProgress progress(client, options.json);
  while (job.state == v1::TaskState::running) {
    progress.pause(maintenance_progress(job), "the agent continues; repeat the command to follow it");
    job = client.ask(v1::get_bucket_maintenance(job.id));
  }
  return job;
}

v1::BucketMaintenance maintain_directly(const MaintenanceOptions& options,
                                        const v1::BucketMaintenanceRequest& request) {
  platform::native::NativePlatform host({.file_threads = 1, .lane_threads = false});
  const archive::BucketPtr bucket = agent::open_bucket(options.bucket, agent::native_system());
  node::MaintenanceJob job;
  job.url = bucket->url.text;
  job.request = v1::maintenance_of(request);
  const auto show_progress = [&]() -> Task<void> {
    for (WaitDisplay line(options.json);;) {
      co_await platform::sleep_for(host, WaitDisplay::interval);
      line.show(maintenance_progress(v1::maintenance_message(job, "")));
    }
  };
  const std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    co_await archive::unlock(archive::Client(host, bucket, archive::Client::interactive_attempts));
    scope.spawn(show_progress());
    co_await job.run(archive::Client(host, bucket));
    scope.cancel();
  };
  run_on(host, platform::in_scope(host, body));
  return v1::maintenance_message(job, "");
}

}  // namespace

ExitCode run_maintenance(const std::string& action, const MaintenanceOptions& options) {
  const v1::BucketMaintenanceRequest request{.url = options.bucket.url,
                                             .guest = options.vm,
                                             .host = options.host,
                                             .action = fields::enum_named<v1::MaintenanceAction>(action).value(),
                                             .quick = options.quick,
                                             .keep = period_flag("--keep", options.keep),
                                             .delete_unreadable = options.delete_unreadable,
                                             .dry_run = options.dry_run};
  const auto job = options.direct ? Answer<v1::BucketMaintenance>(fields::encode(maintain_directly(options, request)))
                                  : maintain_through_agent(options, request);
  std::cout << (options.json ? job.json + "\n" : render_maintenance(job, reports::style_of(STDOUT_FILENO)));
  return job.state == v1::TaskState::succeeded ? ExitCode::passed : ExitCode::failed;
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
    JsonObject()
        .set("url", url)
        .set("keys", rotation.keys)
        .set("new_key", archive::fingerprint(next))
        .set("retired_key", options.keep_old ? "" : old)
        .set("old_key_is_data_key", rotation.old_key_is_data_key)
        .print();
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
