#include "agent/buckets/http.hpp"

#include <curl/curl.h>
#include <fcntl.h>
#include <sys/eventfd.h>

#include <atomic>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <future>

#include "agent/native/descriptor.hpp"
#include "engine/archive/format.hpp"

namespace dwcp::agent::buckets {
namespace {

constexpr unsigned request_threads = 16;
constexpr long connect_timeout_s = 10, stall_timeout_s = 30, stall_bytes_per_s = 100, transfer_buffer = 512L * 1024;

// One request, on the calling thread's handle.
class Transfer {
 public:
  Transfer(HttpRequest request, const std::atomic<bool>& cancelled)
      : request_(std::move(request)), cancelled_(cancelled) {
    thread_local const std::unique_ptr<CURL, void (*)(CURL*)> handle(curl_easy_init(), curl_easy_cleanup);
    curl_ = handle.get();
    if (!curl_) throw Error(Errc::internal, "libcurl cannot be initialised");
  }
  ~Transfer() {
    curl_easy_reset(curl_);
    curl_slist_free_all(headers_);
  }
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;

  HttpResponse run(const std::string& label) {
    const std::string& authorities = request_.authorities;
    configure_transport();
    configure_request();
    if (!authorities.empty()) set(CURLOPT_CAINFO, authorities.c_str());
    if (!authorities.empty()) set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    const CURLcode code = curl_easy_perform(curl_);
    const std::string reason = label + ": " + (error_[0] != '\0' ? error_.data() : curl_easy_strerror(code));
    if (code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE)
      throw Error(Errc::bad_configuration, reason + "; name the server's CA in 'authorities'");
    if (code == CURLE_URL_MALFORMAT) throw Error(Errc::bad_configuration, reason + "; check 'endpoint'");
    if (code == CURLE_WRITE_ERROR)
      throw Error(Errc::checksum_mismatch, label + ": an object exceeds " + to_string(Bytes(archive::object_size_max)));
    if (code == CURLE_COULDNT_RESOLVE_HOST) throw archive::Unavailable(reason + "; check DNS, 'endpoint' and 'region'");
    if (code != CURLE_OK) throw archive::Unavailable(reason);
    curl_easy_getinfo(curl_, CURLINFO_RESPONSE_CODE, &response_.status);
    // libcurl reports this as a success with an empty body.
    if (!headers_complete_ || response_.status < 200)
      throw archive::Unavailable(label + ": the connection closed within the response headers");
    curl_off_t wait = 0;
    curl_easy_getinfo(curl_, CURLINFO_RETRY_AFTER, &wait);
    response_.retry_after = std::chrono::seconds(std::clamp<curl_off_t>(wait, 0, INT32_MAX));
    response_.location = header("location");
    response_.bucket_region = header("x-amz-bucket-region");
    return std::move(response_);
  }

 private:
  template <class T>
  void set(CURLoption option, T value) {
    if (const CURLcode code = curl_easy_setopt(curl_, option, value); code != CURLE_OK)
      throw Error(Errc::internal, "libcurl option " + std::to_string(option) + ": " + curl_easy_strerror(code));
  }

  std::string header(const char* name) const {
    curl_header* found = nullptr;
    return curl_easy_header(curl_, name, 0, CURLH_HEADER, -1, &found) == CURLHE_OK ? found->value : "";
  }

  void configure_transport() {
    set(CURLOPT_ERRORBUFFER, error_.data());
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    set(CURLOPT_CONNECTTIMEOUT, connect_timeout_s);
    set(CURLOPT_LOW_SPEED_TIME, stall_timeout_s);
    set(CURLOPT_LOW_SPEED_LIMIT, stall_bytes_per_s);
    set(CURLOPT_BUFFERSIZE, transfer_buffer);
    set(CURLOPT_UPLOAD_BUFFERSIZE, transfer_buffer);
    set(CURLOPT_NOPROGRESS, 0L);
    set(CURLOPT_XFERINFOFUNCTION, &on_progress);
    set(CURLOPT_READFUNCTION, &on_read);
    set(CURLOPT_WRITEFUNCTION, &on_write);
    set(CURLOPT_HEADERFUNCTION, &on_header);
    for (const CURLoption data : {CURLOPT_XFERINFODATA, CURLOPT_READDATA, CURLOPT_WRITEDATA, CURLOPT_HEADERDATA})
      set(data, this);
  }

