#include "scenarios/operator/cache_events.hpp"

#include "engine/api/messages/cache.hpp"

namespace dwcp::scenarios {

void CacheEvents::play(const WarmCacheEvent& event, const std::string& via, const Done& done) {
  follow(event.host, via.empty() ? event.host : via,
         v1::warm_cache().with({event.image, event.sender}).where({event.host}), done);
}

void CacheEvents::follow(const std::string& host, const std::string& via, const Call& call, const Done& done) {
  client_.send(Client::host(via), call, Client::Retry::transient, [=, this](const Reply& reply) {
    const std::optional<v1::CacheWarming> job = reply.message<v1::Cache>().warming;
    const std::string error = !reply.ok() ? reply.reason() : job ? job->error : "its agent restarted";
    if (!error.empty())
      stage_.experiment.requests().refused(stage_.world.now(), "warming the cache of " + host + " failed: " + error);
    if (!error.empty() || job.value().state != "running") return done();
    stage_.world.at(stage_.world.now() + Client::retry_interval,
                    [=, this] { follow(host, via, v1::get_cache().where({host}), done); });
  });
}

void CacheEvents::play(const ClearCacheEvent& event, const std::string& via, const Done& done) {
  client_.require(Client::host(via.empty() ? event.host : via), v1::clear_cache().where({event.host}),
                  Client::Retry::transient, done);
}

}  // namespace dwcp::scenarios
