#include "cli/cluster/edge_status.hpp"

#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "engine/api/messages/security.hpp"
#include "engine/base/printable.hpp"
#include "engine/node/host/edge_hosts.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {
namespace {

std::string edge_cell(const std::string& text) { return text.empty() ? "-" : printable(text); }

std::string edge_cell(const std::vector<std::string>& items) {
  std::string text;
  for (const std::string& item : items) text += (text.empty() ? "" : ", ") + item;
  return edge_cell(text);
}

std::string edge_count(std::size_t connected, std::size_t all) {
  return std::to_string(connected) + " of " + std::to_string(all) + " edge hosts connected";
}

void print_edge_table(const std::vector<v1::EdgeHost>& hosts) {
  constexpr std::size_t column_count = 6, state_column = 2;
  std::vector<std::array<std::string, column_count>> rows{
      {"host", "site", "state", "guests", "public address", "gateways"}};
  for (const v1::EdgeHost& host : hosts) {
    const std::string absence =
        host.offline_since ? "none since " + node::to_text(*host.offline_since) : "never connected";
    rows.push_back({edge_cell(host.name), edge_cell(host.site), host.connected ? "connected" : "offline",
                    std::to_string(host.guests), edge_cell(host.public_address),
                    host.connected ? edge_cell(host.gateways) : absence});
  }
  std::array<std::size_t, column_count> widths{};
  for (const auto& row : rows)
    for (std::size_t i = 0; i + 1 < column_count; ++i) widths[i] = std::max(widths[i], reports::columns(row[i]));
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  for (const auto& row : rows) {
    for (std::size_t i = 0; i < column_count; ++i) {
      const std::string cell = reports::pad_right(row[i], widths[i]);
      std::cout << "  " << (i == state_column && row[i] == "offline" ? paint(style, reports::Ink::bad, cell) : cell);
    }
    std::cout << '\n';
  }
  std::cout << '\n';
}

}  // namespace

ExitCode show_edges(const std::string& socket, bool as_json, bool only_offline) {
  auto status = ApiClient(socket).ask(v1::get_edge_status());
  auto& hosts = status.hosts;
  const auto is_connected = [](const v1::EdgeHost& host) { return host.connected; };
  const std::size_t all = hosts.size(),
                    connected = static_cast<std::size_t>(std::ranges::count_if(hosts, is_connected));
  if (only_offline) std::erase_if(hosts, is_connected);
  const bool has_uplink = status.uplink_error.empty();
  if (as_json) {
    JsonObject(status.json)
        .filter<v1::EdgeHost>("hosts", [&](const v1::EdgeHost& host) { return !only_offline || !host.connected; })
        .print();
  } else if (status.role == "edge") {
    std::cout << "This edge host of site " << edge_cell(status.site)
              << (has_uplink ? " is connected to " : " is offline: ")
              << (has_uplink ? edge_cell(status.gateways) : edge_cell(status.uplink_error)) << '\n';
  } else if (all == 0) {
    std::cout << "This cluster has no edge hosts; 'dwcp cluster invite --edge' enrolls some.\n";
  } else {
    std::cout << "\n  " << edge_count(connected, all) << "\n\n";
    if (!hosts.empty()) print_edge_table(status.hosts);
  }
  return has_uplink && connected == all ? ExitCode::passed : ExitCode::failed;
}

std::string fold_edge_hosts(std::vector<v1::Host>& hosts) {
  std::size_t connected = 0;
  const std::size_t all = std::erase_if(hosts, [&](const v1::Host& host) {
    const bool is_edge = std::ranges::contains(host.figures.place.has, node::edge_label);
    if (is_edge && host.state == node::Presence::alive) ++connected;
    return is_edge;
  });
  return all == 0 ? "" : "\n  " + edge_count(connected, all) + "; 'dwcp cluster edges' lists them\n";
}

}  // namespace dwcp::cli
