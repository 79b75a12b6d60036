#include "engine/security/authority.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <boost/asio/ip/address.hpp>

#include "engine/base/random.hpp"
#include "engine/security/credentials_data.hpp"
#include "engine/security/edge_certificate.hpp"

namespace dwcp::security {
namespace {

constexpr const char* authority_prefix = "dwcp authority of ";
constexpr int version_3 = 2;
constexpr std::size_t serial_size = 16;

using Extension = std::unique_ptr<X509_EXTENSION, Freer<X509_EXTENSION_free>>;
using Integer = std::unique_ptr<BIGNUM, Freer<BN_free>>;
using Request = std::unique_ptr<X509_REQ, Freer<X509_REQ_free>>;

Key make_key(const Entropy& entropy) {
  std::array<std::byte, 32> seed{};
  entropy(seed);
  Key key(EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nullptr, reinterpret_cast<unsigned char*>(seed.data()),
                                       seed.size()));
  OPENSSL_cleanse(seed.data(), seed.size());
  must(key != nullptr, "a key");
  return key;
}

// As long and positive whatever was drawn, so that certificates are equally long.
void set_serial(X509* certificate, const Entropy& entropy) {
  std::array<std::byte, serial_size> drawn{};
  entropy(drawn);
  drawn[0] = (drawn[0] & std::byte{0x3f}) | std::byte{0x40};
  const Integer number(BN_bin2bn(reinterpret_cast<unsigned char*>(drawn.data()), serial_size, nullptr));
  must(number && BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(certificate)), "a serial number");
}

void set_name(X509_NAME* name, const std::string& text) {
  must(X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_UTF8, reinterpret_cast<const unsigned char*>(text.data()),
                                  static_cast<int>(text.size()), -1, 0) == 1,
       "a certificate's subject");
}

void add_extension(X509* certificate, X509* issuer, int nid, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx_nodb(&context);
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const Extension extension(X509V3_EXT_conf_nid(nullptr, &context, nid, value.c_str()));
  must(extension && X509_add_ext(certificate, extension.get(), -1) == 1, "a certificate's extension");
}

// X.520 allows 64 characters of a common name; the whole name is in the URI.
std::string common_name(const std::string& text) {
  constexpr std::size_t most = 64;
  std::string name;
  for (const char c : text.substr(0, most)) name += c >= ' ' && c < 0x7f ? c : '?';
  return name;
}

Certificate begin(EVP_PKEY* key, const std::string& subject, Validity validity, const Entropy& entropy) {
  Certificate certificate(X509_new());
  X509* c = certificate.get();
  must(c && X509_set_version(c, version_3) == 1 && X509_set_pubkey(c, key) == 1, "a certificate");
  set_serial(c, entropy);
  must(ASN1_TIME_set(X509_getm_notBefore(c), validity.from.time_since_epoch().count()) &&
           ASN1_TIME_set(X509_getm_notAfter(c), validity.until.time_since_epoch().count()),
       "a certificate's validity");
  set_name(X509_get_subject_name(c), common_name(subject));
  return certificate;
}

void sign(X509* certificate, X509* issuer, EVP_PKEY* key) {
  must(X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1, "a certificate's issuer");
  add_extension(certificate, issuer, NID_subject_key_identifier, "hash");
  add_extension(certificate, issuer, NID_authority_key_identifier, "keyid");
  must(X509_sign(certificate, key, nullptr) > 0, "signing a certificate");
}

// As OpenSSL reads it. What is neither could say something else there.
std::string address_name(const std::string& text) {
  if (text.starts_with(site_uri_prefix) &&
      text == site_uri(percent_decoded(text.substr(site_uri_prefix.size())).value_or("")))
    return "URI:" + text;
  ErrorCode error;
  boost::asio::ip::make_address(text, error);
  if (!error && text.find('%') == std::string::npos) return "IP:" + text;
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '.';
  };
  constexpr std::size_t longest = 253;  // RFC 1035, section 2.3.4, as text
  if (text.empty() || text.size() > longest || !std::ranges::all_of(text, fits) || text.front() == '-' ||
      text.front() == '.')
    throw Error(Errc::bad_value, "'" + text + "' is neither a DNS name nor an IP address");
  return "DNS:" + text;
}

std::string hex(ByteSpan bytes, const char* between) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string text;
  for (const std::byte b : bytes) {
    if (!text.empty()) text += between;
    text += digits[std::to_integer<unsigned>(b) >> 4];
    text += digits[std::to_integer<unsigned>(b) & 15];
  }
  return text;
}

