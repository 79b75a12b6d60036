#include "engine/security/gmac.hpp"

#include <algorithm>

#include "engine/security/openssl.hpp"

namespace dwcp::security {

std::vector<GmacTag> gmac_tags(const GmacKey& key, ByteSpan bytes, std::size_t block_size) {
  const auto raw = [](const std::byte* data) { return reinterpret_cast<const unsigned char*>(data); };
  const std::unique_ptr<EVP_CIPHER_CTX, Freer<EVP_CIPHER_CTX_free>> cipher(EVP_CIPHER_CTX_new());
  must(cipher && EVP_EncryptInit_ex(cipher.get(), EVP_aes_128_gcm(), nullptr, raw(key.data()), nullptr) == 1, "GMAC");
  std::vector<GmacTag> tags;
  for (std::size_t at = 0; at < bytes.size(); at += block_size) {
    std::array<std::byte, 12> nonce{};
    store_le<std::uint64_t>(nonce.data(), at);
    const auto size = static_cast<int>(std::min(block_size, bytes.size() - at));
    GmacTag& tag = tags.emplace_back();
    int written = 0;
    must(EVP_EncryptInit_ex(cipher.get(), nullptr, nullptr, nullptr, raw(nonce.data())) == 1 &&
             EVP_EncryptUpdate(cipher.get(), nullptr, &written, raw(&bytes[at]), size) == 1 &&
             EVP_EncryptFinal_ex(cipher.get(), reinterpret_cast<unsigned char*>(tag.data()), &written) == 1 &&
             EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_GET_TAG, sizeof tag, tag.data()) == 1,
         "GMAC");
  }
  return tags;
}

}  // namespace dwcp::security
