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
};

struct HttpResponse {
  long status = 0;
  ByteVector body;
  Duration retry_after{0};
};

class HttpClient {
 public:
  // `authorities`: a PEM file, or empty for the system's CAs. `label` starts each error.
  HttpClient(std::string authorities, std::string label)
      : authorities_(std::move(authorities)), label_(std::move(label)) {}

  // `make` runs on another thread, possibly after the caller is gone. Throws archive::Unavailable if no complete
  // response arrives.
  Task<HttpResponse> send(std::function<HttpRequest()> make);

 private:
  const std::string authorities_, label_;
  std::unique_ptr<asio::thread_pool> threads_;  // from the first request on
};

}  // namespace dwcp::agent::buckets
