#include "cli/agent/json_output.hpp"

#include <iostream>
#include <nlohmann/json.hpp>

namespace dwcp::cli {

std::string compact_json(std::string_view json) { return nlohmann::ordered_json::parse(json).dump(); }

void print_json(std::string_view json) { std::cout << json << '\n' << std::flush; }

JsonObject& JsonObject::set_json(std::string_view name, std::string_view json) {
  return merge("{" + fields::encode(std::string(name)) + ":" + std::string(json) + "}");
}

JsonObject& JsonObject::merge(std::string_view object) {
  auto all = nlohmann::ordered_json::parse(json_);
  all.update(nlohmann::ordered_json::parse(object));
  json_ = all.dump();
  return *this;
}

JsonObject& JsonObject::erase(std::string_view name) {
  auto all = nlohmann::ordered_json::parse(json_);
  all.erase(std::string(name));
  json_ = all.dump();
  return *this;
}

JsonObject& JsonObject::filter_json(std::string_view list, const std::function<bool(const std::string&)>& keep) {
  auto all = nlohmann::ordered_json::parse(json_);
  if (const auto items = all.find(std::string(list)); items != all.end() && items->is_array())
    std::erase_if(items->get_ref<nlohmann::ordered_json::array_t&>(),
                  [&](const auto& one) { return !keep(one.dump()); });
  json_ = all.dump();
  return *this;
}

std::string JsonObject::indented() const { return nlohmann::ordered_json::parse(json_).dump(1); }

}  // namespace dwcp::cli
