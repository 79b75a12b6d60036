#include "agent/membership/admission.hpp"

#include "agent/credentials/credential_files.hpp"
#include "agent/native/written_files.hpp"

namespace dwcp::agent {
api::Admit admission(std::filesystem::path folder, Invitations invitations, std::string cluster, System& system) {
  return [folder = std::move(folder), invitations = std::move(invitations), cluster = std::move(cluster),
          &system](const api::Newcomer& who) {
    const auto certificate = system.read(folder / "ca.pem"), key = system.read(folder / "ca.key");
    if (!certificate || !key)
      throw Error(Errc::refused, "this host has no CA key in " + folder.string() +
                                     " (security.authority); join through the host where 'dwcp cluster init' ran");
    const auto authority = security::Authority::load({*certificate, *key}).value();
    const security::PeerName name(cluster, NodeId(who.node));
    const std::string issued = authority
                                   .certify(who.request, name, system.certificate_validity(host_days), system.entropy(),
                                            security::Role::host, who.addresses)
                                   .value();
    if (!invitations.use_up(who.invitation))
      throw Error(Errc::refused, "the invitation has just been used; create another with 'dwcp cluster invite'");
    return api::Admitted{issued, *certificate};
  };
}

}  // namespace dwcp::agent
