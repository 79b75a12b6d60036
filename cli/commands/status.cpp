// dwcp status: what the cluster has, does and waits for, as this host's agent knows it; or this host alone.
#include <sys/ioctl.h>
#include <unistd.h>

#include <iostream>
#include <memory>

#include "cli/agent/api_client.hpp"
#include "cli/agent/cluster_view.hpp"
#include "cli/agent/view.hpp"
#include "cli/command.hpp"

namespace dwcp::cli {
namespace {

constexpr Duration watch_interval = std::chrono::seconds(1);

struct StatusCommand {
  std::string vm, socket = default_control_socket;
  bool json = false, watch = false, here = false, cluster = false;
};

void print_status(const OrderedJson& object) {
  std::cout << object.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) << std::endl;
}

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

// How the program was built has no room on a screen's first line.
void shorten_version(OrderedJson& status) {
  const std::string version = status.value("version", std::string());
  status["version"] = version.substr(0, version.find(" ("));
}

ExitCode show_host(const StatusCommand& o) {
  ControlClient client(o.socket);
  const auto look = [&] {
    OrderedJson request{{"do", "status"}};
    if (!o.vm.empty()) request["vm"] = o.vm;
    OrderedJson status = client.ask(std::move(request)).value("status", OrderedJson::object());
    if (!o.json && reports::is_terminal(STDOUT_FILENO)) shorten_version(status);
    o.json ? print_status(status) : print_status(o, render_status(status, reports::style_of(STDOUT_FILENO)));
  };
  look();
  repeat(o, client, look);
  return ExitCode::passed;
}

std::size_t rows_of_screen(const StatusCommand& o) {
  winsize size{};
  return draws_over(o) && ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 ? size.ws_row : 0;
}

void show_state(const StatusCommand& o, const OrderedJson& state) {
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  if (o.json) return print_status(state);
  print_status(o, o.vm.empty() ? render_cluster(state, style, rows_of_screen(o)) : render_guests(state, style));
}

// Nothing where there is none.
OrderedJson registry_of(ApiClient& client) {
  try {
    return client.ask("GET", "/v1/registry");
  } catch (const Error& error) {
    if (error.code() != Errc::refused && error.code() != Errc::not_found) throw;
    return OrderedJson::object();
  }
}

OrderedJson ask_for_state(const StatusCommand& o, ApiClient& client) {
  OrderedJson state = client.ask("GET", "/v1/state");
  if (!o.json) state = with_waiting(std::move(state), registry_of(client));
  if (o.vm.empty()) return state;
  state = only_guest(std::move(state), o.vm);
  if (state["guests"].empty() && state["migrations"].empty() && state["replications"].empty())
    throw Error(Errc::not_found, "no host of the cluster has a guest '" + o.vm + "'");
  return state;
}

ExitCode show_cluster(const StatusCommand& o) {
  ApiClient client(o.socket);
  OrderedJson state = ask_for_state(o, client);
  show_state(o, state);
  repeat(o, client, [&] { show_state(o, state = ask_for_state(o, client)); });
  for (const OrderedJson& guest : state["guests"])
    if (!guest.value("duplicates", OrderedJson()).empty()) return ExitCode::failed;
  return ExitCode::passed;
}

// People at a terminal see the cluster, where there is one. Programs that read what is printed get what they always
// got, unless they ask for more.
bool wants_cluster(const StatusCommand& o) {
  if (o.here || o.cluster) return o.cluster;
  if (o.json || !reports::is_terminal(STDOUT_FILENO)) return false;
  try {
    ApiClient client(o.socket);
    const OrderedJson state = client.ask("GET", "/v1/state");
    if (!has_others(state)) return false;
    // This host's own status says more of its guests.
    const OrderedJson own = client.ask("GET", "/v1/guests?here");
    return o.vm.empty() || only_guest(own, o.vm)["guests"].empty();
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
