#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "engine/fields/json.hpp"

namespace dwcp::fields {
namespace {

using Json = nlohmann::ordered_json;
using Kind = Type::Kind;

constexpr std::size_t request_depth_max = 8, response_depth_max = 64, keys_max = 256;
constexpr std::size_t shown_max = 80;  // characters of a client's value in an error
constexpr double whole_max = 1e19;     // of those that are written with a fraction or an exponent

// Clients and edge hosts are untrusted. Copying JSON recurses, and an object takes quadratic time in its keys. So would
// a parser callback on long lists.
bool is_too_complex(std::string_view text, std::size_t depth_max) {
  std::vector<std::size_t> keys{0};  // of each open object or list
  bool in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '\\') ++i;
    if (c == '"') in_string = !in_string;
    if (in_string) continue;
    if (c == '[' || c == '{') keys.push_back(0);
    if ((c == ']' || c == '}') && keys.size() > 1) keys.pop_back();
    if (keys.size() > depth_max + 1 || (c == ':' && ++keys.back() > keys_max)) return true;
  }
  return false;
}

std::string json_text(const Json& json) { return json.dump(-1, ' ', false, Json::error_handler_t::replace); }

std::string shortened(std::string text) {
  if (text.size() > shown_max) text.replace(shown_max, std::string::npos, "...");
  return text;
}

// "a, b or c"
std::string alternatives(std::string_view words) {
  std::string text;
  for (std::size_t i = 0; i < words.size(); ++i)
    text += words[i] != '|' ? std::string(1, words[i]) : i == words.rfind('|') ? " or " : ", ";
  return text;
}

std::string bounds(double low, double high) {
  constexpr double unbounded = 1e16;
  const auto text = [](double number) { return std::to_string(std::llround(number)); };
  if (high < unbounded) return " from " + text(low) + " to " + text(high);
  return low > -unbounded ? " of at least " + text(low) : "";
}

std::string size_bounds(std::size_t low, std::size_t high) {
  if (high == SIZE_MAX) return "at least " + std::to_string(low);
  return (low == 0 ? "up" : std::to_string(low)) + " to " + std::to_string(high);
}

std::string expectation(const Field& field, const Type& type) {
  switch (type.kind) {
    case Kind::flag:
      return "true or false";
    case Kind::whole:
    case Kind::number: {
      const bool is_whole = type.kind == Kind::whole && !field.is_number;
      const char* noun = field.name.ends_with("_s") ? "seconds" : "a number";
      return (is_whole ? "an integer" : noun) + bounds(field.min.value_or(type.min), field.max.value_or(type.max));
    }
    case Kind::text:
    case Kind::choice:
      if (!field.choices().empty()) return alternatives(field.choices());
      if (field.length_min == 0 && field.length_max == SIZE_MAX) return "a string";
      return "a string of " + size_bounds(field.length_min, field.length_max) + " bytes";
    case Kind::time:
      return "an RFC 3339 time such as 2026-12-21T22:30:00Z";
    case Kind::optional:
      return expectation(field, type.item());
    case Kind::list: {
      const bool is_bounded = field.items_min > 0 || field.items_max < SIZE_MAX;
      return "a list" + (is_bounded ? " with " + size_bounds(field.items_min, field.items_max) + " items" : "") +
             ", each " + expectation(field, type.item());
    }
    default:
      return "an object";
  }
}

std::string expectation(const Field& field) {
  return field.expected.empty() ? expectation(field, *field.type) : std::string(field.expected);
}

class Reader {
 public:
  explicit Reader(Reading reading) : reading_(reading), strict_(reading == Reading::request) {}

  Json parse(std::string_view text) const {
    const std::size_t depth_max = strict_ ? request_depth_max : response_depth_max;
    if (is_too_complex(text, depth_max))
      fail("the JSON is nested more than " + std::to_string(depth_max) + " levels deep, or has too many keys");
    try {
      Json json = Json::parse(text);
      if (json.is_object()) return json;
    } catch (const Json::exception& error) {
      const std::string_view why = error.what();  // begins with the library's own mark, "[json.exception...] "
      fail("invalid JSON object: " + std::string(why.substr(why.find(' ') + 1)));
    }
    fail("expected a JSON object");
  }

  void read_object(const Json& json, const Table& table) const {
    const auto& members = json.get_ref<const Json::object_t&>();
    auto next = members.begin();  // writers keep the table's order
    for (const Field& field : table.fields()) {
      const auto is_named = [&field](const auto& member) { return member.first == field.name; };
      const auto found =
          next != members.end() && is_named(*next) ? next : std::find_if(members.begin(), members.end(), is_named);
      if (found != members.end()) next = std::next(found);
      if (found != members.end() && !found->second.is_null())
        read_field(found->second, field);
      else if (is_needed(table, field))
        fail("'" + std::string(field.name) + "' is missing; expected " + expectation(field));
    }
    if (!strict_) return;
    for (const auto& member : members)
      if (!std::ranges::contains(table.fields(), member.first, &Field::name)) reject_unknown(member.first, table);
  }

 private:
  [[noreturn]] void fail(const std::string& why) const {
    if (strict_) throw Error(Errc::bad_value, why);
    throw Error(Errc::protocol_error, reading_ == Reading::response ? "invalid response from a host: " + why : why);
  }

  [[noreturn]] void reject_unknown(const std::string& name, const Table& table) const {
    std::string known;
    for (const Field& field : table.fields()) known.append(known.empty() ? "" : ", ").append(field.name);
    fail("unknown field " + shortened(json_text(name)) + "; expected one of: " + known);
  }

