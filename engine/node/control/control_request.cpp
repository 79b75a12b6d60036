#include "engine/node/control/control_request.hpp"
#include "engine/migration/name_map.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>

namespace dwcp::node {
namespace {

using Json = nlohmann::json;

constexpr double duration_max_s = 7 * 24 * 3600.0;
constexpr std::size_t value_shown_max = 80;  // characters of a client's value in an answer
constexpr unsigned throttle_percent_max = 99, priority_max = 9;
constexpr std::size_t names_max = 256;  // in one list

constexpr std::array<std::string_view, 3> on_timeout_names = {"cancel", "pause", "post-copy"};  // as OnTimeout has them

constexpr std::array<std::string_view, 3> not_converging_names = {"stop-guest", "cancel", "go-on"};
constexpr unsigned rounds_limit = 1000;

std::string shown(const Json& value) {
  std::string text = value.dump(-1, ' ', true, Json::error_handler_t::replace);
  if (text.size() > value_shown_max) text.replace(value_shown_max, std::string::npos, "...");
  return text;
}

[[noreturn]] void object_to(const std::string& field, const Json& value, const std::string& right) {
  throw Error(Errc::bad_value, "'" + field + "' is " + shown(value) + "; expected " + right);
}

// The fields of one request, each asked for once; what was not asked for is unknown.
class Fields {
 public:
  explicit Fields(const Json& json) : json_(json) {}

  const Json* find(const std::string& field) {
    known_.push_back(field);
    const auto found = json_.find(field);
    return found == json_.end() || found->is_null() ? nullptr : &*found;
  }
  std::optional<std::string> name(const std::string& field) {
    const Json* value = find(field);
    if (!value) return {};
    if (!value->is_string()) object_to(field, *value, "a string");
    auto text = value->get<std::string>();
    if (text.empty() || text.size() > name_size_max)
      object_to(field, *value, "a string of 1 to " + std::to_string(name_size_max) + " bytes");
    return text;
  }
  std::string required_name(const std::string& field) {
    auto text = name(field);
    if (!text) throw Error(Errc::bad_value, "'" + field + "' is missing; expected a string");
    return std::move(*text);
  }
  bool flag(const std::string& field) {
    const Json* value = find(field);
    if (value && !value->is_boolean()) object_to(field, *value, "true or false");
    return value && value->get<bool>();
  }
  std::vector<std::string> names(const std::string& field) {
    const Json* value = find(field);
    if (!value) return {};
    const auto is_name = [](const Json& one) {
      return one.is_string() && !one.get_ref<const std::string&>().empty() &&
             one.get_ref<const std::string&>().size() <= name_size_max;
    };
    if (!value->is_array() || value->size() > names_max || !std::ranges::all_of(*value, is_name))
      object_to(field, *value, "a list of up to " + std::to_string(names_max) + " names");
    return value->get<std::vector<std::string>>();
  }
  std::optional<Duration> seconds(const std::string& field) {
    const Json* value = find(field);
    if (!value) return {};
    const double number = value->is_number() ? value->get<double>() : -1;
    if (!(number >= 0 && number <= duration_max_s)) object_to(field, *value, "seconds from 0 to 604800");
    return from_seconds(number);
  }
  std::optional<unsigned> whole(const std::string& field, unsigned most) {
    const Json* value = find(field);
    if (!value) return {};
    if (!value->is_number_unsigned() || value->get<std::uint64_t>() > most)
      object_to(field, *value, "an integer from 0 to " + std::to_string(most));
    return value->get<unsigned>();
  }
  std::optional<BitRate> rate(const std::string& field) {
    const Json* value = find(field);
    if (!value) return {};
    const double number = value->is_number() ? value->get<double>() : -1;
    if (number != 0 && !(number >= 1e5 && number <= 1e15))
      object_to(field, *value, "at least 100000 bit/s, or 0 for no limit");
    return BitRate(static_cast<std::uint64_t>(number));
  }
  void expect_no_other() const {
    for (const auto& [key, value] : json_.items()) {
      if (std::ranges::find(known_, key) != known_.end()) continue;
      std::string known;
      for (const std::string& name : known_) known += (known.empty() ? "" : ", ") + name;
      throw Error(Errc::bad_value, "unknown field " + shown(key) + "; expected one of: " + known);
    }
  }

