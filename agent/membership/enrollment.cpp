#include "agent/membership/enrollment.hpp"

#include <algorithm>

#include "agent/membership/admission.hpp"
#include "agent/membership/join_connection.hpp"
#include "agent/native/written_files.hpp"
#include "engine/api/messages/security.hpp"
#include "engine/api/problem.hpp"
#include "engine/node/registry/registry.hpp"

namespace dwcp::agent {
namespace {

constexpr std::uint16_t default_port = 4700;

// The address that clients of the API connect to must be in the certificate.
std::vector<std::string> certificate_addresses(const NewHost& host) {
  std::vector<std::string> addresses = host.addresses;
  if (const auto at = platform::parse_endpoint(host.listen)) {
    if (!at->address.is_unspecified()) addresses.push_back(at->address.to_string());
  } else if (!host.listen.empty()) {
    addresses.push_back(host.listen.substr(0, host.listen.rfind(':')));
  }
  constexpr const char* dns_characters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-.";
  const std::string& name = host.node;
  if (name.size() <= 253 && std::isalnum(static_cast<unsigned char>(name[0])) &&
      name.find_first_not_of(dns_characters) == std::string::npos && !std::ranges::contains(addresses, name))
    addresses.push_back(name);
  return addresses;
}

void store_membership(const NewHost& host, const api::Admitted& admitted, const std::string& key,
                      const std::string& sponsor, const std::string& sponsor_address, System& system) {
  if (host.renews) {
    const CredentialFiles files = host.folder.credentials();
    system.write(files.authorities, admitted.authorities, false);
    system.write(files.key, key, true);
    return system.write(files.certificate, admitted.certificate, false);
  }
  Membership membership{admitted.certificate, key, admitted.authorities, host.listen, {}, host.state, host.edge};
  membership.peers[sponsor] = {host.sponsor_address.empty() ? sponsor_address : host.sponsor_address};
  system.remove(host.state / node::Members::left_mark);
  write_membership(host.folder, membership, system);
}

api::v1::Membership parse_join_response(const std::string& text, const std::string& sponsor) {
  api::ResponseReader reader;
  if (text.empty() || !reader.feed(text))
    throw Error(Errc::session_closed, "the agent at " + sponsor + " closed the connection before its response ended");
  const api::Answer answer = reader.take();
  if (answer.status >= 400) throw Error(api::failure_in(answer, sponsor));
  return fields::decode_response<api::v1::Membership>(answer.body);
}

}  // namespace

void init_cluster(const std::string& cluster, const NewHost& host, System& system) {
  check_host_name(host.node);
  check_new(host.folder, system);
  const std::filesystem::path ca_directory = host.folder.authority();
  if (system.status(ca_directory / "ca.key"))
    throw Error(Errc::already_exists,
                (ca_directory / "ca.key").string() + "; this host already has a CA; move it away to start again");
  const auto ca = security::Authority::create(cluster, system.certificate_validity(authority_days), system.entropy());
  const auto issued = security::Authority::load(ca).value().issue(
      security::PeerName(cluster, NodeId(host.node)), system.certificate_validity(host_days), system.entropy(),
      security::Role::host, certificate_addresses(host));
  system.write(ca_directory / "ca.key", ca.key, true);
  system.write(ca_directory / "ca.pem", ca.certificate, false);
  system.write(ca_directory / "cluster", cluster + "\n", false);
  write_membership(host.folder, {issued.certificate, issued.key, ca.certificate, host.listen, {}, host.state}, system);
  system.write(host.state / node::Registry::begin_mark, "", false);
}

Task<Joined> join_cluster(platform::Platform& platform, NewHost host, platform::Endpoint sponsor,
                          security::Invitation invitation, System& system) {
  check_host_name(host.node);
  if (!host.renews) check_new(host.folder, system);
  const security::SigningRequest signing = security::make_signing_request(host.node, system.entropy());
  const JoinRequest request = [&](const asio::ip::address& local) {
    // The local address of an edge host often comes from DHCP.
    if (host.listen.empty() && host.edge)
      host.listen = (local.is_v4() ? "0.0.0.0:" : "[::]:") + std::to_string(default_port);
    if (host.listen.empty()) host.listen = to_string(platform::Endpoint{local, default_port});
    const auto call =
        api::v1::join_cluster().with({host.node, signing.request, certificate_addresses(host), host.edge});
    return api::request_text(call.method, call.target, call.body);
  };
  const std::string response = co_await ask_to_join(platform, sponsor, std::move(invitation), request);
  const api::v1::Membership granted = parse_join_response(response, to_string(sponsor));
  store_membership(host, {granted.certificate, granted.authorities}, signing.key, granted.host, to_string(sponsor),
                   system);
  Joined joined{granted.cluster, host.listen};
  co_return joined;
}

void join_offline(const std::string& cluster, const NewHost& host, System& system, const NewHost& sponsor,
                  System& sponsor_system) {
  check_new(host.folder, system);
  const Invitations invitations(sponsor.state, sponsor_system);
  const security::Invitation invitation =
      invitations.add(sponsor_system.wall_time(), {.edge = host.edge, .site = host.site});
  const security::SigningRequest signing = security::make_signing_request(host.node, system.entropy());
  const api::Admit admit = admission(sponsor.folder.authority(), invitations, cluster, sponsor_system);
  store_membership(host, admit({host.node, signing.request, certificate_addresses(host), invitation.id, host.edge}),
                   signing.key, sponsor.node, sponsor.listen, system);
}

}  // namespace dwcp::agent
