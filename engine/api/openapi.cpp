// The description of the API (OpenAPI 3.1.0), from the table of routes and the schemas.
#include "engine/api/json_text.hpp"
#include "engine/api/routes.hpp"

namespace dwcp::api {
namespace {

Json reference_to(std::string_view schema) { return {{"$ref", "#/components/schemas/" + std::string(schema)}}; }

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
      return {{"type", "integer"}, {"minimum", 0}};
    case Kind::number:
      return {{"type", "number"}};
    case Kind::flag:
      return {{"type", "boolean"}};
    case Kind::time:
      return {{"type", "string"}, {"format", "date-time"}};
    case Kind::object:
      return key.of.empty() ? Json{{"type", "object"}} : reference_to(key.of);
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
    if (key.may_be_null) type = {{"anyOf", {std::move(type), {{"type", "null"}}}}};
    type["description"] = key.says;
    json["properties"][std::string(key.name)] = std::move(type);
    if (key.required || !schema.is_request) required.push_back(key.name);
  }
  json["required"] = std::move(required);
  // Answers may get more keys, which clients pass over; requests are refused with keys that are not known.
  if (schema.is_request) json["additionalProperties"] = false;
  return json;
}

Json answer_of(const Route& route) {
  Json answer{{"description", route.says}};
  if (route.gives.empty()) return answer;
  Json schema = reference_to(route.gives);
  if (!route.list.empty()) {
    const std::string key(route.list);
    schema = {{"type", "object"}, {"required", Json::array({key})}};
    schema["properties"][key] = {{"type", "array"}, {"items", reference_to(route.gives)}};
  }
  answer["content"]["application/json"]["schema"] = std::move(schema);
  return answer;
}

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
      parameters.push_back({{"name", key.name}, {"in", "query"}, {"description", key.says}, {"schema", type_of(key)}});
  return parameters;
}

}  // namespace

std::string openapi(std::string_view version) {
  Json json{{"openapi", "3.1.0"},
            {"info",
             {{"title", "dwcp"},
              {"version", version},
              {"description", "Monitor and manage the cluster through any of its agents."}}}};
  for (const Route& route : routes()) {
    Json operation{{"summary", route.says}};
    if (route.role != security::Role::unsaid)
      operation["description"] = "For the role " + std::string(security::name_of(route.role)) + " and above.";
    if (Json parameters = parameters_of(route); !parameters.empty()) operation["parameters"] = std::move(parameters);
    if (!route.takes.empty())
      operation["requestBody"] = {{"required", true},
                                  {"content", {{"application/json", {{"schema", reference_to(route.takes)}}}}}};
    operation["responses"][std::to_string(route.status)] = answer_of(route);
    operation["responses"]["default"] = {
        {"description", "Error details"},
        {"content", {{"application/problem+json", {{"schema", reference_to("Problem")}}}}}};
    std::string method(route.method);
    for (char& c : method) c = static_cast<char>(c - 'A' + 'a');
    json["paths"][std::string(route.path)][method] = std::move(operation);
  }
  for (const Schema& schema : schemas()) json["components"]["schemas"][std::string(schema.name)] = described(schema);
  return json.dump(2) + "\n";
}

}  // namespace dwcp::api