  void configure_request() {
    set(CURLOPT_URL, request_.url.c_str());
    set(CURLOPT_CUSTOMREQUEST, request_.method.c_str());
    if (request_.method == "PUT") {
      set(CURLOPT_UPLOAD, 1L);
      set(CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(request_.body.size()));
    }
    for (const auto& [name, value] : request_.headers)
      headers_ = curl_slist_append(headers_, (name + ": " + value).c_str());
    set(CURLOPT_HTTPHEADER, headers_);
    if (request_.signature.empty()) return;
    set(CURLOPT_AWS_SIGV4, request_.signature.c_str());
    set(CURLOPT_USERNAME, request_.user.c_str());
    set(CURLOPT_PASSWORD, request_.password.c_str());
  }

  static int on_progress(void* self, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
    return static_cast<Transfer*>(self)->cancelled_ ? 1 : 0;
  }

  static std::size_t on_read(char* into, std::size_t, std::size_t room, void* self) {
    Slice& rest = static_cast<Transfer*>(self)->request_.body;
    const std::size_t count = as_text(rest.bytes()).copy(into, room);
    rest.remove_prefix(count);
    return count;
  }

  // Interim responses and proxies send header blocks of their own, and trailers follow the last one.
  static std::size_t on_header(const char* data, std::size_t, std::size_t count, void* self) {
    const std::string_view line(data, count);
    bool& complete = static_cast<Transfer*>(self)->headers_complete_;
    complete = line == "\r\n" || line == "\n" || (complete && !line.starts_with("HTTP/"));
    return count;
  }

  static std::size_t on_write(char* data, std::size_t, std::size_t count, void* self) {
    auto& transfer = *static_cast<Transfer*>(self);
    ByteVector& body = transfer.response_.body;
    if (body.size() + count > archive::object_size_max) return 0;
    curl_off_t announced = 0;
    curl_easy_getinfo(transfer.curl_, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &announced);
    body.reserve(static_cast<std::size_t>(std::clamp<curl_off_t>(announced, 0, archive::object_size_max)));
    const ByteSpan bytes = std::as_bytes(std::span(data, count));
    body.insert(body.end(), bytes.begin(), bytes.end());
    return count;
  }

  HttpRequest request_;
  const std::atomic<bool>& cancelled_;
  CURL* curl_ = nullptr;
  curl_slist* headers_ = nullptr;
  std::array<char, CURL_ERROR_SIZE> error_{};
  HttpResponse response_;
  bool headers_complete_ = false;
};

// All that a request's thread shares with its caller, which therefore need not wait for a stalled server.
struct PendingRequest {
  std::atomic<bool> cancelled = false;
  Descriptor done{::eventfd(0, EFD_CLOEXEC)};
  std::promise<HttpResponse> result;
};

}  // namespace

Task<HttpResponse> HttpClient::send(std::function<HttpRequest()> make) {
  [[maybe_unused]] static const CURLcode initialised = curl_global_init(CURL_GLOBAL_DEFAULT);
  if (!threads_) threads_ = std::make_unique<asio::thread_pool>(request_threads);
  const Executor executor = co_await asio::this_coro::executor;
  const auto pending = std::make_shared<PendingRequest>();
  const std::shared_ptr<void> on_exit(nullptr, [pending](void*) { pending->cancelled = true; });
  std::future<HttpResponse> result = pending->result.get_future();
  const int event = ::fcntl(pending->done.get(), F_DUPFD_CLOEXEC, 0);
  if (event < 0) throw archive::Unavailable(label_ + ": too many open files");
  asio::posix::stream_descriptor done(executor, event);
  asio::post(*threads_, [this, pending, request = std::move(make)] {
    if (pending->cancelled) return;
    try {
      pending->result.set_value(Transfer(request(), pending->cancelled).run(label_));
    } catch (...) {
      pending->result.set_exception(std::current_exception());
    }
    ::eventfd_write(pending->done.get(), 1);
  });
  co_await done.async_wait(asio::posix::stream_descriptor::wait_read, asio::use_awaitable);
  co_return result.get();
}

}  // namespace dwcp::agent::buckets
