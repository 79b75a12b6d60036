// The limit that sessions and address tables share.
#pragma once

#include <cstddef>

namespace dwcp::platform {

constexpr std::size_t endpoints_max = 16;  // alternative paths to one peer

}  // namespace dwcp::platform
