#include "engine/node/messages/control_reply.hpp"

#include "engine/node/messages/control.hpp"
#include "engine/node/state/cluster_replication.hpp"

namespace dwcp::node {
namespace {

using messages::ControlReply;

std::string line_of(const ControlReply& reply) { return fields::encode(reply) + "\n"; }

messages::ControlJob job_message(const Job& job, const std::string& node, TimePoint now) {
  messages::ControlJob message{.id = job.id.value,
                               .vm = job.order.vm.text,
                               .to = job.order.to,
                               .movement = std::string(name_of(job.order.movement)),
                               .copy_storage = job.order.copy_disks,
                               .state = job.state,
                               .cancel_asked = job.cancel_asked,
                               .asked_ago = now - job.asked};
  if (job.state == JobState::running) {
    message.running_for = now - job.began;
    message.progress = messages::progress_of(job.progress);
    message.forecast = messages::initial_forecast_of(job);
  } else if (job.state == JobState::ended) {
    message.ended_ago = now - job.ended;
    message.report = report_text(job, node);
  }
  return message;
}

messages::ControlStatus status_message(const Status& status, TimePoint now) {
  messages::ControlStatus message{.node = status.node,
                                  .cluster = status.cluster,
                                  .version = status.version,
                                  .uptime = status.uptime,
                                  .ready = status.ready,
                                  .takes_guests = status.closed.empty(),
                                  .guests_left_off = status.guests_left_off,
                                  .guests_unknown = status.guests_unknown};
  for (const auto& [stage, time] : status.processor_times) message.processor_time.emplace_back(stage, time);
  for (const GuestStatus& guest : status.guests) {
    const std::string_view state = fields::word_at("absent|running|paused", static_cast<std::size_t>(guest.info.state));
    message.guests.push_back({guest.vm.text, std::string(state), guest.info.memory, guest.info.vcpus,
                              guest.note.empty(), guest.note, guest.restarts, guest.tie});
  }
  for (const JobPtr& job : status.jobs) message.migrations.push_back(job_message(*job, status.node, now));
  for (const VmId& vm : status.incoming) message.incoming.push_back({vm.text});
  for (const Status::HandOver& over : status.unsettled)
    message.unsettled.push_back({over.what.vm.text, over.what.epoch, over.what.outgoing ? "outgoing" : "incoming",
                                 over.what.decided, over.peer, over.text});
  for (const Status::Path& path : status.paths) message.paths.push_back({path});
  return message;
}

}  // namespace

std::string_view outcome_of(const Job& job) {
  if (job.state != JobState::ended) return "";
  const ErrorCode cancelled = make_error_code(Errc::cancelled);
  if (!job.report) return job.failure.code == cancelled ? "cancelled" : "failed";
  switch (job.report->outcome) {
    case migration::Outcome::completed:
      return "completed";
    case migration::Outcome::undecided:
      return "undecided";
    case migration::Outcome::guest_ended:
      return "guest_ended";
    case migration::Outcome::rolled_back:
      break;
  }
  // If the user or the agent's shutdown cancelled the migration, its reason begins with that error code's text.
  return job.report->reason.starts_with(Failure(cancelled, "").message()) ? "cancelled" : "rolled_back";
}

std::string progress_text(const migration::Progress& progress) {
  return fields::encode(messages::progress_of(progress));
}

std::string report_text(const Job& job, const std::string& node) {
  return fields::encode(messages::report_of(job, node));
}

bool never_left(const std::string& report) {
  const auto result = fields::try_decode<messages::Report>(report);
  return !result || (result->rounds == 0 && result->bytes_guest == Bytes(0));
}

std::string status_reply(RequestId id, const Status& status, TimePoint now) {
  return status_reply(id, status, now, {});
}

std::string status_reply(RequestId id, const Status& status, TimePoint now,
                         const std::vector<ClusterReplication>& sources) {
  messages::ControlStatus message = status_message(status, now);
  for (const ClusterReplication& one : sources)
    message.replications.push_back({one.guest, one.from, one.to, std::string(name_of(one.state)), one.source.problem,
                                    one.lag, one.settings.rpo, one.rpo_missed});
  return line_of({.id = id, .ok = true, .status = fields::encode(message)});
}

std::string job_reply(RequestId id, const Job& job, const std::string& node, TimePoint now) {
  return line_of({.id = id, .ok = true, .job = fields::encode(job_message(job, node, now))});
}

std::string error_reply(RequestId id, const Failure& failure) {
  const bool is_ours = failure.code.category() == error_category();
  const messages::ControlError error{is_ours ? static_cast<unsigned>(failure.code.value()) : 0,
                                     failure.detail.empty() ? failure.message() : failure.detail, failure.message(),
                                     std::string(kind_of(failure.code))};
  return line_of({.id = id, .error = error});
}

std::string job_event(const Job& job, const std::string& node, TimePoint now) {
  return line_of({.event = job.state == JobState::ended ? "ended" : "progress",
                  .job = fields::encode(job_message(job, node, now))});
}

}  // namespace dwcp::node
