#include "engine/security/invitation.hpp"

#include <algorithm>

#include "engine/base/checksum.hpp"

namespace dwcp::security {
namespace {

constexpr std::string_view letters = "abcdefghijklmnopqrstuvwxyz234567";  // RFC 4648, section 6
constexpr std::string_view token_prefix = "dwcp1-";
constexpr std::size_t id_size = 10, secret_size = 32, check_size = 3;
constexpr std::size_t token_bytes = id_size + secret_size + check_size;
constexpr std::size_t token_letters = token_bytes * 8 / 5;
using TokenBytes = std::array<std::byte, token_bytes>;

std::string to_letters(ByteSpan bytes) {
  std::string text;
  unsigned held = 0, bits = 0;
  for (const std::byte b : bytes) {
    held = held << 8 | std::to_integer<unsigned>(b);
    for (bits += 8; bits >= 5; bits -= 5) text += letters[held >> (bits - 5) & 31];
  }
  return text;
}

std::optional<TokenBytes> from_letters(std::string_view text) {
  if (text.size() != token_letters) return std::nullopt;
  TokenBytes bytes{};
  unsigned held = 0, bits = 0;
  auto next = bytes.begin();
  for (const char letter : text) {
    const std::size_t value = letters.find(letter);
    if (value == std::string_view::npos) return std::nullopt;
    held = held << 5 | static_cast<unsigned>(value);
    bits += 5;
    if (bits < 8) continue;
    bits -= 8;
    *next++ = static_cast<std::byte>(held >> bits & 255);
  }
  return bytes;
}

// Of all that stands before it.
std::array<std::byte, check_size> check_of(const TokenBytes& bytes) {
  const std::uint32_t sum = crc32c(ByteSpan(bytes).first(id_size + secret_size));
  return {static_cast<std::byte>(sum), static_cast<std::byte>(sum >> 8), static_cast<std::byte>(sum >> 16)};
}

}  // namespace

Invitation make_invitation(const Entropy& entropy) {
  Invitation made;
  std::array<std::byte, id_size> id{};
  entropy(id);
  entropy(made.secret);
  made.id = to_letters(id);
  return made;
}

// Ten bytes fill their letters: the token begins with the id.
std::string to_token(const Invitation& invitation) {
  TokenBytes bytes{};
  const TokenBytes id = from_letters(invitation.id + std::string(token_letters - invitation.id.size(), 'a')).value();
  std::copy_n(id.begin(), id_size, bytes.begin());
  std::ranges::copy(invitation.secret, bytes.begin() + id_size);
  std::ranges::copy(check_of(bytes), bytes.end() - check_size);
  return std::string(token_prefix) + to_letters(bytes);
}

Result<Invitation> parse_token(std::string_view text) {
  const auto no_token = [](const char* why) {
    return Failure(Errc::bad_value,
                   std::string("invalid token: ") + why + "; expected the token that 'dwcp cluster invite' prints");
  };
  if (!text.starts_with(token_prefix)) return no_token("it does not begin with 'dwcp1-'");
  text.remove_prefix(token_prefix.size());
  if (text.size() < token_letters) return no_token("it is truncated");
  const auto bytes = from_letters(text);
  if (!bytes || !std::ranges::equal(check_of(*bytes), ByteSpan(*bytes).last(check_size)))
    return no_token("its checksum does not match");
  Invitation read;
  read.id = text.substr(0, id_size * 8 / 5);
  std::copy_n(bytes->begin() + id_size, secret_size, read.secret.begin());
  return read;
}

}  // namespace dwcp::security
