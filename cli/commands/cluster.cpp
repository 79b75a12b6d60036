// dwcp cluster: makes a cluster, lets hosts join it, and tells who is there.
#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <memory>
#include <nlohmann/json.hpp>

#include "agent/credentials/voter_secret.hpp"
#include "agent/membership/enrollment.hpp"
#include "agent/membership/host_files.hpp"
#include "agent/membership/invitations.hpp"
#include "agent/native/addresses.hpp"
#include "agent/native/written_files.hpp"
#include "agent/settings.hpp"
#include "cli/agent/api_client.hpp"
#include "cli/agent_names.hpp"
#include "cli/cluster/backup.hpp"
#include "cli/cluster/cloud_init.hpp"
#include "cli/cluster/cluster_status.hpp"
#include "cli/cluster/cpu_baseline.hpp"
#include "cli/cluster/edge_status.hpp"
#include "cli/cluster/host_setup.hpp"
#include "cli/cluster/registry_orders.hpp"
#include "cli/cluster/rule_orders.hpp"
#include "cli/command.hpp"
#include "cli/transfer/host.hpp"
#include "engine/base/printable.hpp"
#include "engine/node/messages/control_request.hpp"
#include "reports/text.hpp"

namespace dwcp::cli {
namespace {

const char* const usual_port = ":4700";

struct ClusterCommand {
  std::string cluster = "default", node, listen, folder = "/etc/dwcp", state = "/var/lib/dwcp";
  std::string at, token, configuration = "/etc/dwcp/agent.yaml", socket = default_control_socket;
  bool json = false, yes = false;
  std::vector<std::string> words = {}, addresses = {};
  InvitationTerms terms = {};
  std::string valid_for = "1h";
  bool offline = false;
  bool cloud_init = false, prepare = false, check = false, renew = false;
  std::string root = "/";
  CloudInit user_data = {};
};

void print(const nlohmann::ordered_json& object) {
  print_json(object.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace));
}

std::string with_port(std::string host) {
  const bool has_port = host.find(':') != std::string::npos && (host.front() != '[' || host.back() != ']');
  return has_port ? host : host + usual_port;
}

std::string join_line(const std::string& listen, const security::Invitation& invitation) {
  return "dwcp cluster join " + listen + " --token " + security::to_token(invitation);
}

std::string start_line(const HostFolder& folder) {
  const std::string file = folder.configuration().string();
  const bool usual = folder.root == "/etc/dwcp";
  return usual ? "systemctl enable --now dwcp-agent     (or: dwcp agent --config " + file + ")"
               : "dwcp agent --config " + file;
}

HostSetup setup_of(const ClusterCommand& o) { return {o.root, o.state, o.folder == "/etc/dwcp"}; }

ExitCode prepare(const ClusterCommand& o) {
  const std::vector<SetupChange> changes = prepare_host(setup_of(o), !o.check);
  if (o.json)
    JsonObject().set("changes", changes).print();
  else
    std::cout << render_changes(changes);
  return o.check && !changes.empty() ? ExitCode::failed : ExitCode::passed;
}

// After the membership is stored, so a failure must say how to go on.
std::vector<SetupChange> prepare_member(const ClusterCommand& o) {
  try {
    return prepare_host(setup_of(o), o.prepare);
  } catch (const Error& error) {
    throw Error(
        Failure(error.code(), error.detail() + "; this host is a member, and 'dwcp cluster prepare' repeats the rest"));
  }
}

// What is left to do on a new member.
std::string next_steps(const ClusterCommand& o, const std::vector<SetupChange>& changes) {
  const bool is_started =
      o.prepare && o.root == "/" && setup_of(o).has_service && std::filesystem::exists("/run/systemd/system");
  return (changes.empty() ? "" : render_changes(changes) + "\n") +
         (is_started ? "Its agent is running.\n" : "Start its agent:\n  " + start_line(HostFolder{o.folder}) + "\n");
}

nlohmann::ordered_json changes_json(const std::vector<SetupChange>& changes) {
  return nlohmann::ordered_json::parse(fields::encode(changes));
}

ExitCode init(const ClusterCommand& o) {
  const HostFolder folder{o.folder};
  const std::string node = o.node.empty() ? host_name() : o.node;
  const std::string listen = o.listen.empty() ? usual_listen_address() : with_port(o.listen);
  init_cluster(o.cluster, {node, listen, folder, o.state, o.addresses});
  const std::string join = join_line(listen, Invitations(o.state).add(today()));
  const std::vector<SetupChange> changes = prepare_member(o);
  if (o.json) {
    print({{"cluster", o.cluster},
           {"node", node},
           {"listen", listen},
           {"configuration", folder.configuration().string()},
           {"authority", folder.authority().string()},
           {"join", join},
           {"changes", changes_json(changes)}});
    return ExitCode::passed;
  }
  std::cout << "Cluster '" << printable(o.cluster) << "' created on this host, " << printable(node) << ".\n\n"
            << next_steps(o, changes) << "\nThen on another host, within an hour:\n  " << join
            << (o.prepare ? " --prepare" : "")
            << "\n\n'dwcp cluster invite' prints the command for each further host. Anyone with "
            << (folder.authority() / "ca.key").string() << " can add hosts: back it up and keep it secret.\n";
  return ExitCode::passed;
}

ExitCode print_user_data(const ClusterCommand& o, const Settings& settings, InvitationTerms terms) {
  CloudInit wanted = o.user_data;
  wanted.place.site = std::exchange(terms.site, {});
  check_cloud_init(wanted);
  const platform::Endpoint& own = settings.node.agent.listen.front();
  if (o.at.empty() && own.address.is_unspecified())
    throw Error(Errc::bad_value, "this host listens on all addresses; name the one to join with --address");
  const std::string sponsor = o.at.empty() ? to_string(own) : with_port(o.at);
  const security::Invitation invitation = Invitations(settings.state).add(today(), terms);
  const std::string text = cloud_init_text(wanted, sponsor, security::to_token(invitation));
  if (o.json)
    print({{"join", join_line(sponsor, invitation)}, {"user_data", text}});
  else
    std::cout << text;
  return ExitCode::passed;
}

ExitCode invite(const ClusterCommand& o) {
  const Settings settings = load_settings(o.configuration, process_environment()).value();
  if (!settings.edge.site.empty())
    throw Error(ErrorKind::not_supported, "an edge host cannot invite; use the core host with the CA");
  InvitationTerms terms = o.terms;
  terms.lifetime = parse_duration(o.valid_for).value();
  if (terms.site.find_first_of(" \t\r\n*/") != std::string::npos || terms.site.size() > node::name_size_max)
    throw Error(Errc::bad_value, "--site is '" + terms.site + "'; expected one word without '*' or '/'");
  if (o.cloud_init) return print_user_data(o, settings, terms);
  if (!terms.edge && !terms.site.empty()) throw Error(Errc::bad_value, "--site needs --edge or --cloud-init");
  const bool advertises = terms.edge && !settings.edge.addresses.empty();
  const platform::Endpoint at = (advertises ? settings.edge.addresses : settings.node.agent.listen).front();
  const security::Invitation invitation = Invitations(settings.state).add(today(), terms);
  const std::string join = join_line(to_string(at), invitation) + (terms.edge ? " --edge" : "");
  const std::string file = (settings.state / "invitations" / invitation.id).string();
  if (o.json) {
    if (terms.count > 1)
      print({{"join", join}, {"file", file}});
    else
      print({{"join", join}});
    return ExitCode::passed;
  }
  std::cout << "Run on " << (terms.count == 1 ? "the new host" : "up to " + std::to_string(terms.count) + " new hosts")
            << " within " << (terms.lifetime == Invitations::valid_for ? "an hour" : o.valid_for) << ":\n  " << join
            << "\n";
  if (terms.count > 1) std::cout << "\nTo withdraw the invitation, delete " << file << "\n";
  return ExitCode::passed;
}

void add_cloud_init_options(CLI::App& app, ClusterCommand& o) {
  CLI::Option* flag =
      app.add_flag("--cloud-init", o.cloud_init, "print user data that installs dwcp and joins")->excludes("--edge");
  agent::PlaceSection& place = o.user_data.place;
  for (CLI::Option* option :
       {app.add_option("--address", o.at, "where the new host reaches this one; default: the first listen address"),
        app.add_option("--package", o.user_data.package, "URL of dwcp's .deb; default: the image or its APT sources"),
        app.add_option("--package-sha256", o.user_data.package_sha256, "checksum of that file")->needs("--package"),
        app.add_option("--has", place.has, "a label for rules, such as eu; repeatable")->allow_extra_args(false),
        app.add_option("--provider", place.provider, "its provider"),
        app.add_option("--price-per-hour", place.price_per_hour, "its rent"),
        app.add_option("--egress-price-per-gib", place.egress_price_per_gib, "the price of data that leaves its site")})
    option->needs(flag);
}

// What this host's votes are known by, where hosts of several parties decide.
ExitCode tell_voter_key(const ClusterCommand& o) {
  const LoadedFile loaded = load_agent_file(o.configuration, process_environment()).value();
  const std::string text = acp::to_text(acp::public_key_of(keep_voter_secret(loaded.file.state)));
  std::string node = loaded.file.node;
  if (node.empty() && !loaded.file.security.plain_text) {
    const SecuritySection& files = loaded.file.security;
    node = load({files.certificate, files.key, files.authorities}, today()).value()->name().node.text;
  }
  if (node.empty()) node = host_name();
  if (o.json)
    print({{"node", node}, {"key", text}});
  else
    std::cout << printable(node) << ": " << text << std::endl;
  return ExitCode::passed;
}

std::string enrolled_name(const HostFolder& folder) {
  return agent::load_at_start(folder.credentials(), agent::native_system()).value()->name().node.text;
}

ExitCode join(const ClusterCommand& o) {
  const HostFolder folder{o.folder};
  if (!o.renew) check_new(folder);
  const security::Invitation invitation = security::parse_token(o.token).value();
  const platform::Endpoint at = first_that_answers(resolve(with_port(o.at)).value());
  const std::string node = o.renew ? enrolled_name(folder) : o.node.empty() ? host_name() : o.node;
  NewHost host{node, o.listen.empty() ? "" : with_port(o.listen), folder, o.state, o.addresses, o.terms.edge};
  host.renews = o.renew;
  if (host.edge) host.sponsor_address = with_port(o.at);  // a DNS name outlasts a move of the core
  platform::native::NativePlatform platform({.compute_threads = 1, .file_threads = 1, .lane_threads = false});
  Joined joined;
  const auto ask = [&]() -> Task<void> { joined = co_await join_cluster(platform, host, at, invitation); };
  run_on(platform, ask());
  const std::vector<SetupChange> changes = prepare_member(o);
  if (o.json) {
    print({{"cluster", joined.cluster},
           {"node", node},
           {"listen", joined.listen},
           {"configuration", folder.configuration().string()},
           {"changes", changes_json(changes)}});
    return ExitCode::passed;
  }
  std::cout << printable(node) << " joined cluster '" << printable(joined.cluster) << "'.\n"
            << (o.renew ? "Restart its agent.\n" : next_steps(o, changes));
  return ExitCode::passed;
}

// Orders to the registry take what is common to them.
template <ExitCode (*order)(const RegistryOrder&)>
ExitCode to_registry(const ClusterCommand& o) {
  return order({.socket = o.socket, .host = o.at, .json = o.json, .yes = o.yes});
}

template <ExitCode (*command)(const BackupCommand&)>
ExitCode with_backup(const ClusterCommand& o) {
  return command({o.socket, o.at, o.json, o.yes});
}

ExitCode to_rules(const ClusterCommand& o) { return rules({.socket = o.socket, .words = o.words, .json = o.json}); }

ExitCode show(const ClusterCommand& o) { return show_cluster_status(o.socket, o.json); }

}  // namespace

