// s3://BUCKET/PREFIX, gs://BUCKET/PREFIX and az://CONTAINER/PREFIX.
#pragma once

#include <cstdint>
#include <string>

#include "engine/base/error.hpp"

namespace dwcp::archive {

enum class Provider : std::uint8_t { s3, gcs, azure };

struct BucketUrl {
  Provider provider = Provider::s3;
  std::string bucket;
  std::string prefix;  // empty, or ending in '/'
  std::string text;    // canonical, without a final '/'
};

// Tells a URL from the name of a host or site.
inline bool is_url(std::string_view text) { return text.find("://") != std::string_view::npos; }
// Errors: bad_value.
Result<BucketUrl> parse_url(std::string_view text);

}  // namespace dwcp::archive
