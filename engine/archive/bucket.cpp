#include "engine/archive/bucket.hpp"

namespace dwcp::archive {

BucketPtr find_bucket(const std::vector<BucketPtr>& buckets, const std::string& url, const NodeId& host) {
  const std::string wanted = parse_url(url).value().text;
  std::string known;
  for (const BucketPtr& bucket : buckets) {
    if (bucket->url.text == wanted) return bucket;
    known += (known.empty() ? ", only " : ", ") + bucket->url.text;
  }
  throw Error(Errc::not_found, "host '" + host.text + "' has no bucket " + wanted + known +
                                   "; add it to 'buckets' in its configuration, and reload its agent");
}

}  // namespace dwcp::archive
