#include "engine/security/voucher.hpp"

#include <openssl/x509v3.h>

#include "engine/security/credentials_data.hpp"
#include "engine/security/shared_checks.hpp"
#include "engine/security/signing.hpp"

namespace dwcp::security {
namespace {

constexpr std::size_t certificates_max = 4, statement_max = 1024;
// What the key signs is never taken for something else that it signs, nor the other way round.
constexpr std::string_view purpose = "dwcp voucher, version 1";

using Chain = std::vector<Certificate>;
using VoucherCheck = std::unique_ptr<X509_STORE_CTX, Freer<X509_STORE_CTX_free>>;
using VoucherDigest = std::unique_ptr<EVP_MD_CTX, Freer<EVP_MD_CTX_free>>;

Failure not_vouched(const std::string& why) { return {Errc::untrusted, why}; }

ByteVector der_of(X509* certificate) {
  const int size = i2d_X509(certificate, nullptr);
  must(size > 0, "a certificate's size");
  ByteVector bytes(static_cast<std::size_t>(size));
  auto* at = reinterpret_cast<unsigned char*>(bytes.data());
  must(i2d_X509(certificate, &at) == size, "writing a certificate");
  return bytes;
}

Certificate from_der(ByteSpan bytes) {
  const auto* at = reinterpret_cast<const unsigned char*>(bytes.data());
  const auto* const end = at + bytes.size();
  Certificate certificate(d2i_X509(nullptr, &at, static_cast<long>(bytes.size())));
  take_errors();
  return at == end ? std::move(certificate) : nullptr;
}

// Keys of the Edwards curves hash by themselves.
const EVP_MD* digest_for(const EVP_PKEY* key) {
  return EVP_PKEY_is_a(key, "ED25519") || EVP_PKEY_is_a(key, "ED448") ? nullptr : EVP_sha256();
}

ByteVector signed_text(ByteSpan statement) {
  FieldWriter writer;
  writer.put_text(purpose).put_bytes(statement);
  return writer.take();
}

}  // namespace

std::string objection_to(const Chain& chain, X509_STORE* authorities, WallTime now) {
  const VoucherCheck check(X509_STORE_CTX_new());
  const std::unique_ptr<STACK_OF(X509), void (*)(STACK_OF(X509)*)> between(sk_X509_new_null(),
                                                                           [](STACK_OF(X509) * s) { sk_X509_free(s); });
  for (std::size_t i = 1; i < chain.size(); ++i) sk_X509_push(between.get(), chain[i].get());
  must(check && X509_STORE_CTX_init(check.get(), authorities, chain.front().get(), between.get()) == 1,
       "checking a certificate");
  X509_VERIFY_PARAM_set_time(X509_STORE_CTX_get0_param(check.get()), now.time_since_epoch().count());
  if (X509_verify_cert(check.get()) == 1) return {};
  std::string why = X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get()));
  take_errors();
  return why;
}

bool is_signed_by(X509* certificate, ByteSpan text, ByteSpan signature) {
  EVP_PKEY* const key = X509_get0_pubkey(certificate);
  const VoucherDigest context(EVP_MD_CTX_new());
  const bool good =
      key && context && EVP_DigestVerifyInit(context.get(), nullptr, digest_for(key), nullptr, key) == 1 &&
      EVP_DigestVerify(context.get(), reinterpret_cast<const unsigned char*>(signature.data()), signature.size(),
                       reinterpret_cast<const unsigned char*>(text.data()), text.size()) == 1;
  if (!good) take_errors();
  return good;
}

ByteVector signature_of(const Credentials& credentials, ByteSpan text) {
  EVP_PKEY* const key = SSL_CTX_get0_privatekey(credentials.data().context.get());
  const VoucherDigest digest(EVP_MD_CTX_new());
  const auto* const chars = reinterpret_cast<const unsigned char*>(text.data());
  std::size_t size = 0;
  must(digest && EVP_DigestSignInit(digest.get(), nullptr, digest_for(key), nullptr, key) == 1 &&
           EVP_DigestSign(digest.get(), nullptr, &size, chars, text.size()) == 1,
       "signing");
  ByteVector signature(size);
  must(EVP_DigestSign(digest.get(), reinterpret_cast<unsigned char*>(signature.data()), &size, chars, text.size()) == 1,
       "signing");
  signature.resize(size);
  return signature;
}

