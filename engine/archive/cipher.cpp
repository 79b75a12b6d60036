#include "engine/archive/cipher.hpp"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <zstd.h>

#include <algorithm>
#include <charconv>

#include "engine/base/hex.hpp"
#include "engine/base/plain_text.hpp"

namespace dwcp::archive {
namespace {

constexpr int compression_level = 3;
constexpr std::size_t tag_size = 16, seal_overhead = sizeof(Salt) + tag_size, skippable_header_size = 8;

const unsigned char* raw(ByteSpan bytes) { return reinterpret_cast<const unsigned char*>(bytes.data()); }
unsigned char* writable(MutableByteSpan bytes) { return reinterpret_cast<unsigned char*>(bytes.data()); }

void require_success(bool succeeded, const char* what) {
  if (!succeeded) throw Error(Errc::internal, std::string(what) + " failed");
}

// AES-256-GCM in place, on salt, text and tag. Each salt gives a key of its own, so the nonce can be constant.
bool crypt_in_place(const Key& data_key, MutableByteSpan blob, ByteSpan name, bool encrypt) {
  const Key key = hmac_sha256(data_key, blob.first(sizeof(Salt)));
  const MutableByteSpan text = blob.subspan(sizeof(Salt), blob.size() - seal_overhead), tag = blob.last(tag_size);
  const std::array<std::byte, 12> nonce{};
  const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> owner(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  EVP_CIPHER_CTX* const context = owner.get();
  int count = 0;
  require_success(
      owner && EVP_CipherInit_ex(context, EVP_aes_256_gcm(), nullptr, raw(key), raw(nonce), encrypt ? 1 : 0) == 1 &&
          EVP_CipherUpdate(context, nullptr, &count, raw(name), static_cast<int>(name.size())) == 1 &&
          EVP_CipherUpdate(context, writable(text), &count, raw(text), static_cast<int>(text.size())) == 1,
      "AES-256-GCM");
  return (encrypt || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_SET_TAG, tag_size, tag.data()) == 1) &&
         EVP_CipherFinal_ex(context, writable(tag), &count) == 1 &&
         (!encrypt || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_GET_TAG, tag_size, tag.data()) == 1);
}

}  // namespace

Result<Key> parse_key(std::string_view text) {
  std::string digits = plain_text(text);
  std::erase_if(digits, [](char c) { return c == ' ' || c == '\t' || c == '\n'; });
  Key key{};
  if (digits.size() != 2 * key.size() || digits.find_first_not_of("0123456789abcdefABCDEF") != std::string::npos)
    return Failure(Errc::bad_value, "expected 64 hexadecimal digits, as from 'openssl rand -hex 32'");
  for (std::size_t i = 0; i < key.size(); ++i)
    std::from_chars(&digits[2 * i], &digits[2 * i + 2], writable(key)[i], 16);
  return key;
}

Key hmac_sha256(ByteSpan key, ByteSpan message) {
  Key result{};
  require_success(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), raw(message), message.size(),
                       writable(result), nullptr) != nullptr,
                  "HMAC-SHA-256");
  return result;
}

std::string fingerprint(const Key& key) { return to_hex(hmac_sha256(key, as_bytes("fingerprint"))).substr(0, 16); }

Cipher::Cipher(const Key& master, const std::string& uuid)
    : id_key_(hmac_sha256(master, as_bytes("id " + uuid))), data_key_(hmac_sha256(master, as_bytes("data " + uuid))) {}

BlobId Cipher::id_of(ByteSpan plain) const {
  const Key hash = hmac_sha256(id_key_, plain);
  return {load_le<std::uint64_t>(hash.data()), load_le<std::uint64_t>(hash.data() + 8)};
}

ByteVector Cipher::seal(ByteSpan plain, ByteSpan name, const Salt& salt, ByteSpan extension) const {
  thread_local const std::unique_ptr<ZSTD_CCtx, std::size_t (*)(ZSTD_CCtx*)> zstd(ZSTD_createCCtx(), ZSTD_freeCCtx);
  ByteVector blob(ZSTD_compressBound(plain.size()) + seal_overhead);
  std::ranges::copy(salt, blob.begin());
  const std::size_t size = ZSTD_compressCCtx(zstd.get(), &blob[salt.size()], blob.size() - seal_overhead, plain.data(),
                                             plain.size(), compression_level);
  require_success(ZSTD_isError(size) == 0, "zstd");
  blob.resize(size + seal_overhead + (extension.empty() ? 0 : skippable_header_size + extension.size()));
  if (!extension.empty()) {
    std::byte* const frame = &blob[salt.size() + size];
    store_le<std::uint32_t>(frame, ZSTD_MAGIC_SKIPPABLE_START);
    store_le(frame + sizeof(std::uint32_t), static_cast<std::uint32_t>(extension.size()));
    std::ranges::copy(extension, frame + skippable_header_size);
  }
  require_success(crypt_in_place(data_key_, blob, name, true), "AES-256-GCM");
  return blob;
}

std::optional<ByteVector> Cipher::open(ByteSpan sealed, ByteSpan name, std::size_t size_max,
                                       ByteVector* extension) const {
  thread_local const std::unique_ptr<ZSTD_DCtx, std::size_t (*)(ZSTD_DCtx*)> zstd(ZSTD_createDCtx(), ZSTD_freeDCtx);
  ByteVector blob(sealed.begin(), sealed.end());
  if (blob.size() <= seal_overhead || !crypt_in_place(data_key_, blob, name, false)) return {};
  const ByteSpan frame = ByteSpan(blob).subspan(sizeof(Salt), blob.size() - seal_overhead);
  const auto size = ZSTD_getFrameContentSize(frame.data(), frame.size());
  if (size > size_max) return {};
  ByteVector plain(size);
  if (ZSTD_decompressDCtx(zstd.get(), plain.data(), plain.size(), frame.data(), frame.size()) != size) return {};
  if (extension) {
    const std::size_t start = ZSTD_findFrameCompressedSize(frame.data(), frame.size()) + skippable_header_size;
    const ByteSpan rest = frame.subspan(std::min(start, frame.size()));
    extension->assign(rest.begin(), rest.end());
  }
  return plain;
}

}  // namespace dwcp::archive
