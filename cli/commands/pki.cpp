// dwcp pki: a private certificate authority for the nodes of a cluster.
#include <algorithm>
#include <filesystem>
#include <iostream>
#include <memory>
#include <nlohmann/json.hpp>

#include "agent/credentials/credential_files.hpp"
#include "agent/native/written_files.hpp"
#include "cli/agent/control_client.hpp"
#include "cli/agent_names.hpp"
#include "cli/cluster/pki_requests.hpp"
#include "cli/command.hpp"
#include "engine/security/authority.hpp"

namespace dwcp::cli {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::ordered_json;

constexpr unsigned days_max = 36500;
const char* const default_folder = "dwcp-pki";

struct PkiCommand {
  std::string cluster = "default", folder = default_folder, into, file, role;
  std::vector<std::string> nodes, addresses;
  unsigned days = 0;
  bool json = false, replace = false;
  PkiRequest request = {default_control_socket};
};

std::string date(security::WallTime time) {
  const std::chrono::year_month_day day(std::chrono::floor<std::chrono::days>(time));
  const auto two = [](unsigned n) { return (n < 10 ? "0" : "") + std::to_string(n); };
  return std::to_string(static_cast<int>(day.year())) + "-" + two(static_cast<unsigned>(day.month())) + "-" +
         two(static_cast<unsigned>(day.day()));
}

Json facts_as_json(const security::CertificateFacts& facts) {
  return {{"name", facts.name},
          {"subject", facts.subject},
          {"issuer", facts.issuer},
          {"authority", facts.authority},
          {"key", facts.key},
          {"serial", facts.serial},
          {"fingerprint_sha256", facts.fingerprint},
          {"valid_from", date(facts.valid_from)},
          {"valid_until", date(facts.valid_until)},
          {"days_left", std::chrono::floor<std::chrono::days>(facts.valid_until - today()).count()},
          {"role", security::name_of(security::role_in(facts.name))},
          {"addresses", facts.addresses}};
}

void show_one(const fs::path& file, const security::CertificateFacts& facts) {
  const auto left = std::chrono::floor<std::chrono::days>(facts.valid_until - today()).count();
  std::cout << file.string() << "\n  "
            << (facts.authority
                    ? "CA           " + facts.subject
                    : "node         " + (facts.name.empty() ? facts.subject + ", not a node name" : facts.name))
            << "\n  issued by    " << facts.issuer << "\n  valid        " << date(facts.valid_from) << " to "
            << date(facts.valid_until)
            << (left < 0 ? ", EXPIRED" : ", " + std::to_string(left) + (left == 1 ? " day left" : " days left"))
            << "\n  key          " << facts.key << "\n  SHA-256      " << facts.fingerprint << "\n";
  for (const std::string& address : facts.addresses) std::cout << "  address      " << address << "\n";
}

// Certificates of a folder, or one file.
std::vector<fs::path> certificates_at(const fs::path& place) {
  std::error_code error;
  if (!fs::exists(place, error)) throw Error(Errc::not_found, place.string());
  if (!fs::is_directory(place, error)) return {place};
  std::vector<fs::path> found;
  for (const auto& entry : fs::recursive_directory_iterator(place))
    if (entry.path().extension() == ".pem") found.push_back(entry.path());
  std::sort(found.begin(), found.end());
  if (found.empty()) throw Error(Errc::not_found, "no .pem file in " + place.string());
  return found;
}

ExitCode init(const PkiCommand& o) {
  if (o.cluster.empty() || o.cluster.size() > 255 || o.cluster.find('\n') != std::string::npos)
    throw Error(Errc::bad_value, "cluster '" + o.cluster + "'; expected a single-line name of 1 to 255 bytes");
  const fs::path folder(o.folder);
  make_folder(folder);
  const auto own =
      security::Authority::create(o.cluster, validity_of(o.days ? o.days : authority_days), system_entropy());
  if (!o.replace) check_free({folder / "ca.key", folder / "ca.pem"}, "use --replace to overwrite it");
  write_file(folder / "ca.key", own.key, true);
  write_file(folder / "ca.pem", own.certificate, false);
  write_file(folder / "cluster", o.cluster + "\n", false);
  if (o.json)
    std::cout << facts_as_json(security::describe(own.certificate).value()).dump(2) << std::endl;
  else
    std::cout << "CA of cluster '" << o.cluster << "' in " << folder.string()
              << "\nkeep ca.key secret; next: dwcp pki issue --role host NODE...\n";
  return ExitCode::passed;
}

std::string first_line(std::string text) { return text.substr(0, text.find('\n')); }

ExitCode issue(const PkiCommand& o) {
  const fs::path folder(o.folder);
  const security::Issued own{read_text(folder / "ca.pem").value(), read_text(folder / "ca.key").value()};
  const auto authority = security::Authority::load(own).value();
  const std::string cluster = first_line(read_text(folder / "cluster").value());
  const security::Role role = security::parse_role(o.role).value_or(security::Role::unsaid);
  if (role == security::Role::unsaid)
    std::cerr << "dwcp: without --role a certificate has a host's permissions everywhere: use --role host for agents, "
                 "--role transfer for dwcp send and receive"
              << std::endl;
  if (!o.addresses.empty() && o.nodes.size() > 1)
    throw Error(Errc::bad_value, "--address is for one host, but " + std::to_string(o.nodes.size()) +
                                     " are named; run one command per host");
  Json list = Json::array();
  for (const std::string& node : o.nodes) {
    if (node.empty() || node.size() > 255 || node.find('/') != std::string::npos || node == "." || node == "..")
      throw Error(Errc::bad_value, "node '" + node + "'; expected a valid directory name of 1 to 255 bytes");
    const fs::path into = (o.into.empty() ? folder : fs::path(o.into)) / node;
    make_folder(into);
    const auto issued = authority.issue(security::PeerName(cluster, NodeId(node)),
                                        validity_of(o.days ? o.days : host_days), system_entropy(), role, o.addresses);
    const CredentialFiles files = files_in(into);
    if (!o.replace) check_free({files.key, files.certificate}, "use --replace to overwrite it");
    write_file(files.key, issued.key, true);
    write_file(files.certificate, issued.certificate, false);
    write_file(files.authorities, own.certificate, false);
    const auto facts = security::describe(issued.certificate).value();
    if (o.json)
      list.push_back(facts_as_json(facts));
    else
      std::cout << facts.name << " until " << date(facts.valid_until) << ": copy " << into.string() << "/* to "
                << (security::is_persons(role) ? "that user" : default_pki.string() + " on that host") << "\n";
  }
  if (o.json) std::cout << list.dump(2) << std::endl;
  return ExitCode::passed;
}

ExitCode show_all(const PkiCommand& o) {
  Json list = Json::array();
  bool expired = false;
  for (const fs::path& file : certificates_at(o.file)) {
    const auto facts = security::describe(read_text(file).value());
    if (!facts) throw Error(Failure(facts.error().code, file.string() + ": " + facts.error().detail));
    expired = expired || facts->valid_until < today();
    if (o.json) {
      Json one{{"file", file.string()}};
      one.update(facts_as_json(*facts));
      list.push_back(std::move(one));
    } else {
      show_one(file, *facts);
    }
  }
  if (o.json) std::cout << list.dump(2) << std::endl;
  return expired ? ExitCode::failed : ExitCode::passed;
}

template <ExitCode (*send)(const PkiRequest&)>
ExitCode to_agent(const PkiCommand& o) {
  PkiRequest request = o.request;
  request.json = o.json;
  return send(request);
}

}  // namespace

