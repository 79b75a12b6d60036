// Compression, encryption and content IDs. Safe on any thread.
#pragma once

#include <array>
#include <optional>

#include "engine/base/bytes.hpp"
#include "engine/base/error.hpp"

namespace dwcp::archive {

using Key = std::array<std::byte, 32>;
using Salt = std::array<std::byte, 16>;

struct BlobId {
  std::uint64_t low = 0, high = 0;
  friend bool operator==(const BlobId&, const BlobId&) = default;
};

// The contents of a key file. Errors: bad_value, without the text.
Result<Key> parse_key(std::string_view text);
// Identifies a key without revealing it.
std::string fingerprint(const Key& key);
Key hmac_sha256(ByteSpan key, ByteSpan message);

// The keys of one guest.
class Cipher {
 public:
  Cipher(const Key& master, const std::string& uuid);

  BlobId id_of(ByteSpan plain) const;
  // `name` is authenticated, so that one object cannot stand in for another. The salt must be random.
  // `extension` goes into a skippable zstd frame, which readers that do not ask for it ignore.
  ByteVector seal(ByteSpan plain, ByteSpan name, const Salt& salt, ByteSpan extension = {}) const;
  // None if the bytes are damaged, or expand to more than `size_max`.
  std::optional<ByteVector> open(ByteSpan sealed, ByteSpan name, std::size_t size_max,
                                 ByteVector* extension = nullptr) const;

 private:
  Key id_key_, data_key_;
};

}  // namespace dwcp::archive
