// A store over HTTP: what each status means.
#include "agent/buckets/dialect.hpp"
#include "agent/buckets/open.hpp"
#include "agent/buckets/replies.hpp"

namespace dwcp::agent::buckets {
namespace {

bool may_pass(long status, const std::string& code) {
  constexpr std::array statuses{408, 429, 500, 502, 503, 504};
  constexpr std::array codes{"RequestTimeout", "ConditionalRequestConflict", "OperationAborted", "IncompleteBody",
                             "BadDigest",      "XAmzContentSHA256Mismatch",  "Md5Mismatch"};
  return std::ranges::count(statuses, status) > 0 || std::count(codes.begin(), codes.end(), code) > 0;
}

// A missing bucket, or a proxy's 404, must not look like an empty archive.
bool is_missing_object(const HttpResponse& response) {
  if (response.status != 404) return false;
  const std::string code = parse_error(response.body).code;
  return code == "NoSuchKey" || code == "BlobNotFound";
}

class HttpStore final : public archive::Store {
 public:
  explicit HttpStore(const BucketSection& section)
      : location_{archive::parse_url(section.url).value(), section.endpoint, section.region},
        credentials_file_(section.credentials_file),
        http_(section.authorities, location_.url.text) {
    if (location_.endpoint.ends_with('/')) location_.endpoint.pop_back();
  }

  Task<bool> put(std::string key, Slice data, archive::PutMode mode) override {
    const Operation operation{"PUT", key, data, mode};
    const HttpResponse response = co_await send(operation);
    if (mode == archive::PutMode::create &&
        (response.status == 412 || parse_error(response.body).code == "BlobAlreadyExists"))
      co_return false;
    // S3 can report an error in the body of a 200.
    require(operation, response, response.status / 100 == 2 && parse_error(response.body).code.empty());
    co_return true;
  }

  Task<std::optional<Slice>> get(std::string key, archive::ByteRange range) override {
    const Operation operation{.method = "GET", .key = key, .range = range};
    HttpResponse response = co_await send(operation);
    if (is_missing_object(response)) co_return std::nullopt;
    if (response.status == 416) co_return Slice();  // the object ends before the range
    require(operation, response, response.status == 200 || response.status == 206);
    Slice body = Slice::adopt(std::move(response.body));
    if (response.status == 206 || range.length == 0) co_return body;
    body.remove_prefix(std::min(range.offset, body.size()));  // a server may ignore the range
    co_return body.sub(0, std::min(range.length, body.size()));
  }

  Task<archive::KeyPage> list(std::string prefix, std::string token) override {
    const Operation operation{.method = "GET", .key = prefix, .page = token};
    const HttpResponse response = co_await send(operation);
    require(operation, response, response.status == 200);
    std::optional<archive::KeyPage> page = parse_listing(response.body);
    if (!page) throw archive::Unavailable(location_.url.text + ": the server's listing is invalid; check 'endpoint'");
    co_return std::move(*page);
  }

  Task<void> remove(std::string key) override {
    const Operation operation{"DELETE", key};
    const HttpResponse response = co_await send(operation);
    require(operation, response, response.status / 100 == 2 || is_missing_object(response));
  }

 private:
  // The file is read for each request, so that another program can rotate the credentials.
  Credentials credentials() const {
    if (!credentials_file_.empty())
      return parse_credentials(read_private_file(native_system(), credentials_file_), credentials_file_).value();
    Credentials found{{}, "the environment, or name a credentials file"};
    for (char** entry = environ; *entry; ++entry)
      if (char* equals = std::strchr(*entry, '=')) found.values.emplace(std::string(*entry, equals), equals + 1);
    return found;
  }

  Task<HttpResponse> send(const Operation& operation) {
    return http_.send([this, operation] { return make_request(location_, credentials(), operation); });
  }

  void require(const Operation& operation, const HttpResponse& response, bool succeeded) const {
    if (succeeded) return;
    const ProviderError error = parse_error(response.body);
    std::string text = (operation.page ? "listing" : operation.method) + " " + location_.url.text + "/" +
                       operation.key.substr(location_.url.prefix.size()) + ": HTTP " + std::to_string(response.status);
    if (!error.code.empty()) text += " " + error.code;
    if (!error.message.empty()) text += " (" + error.message + ")";
    if (may_pass(response.status, error.code)) throw archive::Unavailable(text, response.retry_after);
    if (response.status == 401 || response.status == 403)
      throw Error(Errc::refused, text + "; check the credentials, their permissions and this host's clock");
    throw Error(Errc::bad_configuration, text + "; check that the bucket exists, and its region and endpoint");
  }

  Location location_;
  const std::string credentials_file_;
  HttpClient http_;
};

}  // namespace
}  // namespace dwcp::agent::buckets

namespace dwcp::agent {

std::shared_ptr<archive::Store> http_store(const BucketSection& section) {
  return std::make_shared<buckets::HttpStore>(section);
}

}  // namespace dwcp::agent
