// The description of the API (OpenAPI 3.1.0), from the table of routes and the schemas.
#include "engine/api/json_text.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/api/routes.hpp"
#include "engine/api/schema.hpp"

namespace dwcp::api {
namespace {

Json reference_to(std::string_view schema) { return {{"$ref", "#/components/schemas/" + std::string(schema)}}; }

// Clients of earlier releases read these schemas in place, and generators need the name.
Json with_reference(Json schema, std::string_view name) {
  schema.update(reference_to(name));
  return schema;
}

Json words_of(std::string_view text) {
  Json words = Json::array();
  for (;;) {
    const std::size_t end = text.find('|');
    words.push_back(text.substr(0, end));
    if (end == std::string_view::npos) return words;
    text.remove_prefix(end + 1);
  }
}

Json type_of(const Key& key) {
  switch (key.kind) {
    case Kind::text:
      return key.of.empty() ? Json{{"type", "string"}} : Json{{"type", "string"}, {"enum", words_of(key.of)}};
    case Kind::texts:
      return {{"type", "array"}, {"items", {{"type", "string"}}}};
    case Kind::whole:
      return {{"type", "integer"}, {"format", "int64"}, {"minimum", 0}};
    case Kind::number:
      return {{"type", "number"}, {"format", "double"}};
    case Kind::flag:
      return {{"type", "boolean"}};
    case Kind::time:
      return {{"type", "string"}, {"format", "date-time"}};
    case Kind::object:
      return key.of.empty() ? Json{{"type", "object"}} : with_reference({{"type", "object"}}, key.of);
    case Kind::objects:
      break;
  }
  return {{"type", "array"}, {"items", key.of.empty() ? Json{{"type", "object"}} : reference_to(key.of)}};
}

Json described(const Schema& schema) {
  Json json{{"type", "object"}, {"description", schema.says}};
  json["properties"] = Json::object();
  Json required = Json::array();
  for (const Key& key : schema.keys) {
    Json type = type_of(key);
    if (schema.is_request && key.kind == Kind::object) {  // in place, so that a request shows all of its options
      type = described(schema_named(key.of));
      type["title"] = key.of;
    }
    if (key.may_be_null) type = {{"anyOf", {std::move(type), {{"type", "null"}}}}};
    type["description"] = key.says;
    json["properties"][std::string(key.name)] = std::move(type);
    if (key.required || !(schema.is_request || key.may_be_missing)) required.push_back(key.name);
  }
  json["required"] = std::move(required);
  // Answers may get more keys, which clients pass over; requests are refused with keys that are not known.
  if (schema.is_request) json["additionalProperties"] = false;
  return json;
}

std::string list_name(const Route& route) { return std::string(route.gives) + "List"; }

Json list_schema(const Route& route) {
  Json schema = described({"", route.says, {{route.list, Kind::objects, "The items.", route.gives}}});
  if (!route.query.empty())
    schema["properties"]["next"] = {{"type", "string"}, {"description", "The next page's cursor; absent on the last."}};
  return schema;
}

Json event_schema() {
  Json schema{{"description", "One server-sent event, with its data parsed as JSON."}};
  const std::pair<const char*, const char*> kinds[] = {
      {"snapshot", "State"},      {"host", "Host"}, {"guest", "Guest"}, {"path", "Path"},
      {"migration", "Migration"}, {"plan", "Plan"}, {"gone", "Gone"},   {"replication", "Replication"}};
  for (const auto& [event, data] : kinds)
    schema["oneOf"].push_back(described({"",
                                         schema_named(data).says,
                                         {{"id", Kind::text, "Send it as Last-Event-ID to resume."},
                                          {"event", Kind::text, "The type of the data.", event},
                                          {"data", Kind::object, "The whole object.", data}}}));
  return schema;
}

Json answer_of(const Route& route) {
  Json content;
  if (!route.gives.empty())
    content["application/json"]["schema"] =
        route.list.empty() ? reference_to(route.gives) : with_reference(list_schema(route), list_name(route));
  else if (route.operation == v1::stream_events.id)
    content["text/event-stream"]["schema"] = reference_to("Event");
  else if (route.operation == v1::get_openapi.id)
    content["application/json"]["schema"]["type"] = "object";
  else
    content["text/plain"]["schema"]["type"] = "string";
  return {{"description", route.says}, {"content", std::move(content)}};
}

Json component(const std::string& path) { return {{"$ref", "#/components/" + path}}; }

constexpr std::string_view description_head = R"json({
  "openapi": "3.1.0",
  "info": {"title": "dwcp", "version": "", "description": "Monitor and manage the cluster through any of its agents.",
           "license": {"name": "MIT", "identifier": "MIT"}},
  "servers": [{"url": "https://{agent}", "variables": {"agent": {"default": "localhost:4700"}}}],
  "security": [{"clientCertificate": []}],
  "paths": {},
  "components": {
    "securitySchemes": {"clientCertificate": {"type": "mutualTLS",
      "description": "A certificate from the cluster's CA, which names the role. The control socket needs none."}},
    "responses": {"Problem": {"description": "Error details",
      "content": {"application/problem+json": {"schema": {"$ref": "#/components/schemas/Problem"}}}}}
  }
})json";

