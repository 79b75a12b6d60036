#include "scenarios/operator/client.hpp"

namespace dwcp::scenarios {

struct Client::Request {
  Target target;
  Call call;
  Retry retry;
  OnReply then;
  std::string host = {};
  std::optional<Duration> first_sent = {};
};

Client::Target Client::any_host(const std::string& via, std::string except) const {
  if (!via.empty()) return host(via);
  return [this, except = std::move(except), turn = std::size_t{0}]() mutable {
    std::vector<std::string> ready;
    for (const auto& [name, described] : stage_.scenario.topology.hosts)
      if (!described.edge && name != except && stage_.world.is_ready(name)) ready.push_back(name);
    return ready.empty() ? std::string() : ready[turn++ % ready.size()];
  };
}

Client::Target Client::host_of(const std::string& via, std::string vm) const {
  if (!via.empty()) return host(via);
  return [this, vm = std::move(vm)] { return stage_.experiment.host_of(vm); };
}

void Client::send(Target target, Call call, Retry retry, OnReply then) {
  attempt(std::make_shared<Request>(Request{std::move(target), std::move(call), retry, std::move(then)}));
}

void Client::attempt(const std::shared_ptr<Request>& request) {
  HostControl& world = stage_.world;
  const auto has_agent = [&world, request] {
    request->host = request->target();
    return !request->host.empty() && world.is_ready(request->host);
  };
  const auto on_reply = [this, &world, request](const Reply& reply) {
    const bool retry =
        request->retry == Retry::any ? !reply.ok() : request->retry == Retry::transient && reply.is_transient();
    if (retry && world.now() - *request->first_sent < retry_timeout)
      world.at(world.now() + retry_interval, [this, request] { attempt(request); });
    else
      request->then(reply);
  };
  when(has_agent, [&world, request, on_reply] {
    request->first_sent = request->first_sent.value_or(world.now());
    const Call& call = request->call;
    if (call.kind == Call::Kind::api && call.method != "GET")
      world.record("scenario.request", {{"host", request->host}, {"request", call.method + " " + call.target}});
    world.call(request->host, call, on_reply);
  });
}

void Client::require(Target target, Call call, Retry retry, Done done, OnReply on_success) {
  const std::string what = call.method + " " + call.target;
  send(std::move(target), std::move(call), retry,
       [this, what, done = std::move(done), on_success = std::move(on_success)](const Reply& reply) {
         if (!reply.ok())
           stage_.experiment.requests().refused(stage_.world.now(), what + " failed: " + reply.reason());
         else if (on_success)
           on_success(reply);
         done();
       });
}

void Client::when(std::function<bool()> condition, Done then) {
  if (condition())
    then();
  else
    waiting_.emplace_back(std::move(condition), std::move(then));
}

void Client::poll() {
  for (auto& [condition, then] : std::exchange(waiting_, {})) when(std::move(condition), std::move(then));
}

Done after_all(std::size_t count, Done done) {
  if (count == 0) done();
  return [left = std::make_shared<std::size_t>(count), done = std::move(done)] {
    if (--*left == 0) done();
  };
}

}  // namespace dwcp::scenarios