ByteVector vouch(const Credentials& credentials, ByteSpan statement) {
  SSL_CTX* const context = credentials.data().context.get();
  STACK_OF(X509)* between = nullptr;
  SSL_CTX_get0_chain_certs(context, &between);
  const int others = between ? sk_X509_num(between) : 0;
  FieldWriter writer;
  writer.put(static_cast<std::uint8_t>(1 + others));
  for (int i = -1; i < others; ++i) {
    const ByteVector der = der_of(i < 0 ? SSL_CTX_get0_certificate(context) : sk_X509_value(between, i));
    writer.put_text(as_text(ByteSpan(der).first(std::min(der.size(), voucher_size_max))));
  }
  writer.put_text(as_text(statement));

  const ByteVector signature = signature_of(credentials, signed_text(statement));
  writer.put_text(as_text(signature));
  if (writer.size() > voucher_size_max || others >= static_cast<int>(certificates_max))
    throw Error(Errc::bad_configuration,
                "the certificate of " + subject_of(SSL_CTX_get0_certificate(context)) + " and its " +
                    std::to_string(others) + " intermediate certificates are too large to forward; expected at most " +
                    std::to_string(certificates_max) + " in " + std::to_string(voucher_size_max) + " bytes");
  return writer.take();
}

static Result<Vouched> verify_voucher(const Credentials& ours, ByteSpan voucher, WallTime now) {
  if (voucher.size() > voucher_size_max) return not_vouched("a voucher that is too long");
  FieldReader reader(voucher);
  const std::size_t count = reader.get<std::uint8_t>();
  if (count == 0 || count > certificates_max) return not_vouched("a voucher without a certificate");
  Chain chain;
  for (std::size_t i = 0; i < count; ++i) {
    chain.push_back(from_der(as_bytes(reader.get_text())));
    if (!chain.back()) return not_vouched("a voucher with a certificate that cannot be read");
  }
  const ByteSpan statement = as_bytes(reader.get_text()), signature = as_bytes(reader.get_text());
  if (!reader.ok() || !reader.at_end() || statement.size() > statement_max)
    return not_vouched("a voucher that cannot be read");

  X509* const certificate = chain.front().get();
  auto name = name_in(certificate);
  if (!name) return name.error();
  const std::string uri = uri_in(certificate).value();
  if (name->cluster != ours.name().cluster) return not_vouched(uri + " belongs to another cluster");
  if (!guests_carriers.has(role_in(uri))) return not_vouched(uri + " is not a host identity");
  if (const std::string why = objection_to(chain, SSL_CTX_get_cert_store(ours.data().context.get()), now); !why.empty())
    return not_vouched("the certificate of " + uri + ": " + why);
  if (!is_signed_by(certificate, signed_text(statement), signature))
    return not_vouched("a statement that " + uri + " did not sign");
  return Vouched{std::move(*name), statement, id_of(certificate)};
}

Result<Vouched> check_voucher(const Credentials& ours, ByteSpan voucher, WallTime now) {
  const auto describe = [&](FieldWriter& out) {
    const auto* trusted = X509_STORE_get0_objects(SSL_CTX_get_cert_store(ours.data().context.get()));
    for (int i = 0; i < sk_X509_OBJECT_num(trusted); ++i)
      if (X509* const ca = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(trusted, i))) out.put_bytes(der_of(ca));
    out.put_text(ours.name().cluster)
        .put(static_cast<std::uint64_t>(now.time_since_epoch().count()))
        .put_bytes(voucher);
  };
  auto [vouched, statement_at] = shared_check(describe, [&] {
    const auto result = verify_voucher(ours, voucher, now);
    return std::pair(result, result ? static_cast<std::size_t>(result->statement.data() - voucher.data()) : 0);
  });
  if (vouched) vouched->statement = voucher.subspan(statement_at, vouched->statement.size());
  return vouched;
}

}  // namespace dwcp::security
