#include "engine/api/server.hpp"

#include <algorithm>

#include "engine/api/audit_log.hpp"
#include "engine/api/edge_service.hpp"
#include "engine/api/event_feed.hpp"
#include "engine/api/handlers.hpp"
#include "engine/api/history_service.hpp"
#include "engine/api/problem.hpp"
#include "engine/api/rates.hpp"
#include "engine/api/request_reader.hpp"
#include "engine/api/routes.hpp"
#include "engine/api/schema.hpp"
#include "engine/api/transport_channel.hpp"
#include "engine/base/percent.hpp"
#include "engine/node/messages/control_reply.hpp"
#include "engine/node/registry/registry.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::api {
namespace {

constexpr std::size_t read_size = 16 * 1024;

// A page of another origin may make a browser send requests, also with its user's certificate (RFC 6454): it names
// itself, and is refused what changes something.
bool is_from_another_origin(const Request& request) {
  const std::string_view origin = find(request.headers, "Origin");
  if (origin.empty() || request.method == "GET" || request.method == "HEAD") return false;
  const std::size_t host = origin.find("://");
  return host == std::string_view::npos || origin.substr(host + 3) != find(request.headers, "Host");
}

// Who wants this: the caller, or the one for whom a host passes it on.
Caller wanted_by(Caller caller, const Request& request) {
  const std::string_view name = find(request.headers, asked_by_name);
  if (is_host(caller) && !name.empty()) caller.name = percent_decoded(name).value_or(std::string(name));
  return caller;
}

bool may_ask(const Route& route, const std::string& key, const std::string& value) {
  if (key == "here") return route.can_be_here && value.empty();
  return !route.query.empty() && std::ranges::count(schema_named(route.query).keys, key, &Key::name) > 0;
}

std::string known_in_query(const Route& route) {
  std::string known = route.can_be_here ? "'here' (without a value)" : "";
  if (!route.query.empty())
    for (const Key& key : schema_named(route.query).keys) known += (known.empty() ? "" : ", ") + std::string(key.name);
  return known.empty() ? "nothing" : known;
}

struct Counted {
  explicit Counted(std::size_t& c) : count(c) { ++count; }
  ~Counted() { --count; }
  Counted(const Counted&) = delete;
  Counted& operator=(const Counted&) = delete;
  std::size_t& count;
};

Task<void> accept_plain(std::shared_ptr<Server> server, platform::Platform& platform,
                        std::unique_ptr<platform::Listener> listener, platform::Scope& clients) {
  for (;;) {
    platform::Stream stream = co_await listener->accept(platform.control());
    const std::string from = stream.remote().address.to_string();
    Caller caller{.name = from, .from = from, .role = security::Role::host};
    clients.spawn(server->serve(channel_over(amst::over_tcp(std::move(stream))), std::move(caller)));
  }
}

// Of a request that came in part.
std::string_view slow_request = "the request was not received within 10 s";

}  // namespace

struct Server::State {
  State(node::Node& node, node::Calendar calendar)
      : peers(std::make_shared<HttpPeers>(node)),
        cluster(node, std::move(calendar), peers),
        plans(cluster),
        metrics(node),
        service{cluster, *peers, plans, metrics},
        feed(service),
        audit(node.platform()),
        jobs(node.jobs()),
        watch(jobs, [this](const node::Job& job) {
          note(job);
          service.tracer.job_changed(job);
        }) {
    if (node.has_registry() && (node.config().agent.credentials || node.config().plain_api_port != 0))
      node.registry().ask_through(peers);
  }

  platform::Platform& platform() { return cluster.node().platform(); }
  Task<Response> answer(const Request& request, const Caller& caller);
  Task<Response> answer_traced(Request& request, const Caller& caller);
  Task<Response> dispatch(const Request& request, const Caller& caller);
  Task<void> send(ByteChannel& channel, const Response& response, bool keep_alive, bool with_body);
  Task<void> refuse(ByteChannel& channel, const Caller& caller, const BadRequest& bad);
  // For the audit log: orders and refusals, and what becomes of migrations, whoever asked for them.
  void note(const Caller& caller, std::string what, std::string about, const Response& response);
  void note(const node::Job& job);

