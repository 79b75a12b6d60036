// Reads a bucket in this process, with the code that agents use.
#include "cli/replication/image_files.hpp"
#include "cli/replication/progress.hpp"
#include "cli/replication/restore.hpp"
#include "cli/replication/view.hpp"
#include "cli/transfer/host.hpp"
#include "engine/api/messages/bucket_jobs.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::cli {
namespace {

class DirectReader {
 public:
  explicit DirectReader(const RestoreOptions& options)
      : options_(options),
        platform_({.file_threads = 1, .lane_threads = false}),
        bucket_(open_directly(options)),
        interactive_(platform_, bucket_, archive::Client::interactive_attempts) {}

  v1::Bucket list() {
    std::vector<archive::Summary> guests;
    const auto read = [&]() -> Task<void> { guests = co_await archive::list_guests(interactive_, options_.vm); };
    run_on(platform_, read());
    return v1::bucket_message(guests, !options_.vm.empty());
  }

  DirectRecovery recover(const v1::BucketRecoveryRequest& request) {
    job_.request = v1::recovery_of(request);
    run_on(platform_, platform::in_scope(platform_, std::bind_front(&DirectReader::run_job, this)));
    return {v1::recovery_message(job_, ""), images_};
  }

 private:
  Task<void> run_job(platform::Scope& scope) {
    const TimePoint began = platform_.now();
    const archive::Summary summary = co_await archive::find_guest(interactive_, options_.vm);
    job_.uuid = summary.uuid;
    job_.vm = summary.vm;
    job_.point = archive::choose_point(summary, job_.request.point, job_.request.sequence);
    job_.data_age = platform_.wall_time() - job_.point.time;
    scope.spawn(show_progress());
    const archive::Repository repository(archive::Client(platform_, bucket_), job_.uuid);
    const archive::PointUser use = [&](const archive::Point& point) { return download(repository, point); };
    const Failure failure =
        co_await replication::attempt(archive::with_point(repository, job_.point.sequence, job_.progress, use));
    job_.state = failure.code ? node::BucketRecovery::State::failed : node::BucketRecovery::State::succeeded;
    job_.detail = failure.detail + (failure.code == Errc::checksum_mismatch ? "; try another --point" : "");
    job_.took = platform_.now() - began;
    scope.cancel();
  }

  Task<void> download(const archive::Repository& repository, const archive::Point& point) {
    if (!options_.image) co_return co_await archive::restore(repository, point, nullptr, job_.progress);
    ImageFiles files(*options_.image, point.manifest);
    co_await archive::restore(repository, point, &files, job_.progress);
    images_ = files.publish();
  }

  Task<void> show_progress() {
    for (WaitDisplay line(options_.json);;) {
      co_await platform::sleep_for(platform_, WaitDisplay::interval);
      line.show(bucket_recovery_progress(v1::recovery_message(job_, "")));
    }
  }

  const RestoreOptions& options_;
  platform::native::NativePlatform platform_;
  archive::BucketPtr bucket_;
  archive::Client interactive_;
  node::BucketRecovery job_;
  std::vector<std::string> images_;
};

}  // namespace

v1::Bucket list_bucket_directly(const RestoreOptions& options) { return DirectReader(options).list(); }

DirectRecovery recover_directly(const RestoreOptions& options, const v1::BucketRecoveryRequest& request) {
  return DirectReader(options).recover(request);
}

}  // namespace dwcp::cli
