#include "engine/api/plan_request.hpp"

#include <algorithm>
#include <map>

#include "engine/api/json_text.hpp"
#include "engine/node/control/control_request.hpp"

namespace dwcp::api {
namespace {

using What = node::PlanWish::What;

constexpr double within_max_s = 7 * 24 * 3600.0;
constexpr unsigned plan_count_max = 10'000;
constexpr const char* plan_subjects =
    R"({"evacuate": HOST}, {"evacuate_hosts": [HOST, ...]}, {"evacuate_rack": RACK}, {"evacuate_site": SITE}, )"
    R"({"place": GUEST}, {"moves": [...]} or {"rebalance": true})";

[[noreturn]] void reject_field(const std::string& field, const Json& value, const std::string& expected) {
  constexpr std::size_t shown_max = 80;
  const std::string shown = value.is_structured() && !value.empty() ? "invalid" : to_text(value).substr(0, shown_max);
  throw Error(Errc::bad_value, "'" + field + "' is " + shown + "; expected " + expected);
}

std::string name_field(const std::string& field, const Json& value) {
  if (!value.is_string()) reject_field(field, value, "a name");
  return value.get<std::string>();
}

std::vector<std::string> names_field(const std::string& field, const Json& value) {
  if (!value.is_array() || value.empty()) reject_field(field, value, "a list of one or more names");
  std::vector<std::string> names;
  for (const Json& name : value) names.push_back(name_field(field, name));
  return names;
}

unsigned count_field(const std::string& field, const Json& value) {
  if (!value.is_number_unsigned() || value == 0 || value > plan_count_max)
    reject_field(field, value, "an integer from 1 to " + std::to_string(plan_count_max));
  return value.get<unsigned>();
}

std::vector<node::PlanOptions::Move> moves_field(const Json& value) {
  constexpr const char* expected = R"(a list of {"guest": GUEST, "to": HOST}, each with an optional "wave")";
  if (!value.is_array()) reject_field("moves", value, expected);
  std::vector<node::PlanOptions::Move> moves;
  for (const Json& move : value) {
    if (!move.contains("guest") || !move.contains("to") || move.size() != 2 + move.count("wave"))
      reject_field("moves", move, expected);
    moves.push_back({name_field("guest", move["guest"]), name_field("to", move["to"]),
                     move.contains("wave") ? count_field("wave", move["wave"]) : 1});
  }
  return moves;
}

std::string migration_field(Json value) {
  if (!value.is_object() || value.contains("guest") || value.contains("to"))
    reject_field("migration", value, "the options of POST /v1/migrations, without 'guest' and 'to'");
  if (value.empty()) return {};
  value["guest"] = "*";
  return node::order_text(node::parse_order(to_text(value)).value());
}

// Returns false if `field` is not an option.
bool read_plan_option(const std::string& field, const Json& value, PlanRequest& request) {
  node::PlanOptions& options = request.wish.options;
  if (field == "within_s") {
    if (!value.is_number() || value <= 0 || value > within_max_s) reject_field(field, value, "seconds up to 604800");
    request.within = from_seconds(value.get<double>());
  } else if (field == "to") {
    options.to = names_field(field, value);
  } else if (field == "first") {
    options.first = names_field(field, value);
  } else if (field == "at_once") {
    options.at_once = count_field(field, value);
  } else if (field == "at_once_per_host") {
    options.at_once_per_host = count_field(field, value);
  } else if (field == "consolidate" || field == "minimize_cost") {
    if (!value.is_boolean()) reject_field(field, value, "true or false");
    (field == "consolidate" ? options.consolidate : options.minimize_cost) = value.get<bool>();
  } else if (field == "migration") {
    options.migration = migration_field(value);
  } else {
    return false;
  }
  return true;
}

void read_plan_subject(const std::string& field, const Json& value, node::PlanWish& wish) {
  const std::map<std::string, What> subjects{{"evacuate", What::host},      {"evacuate_hosts", What::hosts},
                                             {"evacuate_rack", What::rack}, {"evacuate_site", What::site},
                                             {"place", What::guest},        {"moves", What::moves},
                                             {"rebalance", What::cluster}};
  const auto subject = subjects.find(field);
  if (subject == subjects.end())
    throw Error(Errc::bad_value, "unknown field '" + field + "'; expected " + plan_subjects +
                                     ", with the options within_s, to, first, at_once, at_once_per_host, consolidate, "
                                     "minimize_cost and migration");
  wish.what = subject->second;
  if (wish.what == What::hosts)
    wish.options.hosts = names_field(field, value);
  else if (wish.what == What::moves)
    wish.options.moves = moves_field(value);
  else if (wish.what != What::cluster)
    wish.name = name_field(field, value);
  else if (value != true)
    reject_field(field, value, "true");
}

}  // namespace

PlanRequest parse_plan_request(const std::string& body) {
  const Json json = parse_shallow(body);
  PlanRequest request;
  unsigned subjects = 0;
  if (json.is_object()) {
    for (const auto& [field, value] : json.items()) {
      if (read_plan_option(field, value, request)) continue;
      read_plan_subject(field, value, request.wish);
      ++subjects;
    }
  }
  if (subjects != 1) throw Error(Errc::bad_value, std::string("a plan request needs exactly one of ") + plan_subjects);
  if (request.wish.options.consolidate && request.wish.what != What::cluster)
    throw Error(Errc::bad_value, R"('consolidate' is an option of {"rebalance": true} only)");
  if (request.wish.options.minimize_cost && (request.wish.options.consolidate || request.wish.what == What::moves))
    throw Error(Errc::bad_value, "'minimize_cost' excludes 'consolidate' and 'moves'");
  return request;
}

}  // namespace dwcp::api
