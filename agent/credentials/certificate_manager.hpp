// Keeps this host's certificate valid: it reloads the files, renews the certificate from the host that has the CA's
// key, and follows a CA rotation. On that host it also issues the renewals.
#pragma once

#include "agent/credentials/credential_watch.hpp"
#include "agent/credentials/local_ca.hpp"
#include "engine/api/server.hpp"

namespace dwcp::agent {

class CertificateManager final : public api::CertificateService {
 public:
  // Precondition: the settings have credential files. The references outlive this object.
  CertificateManager(node::Node& node, api::Server& api, const Settings& settings, System& system);

  void start(platform::Scope& scope);
  // Loads the files now, if they have changed.
  void reload();
  // `admit`, but only while this host's CA is trusted, and with all trusted CAs for the new host.
  api::Admit guard(api::Admit admit);

  std::string reissue(const std::string& certificate, security::Role role,
                      const std::vector<std::string>& addresses) override;
  Task<void> start_rotation() override;
  Task<void> finish_rotation() override;
  api::RotationStatus rotation() override;
  bool has_ca_key() override { return ca_.load().has_value(); }
  node::Findings findings() override;

 private:
  Task<void> keep_current();
  Task<void> follow_rotation();
  Task<void> renew_if_due();
  // Only a certificate of one of `issuers` (PEM) is accepted.
  Task<void> renew_from(std::string issuers);
  Task<void> renew_at_core(std::string issuers);
  std::vector<std::string> wanted_addresses() const;
  void install(const std::filesystem::path& file, const std::string& text);
  std::string read(const std::filesystem::path& file) const { return system_.read(file).value(); }

  node::Node& node_;
  api::Server& api_;
  System& system_;
  security::CredentialStore& store_;
  CredentialFiles files_;
  bool renews_;
  LocalCa ca_;
  std::shared_ptr<FileTimes> seen_ = std::make_shared<FileTimes>();
  TimePoint next_attempt_;
  std::string error_;  // of the last renewal or rotation step
};

}  // namespace dwcp::agent
