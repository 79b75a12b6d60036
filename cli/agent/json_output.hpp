// What commands print with --json.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "engine/fields/json.hpp"

namespace dwcp::cli {

// The same object without white space.
std::string compact_json(std::string_view json);
// Prints one line, and flushes it.
void print_json(std::string_view json);

// A JSON object that a command composes from an agent's reply and values of its own.
class JsonObject {
 public:
  explicit JsonObject(std::string json = "{}") : json_(std::move(json)) {}

  // Replaces or appends a field.
  template <class T>
  JsonObject& set(std::string_view name, const T& value) {
    return set_json(name, fields::encode(value));
  }
  JsonObject& set_json(std::string_view name, std::string_view json);
  // Replaces or appends all fields of another object.
  JsonObject& merge(std::string_view object);
  JsonObject& erase(std::string_view name);
  // Keeps those items of a list for which `keep` holds.
  template <class Item>
  JsonObject& filter(std::string_view list, const std::function<bool(const Item&)>& keep) {
    return filter_json(list, [&keep](const std::string& item) { return keep(fields::decode_loosely<Item>(item)); });
  }

  const std::string& text() const { return json_; }
  std::string indented() const;
  void print() const { print_json(json_); }

 private:
  JsonObject& filter_json(std::string_view list, const std::function<bool(const std::string&)>& keep);

  std::string json_;
};

}  // namespace dwcp::cli
