#include "agent/credentials/credential_loader.hpp"

#include <chrono>
#include <fstream>
#include <sstream>

namespace dwcp::agent {
namespace {

constexpr std::uintmax_t text_max = 1 << 20;  // bytes

Failure naming(const std::filesystem::path& file, const Failure& failure) {
  return {failure.code, file.string() + ": " + failure.detail};
}

}  // namespace

CredentialFiles files_in(const std::filesystem::path& folder) {
  return {folder / "node.pem", folder / "node.key", folder / "ca.pem"};
}

Result<std::string> read_text(const std::filesystem::path& file) {
  std::error_code error;
  const auto size = std::filesystem::file_size(file, error);
  if (error) return Failure(Errc::not_found, file.string() + ": " + error.message());
  if (size > text_max)
    return Failure(Errc::bad_value, file.string() + " has " + to_string(Bytes(size)) + "; too large for a certificate");
  std::ostringstream text;
  text << std::ifstream(file, std::ios::binary).rdbuf();
  if (text.view().size() != size) return Failure(Errc::storage_failed, file.string() + " cannot be read");
  return std::move(text).str();
}

std::string words_without_role(const security::PeerName& name, const std::string& role) {
  return "the certificate " + security::to_uri(name) +
         " has no role, so it has a host's permissions everywhere; 'dwcp pki issue --role " + role + " " +
         name.node.text + " --replace' issues a restricted one";
}

Result<std::shared_ptr<const security::Credentials>> load(const CredentialFiles& files, security::WallTime now,
                                                          const System& system) {
  auto credentials = load(files, now, security::Credentials::load, system);
  if (!credentials) return credentials;
  const security::Role role = security::role_of(**credentials);
  if (role == security::Role::unsaid || role == security::Role::host || role == security::Role::edge)
    return credentials;
  return Failure(Errc::bad_configuration, files.certificate.string() + ": the certificate " +
                                              security::to_uri((*credentials)->name(), role) +
                                              " is not a host certificate; create one with dwcp pki issue --role host");
}

Result<std::shared_ptr<const security::Credentials>> load(const CredentialFiles& files, security::WallTime now,
                                                          CredentialLoader loader, const System& system) {
  auto certificate = system.read(files.certificate), key = system.read(files.key),
       authorities = system.read(files.authorities);
  for (const auto* text : {&certificate, &key, &authorities})
    if (!*text)
      return Failure(text->error().code,
                     text->error().detail + "; create certificates with dwcp pki, or enable plain text explicitly");
  if (const auto status = system.status(files.key); status && status->world_accessible)
    return Failure(Errc::bad_configuration, files.key.string() + " is accessible to all users; run chmod 600 on it");
  auto credentials = loader({*certificate, *key, *authorities}, now);
  if (!credentials) return naming(files.certificate, credentials.error());
  return credentials;
}

Result<std::shared_ptr<const security::Credentials>> load_at_start(const CredentialFiles& files, const System& system) {
  auto current = load(files, system.wall_time(), system);
  if (current) return current;
  const auto text = system.read(files.certificate);
  const auto facts = security::describe(text ? *text : "");
  if (!facts || facts->valid_until > system.wall_time()) return current;
  auto expired = load(files, facts->valid_until - std::chrono::seconds(1), system);
  return expired && security::role_of(**expired) == security::Role::edge ? expired : current;
}

security::WallTime today() { return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()); }

}  // namespace dwcp::agent
