#include "engine/acp/etcd/messages.hpp"

#include <array>
#include <charconv>
#include <nlohmann/json.hpp>

#include "engine/base/base64.hpp"

namespace dwcp::acp::etcd {
namespace {

using Json = nlohmann::json;

std::string to_base64(ByteSpan bytes) { return base64::encode(bytes); }
std::string to_base64(std::string_view text) { return base64::encode(as_bytes(text)); }

struct NotEtcd {};  // thrown within this file only

ByteVector from_base64(std::string_view text) {
  std::optional<ByteVector> bytes = base64::decode(text);
  if (!bytes) throw NotEtcd();
  return std::move(*bytes);
}

// What is zero or empty is left out.
StoreRevision number(const Json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end()) return 0;
  if (!found->is_string()) throw NotEtcd();
  const std::string& text = found->get_ref<const std::string&>();
  StoreRevision value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size() || value < 0) throw NotEtcd();
  return value;
}
bool truth(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_boolean() && found->get<bool>();
}
std::string words(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}
const Json& part(const Json& object, const char* name) {
  static const Json none = Json::object();
  const auto found = object.find(name);
  if (found == object.end()) return none;
  if (!found->is_object()) throw NotEtcd();
  return *found;
}
const Json& list(const Json& object, const char* name) {
  static const Json none = Json::array();
  const auto found = object.find(name);
  if (found == object.end()) return none;
  if (!found->is_array()) throw NotEtcd();
  return *found;
}

Entry entry(const Json& kv) {
  if (!kv.is_object()) throw NotEtcd();
  return {std::string(as_text(from_base64(words(kv, "key")))), from_base64(words(kv, "value")),
          number(kv, "mod_revision")};
}

std::vector<Entry> entries_in(const Json& range) {
  std::vector<Entry> entries;
  for (const Json& kv : list(range, "kvs")) entries.push_back(entry(kv));
  return entries;
}

template <class Read>
auto read(std::string_view text, Read read_it) -> Result<decltype(read_it(Json()))> {
  const Json json = Json::parse(text, nullptr, false);
  try {
    if (!json.is_object()) throw NotEtcd();
    return read_it(json);
  } catch (const NotEtcd&) {
    return Failure(Errc::protocol_error, "unexpected response; expected etcd 3.4 or later");
  }
}

// The first key behind all that begin with `prefix`, whose last byte is no 255.
std::string behind(std::string_view prefix) {
  std::string end(prefix);
  ++end.back();
  return end;
}

}  // namespace

std::string range_request(std::string_view prefix, StoreRevision seen, const PageStart& start) {
  Json request{{"key", to_base64(start.after_key.empty() ? std::string(prefix) : start.after_key + '\0')},
               {"range_end", to_base64(behind(prefix))},
               {"limit", std::to_string(page_entries_max)},
               {"revision", std::to_string(start.revision)}};
  // With a filter, etcd loads the whole range before it applies the limit.
  if (seen > 0) request["min_mod_revision"] = std::to_string(seen + 1);
  return request.dump();
}

std::string watch_request(std::string_view prefix, StoreRevision from) {
  const Json wanted{
      {"key", to_base64(prefix)}, {"range_end", to_base64(behind(prefix))}, {"start_revision", std::to_string(from)}};
  return Json{{"create_request", wanted}}.dump();
}

std::string transaction_request(const std::vector<Entry>& basis, const std::vector<Entry>& changes) {
  Json compare = Json::array(), success = Json::array(), failure = Json::array();
  for (const Entry& entry : basis) {
    const std::string key = to_base64(entry.key);
    compare.push_back(
        {{"key", key}, {"target", "MOD"}, {"result", "EQUAL"}, {"mod_revision", std::to_string(entry.written)}});
    // After a restore, etcd gives out the same revisions for other values.
    if (entry.value)
      compare.push_back({{"key", key}, {"target", "VALUE"}, {"result", "EQUAL"}, {"value", to_base64(*entry.value)}});
    failure.push_back({{"request_range", {{"key", key}}}});
  }
  for (const Entry& entry : changes) {
    const std::string key = to_base64(entry.key);
    if (entry.value)
      success.push_back({{"request_put", {{"key", key}, {"value", to_base64(*entry.value)}}}});
    else
      success.push_back({{"request_delete_range", {{"key", key}}}});
  }
  return Json{{"compare", compare}, {"success", success}, {"failure", failure}}.dump();
}

std::string user_request(std::string_view name, std::string_view password) {
  return Json{{"name", name}, {"password", password}}.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Result<Entries> parse_entries(std::string_view text) {
  return read(text, [](const Json& json) {
    return Entries{number(part(json, "header"), "revision"), entries_in(json), truth(json, "more")};
  });
}

Result<Transaction> parse_transaction(std::string_view text, const std::vector<Entry>& basis) {
  return read(text, [&](const Json& json) {
    Transaction answer{number(part(json, "header"), "revision"), truth(json, "succeeded"), {}};
    if (answer.succeeded) return answer;
    const Json& responses = list(json, "responses");
    if (responses.size() != basis.size()) throw NotEtcd();
    for (std::size_t i = 0; i < basis.size(); ++i) {
      if (!responses[i].is_object()) throw NotEtcd();
      std::vector<Entry> found = entries_in(part(responses[i], "response_range"));
      if (found.size() > 1 || (!found.empty() && found.front().key != basis[i].key)) throw NotEtcd();
      if (found.empty()) found.push_back({basis[i].key, {}, answer.revision});
      answer.read.push_back(std::move(found.front()));
    }
    return answer;
  });
}

Result<News> parse_news(std::string_view line) {
  return read(line, [](const Json& json) {
    const Json& result = part(json, "result");
    News news{number(part(result, "header"), "revision"), {}, number(result, "compact_revision") > 0, {}};
    for (const Json& event : list(result, "events")) {
      if (!event.is_object()) throw NotEtcd();
      Entry changed = entry(part(event, "kv"));
      if (words(event, "type") == "DELETE") changed.value.reset();
      news.entries.push_back(std::move(changed));
    }
    if (json.contains("error")) news.refused = parse_refusal(json["error"].dump()).message;
    if (truth(result, "canceled") && !news.compacted)
      news.refused = words(result, "cancel_reason") + " (watch cancelled)";
    return news;
  });
}

Result<std::string> parse_token(std::string_view text) {
  return read(text, [](const Json& json) {
    std::string token = words(json, "token");
    if (token.empty() || token.find_first_of("\r\n") != std::string::npos) throw NotEtcd();
    return token;
  });
}

Result<std::set<std::string>> parse_alarms(std::string_view text) {
  return read(text, [](const Json& json) {
    std::set<std::string> names;
    for (const Json& member : list(json, "alarms")) names.insert(words(member, "alarm"));
    return names;
  });
}

Refusal parse_refusal(std::string_view text) {
  const Json json = Json::parse(text, nullptr, false);
  if (!json.is_object()) return {0, std::string(text.substr(0, 200))};
  const auto code = json.find("code");
  return {code != json.end() && code->is_number_integer() ? code->get<int>() : 0, words(json, "message")};
}

}  // namespace dwcp::acp::etcd
