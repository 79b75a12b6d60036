#include "engine/api/tracer.hpp"

#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/api/peer_calls.hpp"
#include "engine/api/problem.hpp"
#include "engine/base/percent.hpp"
#include "engine/node/messages/control_reply.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::api {
namespace {

constexpr Duration calendar_step_least = std::chrono::milliseconds(10);
constexpr Duration follow_plans_every = std::chrono::seconds(1);

std::string hand_over_id(const migration::PhaseChange& change, const std::string& source) {
  return change.vm.text + "@" + std::to_string(change.epoch.value) + "@" + source;
}

}  // namespace

void Tracer::enable(platform::Scope& scope, std::function<void(Span)> sink) {
  scope_ = &scope;
  sink_ = std::move(sink);
  cluster_.node().agent().on_phase([this](const migration::PhaseChange& change) {
    change.source.text.empty() ? source_phase(change) : destination_phase(change);
  });
  plans_.trace_by({[this](const node::Plan& plan) { return to_traceparent(span_of(plan).span.context); },
                   [this](const node::Plan& plan) { plan_ended(plan); }});
  if (cluster_.node().has_registry()) scope.spawn(follow_plans());
}

// IDs are hashed, not drawn, so that tracing does not shift a simulation's random streams.
Tracer::OpenSpan Tracer::begin(std::string name, const std::optional<TraceContext>& parent) {
  const std::string digits = security::sha256(cluster_.name() + cluster_.life() +
                                              node::to_text(cluster_.time_of_day()) + std::to_string(++spans_begun_));
  Span span;
  span.context = parent.value_or(TraceContext{digits.substr(0, 32), ""});
  span.parent_id = std::exchange(span.context.span_id, digits.substr(32, 16));
  span.name = std::move(name);
  span.host = cluster_.name();
  return {std::move(span), now()};
}

void Tracer::end(OpenSpan open, std::string error, const platform::Fields& attributes) {
  open.span.duration = now() - open.began;
  open.span.error = std::move(error);
  for (const platform::Field& field : attributes) open.span.attributes.emplace_back(field.key, field.value);
  emit(std::move(open));
}

// The calendar counts milliseconds. A fixed offset to the monotonic clock keeps consecutive spans adjacent.
void Tracer::emit(OpenSpan open) {
  const Duration offset = cluster_.time_of_day().time_since_epoch() - now().time_since_epoch();
  if (std::chrono::abs(offset - calendar_offset_) > calendar_step_least) calendar_offset_ = offset;
  open.span.start = std::chrono::sys_time<Duration>(open.began.time_since_epoch() + calendar_offset_);
  if (open.span.context.sampled) sink_(std::move(open.span));
}

void Tracer::remember(const std::string& id, const TraceContext& context) {
  if (contexts_.insert_or_assign(id, context).second) context_order_.push_back(id);
  if (context_order_.size() <= contexts_max) return;
  contexts_.erase(context_order_.front());
  context_order_.pop_front();
}

std::optional<TraceContext> Tracer::find(const std::string& id) const {
  const auto found = contexts_.find(id);
  return found == contexts_.end() ? std::nullopt : std::optional(found->second);
}

void Tracer::plan_created(const std::string& id, std::string_view traceparent) {
  if (const auto caller = parse_traceparent(traceparent); caller && enabled()) remember(id, *caller);
}

void Tracer::plan_started(const node::Plan& plan, std::string_view traceparent, TimePoint requested) {
  if (!enabled()) return;
  plan_created(plan.id, traceparent);
  OpenSpan& whole = span_of(plan);
  OpenSpan start = begin("plan.start", whole.span.context);
  start.began = whole.began = requested;
  end(std::move(start), "");
}

Tracer::OpenSpan& Tracer::span_of(const node::Plan& plan) {
  const auto [entry, is_new] = plan_spans_.try_emplace(plan.id);
  if (!is_new) return entry->second;
  entry->second = begin("plan", find(plan.instead_of.empty() ? plan.id : plan.instead_of));
  remember(plan.id, entry->second.span.context);
  return entry->second;
}

void Tracer::plan_ended(const node::Plan& plan) {
  const auto left = std::ssize(plan.stay) + std::ssize(plan.moves) -
                    std::ranges::count(plan.moves, node::MoveState::completed, &node::PlannedMove::state);
  end(std::move(span_of(plan)), left == 0 ? "" : "guests not moved: " + std::to_string(left),
      {{"dwcp.plan.id", plan.id},
       {"dwcp.plan.kind", std::string(node::name_of(plan.kind))},
       {"dwcp.plan.subject", plan.subject},
       {"dwcp.plan.state", std::string(node::name_of(plan.state))},
       {"dwcp.asked_by", plan.asked_by}});
  plan_spans_.erase(plan.id);
}

