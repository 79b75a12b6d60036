// Lists with filters and pages. A cursor is the sort key of a page's last item in hexadecimal, so it is valid at any
// agent, and items that come or go do not shift later pages.
#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/cluster.hpp"
#include "engine/base/hex.hpp"

namespace dwcp::api {
namespace {

enum class SortOrder { ascending, descending };

// Whether an item's value passes a filter.
template <class T>
bool allows(const std::optional<T>& filter, const auto& value) {
  return !filter || *filter == value;
}

class ListQuery {
 public:
  ListQuery(const Call& call, const v1::Paging& paging)
      : wants_all_(call.request.query.size() == (call.here ? 1 : 0)),
        cursor_(paging.cursor.value_or("")),
        limit_(paging.limit.value_or(SIZE_MAX)) {
    if (cursor_.find_first_not_of("0123456789abcdef") != std::string::npos)
      fields::reject("cursor", cursor_, "a page's 'next' value");
  }

  bool wants_all() const { return wants_all_; }

  // Adds an item that passes the filters. `write` is called only if it is on the page.
  void add(const std::string& major, const std::string& minor, std::function<std::string()> write) {
    items_.push_back({to_hex(as_bytes(major + '\0' + minor)), std::move(write)});
  }

  Response page(std::string_view list, SortOrder order) {
    const auto precedes = [order](const std::string& a, const std::string& b) {
      return order == SortOrder::ascending ? a < b : b < a;
    };
    if (!cursor_.empty()) std::erase_if(items_, [&](const Item& item) { return !precedes(cursor_, item.cursor); });
    std::ranges::sort(items_, precedes, &Item::cursor);
    std::string text = "{\"" + std::string(list) + "\":[";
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

  bool wants_all_;
  std::string cursor_;
  std::size_t limit_;
  std::vector<Item> items_;
};

Task<Response> get_hosts(Service& service, CallTo<v1::list_hosts> call) {
  ListQuery query(call, call.query);
  const node::ClusterStatePtr state = co_await state_for(service, call);
  const TimePoint now = service.cluster.node().platform().now();
  if (query.wants_all()) co_return list_response(documents_for(service, call).hosts(state->hosts, now));
  for (const node::ClusterHost& host : *state->hosts) {
    const node::HostPlace place = host.figures ? host.figures->place : node::HostPlace();
    if (allows(call.query.state, name_of(host.presence)) && allows(call.query.site, place.site) &&
        allows(call.query.rack, place.rack))
      query.add(host.name, "", [&host, now] { return text_of(host, now); });
  }
  co_return query.page(v1::list_key<v1::Host>, SortOrder::ascending);
}

Task<Response> get_guests(Service& service, CallTo<v1::list_guests> call) {
  ListQuery query(call, call.query);
  const node::ClusterStatePtr state = co_await state_for(service, call);
  if (query.wants_all()) co_return list_response(documents_for(service, call).guests(state->guests));
  for (const node::ClusterGuest& guest : *state->guests)
    if (allows(call.query.name, guest.name) && allows(call.query.host, guest.host) &&
        allows(call.query.state, name_of(guest.state)) && allows(call.query.is_protected, guest.restarts))
      query.add(guest.name, guest.uuid, [&guest] { return text_of(guest); });
  co_return query.page(v1::list_key<node::ClusterGuest>, SortOrder::ascending);
}

Task<Response> get_paths(Service& service, CallTo<v1::list_paths> call) {
  ListQuery query(call, call.query);
  const node::ClusterStatePtr state = co_await state_for(service, call);
  if (query.wants_all()) co_return list_response(documents_for(service, call).paths(state->paths));
  for (const node::ClusterPath& path : *state->paths)
    if (allows(call.query.from, path.from) && allows(call.query.to, path.to))
      query.add(path.from, path.to, [&path] { return text_of(path); });
  co_return query.page(v1::list_key<node::ClusterPath>, SortOrder::ascending);
}

Task<Response> get_migrations(Service& service, CallTo<v1::list_migrations> call) {
  ListQuery query(call, call.query);
  const node::ClusterStatePtr state = co_await state_for(service, call);
  if (query.wants_all()) co_return list_response(documents_for(service, call).migrations(state->migrations));
  for (const node::ClusterMigration& one : *state->migrations)
    if ((allows(call.query.guest, one.guest) || allows(call.query.guest, one.uuid)) &&
        allows(call.query.from, one.from) && allows(call.query.to, one.to) &&
        allows(call.query.state, node::name_of(one.state)) && allows(call.query.outcome, one.outcome))
      query.add(one.asked_at, one.id, [&one] { return text_of(one); });
  co_return query.page(v1::list_key<node::ClusterMigration>, SortOrder::descending);
}

Task<Response> get_plans(Service& service, CallTo<v1::list_plans> call) {
  ListQuery query(call, call.query);
  const node::ClusterStatePtr state = co_await state_for(service, call);
  if (query.wants_all()) co_return list_response(documents_for(service, call).plans(state->plans));
  for (const node::Plan& plan : *state->plans)
    if (allows(call.query.kind, node::name_of(plan.kind)) && allows(call.query.host, plan.host) &&
        allows(call.query.state, node::name_of(plan.state)))
      query.add(plan.asked_at, plan.id, [&plan] { return text_of(plan); });
  co_return query.page(v1::list_key<node::Plan>, SortOrder::descending);
}

Task<Response> get_replications(Service& service, CallTo<v1::list_replications> call) {
  ListQuery query(call, call.query);
  const node::ClusterStatePtr state = co_await state_for(service, call);
  for (const node::ClusterReplication& one : *state->replications)
    if (allows(call.query.from, one.from) && allows(call.query.to, one.to) &&
        allows(call.query.rpo_missed, one.rpo_missed))
      query.add(one.guest, one.uuid, [&one] { return fields::encode(one); });
  co_return query.page(v1::list_key<node::ClusterReplication>, SortOrder::ascending);
}

}  // namespace

std::vector<Route> list_routes() {
  return {route<get_hosts>(),      route<get_guests>(), route<get_paths>(),
          route<get_migrations>(), route<get_plans>(),  route<get_replications>()};
}

}  // namespace dwcp::api