  const std::shared_ptr<HttpPeers> peers;
  node::Cluster cluster;
  node::Plans plans;
  Metrics metrics;
  Service service;
  EventFeed feed;
  Rates rates;
  AuditLog audit;
  std::optional<HistoryService> history;
  const std::shared_ptr<node::JobBoard> jobs;
  const node::JobSubscription watch;
  node::JobId last_job{0};  // that was noted
  unsigned refusals = 0;    // noted in the minute that began at
  TimePoint refusals_since{};
  std::size_t connections = 0;
};

void Server::State::note(const Caller& caller, std::string what, std::string about, const Response& response) {
  const bool refused = response.status >= 400;
  if (refused) {
    const TimePoint now = platform().now();
    if (now - refusals_since >= std::chrono::minutes(1)) {
      refusals = 0;
      refusals_since = now;
    }
    if (++refusals > refusals_noted_max) return;  // they shall not push orders out of the log
  }
  constexpr std::size_t shown = 1024;
  if (about.size() > shown) about.resize(shown);
  AuditEntry entry;
  entry.time = node::to_text(cluster.time_of_day());
  entry.who = caller.name;
  if (caller.role) entry.role = *caller.role == security::Role::unsaid ? "host" : security::name_of(*caller.role);
  entry.from = caller.from;
  entry.what = std::move(what);
  entry.about = std::move(about);
  entry.status = response.status;
  audit.note(std::move(entry));
}

void Server::State::note(const node::Job& job) {
  const bool begins = job.id > last_job, ends = job.state == node::JobState::ended;
  if (begins) last_job = job.id;
  if (!begins && !ends) return;
  AuditEntry entry;
  entry.time = node::to_text(cluster.time_of_day());
  entry.who = job.order.asked_by;
  entry.what = ends ? "migration " + std::string(node::outcome_of(job)) : "migration asked for";
  entry.about = cluster.id_of(job.id) + ": " + job.order.vm.text + " to " + job.order.to;
  audit.note(std::move(entry));
}

Task<Response> Server::State::dispatch(const Request& request, const Caller& caller) {
  Match found = match(request.method, request.path);
  if (!found.route && found.allowed.empty()) co_return problem(404, "no resource at " + request.target);
  if (!found.route) {
    Response refused = problem(405, request.method + " is not allowed here; expected " + found.allowed);
    refused.headers.emplace_back("Allow", found.allowed);
    co_return refused;
  }
  if (!may(caller, found.route->role))
    co_return problem(403, "the certificate of '" + caller.name + "' has the role " +
                               std::string(security::name_of(*caller.role)) + "; this needs " +
                               std::string(security::name_of(found.route->role)));
  if (is_from_another_origin(request)) co_return problem(403, "cross-origin requests are not allowed");
  for (const auto& [key, value] : request.query)
    if (!may_ask(*found.route, key, value))
      throw Error(Errc::bad_value, "unknown query parameter '" + key + "'; expected " + known_in_query(*found.route));
  const Call call{request, caller, std::move(found.names), request.query.contains("here")};
  if (found.route->takes_idempotency_key()) co_return co_await handle_once(service, call, found.route->handle);
  co_return co_await found.route->handle(service, call);
}

Task<Response> Server::State::answer(const Request& request, const Caller& through) {
  const Caller caller = wanted_by(through, request);
  if (history) history->note_access(through);
  Failure failure;
  Response response;
  try {
    response = co_await dispatch(request, caller);
  } catch (const Error& error) {
    failure = Failure(error.code(), error.detail());
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    failure = Failure(error.code(), error.what());
  } catch (const std::exception& error) {
    failure = Failure(Errc::internal, error.what());
  }
  if (failure.code) {
    platform().record("api.request_refused",
                      {{"from", caller.from}, {"by", caller.name}, {"reason", failure.message()}});
    response = problem(failure);
  }
  const bool looks = request.method == "GET" || request.method == "HEAD";
  const bool has_secrets = request.target.starts_with("/v1/restore");  // guest definitions
  if (!looks || response.status == 403)
    note(caller, request.method + " " + request.target, has_secrets ? "" : request.body, response);
  co_return response;
}

