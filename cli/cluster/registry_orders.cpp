#include "cli/cluster/registry_orders.hpp"

#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "cli/agent/api_client.hpp"
#include "engine/api/messages/hosts.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

bool has_majority(const v1::Registry& registry) { return !registry.no_majority && registry.part != "none"; }

std::string fence_line(const v1::Registry& registry) {
  const std::string program = printable(registry.fence);
  return program.empty() ? "no fence is configured: only 'dwcp cluster lost' confirms that a host is dead"
                         : "unreachable hosts are fenced by " + program;
}

// By which protocol, and what it bears besides hosts that are off.
std::string trust_line(const v1::Registry& registry) {
  const std::string protocol = printable(registry.protocol);
  if (protocol == "etcd") return "consensus: etcd";
  if (protocol == "simplex")
    return "consensus: Simplex; the voters belong to several parties, and Byzantine faults are tolerated";
  return "consensus: Raft; the voters trust each other, and Byzantine faults are not tolerated";
}

// Who decides about its own guests, and how that goes where it is known.
std::string group_line(const v1::RegistryGroup& group) {
  const std::string guests = std::to_string(group.guests);
  std::string line = printable(group.domain) + " manages " + (guests == "1" ? "1 guest" : guests + " guests") +
                     " of its own, with " + std::to_string(group.hosts.size()) + " hosts";
  if (!group.here) return line;
  if (const std::string trouble = printable(group.trouble); !trouble.empty()) return line + "; " + trouble;
  if (group.no_majority) return line + "; no quorum, so these guests cannot migrate";
  return line + "; " + (group.leader.empty() ? "starting" : "leader " + printable(group.leader));
}

std::string role_name(const std::string& part) {
  return part == "votes" ? "voter" : part == "learns" ? "learner" : part == "asks" ? "client" : part;
}

ExitCode ask_for_yes(const std::string& risk) {
  std::cerr << "dwcp: " << risk << std::endl;
  return ExitCode::failed;
}

ExitCode answer(const RegistryOrder& order, const Answer<v1::Registry>& registry, const std::string& said) {
  if (order.json)
    print_json(registry.json);
  else
    std::cout << said << std::endl;
  return ExitCode::passed;
}

}  // namespace

std::optional<Answer<v1::Registry>> find_registry(ApiClient& client) {
  try {
    return client.find(v1::get_registry());
  } catch (const Error& error) {
    if (error.code() != Errc::refused) throw;
    return std::nullopt;
  }
}

std::string registry_line(const v1::Registry& registry) {
  if (registry.part == "none") return "no registry yet: run 'dwcp cluster begin' on one host to create it";
  if (!has_majority(registry)) {
    std::string moves = "and none can migrate";
    for (const v1::RegistryGroup& group : registry.groups)
      if (group.here && !group.no_majority) moves = "and migrate within " + printable(group.domain) + " only";
    return "no quorum for " + to_string(registry.no_majority.value_or(Duration(0))) +
           (registry.fence.empty() ? ": guests keep running, " : ": only unprotected guests keep running, ") + moves +
           ", until enough voters are back";
  }
  const auto voters = std::ranges::count(registry.hosts, "votes", &v1::RegistryHost::part);
  std::string line = std::to_string(voters) + (voters == 1 ? " voter" : " voters");
  if (registry.protocol == "simplex")
    line += " (Simplex); " + std::to_string(registry.may_lie) + " of them may be Byzantine";
  else
    line += (registry.protocol == "raft" ? " (Raft), leader " : ", leader ") + printable(registry.leader);
  if (registry.commit) line += "; a commit takes " + to_string(*registry.commit);
  for (const v1::KeptPlan& plan : registry.plans)
    line += "\n  " + printable(plan.host) + " runs a plan for " + printable(plan.subject) +
            "; another host resumes it if that agent fails";
  return line;
}

std::string waiting_lines(const v1::Registry& registry, const reports::Style& style) {
  std::string lines;
  for (const v1::WaitingGuest& guest : registry.waiting)
    lines += "  " + paint(style, reports::Ink::bad, printable(guest.name) + " is down") + ": " + printable(guest.text) +
             "\n";
  return lines;
}

