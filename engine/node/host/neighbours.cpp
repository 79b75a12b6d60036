#include "engine/node/host/neighbours.hpp"

#include <algorithm>

#include "engine/edge/gateway.hpp"
#include "engine/edge/network.hpp"
#include "engine/edge/uplink.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"
#include "engine/platform/state_file.hpp"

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
    : platform_(platform),
      own_(config.agent.node.text),
      peers_(config.peers),
      found_(make_service(platform, config)),
      addresses_changed_(platform, platform.control()) {
  if (!found_) return;
  found_->on_change([this](const std::string& host, const std::string& section) {
    if (section.empty() && host != own_) learn_address(host);
  });
  std::vector<platform::Endpoint> some;
  for (const auto& [name, paths] : peers_) some.insert(some.end(), paths.begin(), paths.end());
  found_->join(std::move(some));
}

Task<void> Neighbours::load() {
  try {
    const auto bytes =
        co_await platform::read_state_file(platform_.storage(), AddressTable::file, AddressTable::version);
    if (bytes) addresses_ = stored_ = AddressTable::parse(*bytes).value();
  } catch (const Error& error) {
    platform_.record("node.addresses_not_loaded", {{"reason", error.detail()}});  // gossip provides them again
  }
  if (!found_) co_return;
  for (const std::string& name : addresses_.names()) found_->join(addresses_.find(name, {}));
}

std::vector<platform::Endpoint> Neighbours::configured(const std::string& name) const {
  const auto peer = peers_.find(name);
  return peer == peers_.end() ? std::vector<platform::Endpoint>() : peer->second;
}

void Neighbours::learn_address(const std::string& name) {
  if (const auto found = member(name); found && !found->left)
    addresses_.announce(name, found->endpoints, configured(name));
  else
    addresses_.forget(name);
  addresses_changed_.notify_all();
}

Task<void> Neighbours::store_addresses() {
  constexpr Duration retry_interval = std::chrono::minutes(1);
  for (;;) {
    while (addresses_ == stored_) co_await addresses_changed_.wait();
    const AddressTable table = addresses_;
    try {
      co_await platform::write_state_file(platform_.storage(), AddressTable::file, AddressTable::version,
                                          table.serialize());
      stored_ = table;
    } catch (const Error& error) {
      platform_.record("node.addresses_not_stored", {{"reason", error.detail()}});
    }
    if (stored_ != table) co_await platform::sleep_for(platform_, retry_interval);
  }
}

Task<void> Neighbours::run() {
  if (!found_) co_return;
  try {
    std::function<Task<void>(platform::Scope&)> body = [this](platform::Scope& scope) -> Task<void> {
      scope.spawn(store_addresses());
      co_await found_->run();
    };
    co_await platform::in_scope(platform_, std::move(body));
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    platform_.record("node.no_discovery", {{"reason", error.what()}});
  }
}

std::vector<std::string> Neighbours::names() const {
  if (edge::Uplink* uplink = edge::uplink_of(platform_)) return uplink->site().peers();
  std::vector<std::string> names = addresses_.names();
  for (const auto& [name, paths] : peers_) names.push_back(name);
  if (found_)
    for (ass::Member& member : found_->members())
      if (!member.left) names.push_back(std::move(member.name));
  std::ranges::stable_sort(names);
  names.erase(std::ranges::unique(names).begin(), names.end());
  std::erase(names, own_);
  if (is_hidden_) std::erase_if(names, is_hidden_);
  return names;
}

std::vector<platform::Endpoint> Neighbours::paths(const std::string& name) const {
  if (const edge::Uplink* uplink = edge::uplink_of(platform_)) return uplink->paths(name);
  if (const edge::Gateway* gateway = edge::gateway_of(platform_); gateway && gateway->directory().find(name))
    return {edge::tunnel_address(name)};
  return addresses_.find(name, configured(name));
}

std::string Neighbours::name_at(const platform::Endpoint& at) const {
  if (const edge::Gateway* gateway = edge::gateway_of(platform_))
    if (const auto* entry = gateway->directory().find(at)) return entry->record.host.name;
  for (const auto& [name, paths] : peers_)
    if (std::ranges::find(paths, at) != paths.end()) return name;
  if (found_)
    for (const ass::Member& member : found_->members())
      if (std::ranges::find(member.endpoints, at) != member.endpoints.end()) return member.name;
  return {};
}

std::optional<ass::Member> Neighbours::member(const std::string& name) const {
  return found_ ? found_->member(name) : std::nullopt;
}

}  // namespace dwcp::node
