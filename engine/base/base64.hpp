// Base64 with padding (RFC 4648, section 4).
#pragma once

#include <optional>
#include <string>

#include "engine/base/bytes.hpp"

namespace dwcp::base64 {

std::string encode(ByteSpan bytes);
// Nothing for any other character, white space too.
std::optional<ByteVector> decode(std::string_view text);

}  // namespace dwcp::base64
