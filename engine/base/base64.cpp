#include "engine/base/base64.hpp"

#include <boost/beast/core/detail/base64.hpp>

namespace dwcp::base64 {

namespace coder = boost::beast::detail::base64;

std::string encode(ByteSpan bytes) {
  std::string text(coder::encoded_size(bytes.size()), '\0');
  coder::encode(text.data(), bytes.data(), bytes.size());
  return text;
}

std::optional<ByteVector> decode(std::string_view text) {
  if (text.size() % 4 != 0) return std::nullopt;
  ByteVector bytes(coder::decoded_size(text.size()));
  const auto [written, read] = coder::decode(bytes.data(), text.data(), text.size());
  const std::string_view rest = text.substr(read);
  if (!rest.empty() && rest != "=" && rest != "==") return std::nullopt;
  bytes.resize(written);
  return bytes;
}

}  // namespace dwcp::base64
