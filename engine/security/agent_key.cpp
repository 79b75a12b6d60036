#include "engine/security/agent_key.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/params.h>

#include <algorithm>

#include "engine/security/digest.hpp"
#include "engine/security/openssl.hpp"
#include "engine/security/shared_checks.hpp"

namespace dwcp::security {
namespace {

using KeyContext = std::unique_ptr<EVP_PKEY_CTX, Freer<EVP_PKEY_CTX_free>>;
using DigestContext = std::unique_ptr<EVP_MD_CTX, Freer<EVP_MD_CTX_free>>;
using Mac = std::unique_ptr<EVP_MAC, Freer<EVP_MAC_free>>;
using MacContext = std::unique_ptr<EVP_MAC_CTX, Freer<EVP_MAC_CTX_free>>;

const unsigned char* chars(ByteSpan bytes) { return reinterpret_cast<const unsigned char*>(bytes.data()); }

Key make_raw_key(int type, const Entropy& entropy) {
  std::array<std::byte, 32> seed{};
  entropy(seed);
  Key key(EVP_PKEY_new_raw_private_key(type, nullptr, chars(seed), seed.size()));
  OPENSSL_cleanse(seed.data(), seed.size());
  must(key != nullptr, "an agent's key");
  return key;
}

std::array<std::byte, 32> public_part(const Key& key) {
  std::array<std::byte, 32> bytes{};
  std::size_t size = bytes.size();
  must(EVP_PKEY_get_raw_public_key(key.get(), reinterpret_cast<unsigned char*>(bytes.data()), &size) == 1 &&
           size == bytes.size(),
       "an agent's public key");
  return bytes;
}

// HMAC-SHA-256 without a key. Copied for each tag: OpenSSL looks both algorithms up by name, which costs several times
// what the tag of a datagram does.
MacContext keyless_mac() {
  const Mac mac(EVP_MAC_fetch(nullptr, "HMAC", nullptr));
  must(mac != nullptr, "HMAC");
  MacContext context(EVP_MAC_CTX_new(mac.get()));
  std::string digest = "SHA256";
  const std::array<OSSL_PARAM, 2> parameters{OSSL_PARAM_construct_utf8_string("digest", digest.data(), 0),
                                             OSSL_PARAM_construct_end()};
  must(context && EVP_MAC_CTX_set_params(context.get(), parameters.data()) == 1, "HMAC-SHA-256");
  return context;
}

}  // namespace

struct AgentKey::Data {
  Key signing, agreement;
  AgentPublicKey known;
};

AgentKey::AgentKey(const Entropy& entropy) : data_(std::make_unique<Data>()) {
  data_->signing = make_raw_key(EVP_PKEY_ED25519, entropy);
  data_->agreement = make_raw_key(EVP_PKEY_X25519, entropy);
  data_->known = {public_part(data_->signing), public_part(data_->agreement)};
}
AgentKey::~AgentKey() = default;
AgentKey::AgentKey(AgentKey&&) noexcept = default;
AgentKey& AgentKey::operator=(AgentKey&&) noexcept = default;

const AgentPublicKey& AgentKey::public_key() const { return data_->known; }

Signature AgentKey::sign(ByteSpan bytes) const {
  const DigestContext context(EVP_MD_CTX_new());
  Signature signature{};
  std::size_t size = signature.size();
  must(context && EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, data_->signing.get()) == 1 &&
           EVP_DigestSign(context.get(), reinterpret_cast<unsigned char*>(signature.data()), &size, chars(bytes),
                          bytes.size()) == 1 &&
           size == signature.size(),
       "signing");
  return signature;
}

// The plain result of X25519 is not evenly distributed, and belongs to two pairs of keys where one of them was chosen
// to: it is hashed with both (RFC 7748, section 6.1).
Result<PairSecret> AgentKey::secret_with(const AgentPublicKey& peer) const {
  const Key theirs(EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, nullptr, chars(peer.agreement), peer.agreement.size()));
  const KeyContext context(EVP_PKEY_CTX_new(data_->agreement.get(), nullptr));
  std::array<std::byte, 32> shared{};
  std::size_t size = shared.size();
  if (!theirs || !context || EVP_PKEY_derive_init(context.get()) != 1 ||
      EVP_PKEY_derive_set_peer(context.get(), theirs.get()) != 1 ||
      EVP_PKEY_derive(context.get(), reinterpret_cast<unsigned char*>(shared.data()), &size) != 1)
    return Failure(Errc::untrusted, "the peer's key is not an X25519 key: " + take_errors());
  const auto& [low, high] = std::minmax(data_->known.agreement, peer.agreement);
  FieldWriter writer;
  writer.put_text("dwcp pair").put_bytes(shared).put_bytes(low).put_bytes(high);
  ByteVector text = writer.take();
  const PairSecret secret = sha256_of(text);
  OPENSSL_cleanse(text.data(), text.size());
  OPENSSL_cleanse(shared.data(), shared.size());
  return secret;
}

bool is_signed(ByteSpan bytes, const Signature& signature, const AgentPublicKey& by) {
  const auto describe = [&](FieldWriter& out) { out.put_bytes(by.signing).put_bytes(signature).put_bytes(bytes); };
  return shared_check(describe, [&] {
    const Key key(EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nullptr, chars(by.signing), by.signing.size()));
    const DigestContext context(EVP_MD_CTX_new());
    const bool good =
        key && context && EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
        EVP_DigestVerify(context.get(), chars(signature), signature.size(), chars(bytes), bytes.size()) == 1;
    if (!good) take_errors();
    return good;
  });
}

Tag tag_of(ByteSpan bytes, const PairSecret& secret) {
  static const MacContext keyless = keyless_mac();
  const MacContext context(EVP_MAC_CTX_dup(keyless.get()));
  std::array<std::byte, 32> whole{};
  std::size_t size = 0;
  must(context && EVP_MAC_init(context.get(), chars(secret), secret.size(), nullptr) == 1 &&
           EVP_MAC_update(context.get(), chars(bytes), bytes.size()) == 1 &&
           EVP_MAC_final(context.get(), reinterpret_cast<unsigned char*>(whole.data()), &size, whole.size()) == 1 &&
           size == whole.size(),
       "HMAC-SHA-256");
  Tag tag{};
  std::copy_n(whole.begin(), tag.size(), tag.begin());
  return tag;
}

bool equal(const Tag& a, const Tag& b) { return CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0; }

Fingerprint fingerprint_of(ByteSpan bytes) {
  const auto whole = sha256_of(bytes);
  Fingerprint half{};
  std::copy_n(whole.begin(), half.size(), half.begin());
  return half;
}

}  // namespace dwcp::security
