// The XML in the providers' responses. Pure.
#pragma once

#include "engine/archive/store.hpp"

namespace dwcp::agent::buckets {

// Of ListObjectsV2 or List Blobs. None if the document is incomplete, or something else.
std::optional<archive::KeyPage> parse_listing(ByteSpan xml);

struct ProviderError {
  std::string code, message;  // printable, short, and possibly empty
};
ProviderError parse_error(ByteSpan xml);

}  // namespace dwcp::agent::buckets
