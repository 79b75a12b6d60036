// The agent that receives a request and the agent that executes it both store the response. A retry may arrive at a
// third agent after the guest has moved, so an agent that does not know a key asks all live hosts.
#include "engine/api/idempotency.hpp"

#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/api/problem.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::api {
namespace {

using StoredRequest = IdempotencyTable::Entry;

constexpr std::size_t idempotency_key_max = 255;

struct RequestKey {
  std::string id, digest;
  bool forwarded = false;
};

std::optional<RequestKey> request_key(const Call& call) {
  const Request& request = call.request;
  if (const std::string given(find(request.headers, forwarded_key_header)); !given.empty()) {
    if (!is_host(call.caller))
      throw Error(Errc::bad_value, "the header Dwcp-Request is for agents only; use Idempotency-Key");
    const std::size_t dot = given.find('.');
    return RequestKey{given.substr(0, dot), given.substr(dot + 1), true};
  }
  const std::string key(find(request.headers, "Idempotency-Key"));
  if (key.empty()) return {};
  if (key.size() > idempotency_key_max)
    throw Error(Errc::bad_value, "the Idempotency-Key has " + std::to_string(key.size()) + " bytes; the limit is 255");
  return RequestKey{security::sha256(key + "\n" + call.caller.name),
                    security::sha256(request.method + " " + request.target + "\n" + request.body)};
}

Response replay(const StoredRequest& stored, const RequestKey& key) {
  if (stored.digest != key.digest)
    return api::problem(422, "this Idempotency-Key was used for a different request; use a new key for each request");
  Response response =
      stored.response.value_or(api::problem(409, "a request with this Idempotency-Key is in progress; retry"));
  if (stored.response)
    response.headers.emplace_back("Idempotent-Replayed", "true");
  else
    response.headers.emplace_back("Retry-After", "1");
  return response;
}

Task<void> find_request_at(Service& service, std::string host, std::string id, std::optional<StoredRequest>& found) {
  try {
    const std::string body =
        co_await platform::with_deadline(service.cluster.node().platform(), HttpPeers::patience, "a response",
                                         send_to(service.peers, host, v1::get_stored_request(id)));
    const auto stored = fields::decode_response<v1::StoredRequest>(body);
    if (found && found->response) co_return;
    found.emplace().digest = stored.digest;
    if (!stored.status) co_return;
    found->response = text_response(stored.body, *stored.status);
    if (!stored.location.empty()) found->response->headers.emplace_back("Location", stored.location);
  } catch (const Error&) {
    // The host does not know the key, or it has failed: the usual reason for a retry.
  }
}

Task<std::optional<StoredRequest>> find_request_elsewhere(Service& service, std::string id) {
  const node::ClusterStatePtr state = co_await service.cluster.whole();
  std::optional<StoredRequest> found;
  std::function<Task<void>(platform::Scope&)> ask_all = [&](platform::Scope& scope) -> Task<void> {
    for (const node::ClusterHost& host : *state->hosts)
      if (host.presence == node::Presence::alive && host.name != service.cluster.name() && !node::is_edge(host))
        scope.spawn(find_request_at(service, host.name, id, found));
    co_return;
  };
  co_await platform::in_scope(service.cluster.node().platform(), std::move(ask_all));
  co_return found;
}

}  // namespace

std::optional<IdempotencyTable::Entry> IdempotencyTable::find(const std::string& id, TimePoint now) {
  evict(now);
  const auto found = entries_.find(id);
  return found == entries_.end() ? std::nullopt : std::optional(found->second);
}

void IdempotencyTable::complete(const std::string& id, Response response, TimePoint now) {
  size_ += response.body->size();
  entries_.at(id).response = std::move(response);
  completed_.emplace_back(now, id);
  evict(now);
}

void IdempotencyTable::evict(TimePoint now) {
  while (!completed_.empty() &&
         (completed_.size() > responses_max || size_ > size_max.value || now - completed_.front().first > lifetime)) {
    size_ -= entries_.extract(completed_.front().second).mapped().response->body->size();
    completed_.pop_front();
  }
}

Task<Response> handle_once(Service& service, const Call& call, Handler handler) {
  const std::optional<RequestKey> key = request_key(call);
  if (!key) co_return co_await handler(service, call);
  const platform::Platform& platform = service.cluster.node().platform();
  std::optional<StoredRequest> stored = service.requests.find(key->id, platform.now());
  if (stored) co_return replay(*stored, *key);

  // Before the lookup, so that of two concurrent attempts at least one sees the other.
  service.requests.begin(key->id, key->digest);
  Request request = call.request;
  request.headers.emplace(request.headers.begin(), forwarded_key_header, key->id + "." + key->digest);
  const Call keyed{request, call.caller, call.names, call.here};
  Response response;
  try {
    if (!key->forwarded && find(request.headers, "Dwcp-Attempt") != "1")
      stored = co_await find_request_elsewhere(service, key->id);
    if (stored)
      response = replay(*stored, *key);
    else
      response = co_await handler(service, keyed);
  } catch (...) {
    service.requests.abandon(key->id);
    throw;
  }
  if (response.status < 300 && response.body)
    service.requests.complete(key->id, response, platform.now());
  else
    service.requests.abandon(key->id);
  co_return response;
}

namespace {

Task<Response> get_request(Service& service, CallTo<v1::get_stored_request> call) {
  const auto stored = service.requests.find(call.names.at("id"), service.cluster.node().platform().now());
  if (!stored) co_return problem(404, "this agent has no such request");
  if (const std::optional<Response>& response = stored->response)
    co_return call.reply(
        {stored->digest, response->status, std::string(find(response->headers, "Location")), *response->body});
  co_return call.reply({stored->digest});
}

}  // namespace

std::vector<Route> idempotency_routes() { return {route<get_request>()}; }

}  // namespace dwcp::api
