// dwcp status: what the cluster has, does and waits for, as this host's agent knows it; or this host alone.
#include <sys/ioctl.h>
#include <unistd.h>

#include <iostream>
#include <memory>

#include "cli/agent/api_client.hpp"
#include "cli/agent/cluster_view.hpp"
#include "cli/agent/view.hpp"
#include "cli/cluster/registry_orders.hpp"
#include "cli/command.hpp"

namespace dwcp::cli {
namespace {

constexpr Duration watch_interval = std::chrono::seconds(1);

struct StatusCommand {
  std::string vm, socket = default_control_socket;
  bool json = false, watch = false, here = false, cluster = false;
};

bool draws_over(const StatusCommand& o) { return o.watch && !o.json && reports::is_terminal(STDOUT_FILENO); }

void print_status(const StatusCommand& o, const std::string& text) {
  if (draws_over(o)) std::cout << "\x1b[H\x1b[2J";
  std::cout << text << std::flush;
}

// Shows again and again what `look` shows, as long as `client` is not interrupted.
template <class Client, class Look>
void repeat(const StatusCommand& o, Client& client, const Look& look) {
  while (o.watch && client.sleep(watch_interval)) {
    try {
      look();
    } catch (const Error& error) {
      if (error.code() == make_error_code(Errc::cancelled)) break;
      throw;
    }
  }
}

// Scripts rely on this error to tell that a guest is not on this host.
std::string host_status(ControlClient& client, const StatusCommand& o) {
  try {
    return client.ask("status", o.vm).status;
  } catch (const Error& error) {
    if (o.here || error.code() != Errc::not_found) throw;
    throw Error(Errc::not_found, error.detail() + "; add --cluster to look on all hosts");
  }
}

ExitCode show_host(const StatusCommand& o) {
  ControlClient client(o.socket);
  const auto look = [&] {
    Answer<ControlStatus> status(host_status(client, o));
    if (o.json) return print_json(status.json);
    // How the program was built has no room on a screen's first line.
    if (reports::is_terminal(STDOUT_FILENO)) status.version = status.version.substr(0, status.version.find(" ("));
    print_status(o, render_status(status, reports::style_of(STDOUT_FILENO)));
  };
  look();
  repeat(o, client, look);
  return ExitCode::passed;
}

std::size_t rows_of_screen(const StatusCommand& o) {
  winsize size{};
  return draws_over(o) && ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 ? size.ws_row : 0;
}

std::string only_guest_json(const std::string& state, const std::string& vm) {
  const auto is_about = [&vm](const auto& one) { return one.guest == vm || one.uuid == vm; };
  return JsonObject(state)
      .filter<node::ClusterGuest>("guests", [&vm](const auto& one) { return one.name == vm || one.uuid == vm; })
      .filter<node::ClusterMigration>("migrations", is_about)
      .filter<node::ClusterReplication>("replications", is_about)
      .text();
}

// Returns what it has shown.
v1::State show_state(const StatusCommand& o, ApiClient& client) {
  const auto answer = client.ask(v1::get_state());
  v1::State state = answer;
  if (const auto registry = o.json ? std::nullopt : find_registry(client)) state = with_waiting(state, *registry);
  if (!o.vm.empty()) {
    state = only_guest(std::move(state), o.vm);
    if (state.guests.empty() && state.migrations.empty() && state.replications.empty())
      throw Error(Errc::not_found, "no host of the cluster has a guest '" + o.vm + "'");
  }
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  if (o.json)
    print_json(o.vm.empty() ? answer.json : only_guest_json(answer.json, o.vm));
  else
    print_status(o, o.vm.empty() ? render_cluster(state, style, rows_of_screen(o)) : render_guests(state, style));
  return state;
}

ExitCode show_cluster(const StatusCommand& o) {
  ApiClient client(o.socket);
  v1::State state = show_state(o, client);
  repeat(o, client, [&] { state = show_state(o, client); });
  for (const node::ClusterGuest& guest : state.guests)
    if (!guest.duplicates.empty()) return ExitCode::failed;
  return ExitCode::passed;
}

// People at a terminal see the cluster, where there is one. Programs that read what is printed get what they always
// got, unless they ask for more.
bool wants_cluster(const StatusCommand& o) {
  if (o.here || o.cluster) return o.cluster;
  if (o.json || !reports::is_terminal(STDOUT_FILENO)) return false;
  try {
    ApiClient client(o.socket);
    if (!has_others(client.ask(v1::get_state()))) return false;
    // This host's own status says more of its guests.
    const v1::State own{.guests = client.ask(v1::list_guests().here()).items};
    return o.vm.empty() || only_guest(own, o.vm).guests.empty();
  } catch (const Error& error) {
    if (error.code() == make_error_code(Errc::protocol_error)) return false;  // an agent that knows of no cluster
    throw;
  }
}

}  // namespace

Run setup_status(CLI::App& app) {
  auto options = std::make_shared<StatusCommand>();
  app.add_option("VM", options->vm, "show only this guest");
  app.add_flag("--json", options->json, "print one line of JSON for this host, or for the cluster with --cluster");
  app.add_flag("--watch", options->watch, "refresh every second, until Ctrl-C");
  CLI::Option* const here =
      app.add_flag("--here", options->here, "show only this host, including its pending operations");
  app.add_flag("--cluster", options->cluster, "show the whole cluster, even if the output is not a terminal")
      ->excludes(here);
  app.add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  return [options] { return wants_cluster(*options) ? show_cluster(*options) : show_host(*options); };
}

}  // namespace dwcp::cli
