// Bytes as text, for names and marks that are drawn at random.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/bytes.hpp"

namespace dwcp {

// Two lower-case digits for each byte.
inline std::string to_hex(ByteSpan bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text;
  for (const std::byte byte : bytes) {
    text += digits[std::to_integer<unsigned>(byte) >> 4];
    text += digits[std::to_integer<unsigned>(byte) & 15];
  }
  return text;
}

}  // namespace dwcp
