#include "cli/replication/restore.hpp"

#include "agent/buckets/open.hpp"
#include "cli/agent/clock.hpp"
#include "cli/replication/progress.hpp"
#include "cli/replication/view.hpp"

namespace dwcp::cli {
namespace {

void add_selection(v1::BucketRecoveryRequest& request, const RecoveryOptions& options) {
  const v1::RecoveryTarget target = selected_point(options.point);
  request.guest = options.vm;
  request.host = options.host;
  request.point = target.point;
  request.sequence = target.sequence;
}

ExitCode exit_code_of_job(const v1::BucketRecovery& job) {
  return job.state == v1::RecoveryState::failed ? ExitCode::failed : ExitCode::passed;
}

void check_restore_options(const RestoreOptions& o) {
  if (std::ranges::count(std::array{o.list, o.verify, o.discard, o.image.has_value(), o.start || o.confirm_lost},
                         true) > 1)
    throw Error(Errc::bad_value, "choose one of --list, --verify, --image, --discard, and --start or --confirm-lost");
  if (o.point && (o.list || o.discard)) throw Error(Errc::bad_value, "--list and --discard take no --point");
  if (o.direct && (!(o.list || o.verify || o.image) || o.detach || !o.host.empty()))
    throw Error(Errc::bad_value,
                "--key-file works without an agent, for --list, --verify or --image; to define the guest, add the "
                "bucket to 'buckets' in the agent's configuration (on a new host, run 'dwcp cluster init' first)");
}

ExitCode list_bucket(const RestoreOptions& o) {
  const auto bucket = o.direct ? Answer<v1::Bucket>(fields::encode(list_bucket_directly(o)))
                               : ApiClient(o.socket).ask(v1::get_bucket().where({o.bucket.url, o.vm, o.host}));
  std::cout << (o.json ? bucket.json + "\n" : render_bucket(bucket, reports::style_of(STDOUT_FILENO)));
  for (const v1::BucketGuest& guest : bucket.guests)
    if (!guest.problem.empty()) return ExitCode::failed;
  return ExitCode::passed;
}

}  // namespace

archive::BucketPtr open_directly(const RestoreOptions& options) {
  archive::BucketPtr bucket = agent::open_bucket(options.bucket, agent::native_system());
  if (!options.as_of) return bucket;
  const auto time = flag_value("--as-of", past_time(*options.as_of, std::time(nullptr)));
  bucket->store = agent::http_store_as_of(options.bucket, std::chrono::floor<std::chrono::seconds>(time));
  return bucket;
}

ExitCode run_bucket_recovery(const RecoveryOptions& options, v1::BucketRecoveryRequest request) {
  add_selection(request, options);
  ApiClient client(options.socket);
  auto job = client.ask(v1::create_bucket_recovery().with(request));
  WaitProgress progress(client, options.json);
  while (!options.detach && job.state != v1::RecoveryState::succeeded && job.state != v1::RecoveryState::failed) {
    progress.pause(bucket_recovery_progress(job),
                   "the agent continues; repeat the command to follow it, or cancel with 'dwcp restore --discard'");
    job = client.ask(v1::get_bucket_recovery(job.id));
  }
  progress.clear();
  std::cout << (options.json ? job.json + "\n"
                             : render_bucket_recovery(job, request.start, {}, reports::style_of(STDOUT_FILENO)));
  return exit_code_of_job(job);
}

ExitCode run_restore(const RestoreOptions& options) {
  check_restore_options(options);
  if (options.list) return list_bucket(options);
  v1::BucketRecoveryRequest request{
      .url = options.bucket.url, .start = options.start, .confirm_lost = options.confirm_lost};
  if (options.verify || options.discard)
    request.action = options.verify ? v1::RecoveryAction::verify : v1::RecoveryAction::discard;
  if (!options.direct) return run_bucket_recovery(options, std::move(request));
  add_selection(request, options);
  const auto [job, images] = recover_directly(options, request);
  if (options.json)
    JsonObject(fields::encode(job)).set("images", images).print();
  else
    std::cout << render_bucket_recovery(job, false, images, reports::style_of(STDOUT_FILENO));
  return exit_code_of_job(job);
}

}  // namespace dwcp::cli