std::vector<std::string> addresses_in(const X509* certificate) {
  const std::unique_ptr<GENERAL_NAMES, Freer<GENERAL_NAMES_free>> names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::vector<std::string> all;
  for (int i = 0; names && i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type != GEN_DNS && name->type != GEN_IPADD) continue;
    const ASN1_STRING* value = name->type == GEN_DNS ? name->d.dNSName : name->d.iPAddress;
    const unsigned char* bytes = ASN1_STRING_get0_data(value);
    const auto size = static_cast<std::size_t>(ASN1_STRING_length(value));
    boost::asio::ip::address_v4::bytes_type four{};
    boost::asio::ip::address_v6::bytes_type sixteen{};
    if (name->type == GEN_DNS) {
      all.emplace_back(reinterpret_cast<const char*>(bytes), size);
    } else if (size == four.size()) {
      std::copy_n(bytes, size, four.begin());
      all.push_back(boost::asio::ip::address_v4(four).to_string());
    } else if (size == sixteen.size()) {
      std::copy_n(bytes, size, sixteen.begin());
      all.push_back(boost::asio::ip::address_v6(sixteen).to_string());
    }
  }
  return all;
}

}  // namespace

struct Authority::Data {
  Certificate vouch(EVP_PKEY* holder, const PeerName& name, Validity validity, const Entropy& entropy, Role role,
                    const std::vector<std::string>& addresses) const;

  Certificate certificate;
  Key key;
};

void ignore_machine_settings() {
  must(OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr) == 1, "OpenSSL without a configuration");
}

Entropy seeded_entropy(std::uint64_t seed, std::string_view purpose) {
  return [random = std::make_shared<Random>(seed, purpose)](MutableByteSpan into) {
    for (std::byte& byte : into) byte = static_cast<std::byte>((*random)());
  };
}

Authority::Authority(std::unique_ptr<Data> data) : data_(std::move(data)) {}
Authority::~Authority() = default;
Authority::Authority(Authority&&) noexcept = default;

Issued Authority::create(const std::string& cluster, Validity validity, const Entropy& entropy) {
  const Key key = make_key(entropy);
  const Certificate certificate = begin(key.get(), authority_prefix + cluster, validity, entropy);
  X509* c = certificate.get();
  add_extension(c, c, NID_basic_constraints, "critical,CA:TRUE,pathlen:0");
  add_extension(c, c, NID_key_usage, "critical,keyCertSign,cRLSign");
  sign(c, c, key.get());
  return {to_pem(c), to_pem(key.get())};
}

Result<Authority> Authority::load(const Issued& own) {
  auto data = std::make_unique<Data>();
  auto certificates = read_certificates(own.certificate);
  if (certificates.empty()) return Failure(Errc::bad_configuration, "the CA certificate is not valid PEM");
  data->certificate = std::move(certificates.front());
  data->key = read_key(own.key);
  if (!data->key) return Failure(Errc::bad_configuration, "the CA key is not valid PEM, or is encrypted");
  const std::string subject = subject_of(data->certificate.get());
  if (X509_check_private_key(data->certificate.get(), data->key.get()) != 1) {
    take_errors();
    return Failure(Errc::bad_configuration, "the key does not match the certificate of " + subject);
  }
  if (X509_check_ca(data->certificate.get()) == 0)
    return Failure(Errc::bad_configuration, "the certificate of " + subject + " is not a CA certificate");
  return Authority(std::move(data));
}

Certificate Authority::Data::vouch(EVP_PKEY* holder, const PeerName& name, Validity validity, const Entropy& entropy,
                                   Role role, const std::vector<std::string>& addresses) const {
  std::string names = "URI:" + to_uri(name, role);
  for (const std::string& address : addresses) names += "," + address_name(address);
  validity.until = std::min(validity.until, time_of(X509_get0_notAfter(certificate.get())));
  Certificate made = begin(holder, name.node.text, validity, entropy);
  X509* c = made.get();
  X509* issuer = certificate.get();
  add_extension(c, issuer, NID_basic_constraints, "critical,CA:FALSE");
  add_extension(c, issuer, NID_key_usage, "critical,digitalSignature");
  add_extension(c, issuer, NID_ext_key_usage, "serverAuth,clientAuth");
  add_extension(c, issuer, NID_subject_alt_name, names);
  sign(c, issuer, key.get());
  return made;
}

Issued Authority::issue(const PeerName& name, Validity validity, const Entropy& entropy, Role role,
                        const std::vector<std::string>& addresses) const {
  const Key key = make_key(entropy);
  const Certificate certificate = data_->vouch(key.get(), name, validity, entropy, role, addresses);
  return {to_pem(certificate.get()), to_pem(key.get())};
}

