// dwcp cluster, as far as it is about who decides: what its registry is told, and how it is shown.
#pragma once

#include <filesystem>
#include <string>

#include "cli/agent/api_client.hpp"
#include "cli/command.hpp"
#include "engine/api/messages/registry.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {

struct RegistryOrder {
  std::filesystem::path socket;
  std::string host;
  bool json = false, yes = false;
};

ExitCode show_registry(const RegistryOrder& order);  // exit status 1: there is no majority
ExitCode begin_registry(const RegistryOrder& order);
ExitCode recover_registry(const RegistryOrder& order);
ExitCode leave_cluster(const RegistryOrder& order);
ExitCode lose_host(const RegistryOrder& order);
ExitCode remove_host(const RegistryOrder& order);
ExitCode return_host(const RegistryOrder& order);

// Nothing if the cluster has none.
std::optional<Answer<v1::Registry>> find_registry(ApiClient& client);

// In one line: who decides, and how fast.
std::string registry_line(const v1::Registry& registry);
// Of each protected guest that runs nowhere a line: why, and what helps.
std::string waiting_lines(const v1::Registry& registry, const reports::Style& style);

}  // namespace dwcp::cli
