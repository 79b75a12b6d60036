// Signs and sends the operations on one bucket. Calls are made on one executor, and may overlap.
#pragma once

#include "agent/buckets/dialect.hpp"

namespace dwcp::agent::buckets {

// Whether the response is one of the operation's results, and not a rejection.
bool is_result(const Operation& operation, const HttpResponse& response);

class Requests {
 public:
  Requests(Configured configured, std::shared_ptr<const Environment> environment, std::shared_ptr<Transport> transport);

  const archive::BucketUrl& url() const;
  // Returns a result or a rejection.
  Task<HttpResponse> send(Operation operation);
  // Throws a rejection, as Rejection::raise() does.
  Task<HttpResponse> require(Operation operation);
  archive::Unavailable invalid_listing() const;

 private:
  class Signer;

  Task<HttpResponse> send_once(Operation operation);
  Task<HttpResponse> send_as(const Operation& operation, std::optional<bool> virtual_host);
  Task<bool> detect_virtual_host();

  std::shared_ptr<Signer> signer_;
  std::shared_ptr<Transport> transport_;
  std::optional<bool> virtual_host_;  // once detected
};

}  // namespace dwcp::agent::buckets
