// Passes a request on to the host that it is about.
#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/problem.hpp"

namespace dwcp::api {

bool is_here(const Service& service, const Call& call, const std::string& host) {
  return call.here || host == service.cluster.name();
}

// To the host whose matter it is.
Task<Response> pass_on(Service& service, const Call& call, std::string host) {
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  if (!std::ranges::contains(*state->hosts, host, &node::ClusterHost::name))
    throw Error(Errc::not_found, "the cluster has no host '" + host + "'");
  Answer answer = co_await service.peers.pass_on(host, call.request, call.caller.name);
  if (answer.status == 404)
    if (const Failure failure = failure_in(answer, host); failure.code == Errc::refused)  // it lacks the route
      throw Error(Errc::not_found, failure.detail);
  if (call.request.method != "GET") service.cluster.has_moved(host);
  Response response =
      text_response(std::move(answer.body), answer.status, std::string(find(answer.headers, "Content-Type")));
  for (const char* name : {"Location", "Retry-After", "Idempotent-Replayed"})
    if (const std::string_view value = find(answer.headers, name); !value.empty())
      response.headers.emplace_back(name, value);
  co_return response;
}

Task<Response> handle_on_chosen_host(Service& service, const Call& call, Handler handler) {
  const auto host = call.request.query.find("host");
  if (host == call.request.query.end() || host->second == service.cluster.name())
    co_return co_await handler(service, call);
  Request request = call.request;  // older agents do not know the parameter
  request.target.erase(request.target.find('?'));
  request.query.clear();
  const Call forwarded{request, call.caller, call.names};
  co_return co_await pass_on(service, forwarded, host->second);
}

}  // namespace dwcp::api
