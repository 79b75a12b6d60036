#include "agent/span_exporter.hpp"

#include <algorithm>
#include <boost/asio/ssl.hpp>
#include <boost/asio/write.hpp>

#include "engine/base/backoff.hpp"
#include "engine/base/http_parser.hpp"
#include "engine/base/printable.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::agent {

struct Collector {
  TraceFormat format = TraceFormat::otlp;
  std::string host, address;  // without brackets; HOST:PORT
  std::string request_head;   // without Content-Length
  migration::FindPeer resolve;
  std::optional<asio::ssl::context> tls;
};

namespace {

constexpr Duration batch_delay = std::chrono::milliseconds(200), export_timeout = std::chrono::seconds(10);
constexpr Duration export_retry_least = std::chrono::seconds(1), export_retry_max = std::chrono::seconds(30);

bool is_visible_ascii(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) { return c > ' ' && c < '\x7f'; });
}

// Returns false for an invalid URL.
bool read_collector_url(const std::string& url, Collector& collector) {
  const bool secure = url.starts_with("https://");
  if ((!secure && !url.starts_with("http://")) || !is_visible_ascii(url)) return false;
  const std::string rest = url.substr(url.find("//") + 2), authority = rest.substr(0, rest.find('/'));
  const bool has_port = authority.contains(':') && !authority.ends_with(']');
  collector.address = authority + (has_port ? "" : secure ? ":443" : ":80");
  const std::size_t colon = collector.address.rfind(':');
  const auto literal = platform::parse_endpoint(collector.address);
  collector.host = literal ? literal->address.to_string() : collector.address.substr(0, colon);
  const auto port = platform::parse_endpoint("0.0.0.0" + collector.address.substr(colon));
  if (!port || port->port == 0 || collector.host.empty()) return false;
  if (!literal && collector.host.find_first_of(":[]@?#") != std::string::npos) return false;
  std::string path = rest.substr(authority.size());
  if (path.size() <= 1) path = collector.format == TraceFormat::otlp ? "/v1/traces" : "/api/v2/spans";
  collector.request_head = "POST " + path + " HTTP/1.1\r\nHost: " + authority +
                           "\r\nContent-Type: application/json\r\nConnection: close\r\n";
  if (secure) collector.tls.emplace(asio::ssl::context::tls_client);
  return true;
}

Task<platform::Stream> connect_to_collector(platform::Platform& platform, const Collector& collector) {
  std::vector<platform::Endpoint> addresses;
  const NodeId name(collector.host);
  if (const auto literal = platform::parse_endpoint(collector.address))
    addresses.push_back(*literal);
  else if (collector.resolve)
    addresses = co_await collector.resolve(name);
  std::string failure = "the name has no address";
  const platform::StreamOptions options;
  for (const platform::Endpoint& address : addresses) {
    try {
      co_return co_await platform.connect(address, options, platform.control());
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      failure = error.code().message();
    }
  }
  throw Error(Errc::unreachable, failure);
}

// Returns the HTTP status. A body without a length ends with the connection, and is not needed.
template <class Stream>
Task<unsigned> exchange_with_collector(Stream& stream, const std::string& request) {
  constexpr std::size_t response_max = std::size_t{1} << 20U;
  co_await asio::async_write(stream, asio::buffer(request), asio::use_awaitable);
  HttpParser response(response_max);
  std::string buffer(4096, '\0');
  while (response.status() == 0) {
    const std::size_t size = co_await stream.async_read_some(asio::buffer(buffer), asio::use_awaitable);
    try {
      response.feed({buffer.data(), size});
    } catch (const Error& error) {
      if (response.status() != 0) break;
      throw Error(Errc::protocol_error, error.detail() + "; OTLP/HTTP uses port 4318, gRPC is not supported");
    }
  }
  co_return response.status();
}

Task<unsigned> post_spans(platform::Platform& platform, std::shared_ptr<Collector> collector, std::string request) {
  platform::Stream stream = co_await connect_to_collector(platform, *collector);
  const std::shared_ptr<void> closer(nullptr, [stream](void*) mutable { stream.close(); });
  if (!collector->tls) co_return co_await exchange_with_collector(stream, request);
  asio::ssl::stream<platform::Stream> tls(stream, *collector->tls);
  const char* host = collector->host.c_str();
  X509_VERIFY_PARAM* const expected = SSL_get0_param(tls.native_handle());
  if (X509_VERIFY_PARAM_set1_ip_asc(expected, host) != 1) {
    X509_VERIFY_PARAM_set1_host(expected, host, 0);
    SSL_set_tlsext_host_name(tls.native_handle(), host);
  }
  tls.set_verify_mode(asio::ssl::verify_peer);
  co_await tls.async_handshake(asio::ssl::stream_base::client, asio::use_awaitable);
  co_return co_await exchange_with_collector(tls, request);
}

}  // namespace

