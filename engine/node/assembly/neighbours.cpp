#include "engine/node/assembly/neighbours.hpp"

#include <algorithm>
#include <set>

namespace dwcp::node {
namespace {

std::shared_ptr<ass::Service> make_service(platform::Platform& platform, const NodeConfig& config) {
  if (!config.discovery || config.agent.listen.empty()) return nullptr;
  ass::Config own;
  own.cluster = config.agent.cluster;
  own.name = config.agent.node.text;
  own.listen = config.agent.listen.front();
  for (const platform::Endpoint& at : config.agent.listen)
    if (!at.address.is_unspecified()) own.endpoints.push_back(at);
  own.credentials = config.agent.credentials;
  return std::make_shared<ass::Service>(platform, std::move(own));
}

}  // namespace

Neighbours::Neighbours(platform::Platform& platform, const NodeConfig& config)
    : platform_(platform), own_(config.agent.node.text), peers_(config.peers), found_(make_service(platform, config)) {
  if (!found_) return;
  std::vector<platform::Endpoint> some;
  for (const auto& [name, paths] : peers_) some.insert(some.end(), paths.begin(), paths.end());
  found_->join(std::move(some));
}

Task<void> Neighbours::run() {
  if (!found_) co_return;
  try {
    co_await found_->run();
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    platform_.record("node.no_discovery", {{"reason", error.what()}});
  }
}

std::vector<std::string> Neighbours::names() const {
  std::set<std::string> names;
  for (const auto& [name, paths] : peers_) names.insert(name);
  if (found_)
    for (const ass::Member& member : found_->members())
      if (!member.left) names.insert(member.name);
  names.erase(own_);
  return {names.begin(), names.end()};
}

std::vector<platform::Endpoint> Neighbours::paths(const std::string& name) const {
  if (const auto peer = peers_.find(name); peer != peers_.end()) return peer->second;
  const auto member = this->member(name);
  return member && name != own_ ? member->endpoints : std::vector<platform::Endpoint>();
}

std::string Neighbours::name_at(const platform::Endpoint& at) const {
  for (const auto& [name, paths] : peers_)
    if (std::ranges::find(paths, at) != paths.end()) return name;
  if (found_)
    for (const ass::Member& member : found_->members())
      if (std::ranges::find(member.endpoints, at) != member.endpoints.end()) return member.name;
  return {};
}

std::optional<ass::Member> Neighbours::member(const std::string& name) const {
  if (!found_) return std::nullopt;
  for (ass::Member& member : found_->members())
    if (member.name == name) return std::move(member);
  return std::nullopt;
}

}  // namespace dwcp::node
