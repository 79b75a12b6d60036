// Writes text directly: the state of a large cluster is written often, and a document tree would double the cost.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "engine/base/percent.hpp"
#include "engine/fields/json.hpp"

namespace dwcp::fields {
namespace {

void write_string(std::string& out, std::string_view text) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (std::ranges::all_of(text, is_plain))
    out.append(1, '"').append(text).append(1, '"');
  else
    out += nlohmann::ordered_json(text).dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

// Without the quotes of a string.
std::string scalar_text(const Type& type, const void* value) {
  Scalar scalar = type.get(value);
  if (const bool* flag = std::get_if<bool>(&scalar)) return *flag ? "true" : "false";
  if (const double* number = std::get_if<double>(&scalar)) return nlohmann::ordered_json(*number).dump();
  if (const std::uint64_t* whole = std::get_if<std::uint64_t>(&scalar))
    return type.kind == Type::Kind::choice ? std::string(word_at(type.words, *whole)) : std::to_string(*whole);
  return std::get<std::string>(std::move(scalar));
}

bool is_omitted(const Table& table, const Field& field) {
  return (field.is_omitted_if_empty || (table.is_request() && !field.is_required)) && field.type->is_empty(field.value);
}

// Tables bind members for reading too, so they need an object that is not const. Writing changes nothing.
void* bindable(const void* object) {
  return const_cast<void*>(object);  // NOLINT(cppcoreguidelines-pro-type-const-cast): see above
}

void write_fields(std::string& out, const Table& table) {
  const char* separator = "";
  for (const Field& field : table.fields()) {
    if (is_omitted(table, field)) continue;
    out.append(std::exchange(separator, ",")).append(1, '"').append(field.name).append("\":");
    const bool is_absent = field.presence != nullptr && !*field.presence;
    if (is_absent || (field.is_null_if_empty && field.type->is_empty(field.value)))
      out += "null";
    else
      write_json(out, *field.type, field.value);
  }
}

void write_items(std::string& out, const Type& type, void* list) {
  for (std::size_t i = 0; i < type.size(list); ++i) {
    if (i > 0) out += ',';
    if (type.kind == Type::Kind::map) {
      write_string(out, type.key(list, i));
      out += ':';
    }
    write_json(out, type.item(), type.at(list, i));
  }
}

std::string query_value(const Type& type, void* value) {
  if (type.kind == Type::Kind::optional) return query_value(type.item(), type.at(value, 0));
  if (type.kind != Type::Kind::list) return percent_encoded(scalar_text(type, value));
  std::string text;
  for (std::size_t i = 0; i < type.size(value); ++i)
    text.append(i > 0 ? "," : "").append(query_value(type.item(), type.at(value, i)));
  return text;
}

}  // namespace

void write_json(std::string& out, const Type& type, const void* value) {
  switch (type.kind) {
    case Type::Kind::flag:
    case Type::Kind::whole:
    case Type::Kind::number:
      out += scalar_text(type, value);
      return;
    case Type::Kind::text:
    case Type::Kind::choice:
    case Type::Kind::time:
      write_string(out, scalar_text(type, value));
      return;
    case Type::Kind::embedded:
      out += type.is_empty(value) ? "null" : scalar_text(type, value);
      return;
    case Type::Kind::optional:
      if (type.is_empty(value))
        out += "null";
      else
        write_json(out, type.item(), type.at(bindable(value), 0));
      return;
    case Type::Kind::object:
      out += '{';
      write_fields(out, Table(type, bindable(value)));
      out += '}';
      return;
    case Type::Kind::list:
    case Type::Kind::map:
      out += type.kind == Type::Kind::list ? '[' : '{';
      write_items(out, type, bindable(value));
      out += type.kind == Type::Kind::list ? ']' : '}';
      return;
  }
}

std::string write_query(const Type& type, const void* object) {
  const Table table(type, bindable(object));
  std::string query;
  for (const Field& field : table.fields())
    if (!is_omitted(table, field))
      query.append(query.empty() ? "" : "&")
          .append(field.name)
          .append("=")
          .append(query_value(*field.type, field.value));
  return query;
}

}  // namespace dwcp::fields