  bool is_needed(const Table& table, const Field& field) const {
    if (field.is_required) return reading_ != Reading::loose;
    return strict_ && !table.is_request() && !field.is_nullable() && !field.is_dispensable;
  }

  void read_field(const Json& json, const Field& field) const {
    if (read_value(json, field, *field.type, field.value)) {
      if (field.presence != nullptr) *field.presence = true;
    } else if (reading_ != Reading::loose) {
      fail("'" + std::string(field.name) + "' is " + shortened(json_text(json)) + "; expected " + expectation(field));
    }
  }

  // Whether the JSON value has the type's shape. Nothing is created for one that has not.
  bool has_shape(const Json& json, const Field& field, const Type& type) const {
    switch (type.kind) {
      case Kind::flag:
        return json.is_boolean();
      case Kind::whole:
        return (strict_ || field.is_exact) && !field.is_number ? json.is_number_unsigned() : json.is_number();
      case Kind::number:
        return json.is_number();
      case Kind::text:
      case Kind::choice:
      case Kind::time:
        return json.is_string();
      case Kind::optional:
        return has_shape(json, field, type.item());
      case Kind::list:
        return json.is_array();
      default:
        return json.is_object();
    }
  }

  bool read_value(const Json& json, const Field& field, const Type& type, void* value) const {
    if (!has_shape(json, field, type)) return false;
    switch (type.kind) {
      case Kind::flag:
        return type.set(value, json.get<bool>());
      case Kind::whole:
      case Kind::number:
        return read_number(json, field, type, value);
      case Kind::text:
      case Kind::choice:
      case Kind::time:
        return read_string(json.get_ref<const std::string&>(), field, type, value);
      case Kind::embedded:
        return type.set(value, json_text(json));
      case Kind::optional:
        return read_value(json, field, type.item(), type.append(value));
      case Kind::object:
        read_object(json, Table(type, value));
        return true;
      case Kind::list:
      case Kind::map:
        break;
    }
    return read_items(json, field, type, value);
  }

  bool read_number(const Json& json, const Field& field, const Type& type, void* value) const {
    const double number = json.get<double>();
    const double bounded = std::clamp(number, field.min.value_or(type.min), field.max.value_or(type.max));
    if (strict_ && bounded != number) return false;
    if (type.kind == Kind::number) return type.set(value, bounded);
    if (json.is_number_unsigned() && bounded == number) return type.set(value, json.get<std::uint64_t>());
    return type.set(value, static_cast<std::uint64_t>(std::min(bounded, whole_max)));
  }

  bool read_string(const std::string& text, const Field& field, const Type& type, void* value) const {
    const std::string_view words = field.choices();
    const auto index = words.empty() ? std::nullopt : index_of_word(words, text);
    const bool has_length = text.size() >= field.length_min && text.size() <= field.length_max;
    if (strict_ && (!has_length || (!words.empty() && !index))) return false;
    if (type.kind != Kind::choice) return type.set(value, text);
    const auto last = static_cast<std::uint64_t>(std::ranges::count(type.words, '|'));
    return type.set(value, std::uint64_t{index_of_word(type.words, text).value_or(field.fallback.value_or(last))});
  }

  bool read_items(const Json& json, const Field& field, const Type& type, void* list) const {
    if (strict_ && (json.size() < field.items_min || json.size() > field.items_max)) return false;
    for (auto item = json.begin(); item != json.end(); ++item) {
      if (reading_ == Reading::loose && !has_shape(*item, field, type.item())) continue;
      if (!read_value(*item, field, type.item(), type.append(list))) return false;
      if (type.kind == Kind::map) type.key(list, type.size(list) - 1) = item.key();
    }
    return true;
  }

  const Reading reading_;
  const bool strict_;
};

// What does not have the field's type stays a string, which the reader refuses.
Json query_json(const Field& field, const Type& type, const std::string& text) {
  if (type.kind == Kind::optional) return query_json(field, type.item(), text);
  if (type.kind == Kind::list) {
    Json list = Json::array();
    for (std::size_t at = 0; at <= text.size();) {
      const std::size_t end = std::min(text.find(',', at), text.size());
      list.push_back(query_json(field, type.item(), text.substr(at, end - at)));
      at = end + 1;
    }
    return list;
  }
  if (type.kind == Kind::flag && (text.empty() || text == "true" || text == "false")) return text != "false";
  if (type.kind == Kind::flag && field.fallback) return *field.fallback != 0;
  if (type.kind != Kind::whole && type.kind != Kind::number) return text;
  const bool is_numeric = text.find_first_not_of("0123456789+-.eE") == std::string::npos;
  Json number = is_numeric ? Json::parse(text, nullptr, false) : Json();
  return number.is_number() ? number : Json(text);
}

}  // namespace

void read_json(std::string_view text, const Type& type, void* object, Reading reading) {
  const Reader reader(reading);
  reader.read_object(reader.parse(text), Table(type, object));
}

void read_query(const Query& query, const Type& type, void* object) {
  const Table table(type, object);
  Json json = Json::object();
  for (const Field& field : table.fields())
    if (const auto given = query.find(std::string(field.name)); given != query.end())
      json[given->first] = query_json(field, *field.type, given->second);
  Reader(Reading::request).read_object(json, table);
}

void reject_json(std::string_view field, std::string json, std::string_view expected) {
  throw Error(Errc::bad_value,
              "'" + std::string(field) + "' is " + shortened(std::move(json)) + "; expected " + std::string(expected));
}

}  // namespace dwcp::fields
