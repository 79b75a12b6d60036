// The routes below /v1/pki.
#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/messages/security.hpp"
#include "engine/node/registry/revocation_list.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::api {
namespace {

CertificateService& certificates_of(Service& service) {
  if (!service.certificates)
    throw Error(ErrorKind::not_enabled, "this agent has no certificate files (security.plain_text)");
  return *service.certificates;
}

v1::Pki pki_message(Service& service) {
  const RotationStatus rotation = service.certificates ? service.certificates->rotation() : RotationStatus();
  v1::Pki pki{rotation.phase, rotation.waiting_for};
  add_revocations(pki, revocations_of(service.cluster.node()));
  return pki;
}

// Accepts the forms that OpenSSL and browsers print.
std::string canonical_serial(const std::string& text) {
  constexpr std::size_t digits_max = 40;  // RFC 5280, section 4.1.2.2
  std::string serial;
  for (const char c : text)
    if (c != ':' && (c != '0' || !serial.empty()))
      serial += c >= 'a' && c <= 'f' ? static_cast<char>(c - 'a' + 'A') : c;
  if (serial.empty() || serial.size() > digits_max || serial.find_first_not_of("0123456789ABCDEF") != std::string::npos)
    throw Error(Errc::bad_value, "the serial number is '" + text + "'; expected up to 40 hexadecimal digits");
  return serial.size() % 2 == 0 ? serial : "0" + serial;
}

}  // namespace

security::Revocations revocations_of(node::Node& node) {
  const auto& store = node.config().agent.credentials;
  return store ? store->revocations() : security::Revocations();
}

Task<void> revoke_name(Service& service, std::string name) {
  node::Node& node = service.cluster.node();
  security::Revocations revoked;
  revoked.names[name] = node.platform().wall_time();
  co_await node.revocations().revoke(std::move(revoked));
  // Certificates count in whole seconds, and one that is issued after the response must be valid.
  co_await platform::sleep_for(node.platform(), std::chrono::seconds(1));
}

namespace {

Task<Response> get_pki(Service& service, CallTo<v1::get_pki> call) { co_return call.reply(pki_message(service)); }

Task<Response> post_revocation(Service& service, CallTo<v1::revoke_certificates> call) {
  if (call.body.name.empty() == call.body.serial.empty())
    throw Error(Errc::bad_value, "a revocation needs either a 'name' or a 'serial'");
  if (!call.body.name.empty()) {
    co_await revoke_name(service, call.body.name);
  } else {
    security::Revocations revoked;
    revoked.serials.insert(canonical_serial(call.body.serial));
    co_await service.cluster.node().revocations().revoke(std::move(revoked));
  }
  co_return call.reply(pki_message(service));
}

Task<Response> post_renewal(Service& service, CallTo<v1::renew_certificate> call) {
  using security::Role;
  if (call.caller.certificate.empty() || (call.caller.role != Role::host && call.caller.role != Role::unsaid))
    throw Error(ErrorKind::not_permitted,
                "only a host renews its certificate here; users get theirs from 'dwcp pki issue'");
  const Role role = call.body.with_role ? Role::host : *call.caller.role;
  const std::string certificate = certificates_of(service).reissue(call.caller.certificate, role, call.body.addresses);
  co_return call.reply({certificate});
}

Task<Response> start_rotation(Service& service, CallTo<v1::start_rotation> call) {
  co_await certificates_of(service).start_rotation();
  co_return call.reply(pki_message(service));
}

Task<Response> finish_rotation(Service& service, CallTo<v1::finish_rotation> call) {
  co_await certificates_of(service).finish_rotation();
  co_return call.reply(pki_message(service));
}

}  // namespace

std::vector<Route> pki_routes() {
  return {route<get_pki>(), route<post_revocation>(), route<post_renewal>(), route<start_rotation>(),
          route<finish_rotation>()};
}

}  // namespace dwcp::api
