#include "cli/cluster/cluster_status.hpp"

#include <unistd.h>

#include <iostream>

#include "cli/agent/view.hpp"
#include "cli/cluster/edge_status.hpp"
#include "cli/cluster/health_view.hpp"
#include "cli/cluster/registry_orders.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

bool is_alive(const v1::Host& host) { return host.state == node::Presence::alive; }

void print_hosts(const std::vector<v1::Host>& hosts, const reports::Style& style) {
  std::size_t width = 4;
  for (const v1::Host& host : hosts) width = std::max(width, reports::columns(printable(host.name)));
  std::cout << "  " << reports::pad_right("host", width) << "  state      guests  memory free\n";
  for (const v1::Host& host : hosts) {
    const node::HostFigures& figures = host.figures;
    const std::string text =
        host.text.empty() && !figures.takes_guests ? maintenance_text(figures) : printable(host.text);
    std::cout << "  " << reports::pad_right(printable(host.name), width) << "  "
              << paint(style, is_alive(host) ? reports::Ink::good : reports::Ink::bad,
                       reports::pad_right(fields::word(host.state), 9))
              << "  " << reports::pad_left(host.has_figures ? std::to_string(figures.guests) : "-", 6) << "  "
              << reports::pad_left(figures.memory_free ? to_string(*figures.memory_free) : "-", 11)
              << (text.empty() ? "" : "  " + text) << "\n";
  }
}

}  // namespace

ExitCode show_cluster_status(const std::string& socket, bool as_json) {
  ApiClient client(socket);
  const auto cluster = client.ask(v1::get_cluster());
  const auto health = client.find(v1::get_health());
  std::vector<v1::Finding> errors = health ? health->findings : std::vector<v1::Finding>();
  // Warnings are left to `dwcp doctor`, and unreachable hosts to the table.
  std::erase_if(errors,
                [](const v1::Finding& one) { return one.severity != v1::Severity::error || one.check == "hosts"; });
  const auto all_hosts = client.ask(v1::list_hosts());
  const auto registry = find_registry(client);
  std::vector<v1::Host> hosts = all_hosts.items;
  const std::string edge_line = fold_edge_hosts(hosts);
  const ExitCode code = std::ranges::all_of(hosts, is_alive) && errors.empty() ? ExitCode::passed : ExitCode::failed;
  if (as_json) {
    JsonObject all(cluster.json);
    all.merge(all_hosts.json).set_json("registry", registry ? registry->json : "null");
    if (health) all.set("problems", errors);
    all.print();
    return code;
  }
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  std::cout << "\n  " << paint(style, reports::Ink::bold, printable(cluster.cluster)) << "  " << cluster.guests
            << " guests on " << cluster.hosts << " hosts\n\n";
  print_hosts(hosts, style);
  std::cout << edge_line;
  if (registry) {
    std::cout << "\n  " << registry_line(*registry) << "\n";
    for (const std::string& text : {registry->trouble, registry->passes_on})
      if (!text.empty()) std::cout << "  " << printable(text) << "\n";
    if (errors.empty()) std::cout << waiting_lines(*registry, style);
  }
  std::cout << render_findings(errors, style) << '\n';
  return code;
}

}  // namespace dwcp::cli