constexpr std::string_view header_parameters = R"json({
      "IdempotencyKey": {"name": "Idempotency-Key", "in": "header", "schema": {"type": "string", "maxLength": 255},
        "description": "A retry with the same key returns the first successful response, through any agent."},
      "Traceparent": {"name": "traceparent", "in": "header", "schema": {"type": "string"},
        "description": "W3C Trace Context: the request's spans join this trace."},
      "LastEventId": {"name": "Last-Event-ID", "in": "header", "schema": {"type": "string"},
        "description": "Resumes after this event, or with a new snapshot."}
})json";

Json parameters_of(const Route& route) {
  Json parameters = Json::array();
  std::string_view rest = route.path;
  for (std::size_t open; (open = rest.find('{')) != std::string_view::npos;) {
    const std::size_t close = rest.find('}', open);
    parameters.push_back({{"name", rest.substr(open + 1, close - open - 1)},
                          {"in", "path"},
                          {"required", true},
                          {"schema", {{"type", "string"}}}});
    rest.remove_prefix(close + 1);
  }
  if (route.can_be_here)
    parameters.push_back({{"name", "here"},
                          {"in", "query"},
                          {"description", "Restricts the request to this host. Takes no value."},
                          {"allowEmptyValue", true},
                          {"schema", {{"type", "string"}, {"maxLength", 0}}}});
  if (!route.query.empty())
    for (const Key& key : schema_named(route.query).keys)
      parameters.push_back({{"name", key.name},
                            {"in", "query"},
                            {"description", key.says},
                            {"explode", false},
                            {"schema", type_of(key)}});
  const Json headers = Json::parse(header_parameters);
  if (route.takes_idempotency_key()) parameters.push_back(headers.at("IdempotencyKey"));
  if (route.method != "GET") parameters.push_back(headers.at("Traceparent"));
  if (route.operation == v1::stream_events.id) parameters.push_back(headers.at("LastEventId"));
  return parameters;
}

}  // namespace

std::string openapi(std::string_view version) {
  Json json = Json::parse(description_head);
  json["info"]["version"] = version;
  json["components"]["schemas"]["Event"] = event_schema();
  for (const Route& route : routes()) {
    if (!route.list.empty()) json["components"]["schemas"][list_name(route)] = list_schema(route);
    Json operation{{"operationId", route.operation}, {"summary", route.says}};
    if (!route.query.empty()) operation["x-query"] = reference_to(route.query);
    if (route.role != security::Role::unsaid)
      operation["description"] = "For the role " + std::string(security::name_of(route.role)) + " and above.";
    if (Json parameters = parameters_of(route); !parameters.empty()) operation["parameters"] = std::move(parameters);
    if (!route.takes.empty())
      operation["requestBody"] = {{"required", true},
                                  {"content", {{"application/json", {{"schema", reference_to(route.takes)}}}}}};
    operation["responses"][std::to_string(route.status)] = answer_of(route);
    for (const char* status : {"4XX", "default"}) operation["responses"][status] = component("responses/Problem");
    std::string method(route.method);
    for (char& c : method) c = static_cast<char>(c - 'A' + 'a');
    json["paths"][std::string(route.path)][method] = std::move(operation);
  }
  for (const Schema& schema : schemas()) json["components"]["schemas"][std::string(schema.name)] = described(schema);
  return json.dump(2) + "\n";
}

}  // namespace dwcp::api
