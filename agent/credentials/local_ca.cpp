#include "agent/credentials/local_ca.hpp"

#include "agent/native/written_files.hpp"

namespace dwcp::agent {

Result<security::Issued> LocalCa::load() const {
  const auto certificate = system_.read(directory_ / "ca.pem"), key = system_.read(directory_ / "ca.key");
  const auto trusted = system_.read(trusted_);
  if (certificate && key && trusted && security::is_issued_by(*certificate, *trusted))
    return security::Issued{*certificate, *key};
  return Failure(ErrorKind::not_enabled,
                 "this host has no CA key in " + directory_.string() +
                     " (security.authority); use the host where 'dwcp cluster init' or 'dwcp pki rotate' ran last");
}

std::string LocalCa::create_next() {
  const auto ca =
      security::Authority::create(cluster_, system_.certificate_validity(authority_days), system_.entropy());
  system_.write(directory_ / "next.key", ca.certificate + ca.key, true);
  return ca.certificate;
}

void LocalCa::promote(const std::string& certificate) {
  const auto next = system_.read(directory_ / "next.key");
  if (!next || !next->starts_with(certificate)) return;
  const std::string key = next->substr(certificate.size());
  const auto old_certificate = system_.read(directory_ / "ca.pem"), old_key = system_.read(directory_ / "ca.key");
  if (old_certificate && old_key && *old_key != key)
    system_.write(directory_ / "previous.key", *old_certificate + *old_key, true);
  system_.write(directory_ / "ca.key", key, true);
  system_.write(directory_ / "ca.pem", certificate, false);
  system_.write(directory_ / "cluster", cluster_ + "\n", false);
  system_.remove(directory_ / "next.key");
}

}  // namespace dwcp::agent
