#include "cli/security/transfer_options.hpp"

#include <iostream>

#include "agent/credentials/credential_loader.hpp"
#include "cli/agent_names.hpp"
#include "cli/transfer/host.hpp"

namespace dwcp::cli {

void add_security_options(CLI::App& app, SecurityOptions& options) {
  options.pki = default_pki.string();
  app.add_option("--pki", options.pki, "directory with this host's node.pem, node.key and ca.pem (dwcp pki issue)")
      ->capture_default_str();
  app.add_option("--key-agreement", options.key_agreement,
                 "accept only this key exchange, such as X25519MLKEM768 (OpenSSL 3.5 or newer)");
  app.add_flag("--plain-text", options.plain_text,
               "disable encryption and authentication; required on both sides or neither");
  app.add_option("--node", options.node, "with --plain-text: the name that this host announces");
  app.add_option("--cluster", options.cluster, "with --plain-text: cluster name, which must match the peer's");
}

Result<amst::Self> self_of(const SecurityOptions& options) {
  if (options.plain_text) {
    if (!options.key_agreement.empty())
      return Failure(Errc::bad_value, "--key-agreement requires TLS and cannot be used with --plain-text");
    return amst::Self(amst::Identity(NodeId(options.node.empty() ? host_name() : options.node),
                                     options.cluster.empty() ? "dwcp" : options.cluster));
  }
  if (!options.node.empty() || !options.cluster.empty())
    return Failure(Errc::bad_value, "--node and --cluster require --plain-text; otherwise the certificate sets both");
  auto credentials = load(files_in(options.pki), today(), security::load_for_files);
  if (!credentials) return credentials.error();
  const security::PeerName name = (*credentials)->name();
  const security::Role role = security::role_of(**credentials);
  if (role == security::Role::unsaid) std::cerr << "dwcp: " << words_without_role(name, "transfer") << std::endl;
  if (security::is_persons(role))
    return Failure(Errc::bad_configuration,
                   "the certificate " + security::to_uri(name, role) +
                       " is a user certificate; create one for file transfers with dwcp pki issue --role transfer");
  return amst::Self(amst::Identity(name.node, name.cluster),
                    std::make_shared<security::CredentialStore>(std::move(*credentials)),
                    security::TlsOptions{.group_required = options.key_agreement});
}

}  // namespace dwcp::cli
