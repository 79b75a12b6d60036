#include "agent/buckets/requests.hpp"

#include <atomic>

#include "agent/buckets/rejection.hpp"
#include "agent/buckets/replies.hpp"

namespace dwcp::agent::buckets {
namespace {

// A missing bucket, or a proxy's 404, must not look like an empty archive.
bool is_missing_object(const HttpResponse& response) {
  if (response.status != 404) return false;
  const std::string code = parse_error(response.body).code;
  return code == "NoSuchKey" || code == "BlobNotFound";
}

bool is_listing(const HttpResponse& response) { return response.status == 200 && parse_listing(response.body); }

// Thrown instead of sending a request whose URL could name the wrong object.
struct AddressingUnknown : std::exception {};

}  // namespace

bool is_result(const Operation& operation, const HttpResponse& response) {
  const long status = response.status;
  if (operation.page) return status == 200;
  if (operation.method == "GET") return status == 200 || status == 206 || status == 416 || is_missing_object(response);
  if (operation.method == "DELETE") return status / 100 == 2 || is_missing_object(response);
  return status / 100 == 2 && parse_error(response.body).code.empty();  // S3 can report an error in a 200
}

// Builds requests on the transport's threads.
class Requests::Signer {
 public:
  Signer(Configured configured, std::shared_ptr<const Environment> environment)
      : configured_(std::move(configured)), environment_(std::move(environment)) {}

  const archive::BucketUrl& url() const { return configured_.location.url; }
  // Known after the first sign().
  bool may_be_virtual_host() const { return ambiguous_; }

  HttpRequest sign(const Operation& operation, bool virtual_host) {
    try {
      Access access = resolve_access(configured_, *environment_);
      ambiguous_ = !access.location.virtual_host && host_starts_with_bucket(access.location);
      if (virtual_host && ambiguous_) access.location.virtual_host = true;
      HttpRequest request = make_request(access, operation);
      has_signed_ = true;
      return request;
    } catch (const Error& error) {
      // A program that rotates the credentials may be rewriting their file.
      if (has_signed_) throw archive::Unavailable(error.detail());
      throw;
    }
  }

 private:
  const Configured configured_;
  const std::shared_ptr<const Environment> environment_;
  std::atomic<bool> has_signed_ = false, ambiguous_ = false;
};

Requests::Requests(Configured configured, std::shared_ptr<const Environment> environment,
                   std::shared_ptr<Transport> transport)
    : signer_(std::make_shared<Signer>(std::move(configured), std::move(environment))),
      transport_(std::move(transport)) {}

const archive::BucketUrl& Requests::url() const { return signer_->url(); }

archive::Unavailable Requests::invalid_listing() const {
  return archive::Unavailable(url().text + ": the server's listing is invalid; check 'endpoint'");
}

Task<HttpResponse> Requests::require(Operation operation) {
  HttpResponse response = co_await send(operation);
  if (!is_result(operation, response)) explain(url(), operation, response).raise();
  co_return response;
}

// Callers do not retry a lasting rejection, so it takes two responses to establish one. The first may come from one
// bad server of many, or be for credentials that have just been rotated.
Task<HttpResponse> Requests::send(Operation operation) {
  HttpResponse response = co_await send_once(operation);
  if (is_result(operation, response)) co_return response;
  const Rejection rejection = explain(url(), operation, response);
  const bool repeatable = operation.method == "GET" || rejection.cause == Cause::credentials;
  if (repeatable && !rejection.may_pass()) response = co_await send_once(operation);
  co_return response;
}

Task<HttpResponse> Requests::send_once(Operation operation) {
  try {
    co_return co_await send_as(operation, virtual_host_);
  } catch (const AddressingUnknown&) {
  }
  virtual_host_ = co_await detect_virtual_host();
  co_return co_await send_as(operation, virtual_host_);
}

Task<HttpResponse> Requests::send_as(const Operation& operation, std::optional<bool> virtual_host) {
  return transport_->send([signer = signer_, operation, virtual_host] {
    HttpRequest request = signer->sign(operation, virtual_host.value_or(false));
    if (!virtual_host && signer->may_be_virtual_host()) throw AddressingUnknown();
    return request;
  });
}

// Only a listing tells the two styles apart: a server takes any other request in the wrong style for one about
// another object.
Task<bool> Requests::detect_virtual_host() {
  const Operation listing{.method = "GET", .key = url().prefix, .page = "", .one_level = true};
  const HttpResponse by_path = co_await send_as(listing, false);
  if (is_listing(by_path)) co_return false;
  const Rejection path_rejection = explain(url(), listing, by_path);
  if (path_rejection.may_pass()) path_rejection.raise();
  const HttpResponse by_host = co_await send_as(listing, true);
  if (is_listing(by_host)) co_return true;
  if (by_host.status != 200) explain(url(), listing, by_host).raise();
  if (by_path.status != 200) path_rejection.raise();
  throw invalid_listing();
}

}  // namespace dwcp::agent::buckets