// Queries get no spans: a client that polls would flood its trace.
Task<Response> Server::State::answer_traced(Request& request, const Caller& caller) {
  Tracer& tracer = service.tracer;
  const auto parent = parse_traceparent(find(request.headers, "traceparent"));
  const Route* route = parent && tracer.enabled() ? match(request.method, request.path).route : nullptr;
  if (!route || route->method == "GET") co_return co_await answer(request, caller);
  const std::string path(route->path);
  Tracer::OpenSpan open = tracer.begin(request.method + " " + path, parent);
  request.headers.emplace(request.headers.begin(), "traceparent", to_traceparent(open.span.context));
  Response response = co_await answer(request, caller);
  tracer.end(
      std::move(open), response.status >= 500 ? "status " + std::to_string(response.status) : "",
      {{"http.request.method", request.method}, {"http.route", path}, {"http.response.status_code", response.status}});
  co_return response;
}

// A client that still sends would lose the answer if the connection were closed at once.
Task<void> Server::State::refuse(ByteChannel& channel, const Caller& caller, const BadRequest& bad) {
  const Response refusal = problem(bad.status, bad.detail);
  platform().record("api.request_refused", {{"from", caller.from}, {"by", caller.name}, {"reason", bad.detail}});
  note(caller, "no request", bad.detail, refusal);
  co_await send(channel, refusal, false, true);
  channel.end();
  std::vector<std::byte> ignored(read_size);
  constexpr std::size_t most = 64;
  const TimePoint until = platform().now() + std::chrono::seconds(1);
  for (std::size_t i = 0; i < most; ++i)
    if (co_await platform::with_deadline(platform(), until - platform().now(), "an end", channel.read_some(ignored)) ==
        0)
      co_return;
}

Task<void> Server::State::send(ByteChannel& channel, const Response& response, bool keep_alive, bool with_body) {
  metrics.count_request(response.status);
  const std::string head = head_of(response, keep_alive);
  const std::size_t size = with_body && response.body ? response.body->size() : 0;
  const std::array<asio::const_buffer, 2> parts = {
      asio::buffer(head), asio::const_buffer(size > 0 ? response.body->data() : nullptr, size)};
  const platform::WriteBuffers both(parts);
  co_await platform::with_deadline(platform(), write_max, "sending a response", channel.write(both));
}

Server::Server(node::Node& node, node::Calendar calendar)
    : state_(std::make_shared<State>(node, std::move(calendar))) {}
Server::~Server() = default;

void Server::serve_network(const std::shared_ptr<Server>& server, platform::Scope& clients) {
  server->state_->cluster.node().on_http([server, &clients](std::shared_ptr<amst::Transport> from) {
    clients.spawn(serve_connection(server, std::move(from)));
  });
  node::Node& node = server->state_->cluster.node();
  const node::NodeConfig& config = node.config();
  if (config.agent.credentials || config.plain_api_port == 0) return;
  for (const platform::Endpoint& at : config.agent.listen)
    clients.spawn(accept_plain(server, node.platform(), node.platform().listen({at.address, config.plain_api_port}, {}),
                               clients));
}

Task<Response> Server::call(std::string method, std::string target, std::string body, Caller caller) {
  const auto state = state_;
  std::optional<Request> request;
  try {
    RequestReader reader;
    reader.feed(request_text(method, target, ""));
    request = reader.next();
  } catch (const BadRequest& bad) {
    co_return problem(bad.status, bad.detail);
  }
  if (!request) co_return problem(400, "'" + target + "' is not a request target");
  request->body = std::move(body);
  co_return co_await state->answer_traced(*request, caller);
}

void Server::tell_of_process(LookAtProcess look) { state_->service.process = std::move(look); }

void Server::record_history(const history::Config& config, ListSoftware software) {
  HistoryService& recording = state_->history.emplace(state_->service, config, std::move(software));
  state_->service.history = &recording;
  state_->audit.on_written([&recording](std::string_view line) { recording.note_audit_line(line); });
}

