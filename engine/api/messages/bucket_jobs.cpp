#include "engine/api/messages/bucket_jobs.hpp"

namespace dwcp::api::v1 {

node::BucketRecoveryRequest recovery_of(const BucketRecoveryRequest& message) {
  if (message.sequence && message.point)
    throw Error(Errc::bad_value, "'sequence' names one guest's point, so it excludes 'point'");
  if (message.action != RecoveryAction::restore && (message.start || message.confirm_lost))
    throw Error(Errc::bad_value, "'start' and 'confirm_lost' are options of a restore only");
  if (message.action != RecoveryAction::drill && !message.check.empty())
    throw Error(Errc::bad_value, "'check' is an option of a drill only");
  node::BucketRecoveryRequest request;
  request.action = static_cast<node::BucketRecoveryRequest::Action>(message.action);
  request.url = archive::parse_url(message.url).value().text;
  request.guest = message.guest;
  request.intent = {message.start, message.confirm_lost};
  request.drill = {message.point, message.check, message.timeout.value_or(request.drill.timeout), message.sequence};
  if (message.point) request.point = std::chrono::floor<std::chrono::seconds>(*message.point);
  request.sequence = message.sequence;
  return request;
}

archive::MaintenanceRequest maintenance_of(const BucketMaintenanceRequest& message) {
  const bool is_check = message.action == MaintenanceAction::check;
  if (is_check && (message.keep || message.dry_run || message.delete_unreadable))
    throw Error(Errc::bad_value, "'keep_s', 'dry_run' and 'delete_unreadable' are options of a pruning only");
  if (!is_check && message.quick) throw Error(Errc::bad_value, "'quick' is an option of a check only");
  archive::MaintenanceRequest request;
  request.action = is_check ? archive::MaintenanceRequest::Action::check : archive::MaintenanceRequest::Action::prune;
  request.guest = message.guest;
  request.quick = message.quick;
  request.dry_run = message.dry_run;
  request.delete_unreadable = message.delete_unreadable;
  request.keep = message.keep;
  return request;
}

Bucket bucket_message(const std::vector<archive::Summary>& guests, bool with_points) {
  Bucket bucket;
  for (const archive::Summary& one : guests) {
    bucket.guests.push_back({one.uuid, one.vm.text, one.problem, one.claim.writer.host.text, one.claim.epoch,
                             one.disks_size, one.stored_size});
    add_points(bucket.guests.back(), one.points);
    if (!with_points) bucket.guests.back().points.clear();
  }
  return bucket;
}

BucketRecovery recovery_message(const node::BucketRecovery& job, const std::string& host) {
  return {.id = job.id,
          .host = host,
          .action = static_cast<RecoveryAction>(job.request.action),
          .url = job.request.url,
          .uuid = job.uuid,
          .guest = job.vm.text,
          .point = job.point.sequence == 0 ? std::nullopt : std::optional<Timestamp>(job.point.time),
          .sequence = job.point.sequence,
          .state = static_cast<RecoveryState>(job.state),
          .done = job.progress.done,
          .total = job.progress.total,
          .downloaded = job.progress.downloaded,
          .took = job.took,
          .data_age = job.data_age,
          .detail = job.detail,
          .warning = job.progress.warning};
}

BucketMaintenance maintenance_message(const node::MaintenanceJob& job, const std::string& host) {
  BucketMaintenance message{.id = job.id,
                            .host = host,
                            .action = static_cast<MaintenanceAction>(job.request.action),
                            .url = job.url,
                            .quick = job.request.quick,
                            .dry_run = job.request.dry_run,
                            .state = static_cast<TaskState>(job.state),
                            .done_points = job.report.points_done,
                            .total_points = job.report.points_total,
                            .downloaded = job.report.downloaded,
                            .took = job.took,
                            .notes = job.report.notes,
                            .detail = job.detail};
  for (const archive::GuestReport& guest : job.report.guests) {
    message.guests.push_back({guest.uuid,
                              guest.vm.text,
                              guest.points,
                              {},
                              guest.pruned.points,
                              guest.pruned.packs,
                              guest.notes,
                              guest.problem});
    for (const archive::DamagedPoint& point : guest.damaged)
      message.guests.back().damaged.push_back({point.sequence, point.time, point.problem});
  }
  return message;
}

}  // namespace dwcp::api::v1
