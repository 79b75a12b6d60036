#include "cli/cluster/registry_orders.hpp"

#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "cli/agent/api_client.hpp"
#include "cli/agent/foreign_json.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

bool has_majority(const OrderedJson& registry) {
  return registry.value("no_majority_s", OrderedJson()).is_null() && text_of(registry, "part") != "none";
}

std::string fence_line(const OrderedJson& registry) {
  const std::string program = text_of(registry, "fence");
  return program.empty() ? "no fence is configured: only 'dwcp cluster lost' confirms that a host is dead"
                         : "unreachable hosts are fenced by " + program;
}

// By which protocol, and what it bears besides hosts that are off.
std::string trust_line(const OrderedJson& registry) {
  const std::string protocol = text_of(registry, "protocol");
  if (protocol == "etcd") return "consensus: etcd";
  if (protocol == "simplex")
    return "consensus: Simplex; the voters belong to several parties, and Byzantine faults are tolerated";
  return "consensus: Raft; the voters trust each other, and Byzantine faults are not tolerated";
}

// Who decides about its own guests, and how that goes where it is known.
std::string group_line(const OrderedJson& group) {
  const OrderedJson hosts = group.value("hosts", OrderedJson::array());
  const std::string guests = group.value("guests", OrderedJson(0)).dump();
  std::string line = text_of(group, "domain") + " manages " + (guests == "1" ? "1 guest" : guests + " guests") +
                     " of its own, with " + std::to_string(hosts.size()) + " hosts";
  if (!group.value("here", false)) return line;
  if (const std::string trouble = text_of(group, "trouble"); !trouble.empty()) return line + "; " + trouble;
  if (!group.value("no_majority_s", OrderedJson()).is_null())
    return line + "; no quorum, so these guests cannot migrate";
  return line + "; " + (text_of(group, "leader").empty() ? "starting" : "leader " + text_of(group, "leader"));
}

std::string role_name(const std::string& part) {
  return part == "votes" ? "voter" : part == "learns" ? "learner" : part == "asks" ? "client" : part;
}

std::string duration_text(const OrderedJson& seconds) { return to_string(from_seconds(seconds.get<double>())); }

std::size_t voters_of(const OrderedJson& registry) {
  const OrderedJson hosts = registry.value("hosts", OrderedJson::array());
  return static_cast<std::size_t>(std::ranges::count_if(
      hosts, [](const OrderedJson& host) { return host.value("part", std::string()) == "votes"; }));
}

void print(const OrderedJson& object) {
  std::cout << object.dump(-1, ' ', false, OrderedJson::error_handler_t::replace) << std::endl;
}

ExitCode ask_for_yes(const std::string& risk) {
  std::cerr << "dwcp: " << risk << std::endl;
  return ExitCode::failed;
}

ExitCode answer(const RegistryOrder& order, const OrderedJson& registry, const std::string& said) {
  if (order.json)
    print(registry);
  else
    std::cout << said << std::endl;
  return ExitCode::passed;
}

}  // namespace

std::string registry_line(const OrderedJson& registry) {
  if (text_of(registry, "part") == "none") return "no registry yet: run 'dwcp cluster begin' on one host to create it";
  if (!has_majority(registry)) {
    std::string moves = "and none can migrate";
    for (const OrderedJson& group : registry.value("groups", OrderedJson::array()))
      if (group.value("here", false) && group.value("no_majority_s", OrderedJson()).is_null())
        moves = "and migrate within " + text_of(group, "domain") + " only";
    return "no quorum for " + duration_text(registry.at("no_majority_s")) +
           (text_of(registry, "fence").empty() ? ": guests keep running, "
                                               : ": only unprotected guests keep running, ") +
           moves + ", until enough voters are back";
  }
  const std::size_t voters = voters_of(registry);
  std::string line = std::to_string(voters) + (voters == 1 ? " voter" : " voters");
  if (text_of(registry, "protocol") == "simplex")
    line += " (Simplex); " + registry.value("may_lie", OrderedJson(0)).dump() + " of them may be Byzantine";
  else
    line += (text_of(registry, "protocol") == "raft" ? " (Raft), leader " : ", leader ") + text_of(registry, "leader");
  if (const OrderedJson took = registry.value("commit_s", OrderedJson()); !took.is_null())
    line += "; a commit takes " + duration_text(took);
  for (const OrderedJson& plan : registry.value("plans", OrderedJson::array()))
    line += "\n  " + text_of(plan, "host") + " runs a plan for " + text_of(plan, "subject") +
            "; another host resumes it if that agent fails";
  return line;
}

std::string waiting_lines(const OrderedJson& registry, const reports::Style& style) {
  if (!registry.is_object()) return {};
  std::string lines;
  for (const OrderedJson& guest : registry.value("waiting", OrderedJson::array()))
    lines += "  " + paint(style, reports::Ink::bad, text_of(guest, "name") + " is down") + ": " +
             text_of(guest, "text") + "\n";
  return lines;
}

