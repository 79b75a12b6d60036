#include "cli/replication/restore.hpp"

#include "agent/buckets/open.hpp"
#include "cli/agent/clock.hpp"
#include "cli/replication/progress.hpp"
#include "cli/replication/view.hpp"

namespace dwcp::cli {
namespace {

void add_selection(OrderedJson& request, const RecoveryOptions& options) {
  if (!options.vm.empty()) request["guest"] = options.vm;
  if (!options.host.empty()) request["host"] = options.host;
  if (options.point) select_point(request, *options.point);
}

ExitCode show_bucket_recovery(const OrderedJson& job, bool started, bool json) {
  std::cout << (json ? json_line(job) : render_bucket_recovery(job, started, reports::style_of(STDOUT_FILENO)));
  return exact_text(job, "state") == "failed" ? ExitCode::failed : ExitCode::passed;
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
  const std::string target =
      "/v1/bucket?url=" + segment(o.bucket.url) + "&guest=" + segment(o.vm) + "&host=" + segment(o.host);
  const OrderedJson bucket = o.direct ? list_bucket_directly(o) : ApiClient(o.socket).ask("GET", target);
  std::cout << (o.json ? json_line(bucket) : render_bucket(bucket, reports::style_of(STDOUT_FILENO)));
  for (const OrderedJson& guest : part_of(bucket, "guests"))
    if (!exact_text(guest, "problem").empty()) return ExitCode::failed;
  return ExitCode::passed;
}

}  // namespace

std::string json_line(const OrderedJson& json) {
  return json.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) + "\n";
}

archive::BucketPtr open_directly(const RestoreOptions& options) {
  archive::BucketPtr bucket = agent::open_bucket(options.bucket, agent::native_system());
  if (!options.as_of) return bucket;
  const auto time = flag_value("--as-of", past_time(*options.as_of, std::time(nullptr)));
  bucket->store = agent::http_store_as_of(options.bucket, std::chrono::floor<std::chrono::seconds>(time));
  return bucket;
}

ExitCode run_bucket_recovery(const RecoveryOptions& options, OrderedJson request) {
  add_selection(request, options);
  ApiClient client(options.socket);
  OrderedJson job = client.ask("POST", "/v1/recoveries", request);
  WaitProgress progress(client, options.json);
  while (!options.detach && job["state"] != "succeeded" && job["state"] != "failed") {
    progress.pause(bucket_recovery_progress(job),
                   "the agent continues; repeat the command to follow it, or cancel with 'dwcp restore --discard'");
    job = client.ask("GET", "/v1/recoveries/" + segment(exact_text(job, "id")));
  }
  progress.clear();
  return show_bucket_recovery(job, request.value("start", false), options.json);
}

ExitCode run_restore(const RestoreOptions& options) {
  check_restore_options(options);
  if (options.list) return list_bucket(options);
  OrderedJson request{{"url", options.bucket.url}, {"start", options.start}, {"confirm_lost", options.confirm_lost}};
  if (options.verify || options.discard) request["action"] = options.verify ? "verify" : "discard";
  if (!options.direct) return run_bucket_recovery(options, std::move(request));
  add_selection(request, options);
  return show_bucket_recovery(recover_directly(options, request), false, options.json);
}

}  // namespace dwcp::cli
