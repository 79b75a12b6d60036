#include "agent/buckets/http_store.hpp"

#include "agent/buckets/rejection.hpp"
#include "agent/buckets/replies.hpp"

namespace dwcp::agent::buckets {
namespace {

class HttpStore final : public archive::Store {
 public:
  explicit HttpStore(Requests requests) : requests_(std::move(requests)) {}

  Task<bool> put(std::string key, Slice data, archive::PutMode mode) override {
    const Operation operation{"PUT", key, data, mode};
    const HttpResponse response = co_await requests_.send(operation);
    if (is_result(operation, response)) co_return true;
    const Rejection rejection = explain(requests_.url(), operation, response);
    // A server may check an object's retention before the condition.
    if (mode == archive::PutMode::create && (response.status == 412 || rejection.cause == Cause::immutable ||
                                             parse_error(response.body).code == "BlobAlreadyExists"))
      co_return false;
    rejection.raise();
  }

  Task<std::optional<Slice>> get(std::string key, archive::ByteRange range) override {
    const Operation operation{.method = "GET", .key = key, .range = range};
    HttpResponse response = co_await requests_.require(operation);
    co_return object_in(std::move(response), range);
  }

  Task<archive::KeyPage> list(std::string prefix, std::string token) override {
    return read_page({.method = "GET", .key = prefix, .page = token});
  }
  Task<archive::KeyPage> list_level(std::string prefix, std::string token) override {
    return read_page({.method = "GET", .key = prefix, .page = token, .one_level = true});
  }

  Task<void> remove(std::string key) override {
    const Operation operation{"DELETE", key};
    co_await requests_.require(operation);
  }

 private:
  Task<archive::KeyPage> read_page(Operation operation) {
    const HttpResponse response = co_await requests_.require(operation);
    std::optional<archive::KeyPage> page = parse_listing(response.body);
    if (!page) throw requests_.invalid_listing();
    co_return std::move(*page);
  }

  Requests requests_;
};

}  // namespace

std::optional<Slice> object_in(HttpResponse response, archive::ByteRange range) {
  if (response.status == 404) return std::nullopt;
  if (response.status == 416) return Slice();  // the object ends before the range
  Slice body = Slice::adopt(std::move(response.body));
  if (response.status == 206 || range.length == 0) return body;
  body.remove_prefix(std::min(range.offset, body.size()));  // a server may ignore the range
  return body.sub(0, std::min(range.length, body.size()));
}

std::shared_ptr<archive::Store> make_http_store(Requests requests) {
  return std::make_shared<HttpStore>(std::move(requests));
}

}  // namespace dwcp::agent::buckets