ExitCode show_registry(const RegistryOrder& order) {
  const OrderedJson registry = ApiClient(order.socket).ask("GET", "/v1/registry");
  // An etcd with an alarm has a quorum, but rejects writes.
  const bool etcd_fails = text_of(registry, "protocol") == "etcd" && !text_of(registry, "trouble").empty();
  const ExitCode code = has_majority(registry) && !etcd_fails ? ExitCode::passed : ExitCode::failed;
  if (order.json) {
    print(registry);
    return code;
  }
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  std::cout << "\n  "
            << paint(style, has_majority(registry) ? reports::Ink::good : reports::Ink::bad, registry_line(registry))
            << "\n";
  if (const std::string trouble = text_of(registry, "trouble"); !trouble.empty()) std::cout << "  " << trouble << "\n";
  if (const std::string next = text_of(registry, "passes_on"); !next.empty()) std::cout << "  " << next << "\n";
  std::cout << "  " << trust_line(registry) << "\n  " << registry.value("guests", 0) << " guests, "
            << registry.value("protected", 0) << " of them protected; " << registry.value("decided", 0)
            << " committed entries\n  " << fence_line(registry) << "\n";
  for (const OrderedJson& group : registry.value("groups", OrderedJson::array()))
    std::cout << "  " << group_line(group) << "\n";
  if (const std::string trouble = text_of(registry, "fence_trouble"); !trouble.empty())
    std::cout << "  " << paint(style, reports::Ink::bad, trouble) << "\n";
  std::cout << "\n";
  const OrderedJson hosts = registry.value("hosts", OrderedJson::array());
  std::size_t width = 4;
  for (const OrderedJson& host : hosts) width = std::max(width, reports::columns(text_of(host, "name")));
  if (!hosts.empty()) std::cout << "  " << reports::pad_right("host", width) << "  role     log on disk\n";
  for (const OrderedJson& host : hosts) {
    const std::string part = text_of(host, "part");
    const double silent = host.value("silent_s", 0.0);
    std::cout << "  " << reports::pad_right(text_of(host, "name"), width) << "  "
              << reports::pad_right(role_name(part), 7) << "  "
              << reports::pad_left(part == "asks" ? "-" : host.value("durable", OrderedJson(0)).dump(), 11)
              << (host.value("witness", false) ? "  witness" : "")
              << (text_of(host, "domain").empty() ? "" : "  of " + text_of(host, "domain"))
              << (silent > 5 ? "  silent for " + duration_text(OrderedJson(silent)) : "") << "\n";
  }
  for (const OrderedJson& lost : registry.value("lost", OrderedJson::array()))
    std::cout << "  " << printable(lost.get<std::string>()) << " is confirmed dead\n";
  std::cout << waiting_lines(registry, style) << std::endl;
  return code;
}

ExitCode begin_registry(const RegistryOrder& order) {
  const OrderedJson registry = ApiClient(order.socket).ask("POST", "/v1/registry/begin");
  return answer(order, registry, "Created the registry on this host. The other hosts discover it automatically.");
}

ExitCode recover_registry(const RegistryOrder& order) {
  if (!order.yes)
    return ask_for_yes(
        "recovery uses only this host's state. Entries that only the lost hosts stored are discarded, so a recently "
        "migrated guest may run twice (split brain). Check where each guest runs and that the lost hosts are powered "
        "off, then confirm with --yes");
  const OrderedJson registry = ApiClient(order.socket).ask("POST", "/v1/registry/recover");
  std::string text = "Recovered the registry on this host; other hosts rejoin as they return.";
  for (const OrderedJson& line : part_of(registry, "discarded"))
    text += "\n  discarded: " + printable(line.get<std::string>());
  return answer(order, registry, text);
}

ExitCode leave_cluster(const RegistryOrder& order) {
  ApiClient client(order.socket);
  const OrderedJson here = client.ask("GET", "/v1/guests?here");
  std::size_t running = 0;
  for (const OrderedJson& guest : here.at("guests")) running += guest.value("state", std::string()) != "off";
  const std::string self = client.ask("GET", "/v1/cluster").value("answered_by", std::string());
  if (running > 0)
    throw Error(Errc::refused, "this host has " + std::to_string(running) + (running == 1 ? " guest" : " guests") +
                                   " running; 'dwcp evacuate " + printable(self) + "' drains it");
  const OrderedJson registry = client.ask("POST", "/v1/registry/leave");
  return answer(order, registry,
                printable(self) + " has left the cluster. Now stop its agent:\n  systemctl disable --now dwcp-agent");
}

ExitCode lose_host(const RegistryOrder& order) {
  const std::string name = printable(order.host);
  if (!order.yes)
    return ask_for_yes(
        "is '" + name +
        "' powered off? Its hand-overs are resolved without it and its protected guests fail over, so a guest still "
        "running there would run twice (split brain). Power it off, then confirm with --yes");
  const OrderedJson registry = ApiClient(order.socket).ask("POST", "/v1/hosts/" + segment(order.host) + "/lost");
  return answer(order, registry, name + " is marked dead; hand-overs no longer wait for it");
}

ExitCode remove_host(const RegistryOrder& order) {
  const std::string name = printable(order.host);
  if (!order.yes)
    return ask_for_yes("is '" + name +
                       "' permanently powered off? Its protected guests fail over, and its certificates are revoked. "
                       "Confirm with --yes");
  const OrderedJson registry = ApiClient(order.socket).ask("POST", "/v1/hosts/" + segment(order.host) + "/remove");
  return answer(order, registry,
                name +
                    " is removed. It can only return by 'dwcp cluster join'. Run 'dwcp doctor': with fewer than three "
                    "hosts, one more failure can lose the quorum.");
}

ExitCode return_host(const RegistryOrder& order) {
  const OrderedJson registry = ApiClient(order.socket).ask("POST", "/v1/hosts/" + segment(order.host) + "/back");
  return answer(order, registry, printable(order.host) + " is no longer marked dead");
}

}  // namespace dwcp::cli
