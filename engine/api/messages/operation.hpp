// An operation of the API: its route and the types of its messages. Servers and clients both follow it.
#pragma once

#include "engine/node/messages/common.hpp"
#include "engine/security/role.hpp"

namespace dwcp::api::v1 {

using security::Role;
using Timestamp = node::CalendarTime;

// No body, no query, or a reply that is not JSON.
struct None {
  void describe(fields::Table& /*field*/) {}
};

template <class Item>
inline constexpr std::string_view list_key = {};

template <class Item>
struct List {
  std::vector<Item> items = {};
  std::string next = {};  // the cursor of the next page; empty on the last
  void describe(fields::Table& field) {
    static_assert(!list_key<Item>.empty());
    field(list_key<Item>, items);
    field("next", next).omit_if_empty();
  }
};

constexpr double money_max = 1e15;
constexpr bool or_here = true;  // "?here" restricts the operation to the host that receives it

struct OperationInfo {
  // `route` is the method and the path, such as "GET /v1/hosts/{name}". `least` is the lowest role that may call it.
  constexpr OperationInfo(std::string_view operation_id, std::string_view route, Role least, unsigned success,
                          std::string_view description, bool here = false) noexcept
      : id(operation_id),
        method(route.substr(0, route.find(' '))),
        path(route.substr(route.find(' ') + 1)),
        summary(description),
        role(least),
        status(success),
        can_be_here(here) {}

  std::string_view id, method, path, summary;
  Role role;
  unsigned status;
  bool can_be_here;
};

struct HttpCall {
  std::string method, target, body = {};
  void add_query(const std::string& parameters);
};
// Precondition: there is one name for each place in the path.
HttpCall call_to(const OperationInfo& operation, std::initializer_list<std::string_view> names);

// A request that a client can send.
template <class ReplyType, class Body, class Query>
struct Invocation : HttpCall {
  using Reply = ReplyType;

  Invocation with(const Body& message) && {
    body = fields::encode(message);
    return std::move(*this);
  }
  Invocation where(const Query& query) && {
    add_query(fields::encode_query(query));
    return std::move(*this);
  }
  Invocation here(bool is_here = true) && {
    if (is_here) add_query("here");
    return std::move(*this);
  }
};

template <class ReplyType, class BodyType = None, class QueryType = None>
struct Operation : OperationInfo {
  using Reply = ReplyType;
  using Body = BodyType;
  using Query = QueryType;
  using OperationInfo::OperationInfo;

  // For example tune_migration(id).with(tuning).
  Invocation<Reply, Body, Query> operator()(const auto&... names) const { return {call_to(*this, {names...})}; }
};

struct Problem {
  std::string type = {}, title = {};
  unsigned status = 0;
  std::string detail = {};
  unsigned code = 0;
  std::string kind = {};
  void describe(fields::Table& field);
};

struct AgentChoice {
  std::string host = {};
  void describe(fields::Table& field);
};

// The common part of the queries of lists.
struct Paging {
  std::optional<std::uint64_t> limit = {};
  std::optional<std::string> cursor = {};
  void add_paging(fields::Table& field);
};

}  // namespace dwcp::api::v1
