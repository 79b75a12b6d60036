// The ownership registry and its members.
#pragma once

#include "engine/api/messages/operation.hpp"

namespace dwcp::api::v1 {

struct RegistryGroup {
  std::string domain = {};
  std::vector<std::string> hosts = {};
  std::uint64_t guests = 0;
  bool here = false;
  std::string leader = {};
  std::optional<Duration> no_majority = {};
  std::string trouble = {};
  void describe(fields::Table& field);
};

struct RegistryHost {
  std::string name = {}, part = {};
  bool witness = false;
  std::uint64_t durable = 0;
  Duration silent{0};
  std::string domain = {};
  void describe(fields::Table& field);
};

struct KeptPlan {
  std::string id = {}, host = {}, subject = {}, by = {}, asked_by = {}, asked_at = {};
  void describe(fields::Table& field);
};

struct WaitingGuest {
  std::string name = {}, uuid = {}, host = {}, next = {}, text = {};
  void describe(fields::Table& field);
};

struct Registry {
  std::string part = {}, leader = {};
  std::uint64_t term = 0, decided = 0;
  std::optional<Duration> commit = {}, no_majority = {};
  std::string trouble = {};
  std::uint64_t guests = 0, protected_guests = 0;
  std::string fence = {}, fence_trouble = {}, protocol = {};
  std::uint64_t may_lie = 0;
  std::string passes_on = {};
  std::vector<RegistryGroup> groups = {};
  std::vector<std::string> lost = {};
  std::vector<RegistryHost> hosts = {};
  std::vector<KeptPlan> plans = {};
  std::vector<WaitingGuest> waiting = {};
  std::vector<std::string> discarded = {};
  void describe(fields::Table& field);
};

inline constexpr Operation<Registry, None, AgentChoice> get_registry("getRegistry", "GET /v1/registry", Role::viewer,
                                                                     200, "Registry status, as seen by this host");
inline constexpr Operation<Registry, None, AgentChoice> begin_registry(
    "beginRegistry", "POST /v1/registry/begin", Role::admin, 201,
    "Creates a registry with this host as its first member");
inline constexpr Operation<Registry, None, AgentChoice> leave_registry(
    "leaveRegistry", "POST /v1/registry/leave", Role::admin, 200,
    "Gives up this host's vote and discards its registry state");
inline constexpr Operation<Registry, None, AgentChoice> recover_registry(
    "recoverRegistry", "POST /v1/registry/recover", Role::admin, 200,
    "Recovers from permanent quorum loss with this host's state; entries that only the lost voters had are discarded");
inline constexpr Operation<Registry> mark_host_lost(
    "markHostLost", "POST /v1/hosts/{name}/lost", Role::admin, 200,
    "Confirms that a host is powered off; its hand-overs are resolved without it");
inline constexpr Operation<Registry> mark_host_back("markHostBack", "POST /v1/hosts/{name}/back", Role::admin, 200,
                                                    "Lets a host that was marked as lost rejoin");
inline constexpr Operation<Registry> remove_host("removeHost", "POST /v1/hosts/{name}/remove", Role::admin, 200,
                                                 "Removes a dead host, and revokes its certificates");

}  // namespace dwcp::api::v1
