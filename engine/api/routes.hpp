// The one table of what may be asked: requests are dispatched by it, and the description of the API is made of it.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "engine/api/admission.hpp"
#include "engine/api/certificate_service.hpp"
#include "engine/api/channel.hpp"
#include "engine/api/documents.hpp"
#include "engine/api/http_peers.hpp"
#include "engine/api/idempotency.hpp"
#include "engine/api/message.hpp"
#include "engine/api/metrics.hpp"
#include "engine/api/tracer.hpp"
#include "engine/node/health/host_health.hpp"
#include "engine/node/plans/plans.hpp"

namespace dwcp::node {
struct ReplicationPolicy;
}

namespace dwcp::fields {
struct Type;
}

namespace dwcp::api {

class HistoryService;

// What handlers answer from.
struct Service {
  node::Cluster& cluster;
  HttpPeers& peers;  // for what one of them has to do
  node::Plans& plans;
  Metrics& metrics;
  LookAtProcess process = {};  // none: there is no process
  Admit admit = {};            // none: nobody joins here
  Documents whole = {}, here = {};
  StateTag tag = {};  // of what is here
  CertificateService* certificates = nullptr;
  node::HostHealth health{cluster.node()};
  IdempotencyTable requests = {};
  Tracer tracer{cluster, plans, peers};
  // Of requests in progress, so that concurrent ones do not all choose the same host.
  std::vector<std::weak_ptr<const node::ReplicationPolicy>> pending_replicas = {};
  HistoryService* history = nullptr;  // null: disabled
};

struct Call {
  const Request& request;
  const Caller& caller;
  std::map<std::string, std::string> names;  // what stands in the path's places: "guest" of /v1/guests/{guest}
  bool here = false;                         // "?here": of this host alone
};

// May throw Error, which becomes a problem with the status that suits it.
using Handler = Task<Response> (*)(Service&, const Call&);

struct MessageTypes {
  const fields::Type *body = nullptr, *reply = nullptr, *query = nullptr;
};

struct Route {
  std::string_view method, path;
  security::Role role;  // the least: viewer, mover or admin; unsaid: whoever gets here
  std::string_view says;
  std::string_view takes;  // schema of the body; empty: none
  std::string_view gives;  // schema of the answer; empty: text
  std::string_view list;   // key under which the answer has a list of them; empty: it is one
  unsigned status;         // when it went well
  Handler handle;
  bool can_be_here = false;
  std::string_view query = {};      // schema of what may stand there beside "here"; empty: nothing
  std::string_view operation = {};  // OpenAPI's operationId, from which SDKs name their methods
  MessageTypes types = {};

  bool takes_idempotency_key() const { return method != "GET" && role != security::Role::unsaid; }
};

const std::vector<Route>& routes();

// The route of a request and what stands in its path's places; no route: with `allowed`, methods that the path has.
struct Match {
  const Route* route = nullptr;
  std::map<std::string, std::string> names = {};
  std::string allowed = {};
};
Match match(std::string_view method, const std::vector<std::string>& path);

// Whether `caller` may do what needs `least`.
bool may(const Caller& caller, security::Role least);
// Whether it is another agent. Certificates of the first release state no role.
inline bool is_host(const Caller& caller) {
  return caller.role == security::Role::host || caller.role == security::Role::unsaid;
}

// The description of the API (OpenAPI 3.1), made of the table and the schemas.
std::string openapi(std::string_view version);

}  // namespace dwcp::api