Run setup_cluster(CLI::App& app) {
  auto options = std::make_shared<ClusterCommand>();
  auto chosen = std::make_shared<ExitCode (*)(const ClusterCommand&)>(nullptr);
  app.require_subcommand(1);
  const auto subcommand = [&](const char* name, const char* about, ExitCode (*function)(const ClusterCommand&)) {
    CLI::App* sub = app.add_subcommand(name, about);
    sub->add_flag("--json", options->json, "print the result as JSON");
    sub->callback([chosen, function] { *chosen = function; });
    return sub;
  };
  CLI::App* first = subcommand("init", "create a cluster on this host", init);
  first->add_option("--name", options->cluster, "cluster name")->capture_default_str();
  CLI::App* second = subcommand("invite", "print a join command for new hosts", invite);
  second->add_flag("--edge", options->terms.edge, "invite edge hosts");
  second->add_option("--site", options->terms.site,
                     "with --cloud-init or --edge: their site; edge hosts of one site trust each other");
  second->add_option("--count", options->terms.count, "how many hosts may join with it")->capture_default_str();
  second->add_option("--valid-for", options->valid_for, "how long it works, such as 30min or 72h")
      ->capture_default_str();
  add_cloud_init_options(*second, *options);
  CLI::App* voter = subcommand("key", "print this host's public voter key, for registry.domains", tell_voter_key);
  for (CLI::App* sub : {second, voter})
    sub->add_option("--config", options->configuration,
                    "configuration file of this host's agent; this command uses no socket")
        ->capture_default_str();
  CLI::App* third = subcommand("join", "add this host to an existing cluster", join);
  third->add_option("HOST", options->at, "address of the inviting host's agent; default port: 4700")->required();
  third->add_option("--token", options->token, "token from dwcp cluster init or invite")->required();
  for (CLI::App* sub : {first, third}) {
    sub->add_option("--node", options->node, "this host's name in the cluster; default: its host name");
    sub->add_option("--listen", options->listen, "ADDRESS:PORT where other hosts reach this one");
    sub->add_option("--address", options->addresses, "another DNS name or IP address for the certificate; repeatable")
        ->allow_extra_args(false);
    sub->add_flag("--prepare", options->prepare, "also prepare the host and start its agent, as 'prepare' does");
  }
  CLI::App* setup = subcommand("prepare", "set up AppArmor, sysctls, libvirt's workers, state and service", prepare);
  setup->add_flag("--check", options->check, "only list the changes; exit status 1 if there are any");
  for (CLI::App* sub : {first, third, setup}) {
    sub->add_option("--folder", options->folder, "directory for configuration and certificates")->capture_default_str();
    sub->add_option("--state", options->state, "directory of the agent's journal")->capture_default_str();
    sub->add_option("--root", options->root, "prepare the files below this directory, such as an image; run nothing");
  }
  third
      ->add_flag("--edge", options->terms.edge,
                 "join as an edge host: outbound TCP only, no vote, trusted only in its site")
      ->excludes("--address");
  third
      ->add_flag("--renew", options->renew, "replace this edge host's certificate; keep its name, settings and journal")
      ->needs("--edge")
      ->excludes("--node");
  CLI::App* edges =
      subcommand("edges", "show the edge hosts, or this edge host's uplink; exit status 1 if one is offline",
                 [](const ClusterCommand& o) { return show_edges(o.socket, o.json, o.offline); });
  edges->add_flag("--offline", options->offline, "list only those that are offline");
  CLI::App* status =
      subcommand("status", "show the hosts and current errors; exit status 1 if the cluster is unhealthy", show);
  CLI::App* registry =
      subcommand("registry", "show the registry's voters, leader and fencing; exit status 1 without quorum",
                 to_registry<show_registry>);
  CLI::App* begin = subcommand("begin", "create a registry for a cluster that has none; run once, on one host",
                               to_registry<begin_registry>);
  CLI::App* lost = subcommand("lost", "mark a powered-off host as dead, so that its protected guests fail over",
                              to_registry<lose_host>);
  CLI::App* back = subcommand("back", "let a host that was marked dead rejoin", to_registry<return_host>);
  CLI::App* leave =
      subcommand("leave", "remove this host from the cluster; drain it first", to_registry<leave_cluster>);
  CLI::App* recover =
      subcommand("recover", "recover the registry from this host alone after a permanent loss of quorum",
                 to_registry<recover_registry>);
  CLI::App* rule = subcommand("rules", "list, add or remove placement rules (affinity and anti-affinity)", to_rules);
  rule->add_option(
      "RULE", options->words,
      "anti-affinity: apart GUEST..., spread GUEST... over racks|sites [at most N]; affinity: together GUEST..., near "
      "GUEST... (in one rack); location: keep GUEST... in PLACE; or: remove NUMBER. In GUEST, * is a wildcard");
  CLI::App* remove =
      subcommand("remove", "remove a dead host or an edge host, and revoke its certificates", to_registry<remove_host>);
  CLI::App* cpu = subcommand("cpu-baseline", "print the best CPU model that all hosts can run",
                             [](const ClusterCommand& o) { return show_cpu_baseline(o.socket, o.json); });
  CLI::App* save = subcommand("backup", "save rules, protected guests and revocations", with_backup<back_up>);
  CLI::App* load =
      subcommand("restore", "restore missing entries from a backup; starts no guest", with_backup<restore>);
  for (CLI::App* sub : {save, load}) sub->add_option("FILE", options->at, "the backup, in JSON")->required();
  load->add_flag("--yes", options->yes, "apply the changes; without it they are only shown");
  for (CLI::App* sub : {lost, back, remove}) sub->add_option("HOST", options->at, "host name")->required();
  for (CLI::App* sub : {lost, recover, remove})
    sub->add_flag("--confirm-lost,--yes", options->yes, "confirm that the lost hosts are powered off");
  for (CLI::App* sub : {status, edges, registry, begin, lost, back, leave, recover, rule, remove, save, load, cpu})
    sub->add_option("--socket", options->socket, "control socket of this host's agent")->capture_default_str();
  return [options, chosen] { return (*chosen)(*options); };
}

}  // namespace dwcp::cli
