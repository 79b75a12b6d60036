// Turns this host's requests, plans and migration phases into spans (docs/tracing.md).
//
// Trace context reaches a migration's source with the request. Destinations, and agents that may resume a plan, fetch
// it in the background from GET /v1/traces/{id}, so that neither the migration protocol nor the registry carries it.
#pragma once

#include <deque>
#include <map>

#include "engine/api/http_peers.hpp"
#include "engine/api/span.hpp"
#include "engine/node/plans/plans.hpp"

namespace dwcp::api {

class Tracer {
 public:
  static constexpr std::size_t contexts_max = 4096;  // the oldest are forgotten

  struct OpenSpan {
    Span span;
    TimePoint began;
  };

  // All three outlive the tracer.
  Tracer(node::Cluster& cluster, node::Plans& plans, HttpPeers& peers)
      : cluster_(cluster), plans_(plans), peers_(peers) {}

  // Starts tracing. `sink` receives each sampled span when it ends, and must not block. Lookups run in `scope`, which
  // lives for as long as the node runs.
  void enable(platform::Scope& scope, std::function<void(Span)> sink);
  bool enabled() const { return scope_ != nullptr; }

  OpenSpan begin(std::string name, const std::optional<TraceContext>& parent);
  void end(OpenSpan open, std::string error, const platform::Fields& attributes = {});

  // These do nothing unless tracing is enabled. A plan without a traceparent continues the trace that created it.
  void plan_created(const std::string& id, std::string_view traceparent);
  void plan_started(const node::Plan& plan, std::string_view traceparent, TimePoint requested);
  void job_changed(const node::Job& job);

  // By the ID of a plan or migration, or by "GUEST@EPOCH@SOURCE" of a hand-over.
  std::optional<TraceContext> find(const std::string& id) const;

 private:
  using HandOverId = std::string;

  TimePoint now() const { return cluster_.node().platform().now(); }
  void emit(OpenSpan open);
  void remember(const std::string& id, const TraceContext& context);
  OpenSpan& span_of(const node::Plan& plan);
  void plan_ended(const node::Plan& plan);
  void source_phase(const migration::PhaseChange& change);
  void destination_phase(const migration::PhaseChange& change);
  Task<void> fetch(std::string host, std::string id);
  Task<void> fetch_for_destination(std::string source, HandOverId id);
  void emit_for_destination(OpenSpan open, const HandOverId& id);
  Task<void> follow_plans();

  node::Cluster& cluster_;
  node::Plans& plans_;
  HttpPeers& peers_;
  platform::Scope* scope_ = nullptr;
  std::function<void(Span)> sink_;
  std::uint64_t spans_begun_ = 0;
  Duration calendar_offset_{0};
  std::map<std::string, TraceContext> contexts_;
  std::deque<std::string> context_order_;
  std::map<std::string, OpenSpan> plan_spans_;
  std::map<VmId, OpenSpan> migration_spans_, source_phases_;
  std::map<HandOverId, OpenSpan> destination_phases_;
  std::map<HandOverId, std::vector<OpenSpan>> awaiting_context_;
};

}  // namespace dwcp::api
