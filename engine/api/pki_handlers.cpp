// The routes below /v1/pki.
#include <algorithm>

#include "engine/api/handlers.hpp"
#include "engine/api/operation_schemas.hpp"
#include "engine/api/revocation_json.hpp"
#include "engine/node/assembly/revocation_list.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::api {
namespace {

CertificateService& certificates_of(Service& service) {
  if (!service.certificates) throw Error(Errc::refused, "this agent has no certificate files (security.plain_text)");
  return *service.certificates;
}

Response pki_response(Service& service, unsigned status = 200) {
  const RotationStatus rotation = service.certificates ? service.certificates->rotation() : RotationStatus();
  Json pki{{"rotation", rotation.phase}, {"waiting_for", rotation.waiting_for}};
  return text_response(to_text(with_revocations(std::move(pki), revocations_of(service.cluster.node()))), status);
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

Task<void> revoke_name(Service& service, std::string name) {
  node::Node& node = service.cluster.node();
  security::Revocations revoked;
  revoked.names[name] = node.platform().wall_time();
  co_await node.revocations().revoke(std::move(revoked));
  // Certificates count in whole seconds, and one that is issued after the response must be valid.
  co_await platform::sleep_for(node.platform(), std::chrono::seconds(1));
}

Task<Response> get_pki(Service& service, const Call&) { co_return pki_response(service); }

Task<Response> post_revocation(Service& service, const Call& call) {
  const Json body = parse_body(call.request.body, "RevocationRequest");
  const std::string value = body.size() == 1 ? body.front().get<std::string>() : "";
  if (value.empty()) throw Error(Errc::bad_value, "a revocation needs either a 'name' or a 'serial'");
  if (body.contains("name")) {
    co_await revoke_name(service, value);
  } else {
    security::Revocations revoked;
    revoked.serials.insert(canonical_serial(value));
    co_await service.cluster.node().revocations().revoke(std::move(revoked));
  }
  co_return pki_response(service);
}

Task<Response> post_renewal(Service& service, const Call& call) {
  using security::Role;
  const Json body = parse_body(call.request.body, "RenewalRequest");
  if (call.caller.certificate.empty() || (call.caller.role != Role::host && call.caller.role != Role::unsaid))
    throw Error(Errc::refused, "only a host renews its certificate here; users get theirs from 'dwcp pki issue'");
  const Role role = body.value("with_role", false) ? Role::host : *call.caller.role;
  const std::string certificate = certificates_of(service).reissue(call.caller.certificate, role,
                                                                   body.value("addresses", std::vector<std::string>()));
  co_return text_response(to_text({{"certificate", certificate}}));
}

Task<Response> start_rotation(Service& service, const Call&) {
  co_await certificates_of(service).start_rotation();
  co_return pki_response(service, 202);
}

Task<Response> finish_rotation(Service& service, const Call&) {
  co_await certificates_of(service).finish_rotation();
  co_return pki_response(service, 202);
}

}  // namespace dwcp::api
