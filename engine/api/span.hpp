// Spans of distributed traces: W3C Trace Context, and the JSON of OTLP and Zipkin (docs/tracing.md).
#pragma once

#include <chrono>
#include <optional>
#include <span>
#include <string>

#include "engine/platform/record.hpp"

namespace dwcp::api {

struct TraceContext {
  std::string trace_id, span_id;  // 32 and 16 lower-case hexadecimal digits
  bool sampled = true;
};

// None for an invalid header, which the standard says to ignore.
std::optional<TraceContext> parse_traceparent(std::string_view header);
std::string to_traceparent(const TraceContext& context);

struct Span {
  using Value = decltype(platform::Field::value);

  TraceContext context;
  std::string parent_id;  // empty for a root
  std::string name, host;
  std::chrono::sys_time<Duration> start;
  Duration duration{0};
  std::string error;  // empty on success
  std::vector<std::pair<std::string, Value>> attributes;
};

// Request bodies for /v1/traces and /api/v2/spans.
std::string otlp_json(std::span<const Span> spans);
std::string zipkin_json(std::span<const Span> spans);

// A span as a log record, which is how it leaves a simulation.
constexpr std::string_view span_record = "trace.span";
platform::Fields span_fields(const Span& span);
// None if the line of events.jsonl is another record.
std::optional<Span> span_in_event(const std::string& line);

}  // namespace dwcp::api