ExitCode show_registry(const RegistryOrder& order) {
  const auto registry = ApiClient(order.socket).ask(v1::get_registry());
  // An etcd with an alarm has a quorum, but rejects writes.
  const bool etcd_fails = registry.protocol == "etcd" && !registry.trouble.empty();
  const ExitCode code = has_majority(registry) && !etcd_fails ? ExitCode::passed : ExitCode::failed;
  if (order.json) {
    print_json(registry.json);
    return code;
  }
  const reports::Style style = reports::style_of(STDOUT_FILENO);
  std::cout << "\n  "
            << paint(style, has_majority(registry) ? reports::Ink::good : reports::Ink::bad, registry_line(registry))
            << "\n";
  if (const std::string trouble = printable(registry.trouble); !trouble.empty()) std::cout << "  " << trouble << "\n";
  if (const std::string next = printable(registry.passes_on); !next.empty()) std::cout << "  " << next << "\n";
  std::cout << "  " << trust_line(registry) << "\n  " << registry.guests << " guests, " << registry.protected_guests
            << " of them protected; " << registry.decided << " committed entries\n  " << fence_line(registry) << "\n";
  for (const v1::RegistryGroup& group : registry.groups) std::cout << "  " << group_line(group) << "\n";
  if (const std::string trouble = printable(registry.fence_trouble); !trouble.empty())
    std::cout << "  " << paint(style, reports::Ink::bad, trouble) << "\n";
  std::cout << "\n";
  const auto& hosts = registry.hosts;
  std::size_t width = 4;
  for (const v1::RegistryHost& host : hosts) width = std::max(width, reports::columns(printable(host.name)));
  if (!hosts.empty()) std::cout << "  " << reports::pad_right("host", width) << "  role     log on disk\n";
  for (const v1::RegistryHost& host : hosts) {
    const std::string part = printable(host.part);
    std::cout << "  " << reports::pad_right(printable(host.name), width) << "  "
              << reports::pad_right(role_name(part), 7) << "  "
              << reports::pad_left(part == "asks" ? "-" : std::to_string(host.durable), 11)
              << (host.witness ? "  witness" : "") << (host.domain.empty() ? "" : "  of " + printable(host.domain))
              << (host.silent > std::chrono::seconds(5) ? "  silent for " + to_string(host.silent) : "") << "\n";
  }
  for (const std::string& lost : registry.lost) std::cout << "  " << printable(lost) << " is confirmed dead\n";
  std::cout << waiting_lines(registry, style) << std::endl;
  return code;
}

ExitCode begin_registry(const RegistryOrder& order) {
  const auto registry = ApiClient(order.socket).ask(v1::begin_registry());
  return answer(order, registry, "Created the registry on this host. The other hosts discover it automatically.");
}

ExitCode recover_registry(const RegistryOrder& order) {
  if (!order.yes)
    return ask_for_yes(
        "recovery uses only this host's state. Entries that only the lost hosts stored are discarded, so a recently "
        "migrated guest may run twice (split brain). Check where each guest runs and that the lost hosts are powered "
        "off, then confirm with --confirm-lost");
  const auto registry = ApiClient(order.socket).ask(v1::recover_registry());
  std::string text = "Recovered the registry on this host; other hosts rejoin as they return.";
  for (const std::string& line : registry.discarded) text += "\n  discarded: " + printable(line);
  return answer(order, registry, text);
}

ExitCode leave_cluster(const RegistryOrder& order) {
  ApiClient client(order.socket);
  const auto here = client.ask(v1::list_guests().here());
  std::size_t running = 0;
  for (const node::ClusterGuest& guest : here.items) running += guest.state != node::Running::off;
  const std::string self = client.ask(v1::get_cluster()).answered_by;
  if (running > 0)
    throw Error(ErrorKind::precondition, "this host has " + std::to_string(running) +
                                             (running == 1 ? " guest" : " guests") + " running; 'dwcp evacuate " +
                                             printable(self) + "' drains it");
  const auto registry = client.ask(v1::leave_registry());
  return answer(order, registry,
                printable(self) + " has left the cluster. Now stop its agent:\n  systemctl disable --now dwcp-agent");
}

ExitCode lose_host(const RegistryOrder& order) {
  const std::string name = printable(order.host);
  if (!order.yes)
    return ask_for_yes(
        "is '" + name +
        "' powered off? Its hand-overs are resolved without it and its protected guests fail over, so a guest still "
        "running there would run twice (split brain). Power it off, then confirm with --confirm-lost");
  const auto registry = ApiClient(order.socket).ask(v1::mark_host_lost(order.host));
  return answer(order, registry, name + " is marked dead; hand-overs no longer wait for it");
}

ExitCode remove_host(const RegistryOrder& order) {
  const std::string name = printable(order.host);
  if (!order.yes)
    return ask_for_yes("is '" + name +
                       "' permanently powered off? Its protected guests fail over, and its certificates are revoked. "
                       "Confirm with --confirm-lost");
  const auto registry = ApiClient(order.socket).ask(v1::remove_host(order.host));
  return answer(order, registry,
                name +
                    " is removed. It can only return by 'dwcp cluster join'. Run 'dwcp doctor': with fewer than three "
                    "hosts, one more failure can lose the quorum.");
}

ExitCode return_host(const RegistryOrder& order) {
  const auto registry = ApiClient(order.socket).ask(v1::mark_host_back(order.host));
  return answer(order, registry, printable(order.host) + " is no longer marked dead");
}

}  // namespace dwcp::cli