Result<std::shared_ptr<Collector>> make_collector(const TracingSection& wanted, const System& system) {
  const auto invalid = [](const std::string& why) { return Failure(Errc::bad_configuration, why); };
  auto collector = std::make_shared<Collector>();
  collector->format = wanted.format;
  if (!read_collector_url(wanted.endpoint, *collector))
    return invalid("endpoint: '" + printable(wanted.endpoint) + "'; expected a URL such as http://collector:4318");
  collector->resolve = system.peer_resolver({{collector->host, {collector->address}}});
  for (const auto& [name, value] : wanted.headers) {
    if (!is_visible_ascii(name) || name.find(':') != name.npos || value.text.find_first_of("\r\n") != name.npos)
      return invalid("headers: '" + printable(name) + "' is invalid; expected a header name and a single-line value");
    collector->request_head += name + ": " + value.text + "\r\n";
  }
  if (!collector->tls && !wanted.authorities.empty()) return invalid("authorities: unused; use an https:// endpoint");
  if (!collector->tls) return collector;
  SSL_CTX_set_min_proto_version(collector->tls->native_handle(), TLS1_2_VERSION);
  ErrorCode error;
  if (wanted.authorities.empty())
    collector->tls->set_default_verify_paths(error);
  else if (const auto pem = system.read(wanted.authorities))
    collector->tls->add_certificate_authority(asio::buffer(*pem), error);
  else
    return invalid("authorities: " + pem.error().detail);
  if (error) return invalid("authorities: '" + wanted.authorities + "' is unusable; expected CA certificates in PEM");
  return collector;
}

SpanExporter::SpanExporter(platform::Platform& platform, std::shared_ptr<Collector> collector)
    : platform_(platform), collector_(std::move(collector)), changed_(platform, platform.control()) {}

void SpanExporter::add(api::Span span) {
  if (queue_.size() == queue_max) {
    queue_.pop_front();
    ++dropped_;
  }
  queue_.push_back(std::move(span));
  if (std::exchange(idle_, false)) changed_.notify_all();
}

Task<void> SpanExporter::run() {
  for (;;) {
    while (idle_) co_await changed_.wait();
    if (queue_.size() < batch_max) co_await platform::sleep_for(platform_, batch_delay);
    std::vector<api::Span> batch;
    for (; !queue_.empty() && batch.size() < batch_max; queue_.pop_front()) batch.push_back(std::move(queue_.front()));
    co_await deliver(std::move(batch));
    if (dropped_ > 0) platform_.record("trace.spans_dropped", {{"count", std::exchange(dropped_, 0)}});
    idle_ = queue_.empty();
    changed_.notify_all();
  }
}

// Retries as the OTLP specification says: after network errors, 429, 502, 503 and 504.
Task<void> SpanExporter::deliver(std::vector<api::Span> batch) {
  const std::string body = collector_->format == TraceFormat::otlp ? api::otlp_json(batch) : api::zipkin_json(batch);
  const std::string request =
      collector_->request_head + "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
  for (Backoff backoff(export_retry_least, export_retry_max);; backoff.grow()) {
    std::string failure;
    bool retry = true;
    try {
      const unsigned status = co_await platform::with_deadline(platform_, export_timeout, "the export",
                                                               post_spans(platform_, collector_, request));
      if (status / 100 == 2) co_return;
      retry = status == 429 || (status >= 502 && status <= 504);
      failure = "status " + std::to_string(status) + (retry ? "" : "; check tracing.endpoint, format and headers");
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      failure = error.what();
    }
    platform_.record("trace.export_failed", {{"collector", collector_->address}, {"reason", failure}});
    if (!retry) break;
    co_await platform::sleep_for(platform_, backoff.pause());
  }
  dropped_ += batch.size();
}

Task<void> SpanExporter::flush(Duration limit) {
  const TimePoint until = platform_.now() + limit;
  while (!idle_ && platform_.now() < until) co_await changed_.wait_until(until);
}

}  // namespace dwcp::agent