void Tracer::job_changed(const node::Job& job) {
  if (!enabled()) return;
  const VmId& vm = job.order.vm;
  const auto [entry, is_new] = migration_spans_.try_emplace(vm);
  if (is_new) {
    entry->second = begin("migration", parse_traceparent(job.order.traceparent));
    remember(cluster_.id_of(job.id), entry->second.span.context);
    source_phase({.vm = vm, .phase = "queue", .at = now()});
  }
  if (job.state != node::JobState::ended) return;
  source_phase({.vm = vm, .at = now()});
  const migration::Report report = job.report.value_or(migration::Report());
  end(std::move(entry->second), job.report ? report.reason : job.failure.message(),
      {{"dwcp.migration.id", cluster_.id_of(job.id)},
       {"dwcp.guest", vm.text},
       {"dwcp.to", job.order.to},
       {"dwcp.outcome", std::string(node::outcome_of(job))},
       {"dwcp.asked_by", job.order.asked_by},
       {"dwcp.downtime_s", to_seconds(report.downtime)},
       {"dwcp.rounds", report.rounds},
       {"dwcp.bytes_wire", report.bytes_wire}});
  migration_spans_.erase(entry);
}

void Tracer::source_phase(const migration::PhaseChange& change) {
  const auto whole = migration_spans_.find(change.vm);
  if (whole == migration_spans_.end()) return;
  const TraceContext& parent = whole->second.span.context;
  if (change.epoch != Epoch(0)) remember(hand_over_id(change, cluster_.name()), parent);
  TimePoint at = std::min(change.at, now());
  if (auto previous = source_phases_.extract(change.vm)) {
    OpenSpan& open = previous.mapped();
    at = std::max(at, open.began);
    open.span.duration = at - open.began;
    open.span.error = change.failure;
    emit(std::move(open));
  }
  if (!change.phase.empty()) source_phases_[change.vm] = {begin(std::string(change.phase), parent).span, at};
}

void Tracer::destination_phase(const migration::PhaseChange& change) {
  const HandOverId id = hand_over_id(change, change.source.text);
  if (!change.phase.empty()) {
    OpenSpan& open = destination_phases_[id] = begin(std::string(change.phase), {});
    open.span.attributes.emplace_back("dwcp.guest", change.vm.text);
    if (!find(id) && awaiting_context_.try_emplace(id).second)
      scope_->spawn(fetch_for_destination(change.source.text, id));
  } else if (auto ended = destination_phases_.extract(id)) {
    OpenSpan& open = ended.mapped();
    open.span.duration = now() - open.began;
    open.span.error = change.failure;
    if (awaiting_context_.contains(id))
      awaiting_context_[id].push_back(std::move(open));
    else
      emit_for_destination(std::move(open), id);
  }
}

// Without a context the source does not trace, or has failed, and there is no trace to join.
void Tracer::emit_for_destination(OpenSpan open, const HandOverId& id) {
  const auto parent = find(id);
  if (!parent) return;
  open.span.parent_id = parent->span_id;
  open.span.context.trace_id = parent->trace_id;
  open.span.context.sampled = parent->sampled;
  emit(std::move(open));
}

Task<void> Tracer::fetch(std::string host, std::string id) {
  try {
    const auto call = v1::get_trace(id).here();
    const v1::Trace trace = co_await ask_host(peers_, host, call);
    if (const auto context = parse_traceparent(trace.traceparent)) remember(id, *context);
  } catch (const std::exception& error) {
    if (!scope_->cancelled())
      cluster_.node().platform().record("trace.context_unknown", {{"host", host}, {"reason", error.what()}});
  }
}

Task<void> Tracer::fetch_for_destination(std::string source, HandOverId id) {
  co_await fetch(std::move(source), id);
  auto waiting = awaiting_context_.extract(id);
  for (OpenSpan& open : waiting.mapped()) emit_for_destination(std::move(open), id);
}

// A plan enters the registry just before its span begins, so the context is fetched at the second sighting.
Task<void> Tracer::follow_plans() {
  for (std::map<std::string, unsigned> sightings;;) {
    co_await platform::sleep_for(cluster_.node().platform(), follow_plans_every);
    std::map<std::string, unsigned> before = std::exchange(sightings, {});
    for (const node::KeptPlan& plan : plans_.kept())
      if ((sightings[plan.id] = before[plan.id] + 1) == 2 && plan.host != cluster_.name())
        scope_->spawn(fetch(plan.host, plan.id));
  }
}

namespace {

Task<Response> get_trace(Service& service, CallTo<v1::get_trace> call) {
  const std::string& id = call.names.at("id");
  if (const auto context = service.tracer.find(id)) co_return call.reply({context->trace_id, to_traceparent(*context)});
  if (const std::string host = node::host_in(id); !host.empty() && !is_here(service, call, host))
    co_return co_await pass_on(service, call, host);
  const std::string why = service.tracer.enabled()
                              ? "there is no trace of '" + id + "': the ID is unknown or has expired"
                              : "host '" + service.cluster.name() + "' does not trace; set tracing.endpoint";
  co_return problem(Failure(Errc::not_found, why));
}

}  // namespace

std::vector<Route> trace_routes() { return {route<get_trace>()}; }

}  // namespace dwcp::api
