#include "cli/cluster/edge_status.hpp"

#include <unistd.h>

#include <iostream>

#include "engine/base/printable.hpp"
#include "engine/node/view/edge_hosts.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {
namespace {

std::string edge_cell(const OrderedJson& value) {
  std::string text;
  for (const OrderedJson& item : value)  // a scalar iterates over itself
    text += (text.empty() ? "" : ", ") + (item.is_string() ? printable(item.get<std::string>()) : item.dump());
  return text.empty() ? "-" : text;
}

std::string edge_count(std::size_t connected, std::size_t all) {
  return std::to_string(connected) + " of " + std::to_string(all) + " edge hosts connected";
}

void print_edge_table(const OrderedJson& hosts) {
  constexpr std::size_t column_count = 6, state_column = 2;
  std::vector<std::array<std::string, column_count>> rows{
      {"host", "site", "state", "guests", "public address", "gateways"}};
  for (const OrderedJson& host : hosts) {
    const OrderedJson& since = host.at("offline_since");
    const std::string absence = since.is_null() ? "never connected" : "none since " + edge_cell(since);
    const bool connected = host.at("connected");
    rows.push_back({edge_cell(host.at("name")), edge_cell(host.at("site")), connected ? "connected" : "offline",
                    edge_cell(host.at("guests")), edge_cell(host.at("public_address")),
                    connected ? edge_cell(host.at("gateways")) : absence});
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
  OrderedJson status = ApiClient(socket).ask("GET", "/v1/edge");
  auto& hosts = status.at("hosts").get_ref<OrderedJson::array_t&>();
  const auto is_connected = [](const OrderedJson& host) { return host.at("connected") == true; };
  const std::size_t all = hosts.size(),
                    connected = static_cast<std::size_t>(std::ranges::count_if(hosts, is_connected));
  if (only_offline) std::erase_if(hosts, is_connected);
  const bool has_uplink = status.at("uplink_error").get<std::string>().empty();
  if (as_json) {
    std::cout << status.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) << '\n';
  } else if (status.at("role") == "edge") {
    std::cout << "This edge host of site " << edge_cell(status.at("site"))
              << (has_uplink ? " is connected to " : " is offline: ")
              << edge_cell(status.at(has_uplink ? "gateways" : "uplink_error")) << '\n';
  } else if (all == 0) {
    std::cout << "This cluster has no edge hosts; 'dwcp cluster invite --edge' enrolls some.\n";
  } else {
    std::cout << "\n  " << edge_count(connected, all) << "\n\n";
    if (!hosts.empty()) print_edge_table(status.at("hosts"));
  }
  return has_uplink && connected == all ? ExitCode::passed : ExitCode::failed;
}

std::string fold_edge_hosts(OrderedJson& hosts) {
  std::size_t connected = 0;
  const std::size_t all = std::erase_if(hosts.get_ref<OrderedJson::array_t&>(), [&](const OrderedJson& host) {
    const OrderedJson labels = host.value("has", OrderedJson());
    const bool is_edge = std::ranges::count(labels, OrderedJson(node::edge_label)) > 0;
    if (is_edge && host.at("state") == "alive") ++connected;
    return is_edge;
  });
  return all == 0 ? "" : "\n  " + edge_count(connected, all) + "; 'dwcp cluster edges' lists them\n";
}

}  // namespace dwcp::cli