void Server::admit_by(Admit admit) { state_->service.admit = std::move(admit); }

void Server::manage_certificates_by(CertificateService& certificates) { state_->service.certificates = &certificates; }

Task<std::string> Server::ask_peer(std::string host, std::string method, std::string target, std::string body) {
  return state_->peers->request(std::move(host), std::move(method), std::move(target), std::move(body));
}

node::Cluster& Server::cluster() { return state_->cluster; }

Tracer& Server::tracer() { return state_->service.tracer; }

Task<void> Server::run() {
  const auto state = state_;
  std::function<Task<void>(platform::Scope&)> body = [state](platform::Scope& scope) -> Task<void> {
    scope.spawn(state->feed.run());
    scope.spawn(report_to_core(state->service));
    scope.spawn(state->audit.run());
    if (state->history) scope.spawn(state->history->run());
    scope.spawn(state->service.health.run());
    scope.spawn(state->plans.run());
    co_await state->cluster.run();
  };
  co_await platform::in_scope(state->platform(), std::move(body));
}

Task<void> Server::run_rollouts(std::string boot_id) { return api::run_rollouts(state_->service, std::move(boot_id)); }

Task<void> Server::serve(std::shared_ptr<ByteChannel> channel, Caller caller, std::string begun) {
  const auto state = state_;
  const Counted counted(state->connections);
  platform::Platform& platform = state->platform();
  RequestReader reader;
  reader.feed(begun);
  std::vector<std::byte> buffer(read_size);
  std::optional<TimePoint> since;  // a request began to come
  try {
    for (bool open = true; open;) {
      std::optional<Request> request;
      std::optional<BadRequest> refusal;
      if (state->connections > connections_max)
        refusal =
            BadRequest{503, "this agent has reached its limit of " + std::to_string(connections_max) + " connections"};
      try {
        if (!refusal) request = reader.next();
      } catch (const BadRequest& bad) {
        refusal = bad;
      }
      if (!request && !refusal) {
        const bool begins = reader.has_begun();
        if (!begins) since.reset();
        if (begins && !since) since = platform.now();
        if (begins && reader.wants_continue()) {
          const std::string word = "HTTP/1.1 100 Continue\r\n\r\n";
          const platform::WriteBuffers go_on(asio::buffer(word));
          co_await channel->write(go_on);
        }
        std::size_t count = 0;
        try {
          const Duration left = begins ? *since + request_max - platform.now() : idle_max;
          count = co_await platform::with_deadline(platform, left, "a request", channel->read_some(buffer));
        } catch (const Error& error) {
          if (error.code() != Errc::timed_out || !begins) break;
          refusal = BadRequest{408, std::string(slow_request)};
        }
        if (count == 0 && !refusal) break;
        reader.feed({reinterpret_cast<const char*>(buffer.data()), count});
      }
      if (refusal) {
        co_await state->refuse(*channel, caller, *refusal);
        break;
      }
      if (!request) continue;
      since.reset();
      open = request->keep_alive;
      Response response;
      if (state->rates.take(caller.name, platform.now())) {
        response = co_await state->answer_traced(*request, caller);
      } else {
        response = problem(429, "'" + caller.name + "' exceeds the limit of " +
                                    std::to_string(static_cast<unsigned>(Rates::each_second)) + " requests per second");
        response.headers.emplace_back("Retry-After", "1");
      }
      if (response.events && state->feed.is_full())
        response = problem(
            503, std::to_string(EventFeed::listeners_max) + " clients are subscribed to events, which is the limit");
      if (response.events && request->method != "HEAD") {
        state->metrics.count_request(response.status);
        co_await state->feed.stream(channel, caller, std::string(find(request->headers, "Last-Event-ID")));
        break;
      }
      co_await state->send(*channel, response, open, request->method != "HEAD");
    }
  } catch (const boost::system::system_error&) {
    // It went away, or took too long, or the agent ends.
  }
  channel->close();
}

}  // namespace dwcp::api
