#include "engine/archive/url.hpp"

#include <algorithm>
#include <array>

#include "engine/base/percent.hpp"

namespace dwcp::archive {

Result<BucketUrl> parse_url(std::string_view text) {
  constexpr std::array<std::string_view, 3> schemes{"s3://", "gs://", "az://"};
  constexpr std::size_t url_size_max = 255;
  const auto invalid = [text](const std::string& expected) {
    return Failure(Errc::bad_value, "'" + std::string(text) + "' is not a bucket URL; expected " + expected);
  };
  const auto* const scheme = std::ranges::find(schemes, text.substr(0, schemes.front().size()));
  if (scheme == schemes.end()) return invalid("s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or az://CONTAINER/PREFIX");
  if (text.size() > url_size_max) return invalid("at most 255 characters");
  std::string path(text.substr(scheme->size()));
  if (!path.ends_with('/')) path += '/';
  // Providers and libcurl versions differ in how they sign other characters.
  if (!std::ranges::all_of(path, [](char c) { return c == '/' || is_unreserved(c); }))
    return invalid("only letters, digits and . _ - ~ /");
  for (const char* step : {"//", "/./", "/../"})
    if (("/" + path).contains(step)) return invalid("a name between any two slashes");
  const std::size_t slash = path.find('/');
  return BucketUrl{static_cast<Provider>(scheme - schemes.begin()), path.substr(0, slash), path.substr(slash + 1),
                   std::string(*scheme) + path.substr(0, path.size() - 1)};
}

}  // namespace dwcp::archive
