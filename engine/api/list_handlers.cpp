// Lists with filters and pages. A cursor is the sort key of a page's last item in hexadecimal, so it is valid at any
// agent, and items that come or go do not shift later pages.
#include <algorithm>
#include <charconv>

#include "engine/api/handlers.hpp"
#include "engine/api/replication_documents.hpp"
#include "engine/api/replication_handlers.hpp"
#include "engine/api/schema.hpp"
#include "engine/base/hex.hpp"

namespace dwcp::api {
namespace {

constexpr std::size_t page_size_max = 10'000;

enum class SortOrder { ascending, descending };

class ListQuery {
 public:
  ListQuery(const Call& call, std::string_view schema) : values_(call.request.query) {
    values_.erase("here");
    for (const Key& key : schema_named(schema).keys) {
      const auto given = values_.find(std::string(key.name));
      if (given == values_.end()) continue;
      std::string& value = given->second;
      if (key.kind == Kind::flag && value.empty()) value = "true";
      const std::string choices(key.kind == Kind::flag ? "true|false" : key.of);
      const bool is_choice =
          ("|" + choices + "|").find("|" + value + "|") != std::string::npos && value.find('|') == std::string::npos;
      if (!choices.empty() && !is_choice) reject(given->first, choices);
    }
    if (values_.contains("cursor")) cursor_ = values_.at("cursor");
    if (cursor_.find_first_not_of("0123456789abcdef") != std::string::npos) reject("cursor", "a page's 'next' value");
    if (!values_.contains("limit")) return;
    const std::string& text = values_.at("limit");
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), limit_);
    if (error != std::errc() || end != text.data() + text.size() || limit_ == 0 || limit_ > page_size_max)
      reject("limit", "an integer from 1 to " + std::to_string(page_size_max));
  }

  bool wants_all() const { return values_.empty(); }

  bool allows(const char* filter, std::string_view value) const {
    const auto given = values_.find(filter);
    return given == values_.end() || given->second == value;
  }

  // Adds an item that passes the filters. `write` is called only if it is on the page.
  void add(const std::string& major, const std::string& minor, std::function<std::string()> write) {
    items_.push_back({to_hex(as_bytes(major + '\0' + minor)), std::move(write)});
  }

  Response page(const std::string& list, SortOrder order) {
    const auto precedes = [order](const std::string& a, const std::string& b) {
      return order == SortOrder::ascending ? a < b : b < a;
    };
    if (!cursor_.empty()) std::erase_if(items_, [&](const Item& item) { return !precedes(cursor_, item.cursor); });
    std::ranges::sort(items_, precedes, &Item::cursor);
    std::string text = "{\"" + list + "\":[";
    for (std::size_t i = 0; i < std::min(limit_, items_.size()); ++i) text += (i == 0 ? "" : ",") + items_[i].write();
    text += "]";
    if (items_.size() > limit_) text += R"(,"next":")" + items_[limit_ - 1].cursor + "\"";
    return text_response(text + "}");
  }

 private:
  struct Item {
    std::string cursor;
    std::function<std::string()> write;
  };

  [[noreturn]] void reject(const std::string& name, const std::string& expected) const {
    throw Error(Errc::bad_value, "'" + name + "' is '" + values_.at(name) + "'; expected " + expected);
  }

  std::map<std::string, std::string> values_;
  std::string cursor_;
  std::size_t limit_ = SIZE_MAX;
  std::vector<Item> items_;
};

}  // namespace

Task<Response> get_hosts(Service& service, const Call& call) {
  ListQuery query(call, "HostQuery");
  const node::ClusterStatePtr state = co_await state_for(service, call);
  const TimePoint now = service.cluster.node().platform().now();
  if (query.wants_all()) co_return list_response(documents_for(service, call).hosts(state->hosts, now));
  for (const node::ClusterHost& host : *state->hosts) {
    const node::HostPlace place = host.figures ? host.figures->place : node::HostPlace();
    if (query.allows("state", name_of(host.presence)) && query.allows("site", place.site) &&
        query.allows("rack", place.rack))
      query.add(host.name, "", [&host, now] { return text_of(host, now); });
  }
  co_return query.page("hosts", SortOrder::ascending);
}

Task<Response> get_guests(Service& service, const Call& call) {
  ListQuery query(call, "GuestQuery");
  const node::ClusterStatePtr state = co_await state_for(service, call);
  if (query.wants_all()) co_return list_response(documents_for(service, call).guests(state->guests));
  for (const node::ClusterGuest& guest : *state->guests)
    if (query.allows("name", guest.name) && query.allows("host", guest.host) &&
        query.allows("state", name_of(guest.state)) && query.allows("protected", guest.restarts ? "true" : "false"))
      query.add(guest.name, guest.uuid, [&guest] { return text_of(guest); });
  co_return query.page("guests", SortOrder::ascending);
}

Task<Response> get_paths(Service& service, const Call& call) {
  ListQuery query(call, "PathQuery");
  const node::ClusterStatePtr state = co_await state_for(service, call);
  if (query.wants_all()) co_return list_response(documents_for(service, call).paths(state->paths));
  for (const node::ClusterPath& path : *state->paths)
    if (query.allows("from", path.from) && query.allows("to", path.to))
      query.add(path.from, path.to, [&path] { return text_of(path); });
  co_return query.page("paths", SortOrder::ascending);
}

Task<Response> get_migrations(Service& service, const Call& call) {
  ListQuery query(call, "MigrationQuery");
  const node::ClusterStatePtr state = co_await state_for(service, call);
  if (query.wants_all()) co_return list_response(documents_for(service, call).migrations(state->migrations));
  for (const node::ClusterMigration& one : *state->migrations)
    if ((query.allows("guest", one.guest) || query.allows("guest", one.uuid)) && query.allows("from", one.from) &&
        query.allows("to", one.to) && query.allows("state", node::name_of(one.state)) &&
        query.allows("outcome", one.outcome))
      query.add(one.asked_at, one.id, [&one] { return text_of(one); });
  co_return query.page("migrations", SortOrder::descending);
}

Task<Response> get_plans(Service& service, const Call& call) {
  ListQuery query(call, "PlanQuery");
  const node::ClusterStatePtr state = co_await state_for(service, call);
  if (query.wants_all()) co_return list_response(documents_for(service, call).plans(state->plans));
  for (const node::Plan& plan : *state->plans)
    if (query.allows("kind", node::name_of(plan.kind)) && query.allows("host", plan.host) &&
        query.allows("state", node::name_of(plan.state)))
      query.add(plan.asked_at, plan.id, [&plan] { return text_of(plan); });
  co_return query.page("plans", SortOrder::descending);
}

Task<Response> get_replications(Service& service, const Call& call) {
  ListQuery query(call, "ReplicationQuery");
  const node::ClusterStatePtr state = co_await state_for(service, call);
  for (const node::ClusterReplication& one : *state->replications)
    if (query.allows("from", one.from) && query.allows("to", one.to) &&
        query.allows("rpo_missed", one.rpo_missed ? "true" : "false"))
      query.add(one.guest, one.uuid, [&one] { return text_of(one); });
  co_return query.page("replications", SortOrder::ascending);
}

}  // namespace dwcp::api