Run setup_pki(CLI::App& app) {
  auto options = std::make_shared<PkiCommand>();
  auto chosen = std::make_shared<ExitCode (*)(const PkiCommand&)>(nullptr);
  app.require_subcommand(1);
  const auto subcommand = [&](const char* name, const char* about, ExitCode (*function)(const PkiCommand&)) {
    CLI::App* sub = app.add_subcommand(name, about);
    sub->add_flag("--json", options->json, "print the result as JSON");
    sub->callback([chosen, function] { *chosen = function; });
    return sub;
  };
  CLI::App* first = subcommand("init", "create a certificate authority (CA)", init);
  first->add_option("--cluster", options->cluster, "cluster name")->capture_default_str();
  CLI::App* next = subcommand("issue", "issue a certificate and key for each host or user", issue);
  next->add_option("NODE", options->nodes, "names, as in the agent's configuration")->required();
  next->add_option("--role", options->role,
                   "certificate role: host (agents and file transfers), transfer (dwcp send and receive), or viewer, "
                   "operator or admin for users")
      ->check(CLI::IsMember({"host", "transfer", "viewer", "operator", "admin"}));
  next->add_option("--address", options->addresses,
                   "DNS name or IP address at which clients such as curl reach the host's HTTP API; repeatable");
  next->add_option("--into", options->into,
                   "output directory, with one subdirectory per node; default: the CA directory");
  for (CLI::App* sub : {first, next}) {
    sub->add_option("--folder", options->folder, "CA directory, with ca.pem and ca.key")->capture_default_str();
    sub->add_option("--days", options->days, "validity in days; default: 3650 for a CA, 365 for a node")
        ->check(CLI::Range(1U, days_max));
    sub->add_flag("--replace", options->replace, "overwrite existing files");
  }
  CLI::App* last = subcommand("show", "show certificate details; exit status 1 if one has expired", show_all);
  last->add_option("FILE", options->file, "a certificate, or a directory of them")->required();
  PkiRequest& request = options->request;
  CLI::App* revoke =
      subcommand("revoke", "revoke certificates on all hosts and close their connections, or list the revoked ones",
                 to_agent<revoke_certificates>);
  CLI::Option* subject = revoke->add_option(
      "NAME", request.subject, "a user or host: all of its certificates so far; or the path of one certificate");
  revoke->add_option("--serial", request.serial, "one certificate, by its hexadecimal serial number")
      ->excludes(subject);
  CLI::App* rotate =
      subcommand("rotate", "create a new CA on this host, and reissue all host certificates", to_agent<rotate_ca>);
  rotate->add_flag("--finish", request.finish, "stop trusting the previous CA");
  for (CLI::App* sub : {revoke, rotate})
    sub->add_option("--socket", request.socket, "control socket of this host's agent")->capture_default_str();
  return [options, chosen] { return (*chosen)(*options); };
}

}  // namespace dwcp::cli