SigningRequest make_signing_request(const std::string& node, const Entropy& entropy) {
  const Key key = make_key(entropy);
  const Request request(X509_REQ_new());
  must(request && X509_REQ_set_pubkey(request.get(), key.get()) == 1, "a signing request");
  set_name(X509_REQ_get_subject_name(request.get()), common_name(node));
  must(X509_REQ_sign(request.get(), key.get(), nullptr) > 0, "signing a request");
  const Bio out(BIO_new(BIO_s_mem()));
  must(out && PEM_write_bio_X509_REQ(out.get(), request.get()) == 1, "a request in PEM");
  char* text = nullptr;
  const long size = BIO_get_mem_data(out.get(), &text);
  return {std::string(text, static_cast<std::size_t>(size)), to_pem(key.get())};
}

Result<std::string> Authority::certify(const std::string& request_pem, const PeerName& name, Validity validity,
                                       const Entropy& entropy, Role role,
                                       const std::vector<std::string>& addresses) const {
  const Bio in(BIO_new_mem_buf(request_pem.data(), static_cast<int>(request_pem.size())));
  const Request request(in ? PEM_read_bio_X509_REQ(in.get(), nullptr, nullptr, nullptr) : nullptr);
  EVP_PKEY* holder = request ? X509_REQ_get0_pubkey(request.get()) : nullptr;
  if (!holder || EVP_PKEY_get_id(holder) != EVP_PKEY_ED25519 || X509_REQ_verify(request.get(), holder) != 1) {
    take_errors();
    return Failure(Errc::bad_value, "expected a PEM signing request signed by an Ed25519 key");
  }
  return to_pem(data_->vouch(holder, name, validity, entropy, role, addresses).get());
}

Result<std::string> Authority::renew(const std::string& certificate_pem, Validity validity, const Entropy& entropy,
                                     Role role, const std::vector<std::string>& addresses) const {
  const auto chain = read_certificates(certificate_pem);
  if (chain.empty()) return Failure(Errc::bad_value, "no certificate in PEM");
  const auto name = name_in(chain.front().get());
  if (!name) return name.error();
  return to_pem(data_->vouch(X509_get0_pubkey(chain.front().get()), *name, validity, entropy, role, addresses).get());
}

bool is_issued_by(const std::string& certificate_pem, const std::string& authorities_pem) {
  const auto chain = read_certificates(certificate_pem);
  const bool issued = !chain.empty() && std::ranges::any_of(read_certificates(authorities_pem), [&](const auto& ca) {
    return X509_verify(chain.front().get(), X509_get0_pubkey(ca.get())) == 1;
  });
  take_errors();
  return issued;
}

CertificateId id_of(const X509* certificate) {
  CertificateId id;
  if (const auto name = name_in(certificate)) id.name = name->node.text;
  const ASN1_INTEGER* serial = X509_get0_serialNumber(certificate);
  const auto size = static_cast<std::size_t>(ASN1_STRING_length(serial));
  id.serial = hex(std::as_bytes(std::span(ASN1_STRING_get0_data(serial), size)), "");
  id.issued = time_of(X509_get0_notBefore(certificate));
  const bool ours =
      size == serial_size && to_string(X509_get_issuer_name(certificate)).find(authority_prefix) != std::string::npos;
  if (ours) id.issued += backdating;
  return id;
}

Result<CertificateFacts> describe(const std::string& certificate_pem) {
  const auto certificates = read_certificates(certificate_pem);
  if (certificates.empty()) return Failure(Errc::bad_value, "no certificate in PEM");
  const X509* c = certificates.front().get();
  CertificateFacts facts;
  facts.subject = subject_of(c);
  facts.issuer = to_string(X509_get_issuer_name(c));
  facts.serial = id_of(c).serial;
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned length = 0;
  must(X509_digest(c, EVP_sha256(), digest.data(), &length) == 1, "a fingerprint");
  facts.fingerprint = hex(std::as_bytes(std::span(digest.data(), length)), ":");
  if (name_in(c)) facts.name = uri_in(c).value();
  facts.key = name_of_key(X509_get0_pubkey(c));
  facts.authority = X509_check_ca(const_cast<X509*>(c)) != 0;
  facts.valid_from = time_of(X509_get0_notBefore(c));
  facts.valid_until = time_of(X509_get0_notAfter(c));
  facts.addresses = addresses_in(c);
  return facts;
}

}  // namespace dwcp::security
