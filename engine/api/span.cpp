#include "engine/api/span.hpp"

#include <algorithm>
#include <map>

#include "engine/api/json_text.hpp"

namespace dwcp::api {
namespace {

bool is_lower_hex(std::string_view text) { return text.find_first_not_of("0123456789abcdef") == text.npos; }
bool is_valid_id(std::string_view text) { return is_lower_hex(text) && text.find_first_not_of('0') != text.npos; }

bool is_server_span(const Span& span) {
  return std::ranges::any_of(span.attributes, [](const auto& one) { return one.first == "http.route"; });
}

Json attribute_json(const Span::Value& value) {
  return std::visit([](const auto& plain) { return Json(plain); }, value);
}

Span::Value attribute_value(const Json& json) {
  if (json.is_string()) return json.get<std::string>();
  if (json.is_boolean()) return json.get<bool>();
  if (json.is_number_float()) return json.get<double>();
  return json.get<std::int64_t>();
}

// OTLP writes 64-bit integers as strings.
Json otlp_attribute(const std::string& key, const Json& value) {
  Json attribute;
  attribute["key"] = key;
  if (value.is_number_integer())
    attribute["value"]["intValue"] = value.dump();
  else
    attribute["value"][value.is_string() ? "stringValue" : value.is_boolean() ? "boolValue" : "doubleValue"] = value;
  return attribute;
}

Json otlp_span(const Span& span) {
  constexpr int kind_internal = 1, kind_server = 2, status_error = 2;
  const Duration start = span.start.time_since_epoch();
  Json json{{"traceId", span.context.trace_id},
            {"spanId", span.context.span_id},
            {"name", span.name},
            {"kind", is_server_span(span) ? kind_server : kind_internal},
            {"startTimeUnixNano", std::to_string(start.count())},
            {"endTimeUnixNano", std::to_string((start + span.duration).count())}};
  if (!span.parent_id.empty()) json["parentSpanId"] = span.parent_id;
  for (const auto& [key, value] : span.attributes)
    json["attributes"].push_back(otlp_attribute(key, attribute_json(value)));
  if (!span.error.empty()) json["status"] = {{"code", status_error}, {"message", span.error}};
  return json;
}

}  // namespace

// VERSION-TRACE-SPAN-FLAGS; later versions may append fields.
std::optional<TraceContext> parse_traceparent(std::string_view header) {
  constexpr std::size_t size = 55;
  if (header.size() < size || header[2] != '-' || header[35] != '-' || header[52] != '-') return {};
  const std::string_view version = header.substr(0, 2), trace = header.substr(3, 32), span = header.substr(36, 16),
                         flags = header.substr(53, 2);
  if (header.size() > size && (version == "00" || header[size] != '-')) return {};
  if (!is_lower_hex(version) || version == "ff" || !is_valid_id(trace) || !is_valid_id(span) || !is_lower_hex(flags))
    return {};
  return TraceContext{std::string(trace), std::string(span), (std::stoi(std::string(flags), nullptr, 16) & 1) != 0};
}

std::string to_traceparent(const TraceContext& context) {
  return "00-" + context.trace_id + "-" + context.span_id + (context.sampled ? "-01" : "-00");
}

std::string otlp_json(std::span<const Span> spans) {
  std::map<std::string, Json> by_host;
  for (const Span& span : spans) by_host[span.host].push_back(otlp_span(span));
  Json body{{"resourceSpans", Json::array()}};
  for (auto& [host, list] : by_host) {
    Json& resource = body["resourceSpans"].emplace_back();
    resource["resource"]["attributes"] = {otlp_attribute("service.name", "dwcp"), otlp_attribute("host.name", host)};
    resource["scopeSpans"][0]["scope"]["name"] = "dwcp";
    resource["scopeSpans"][0]["spans"] = std::move(list);
  }
  return to_text(body);
}

std::string zipkin_json(std::span<const Span> spans) {
  constexpr std::chrono::microseconds unit(1);
  Json body = Json::array();
  for (const Span& span : spans) {
    Json json{{"traceId", span.context.trace_id},
              {"id", span.context.span_id},
              {"name", span.name},
              {"timestamp", span.start.time_since_epoch() / unit},
              {"duration", std::max<std::int64_t>(1, span.duration / unit)}};
    if (!span.parent_id.empty()) json["parentId"] = span.parent_id;
    if (is_server_span(span)) json["kind"] = "SERVER";
    json["localEndpoint"]["serviceName"] = "dwcp";
    json["tags"]["host.name"] = span.host;
    for (const auto& [key, value] : span.attributes) {
      const Json tag = attribute_json(value);
      json["tags"][key] = tag.is_string() ? tag : Json(tag.dump());
    }
    if (!span.error.empty()) json["tags"]["error"] = span.error;
    body.push_back(std::move(json));
  }
  return to_text(body);
}

platform::Fields span_fields(const Span& span) {
  Json attributes = Json::object();
  for (const auto& [key, value] : span.attributes) attributes[key] = attribute_json(value);
  return {{"span", span.name},
          {"trace_id", span.context.trace_id},
          {"span_id", span.context.span_id},
          {"parent_id", span.parent_id},
          {"host", span.host},
          {"start_unix_nano", span.start.time_since_epoch()},
          {"duration_ns", span.duration},
          {"error", span.error},
          {"attributes", to_text(attributes)}};
}

std::optional<Span> span_in_event(const std::string& line) {
  if (!line.contains(span_record)) return {};
  const Json event = Json::parse(line);
  const auto text = [&](const char* key) { return event.at(key).get<std::string>(); };
  if (text("event") != span_record) return {};
  Span span;
  span.context = {text("trace_id"), text("span_id")};
  span.parent_id = text("parent_id");
  span.name = text("span");
  span.host = text("host");
  span.start += Duration(event.at("start_unix_nano").get<std::int64_t>());
  span.duration = Duration(event.at("duration_ns").get<std::int64_t>());
  span.error = text("error");
  const Json attributes = Json::parse(text("attributes"));
  for (const auto& [key, value] : attributes.items()) span.attributes.emplace_back(key, attribute_value(value));
  return span;
}

}  // namespace dwcp::api
