// The schemas of all messages that a route reaches, from their field tables.
#include "engine/api/schema.hpp"

#include <algorithm>

#include "engine/api/messages/hosts.hpp"
#include "engine/api/routes.hpp"

namespace dwcp::api {
namespace {

using fields::Type;

Kind scalar_kind(const fields::Field& field) {
  switch (field.leaf().kind) {
    case Type::Kind::flag:
      return Kind::flag;
    case Type::Kind::whole:
      return field.is_number ? Kind::number : Kind::whole;
    case Type::Kind::number:
      return Kind::number;
    case Type::Kind::time:
      return Kind::time;
    default:
      return field.is_timestamp ? Kind::time : Kind::text;
  }
}

// Returns the name of the type's schema. A type without a name has none.
std::string_view add_schema(const Type& type, std::vector<Schema>& all) {
  const fields::Table table(type, nullptr);
  if (std::ranges::count(all, table.name(), &Schema::name) > 0) return table.name();
  Schema schema{table.name(), table.description(), {}, table.is_request()};
  for (const fields::Field& field : table.fields()) {
    const Type& leaf = field.leaf().kind == Type::Kind::embedded ? field.leaf().item() : field.leaf();
    const bool is_list =
        (field.type->kind == Type::Kind::optional ? field.type->item() : *field.type).kind == Type::Kind::list;
    Key key{field.name,          is_list ? Kind::texts : scalar_kind(field), field.description,
            field.choices(),     !table.is_request() && field.is_nullable(), table.is_request() && field.is_required,
            field.is_dispensable};
    if (leaf.kind == Type::Kind::object) {
      key.kind = is_list ? Kind::objects : Kind::object;
      key.of = add_schema(leaf, all);
    }
    schema.keys.push_back(key);
  }
  if (!schema.name.empty()) all.push_back(std::move(schema));
  return table.name();
}

std::vector<Schema> collect_schemas() {
  std::vector<Schema> all;
  for (const Route& route : routes())
    for (const Type* type : {route.types.body, route.types.reply, route.types.query}) add_schema(*type, all);
  add_schema(fields::type_of<v1::Problem>(), all);
  add_schema(fields::type_of<v1::Gone>(), all);
  std::ranges::sort(all, {}, &Schema::name);
  return all;
}

}  // namespace

const std::vector<Schema>& schemas() {
  static const std::vector<Schema> all = collect_schemas();
  return all;
}

const Schema& schema_named(std::string_view name) {
  const auto found = std::ranges::find(schemas(), name, &Schema::name);
  if (found == schemas().end()) throw Error(Errc::internal, "no schema '" + std::string(name) + "'");
  return *found;
}

}  // namespace dwcp::api
