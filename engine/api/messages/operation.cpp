#include "engine/api/messages/operation.hpp"

#include "engine/base/assert.hpp"
#include "engine/base/percent.hpp"

namespace dwcp::api::v1 {

void HttpCall::add_query(const std::string& parameters) {
  if (!parameters.empty()) target += (target.contains('?') ? "&" : "?") + parameters;
}

HttpCall call_to(const OperationInfo& operation, std::initializer_list<std::string_view> names) {
  HttpCall call{std::string(operation.method), {}};
  std::string_view rest = operation.path;
  for (const std::string_view name : names) {
    DWCP_ASSERT(rest.contains('{'), operation.id);
    call.target.append(rest.substr(0, rest.find('{'))).append(percent_encoded(name));
    rest.remove_prefix(rest.find('}') + 1);
  }
  DWCP_ASSERT(!rest.contains('{'), operation.id);
  call.target += rest;
  return call;
}

void Problem::describe(fields::Table& field) {
  field.response("Problem", "Error details (RFC 9457).");
  field("type", type, "Always about:blank; the status identifies the kind of error.");
  field("title", title, "HTTP reason phrase.");
  field("status", status, "HTTP status code.");
  field("detail", detail, "The error, the offending value and the remedy.");
  field("code", code, "The control protocol's error code; 0 if none.");
  field("kind", kind, "Refines the code, such as busy or not_enabled; empty if nothing does.").may_be_missing();
}

void AgentChoice::describe(fields::Table& field) {
  field.request("AgentChoice", "Selects the host that a request is about.");
  field("host", host, "By default the host that receives the request.");
}

void Paging::add_paging(fields::Table& field) {
  field("limit", limit, "Page size, from 1 to 10000; by default the whole list.").range(1, 10'000);
  field("cursor", cursor, "The `next` value of the previous page.");
}

}  // namespace dwcp::api::v1
