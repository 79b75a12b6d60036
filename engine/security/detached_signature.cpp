#include "engine/security/detached_signature.hpp"

#include "engine/base/base64.hpp"
#include "engine/security/signing.hpp"

namespace dwcp::security {
namespace {

// Empty if it is not Base64.
ByteVector decoded_signature(std::string_view text) {
  constexpr std::size_t size_max = 16384;
  return base64::decode(text.substr(0, text.find_last_not_of(" \t\r\n") + 1).substr(0, size_max))
      .value_or(ByteVector());
}

}  // namespace

std::string certificate_chain(const Credentials& credentials) {
  SSL_CTX* const context = credentials.data().context.get();
  std::string pem = to_pem(SSL_CTX_get0_certificate(context));
  STACK_OF(X509)* intermediates = nullptr;
  SSL_CTX_get0_chain_certs(context, static_cast<void*>(&intermediates));
  for (int i = 0; i < sk_X509_num(intermediates); ++i) pem += to_pem(sk_X509_value(intermediates, i));
  return pem;
}

std::string sign_detached(const Credentials& credentials, std::string_view text) {
  return base64::encode(signature_of(credentials, as_bytes(text)));
}

PeerName verify_detached(std::string_view text, std::string_view signature, std::string_view chain_pem,
                         std::string_view authorities_pem, WallTime signed_at) {
  const std::vector<Certificate> chain = read_certificates(chain_pem);
  if (chain.empty()) throw Error(Errc::untrusted, "the signer's certificate cannot be read");
  const std::unique_ptr<X509_STORE, Freer<X509_STORE_free>> store(X509_STORE_new());
  for (const Certificate& authority : read_certificates(authorities_pem))
    must(X509_STORE_add_cert(store.get(), authority.get()) == 1, "trusting a CA");
  X509* const certificate = chain.front().get();
  const std::string uri = uri_in(certificate).value();
  if (const std::string why = objection_to(chain, store.get(), signed_at); !why.empty())
    throw Error(Errc::untrusted, "the CA does not vouch for " + uri + ": " + why);
  if (role_in(uri) != Role::host && role_in(uri) != Role::unsaid) throw Error(Errc::untrusted, uri + " is not a host");
  if (!is_signed_by(certificate, as_bytes(text), decoded_signature(signature)))
    throw Error(Errc::untrusted, "the signature is not that of " + uri);
  return name_in(certificate).value();
}

}  // namespace dwcp::security
