#include "agent/membership/admission.hpp"

#include "agent/credentials/credential_files.hpp"
#include "agent/membership/host_files.hpp"
#include "agent/native/written_files.hpp"
#include "engine/security/edge_certificate.hpp"

namespace dwcp::agent {
api::Admit admission(std::filesystem::path folder, Invitations invitations, std::string cluster, System& system) {
  return [folder = std::move(folder), invitations = std::move(invitations), cluster = std::move(cluster),
          &system](const api::Newcomer& who) {
    const auto certificate = system.read(folder / "ca.pem"), key = system.read(folder / "ca.key");
    if (!certificate || !key)
      throw Error(ErrorKind::not_enabled,
                  "this host has no CA key in " + folder.string() +
                      " (security.authority); join through the host where 'dwcp cluster init' ran");
    check_host_name(who.node);
    const auto authority = security::Authority::load({*certificate, *key}).value();
    const security::PeerName name(cluster, NodeId(who.node));
    constexpr const char* used_up = "the invitation has just been used; create another with 'dwcp cluster invite'";
    const auto terms = invitations.terms_of(who.invitation, system.wall_time());
    if (!terms) throw Error(ErrorKind::not_permitted, used_up);
    if (terms->edge != who.edge)
      throw Error(ErrorKind::not_permitted,
                  terms->edge ? "the invitation is for edge hosts; add --edge"
                              : "the invitation is for a core host; create one with 'dwcp cluster invite --edge'");
    // With addresses of its own choice, an edge host could pose as a core host to API clients.
    const std::vector addresses =
        who.edge ? std::vector{security::site_uri(terms->site.empty() ? who.node : terms->site)} : who.addresses;
    const std::string issued = authority
                                   .certify(who.request, name, system.certificate_validity(host_days), system.entropy(),
                                            who.edge ? security::Role::edge : security::Role::host, addresses)
                                   .value();
    if (!invitations.use_up(who.invitation)) throw Error(ErrorKind::not_permitted, used_up);
    return api::Admitted{issued, *certificate};
  };
}

}  // namespace dwcp::agent
