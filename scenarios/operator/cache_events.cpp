#include "scenarios/operator/cache_events.hpp"

#include "engine/base/percent.hpp"

namespace dwcp::scenarios {
namespace {

std::string cache_target(const std::string& action, const std::string& host) {
  return "/v1/cache" + action + "?host=" + percent_encoded(host);
}

// Empty while it runs, and after a success.
std::string warming_error(const Reply& reply) {
  if (!reply.ok()) return reply.reason();
  const Json& job = reply.body.at("warming");
  return job.is_null() ? "its agent restarted" : job.at("error").get<std::string>();
}

}  // namespace

void CacheEvents::play(const WarmCacheEvent& event, const std::string& via, const Done& done) {
  Json body{{"image", event.image}};
  if (event.sender) body["sender"] = *event.sender;
  follow(event.host, via.empty() ? event.host : via, {"POST", cache_target("/warm", event.host), body.dump()}, done);
}

void CacheEvents::follow(const std::string& host, const std::string& via, const Call& call, const Done& done) {
  client_.send(Client::host(via), call, Client::Retry::transient, [=, this](const Reply& reply) {
    const std::string error = warming_error(reply);
    if (!error.empty())
      stage_.experiment.requests().refused(stage_.world.now(), "warming the cache of " + host + " failed: " + error);
    if (!error.empty() || reply.body.at("warming").at("state") != "running") return done();
    stage_.world.at(stage_.world.now() + Client::retry_interval, [=, this] {
      follow(host, via, {"GET", cache_target("", host)}, done);
    });
  });
}

void CacheEvents::play(const ClearCacheEvent& event, const std::string& via, const Done& done) {
  client_.require(Client::host(via.empty() ? event.host : via), {"POST", cache_target("/clear", event.host)},
                  Client::Retry::transient, done);
}

}  // namespace dwcp::scenarios
