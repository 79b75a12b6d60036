// HTTP requests through libcurl, on threads that keep their connections.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <map>

#include "engine/archive/store.hpp"

namespace dwcp::agent::buckets {

using Fields = std::map<std::string, std::string>;  // sorted, as signatures need them

struct HttpRequest {
  std::string method, url;
  Fields headers = {};  // with lower-case names
  Slice body = {};
  std::string signature = {}, user = {}, password = {};  // for CURLOPT_AWS_SIGV4; empty: libcurl does not sign
  std::string authorities = {};                          // a PEM file; empty: the system's CAs
};

struct HttpResponse {
  long status = 0;
  ByteVector body;
  Duration retry_after{0};
  std::string location = {}, bucket_region = {};  // the headers Location and x-amz-bucket-region
};

class Transport {
 public:
  virtual ~Transport() = default;
  // `make` runs on another thread, possibly after the caller is gone. Throws archive::Unavailable if no complete
  // response arrives. Redirects are not followed.
  virtual Task<HttpResponse> send(std::function<HttpRequest()> make) = 0;
};

class HttpClient final : public Transport {
 public:
  // `label` starts each error.
  explicit HttpClient(std::string label) : label_(std::move(label)) {}

  Task<HttpResponse> send(std::function<HttpRequest()> make) override;

 private:
  const std::string label_;
  std::unique_ptr<asio::thread_pool> threads_;  // from the first request on
};

}  // namespace dwcp::agent::buckets
