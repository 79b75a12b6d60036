#include "engine/security/gmac.hpp"

#include <algorithm>

#include "engine/security/openssl.hpp"

namespace dwcp::security {
namespace {

class Gmac {
 public:
  explicit Gmac(const GmacKey& key) {
    must(cipher_ && EVP_EncryptInit_ex(cipher_.get(), EVP_aes_128_gcm(), nullptr, raw(key.data()), nullptr) == 1,
         "GMAC");
  }

  GmacTag tag_of(std::uint64_t position, std::span<const ByteSpan> parts) {
    std::array<std::byte, 12> nonce{};
    store_le(nonce.data(), position);
    must(EVP_EncryptInit_ex(cipher_.get(), nullptr, nullptr, nullptr, raw(nonce.data())) == 1, "GMAC");
    int written = 0;
    for (const ByteSpan part : parts)
      must(EVP_EncryptUpdate(cipher_.get(), nullptr, &written, raw(part.data()), static_cast<int>(part.size())) == 1,
           "GMAC");
    GmacTag tag{};
    must(EVP_EncryptFinal_ex(cipher_.get(), reinterpret_cast<unsigned char*>(tag.data()), &written) == 1 &&
             EVP_CIPHER_CTX_ctrl(cipher_.get(), EVP_CTRL_GCM_GET_TAG, sizeof tag, tag.data()) == 1,
         "GMAC");
    return tag;
  }

 private:
  static const unsigned char* raw(const std::byte* data) { return reinterpret_cast<const unsigned char*>(data); }

  const std::unique_ptr<EVP_CIPHER_CTX, Freer<EVP_CIPHER_CTX_free>> cipher_{EVP_CIPHER_CTX_new()};
};

}  // namespace

std::vector<GmacTag> gmac_tags(const GmacKey& key, ByteSpan bytes, std::size_t block_size) {
  Gmac gmac(key);
  std::vector<GmacTag> tags;
  for (std::size_t at = 0; at < bytes.size(); at += block_size) {
    const ByteSpan block = bytes.subspan(at, std::min(block_size, bytes.size() - at));
    tags.push_back(gmac.tag_of(at, {&block, 1}));
  }
  return tags;
}

std::vector<GmacTag> gmac_tags(const GmacKey& key, std::span<const ByteSpan> blocks, std::size_t group_size) {
  if (blocks.empty()) return {};
  Gmac gmac(key);
  std::vector<GmacTag> tags;
  for (std::size_t at = 0; at < blocks.size(); at += group_size)
    tags.push_back(gmac.tag_of(at, blocks.subspan(at, std::min(group_size, blocks.size() - at))));
  return tags;
}

}  // namespace dwcp::security