 private:
  const Json& json_;
  std::vector<std::string> known_;
};

std::optional<migration::OnTimeout> on_timeout(Fields& fields) {
  const Json* value = fields.find("on_timeout");
  if (!value) return {};
  for (std::size_t i = 0; i < on_timeout_names.size(); ++i)
    if (*value == on_timeout_names[i]) return static_cast<migration::OnTimeout>(i);
  object_to("on_timeout", *value, "cancel, pause or post-copy");
}

std::optional<migration::WhenNotConverging> not_converging(Fields& fields) {
  const Json* value = fields.find("not_converging");
  if (!value) return {};
  for (std::size_t i = 0; i < not_converging_names.size(); ++i)
    if (*value == not_converging_names[i]) return static_cast<migration::WhenNotConverging>(i);
  object_to("not_converging", *value, "stop-guest, cancel or go-on");
}

std::optional<mode::Mode> path_mode(Fields& fields) {
  const Json* value = fields.find("mode");
  if (!value || *value == "auto") return {};
  const auto named = value->is_string() ? mode::mode_named(value->get_ref<const std::string&>()) : std::nullopt;
  if (!named) object_to("mode", *value, "auto, datacenter, hybrid or internet");
  return named;
}

void read_staging(Fields& fields, Order& order) {
  order.stage = fields.flag("stage");
  order.stage_limit = fields.seconds("stage_limit_s");
  order.switchover_in = fields.seconds("switchover_in_s");
  if (order.stage_limit == Duration(0)) object_to("stage_limit_s", 0, "more than 0");
  if (!order.stage && (order.stage_limit || order.switchover_in))
    throw Error(Errc::bad_value, "'stage_limit_s' and 'switchover_in_s' need 'stage'");
  if (order.stage && (order.movement != migration::Movement::pre_copy || order.allow_post_copy ||
                      order.on_timeout == migration::OnTimeout::post_copy))
    object_to("stage", true, "it without 'carry' and post-copy");
}

void read_options(Fields& fields, Order& order) {
  if (fields.flag("post_copy")) order.movement = migration::Movement::post_copy;
  if (fields.flag("carry")) order.movement = migration::Movement::carried;
  if (fields.flag("encode")) order.encoding = migration::Encoding::engine;
  order.copy_disks = fields.flag("copy_storage");
  order.downtime_max = fields.seconds("downtime_max_s");
  order.timeout = fields.seconds("timeout_s");
  order.on_timeout = on_timeout(fields);
  order.throttle_max = fields.whole("throttle_max_percent", throttle_percent_max);
  order.within = fields.seconds("within_s");
  order.priority = fields.whole("priority", priority_max);
  order.disks = {.copy = fields.names("copy_disks"),
                 .keep = fields.names("keep_disks"),
                 .overwrite = fields.flag("overwrite"),
                 .eject = fields.flag("eject"),
                 .sync_writes = fields.flag("sync_writes")};
  order.mode = path_mode(fields);
  order.rounds_max = fields.whole("rounds_max", rounds_limit);
  if (order.rounds_max && *order.rounds_max < 2) object_to("rounds_max", *order.rounds_max, "at least 2");
  order.not_converging = not_converging(fields);
  order.switchover_timeout = fields.seconds("switchover_timeout_s");
  order.downtime_cap = fields.seconds("escalate_s");
  order.bandwidth_max = fields.rate("bandwidth_max_bps");
  order.allow_post_copy = fields.flag("allow_post_copy");
  if (order.allow_post_copy &&
      (order.movement == migration::Movement::carried || order.encoding == migration::Encoding::engine))
    object_to("allow_post_copy", true, "it without 'carry' and 'encode'");
  order.offline = fields.flag("offline");
  read_staging(fields, order);
  order.map = fields.names("map");
  static_cast<void>(migration::NameMap(order.map));  // throws
}

MigrateRequest migrate_request(Fields& fields) {
  MigrateRequest request;
  request.order.vm = VmId(fields.required_name("vm"));
  request.order.to = fields.required_name("to");
  read_options(fields, request.order);
  request.follow = fields.flag("follow");
  return request;
}

Order order_in(const Json& json) {
  Fields fields(json);
  Order order;
  order.vm = VmId(fields.required_name("guest"));
  order.to = fields.name("to").value_or("");
  read_options(fields, order);
  fields.expect_no_other();
  return order;
}

// "[json.exception.parse_error.101] parse error at ...": the library's own mark is of no use to a client.
Failure no_object(const Json::exception& error) {
  std::string why = error.what();
  if (const auto mark = why.find("] "); mark != std::string::npos) why.erase(0, mark + 2);
  return {Errc::protocol_error, "invalid JSON object: " + why};
}

ControlRequest read(const Json& json) {
  Fields fields(json);
  const Json* version = fields.find("dwcp");
  if (!version) throw Error(Errc::version_mismatch, "the request lacks \"dwcp\":" + std::to_string(control_version));
  if (*version != control_version)
    throw Error(Errc::version_mismatch, "the request has version " + shown(*version) + "; this agent supports " +
                                            std::to_string(control_version));
  if (const Json* id = fields.find("id"); id && !id->is_number_unsigned()) object_to("id", *id, "an integer");
  const Json* what = fields.find("do");
  constexpr const char* possible = "status, migrate, cancel or follow";
  if (!what) throw Error(Errc::bad_value, std::string("'do' is missing; expected ") + possible);

  ControlRequest request;
  if (*what == "status") {
    StatusRequest status;
    if (auto vm = fields.name("vm")) status.vm = VmId(std::move(*vm));
    request.what = std::move(status);
  } else if (*what == "migrate") {
    request.what = migrate_request(fields);
  } else if (*what == "cancel") {
    request.what = CancelRequest{VmId(fields.required_name("vm"))};
  } else if (*what == "follow") {
    request.what = FollowRequest{VmId(fields.required_name("vm"))};
  } else {
    object_to("do", *what, possible);
  }
  fields.expect_no_other();
  return request;
}

}  // namespace

Result<ControlRequest> parse_request(std::string_view line, std::optional<std::uint64_t>& id) {
  id.reset();
  if (line.size() > request_size_max)
    return Failure(Errc::frame_too_large, "a request of " + std::to_string(line.size()) + " bytes; expected at most " +
                                              std::to_string(request_size_max));
  try {
    const Json json = Json::parse(line);
    if (!json.is_object()) return Failure(Errc::protocol_error, "expected one JSON object per line");
    if (const auto found = json.find("id"); found != json.end() && found->is_number_unsigned())
      id = found->get<std::uint64_t>();
    return read(json);
  } catch (const Json::exception& error) {
    return no_object(error);
  } catch (const Error& error) {
    return Failure(error.code(), error.detail());
  }
}

std::string order_text(const Order& order) {
  Json json{{"guest", order.vm.text}};
  if (!order.to.empty()) json["to"] = order.to;
  const auto say = [&](const char* field, const auto& value) {
    if (value != std::decay_t<decltype(value)>()) json[field] = value;
  };
  say("post_copy", order.movement == migration::Movement::post_copy);
  say("carry", order.movement == migration::Movement::carried);
  say("encode", order.encoding == migration::Encoding::engine);
  say("copy_storage", order.copy_disks);
  if (order.downtime_max) json["downtime_max_s"] = to_seconds(*order.downtime_max);
  if (order.timeout) json["timeout_s"] = to_seconds(*order.timeout);
  if (order.on_timeout) json["on_timeout"] = on_timeout_names.at(static_cast<std::size_t>(*order.on_timeout));
  if (order.throttle_max) json["throttle_max_percent"] = *order.throttle_max;
  if (order.within) json["within_s"] = to_seconds(*order.within);
  if (order.priority) json["priority"] = *order.priority;
  say("copy_disks", order.disks.copy);
  say("keep_disks", order.disks.keep);
  say("overwrite", order.disks.overwrite);
  say("eject", order.disks.eject);
  say("sync_writes", order.disks.sync_writes);
  if (order.rounds_max) json["rounds_max"] = *order.rounds_max;
  if (order.not_converging)
    json["not_converging"] = not_converging_names.at(static_cast<std::size_t>(*order.not_converging));
  if (order.switchover_timeout) json["switchover_timeout_s"] = to_seconds(*order.switchover_timeout);
  if (order.downtime_cap) json["escalate_s"] = to_seconds(*order.downtime_cap);
  if (order.bandwidth_max) json["bandwidth_max_bps"] = order.bandwidth_max->value;
  say("allow_post_copy", order.allow_post_copy);
  say("offline", order.offline);
  say("map", order.map);
  say("stage", order.stage);
  if (order.stage_limit) json["stage_limit_s"] = to_seconds(*order.stage_limit);
  if (order.switchover_in) json["switchover_in_s"] = to_seconds(*order.switchover_in);
  if (order.mode) json["mode"] = mode::name_of(*order.mode);
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Result<Order> parse_order(std::string_view text) {
  try {
    const Json json = Json::parse(text);
    if (!json.is_object()) return Failure(Errc::protocol_error, "expected one JSON object");
    return order_in(json);
  } catch (const Json::exception& error) {
    return no_object(error);
  } catch (const Error& error) {
    return Failure(error.code(), error.detail());
  }
}

Duration parse_switchover(std::string_view text) {
  const Json json = text.empty() ? Json::object() : Json::parse(text, nullptr, false);
  if (!json.is_object()) throw Error(Errc::bad_value, "expected a JSON object");
  Fields fields(json);
  const Duration delay = fields.seconds("in_s").value_or(Duration(0));
  fields.expect_no_other();
  return delay;
}

migration::Tuning parse_tuning(std::string_view text) {
  const Json json = Json::parse(text, nullptr, false);
  if (!json.is_object()) throw Error(Errc::bad_value, "expected a JSON object");
  Fields fields(json);
  const migration::Tuning tuning{fields.rate("bandwidth_max_bps"), fields.seconds("downtime_max_s"),
                                 fields.flag("post_copy")};
  fields.expect_no_other();
  if (!tuning.bandwidth_max && !tuning.downtime_max && !tuning.post_copy)
    throw Error(Errc::bad_value, "nothing to change; expected a bandwidth limit, a downtime limit or post-copy");
  return tuning;
}

}  // namespace dwcp::node
