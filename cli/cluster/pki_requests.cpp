#include "cli/cluster/pki_requests.hpp"

#include <iostream>

#include "agent/credentials/credential_files.hpp"
#include "cli/agent/api_client.hpp"
#include "engine/api/messages/security.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {
namespace {

v1::RevocationRequest revocation_for(const PkiRequest& request) {
  const std::string& subject = request.subject;
  if (subject.empty()) return {.serial = request.serial};
  if (!subject.contains('/') && !subject.ends_with(".pem") && !subject.ends_with(".crt")) return {.name = subject};
  const auto file =
      std::filesystem::is_directory(subject) ? agent::files_in(subject).certificate : std::filesystem::path(subject);
  const auto facts = security::describe(agent::read_text(file).value());
  if (!facts) throw Error(Errc::bad_value, file.string() + ": " + facts.error().detail);
  if (facts->authority) throw Error(Errc::bad_value, file.string() + " is a CA; 'dwcp pki rotate' replaces that");
  return {.serial = facts->serial};
}

}  // namespace

ExitCode revoke_certificates(const PkiRequest& request) {
  ApiClient client(request.socket);
  const bool lists = request.subject.empty() && request.serial.empty();
  const auto pki =
      lists ? client.ask(v1::get_pki()) : client.ask(v1::revoke_certificates().with(revocation_for(request)));
  if (request.json) {
    print_json(pki.json);
    return ExitCode::passed;
  }
  std::cout << (pki.revoked_names.empty() && pki.revoked_serials.empty() ? "No certificate is revoked.\n"
                                                                         : "Revoked:\n");
  for (const v1::RevokedName& entry : pki.revoked_names)
    std::cout << "  " << printable(entry.name) << ": all certificates issued up to "
              << node::to_text(node::CalendarTime(std::chrono::seconds(entry.issued_until))) << '\n';
  for (const std::string& serial : pki.revoked_serials) std::cout << "  serial " << printable(serial) << '\n';
  if (!lists && !revocation_for(request).name.empty())
    std::cout << "Check the spelling of '" << printable(request.subject)
              << "': the cluster has no list of users, and accepts any name.\n";
  return ExitCode::passed;
}

ExitCode rotate_ca(const PkiRequest& request) {
  constexpr int polls_max = 120;
  ApiClient client(request.socket);
  auto pki = request.finish ? client.ask(v1::finish_rotation()) : client.ask(v1::start_rotation());
  if (!request.json) std::cerr << "Waiting for all hosts. The rotation continues if you press Ctrl-C.\n";
  for (int poll = 0; poll < polls_max && !pki.waiting_for.empty() && client.sleep(std::chrono::seconds(1)); ++poll)
    pki = client.ask(v1::get_pki());
  if (request.json)
    print_json(pki.json);
  else if (!pki.waiting_for.empty())
    std::cout << "Still waiting for " << printable(fields::encode(pki.waiting_for)) << "; 'dwcp doctor' shows why.\n";
  else if (request.finish)
    std::cout << "All hosts trust only the new CA.\n";
  else
    std::cout << "All hosts have certificates of the new CA, whose key is on this host.\n"
                 "Reissue the users' certificates with 'dwcp pki issue', then run 'dwcp pki rotate --finish'.\n";
  return pki.waiting_for.empty() ? ExitCode::passed : ExitCode::failed;
}

}  // namespace dwcp::cli
