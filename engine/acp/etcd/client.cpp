#include "engine/acp/etcd/client.hpp"

#include <algorithm>

#include "engine/base/http_parser.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::acp::etcd {
namespace {

constexpr std::size_t waiting_connections_max = 4;  // to one endpoint
constexpr std::size_t read_size = 64 * 1024, response_max = 64 * 1024 * 1024;
// gRPC's codes (google.rpc.Code), as the gateway passes them on.
enum : int { invalid_argument = 3, permission_denied = 7, out_of_range = 11, unauthenticated = 16 };
constexpr unsigned http_too_many_requests = 429;  // also what the gateway makes of NOSPACE
constexpr int attempts_max = 4;                   // of one request at one endpoint
constexpr Duration first_back_off = std::chrono::milliseconds(100);
constexpr std::string_view authenticate_path = "/v3/auth/authenticate";

// Failures that can be one member's alone, such as its expired certificate.
bool is_member_refusal(const ErrorCode& code) {
  return code == Errc::untrusted || code == Errc::version_mismatch || code == Errc::out_of_budget;
}

// Not answered, or by one that cannot decide: another endpoint may know more.
bool goes_elsewhere(const ErrorCode& code) {
  return code == Errc::unreachable || code == Errc::timed_out || code == Errc::protocol_error ||
         is_member_refusal(code);
}

// Several errors share a code; etcd's own client tells them apart by their texts, too (rpctypes/error.go).
bool says(const Refusal& why, std::string_view text) { return why.message.find(text) != std::string::npos; }

// Tokens expire, a change to any user or role outdates them, and authentication can be enabled at any time.
bool needs_new_token(const Refusal& why) {
  return why.code == unauthenticated || says(why, "revision of auth store is old") || says(why, "user name is empty");
}

}  // namespace

Client::Client(platform::Platform& platform, EtcdConfig config) : platform_(platform), config_(std::move(config)) {
  if (config_.endpoints.empty())
    throw Error(Errc::bad_configuration,
                "etcd has no endpoints; expected a URL such as \"https://etcd-1.example:2379\"");
  bool tls = false;
  for (const std::string& url : config_.endpoints) {
    auto address = parse_address(url);
    if (!address) throw Error(address.error());
    ErrorCode is_name;
    asio::ip::make_address(address->host, is_name);
    if (is_name && !config_.find)
      throw Error(Errc::bad_configuration,
                  "etcd's endpoint '" + url + "' is a host name, but no resolver is available; use an IP address");
    tls = tls || address->tls;
    endpoints_.push_back(std::move(*address));
  }
  if (tls && config_.authorities.empty())
    throw Error(Errc::bad_configuration,
                "etcd's endpoints use https://, but no CA certificate (authority) is configured");
  if (tls) tls_.emplace(config_.authorities, config_.certificate, config_.key);
}

Task<Client::ConnectionPtr> Client::connect(std::size_t endpoint) {
  const Address& address = endpoints_[endpoint];
  std::vector<platform::Endpoint> places;
  ErrorCode is_name;
  const auto ip = asio::ip::make_address(address.host, is_name);
  if (is_name)
    places = co_await config_.find(address.host, address.port);
  else
    places.push_back({ip, address.port});
  Failure failure(Errc::unreachable, to_string(address) + " has no address");
  for (const platform::Endpoint& place : places) {
    try {
      const platform::StreamOptions options;
      platform::Stream stream = co_await platform_.connect(place, options, platform_.control());
      if (!address.tls) co_return in_plain_text(std::move(stream));
      co_return co_await tls_->secure(platform_, std::move(stream), address);
    } catch (const Error& error) {
      failure = Failure(error.code() == Errc::untrusted ? Errc::untrusted : Errc::unreachable, error.detail());
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      failure = Failure(Errc::unreachable, to_string(place) + ": " + error.code().message());
    }
  }
  throw Error(failure);
}

std::string Client::request(std::size_t endpoint, const std::string& path, const std::string& body) const {
  const Address& address = endpoints_[endpoint];
  std::string text = "POST " + path + " HTTP/1.1\r\nHost: " + to_string(address).substr(address.tls ? 8 : 7) +
                     "\r\nContent-Type: application/json\r\nContent-Length: " + std::to_string(body.size()) + "\r\n";
  if (token_ && !token_->empty() && path != authenticate_path) text += "Authorization: " + *token_ + "\r\n";
  return text + "\r\n" + body;
}

Task<Client::Reply> Client::exchange(std::size_t endpoint, std::string path, std::string body) {
  const std::string question = request(endpoint, path, body);
  for (;;) {
    std::vector<ConnectionPtr>& waiting = waiting_[endpoint];
    const bool is_old = !waiting.empty();
    ConnectionPtr connection;
    if (is_old) {
      connection = std::move(waiting.back());
      waiting.pop_back();
    } else {
      connection = co_await connect(endpoint);
    }
    try {
      co_await connection->write(question);
      HttpParser reader(response_max);
      std::vector<std::byte> buffer(read_size);
      while (!reader.is_complete()) {
        const std::size_t count = co_await connection->read_some(buffer);
        if (count == 0) throw Error(Errc::unreachable, "the connection closed before the response was complete");
        reader.feed({reinterpret_cast<const char*>(buffer.data()), count});
      }
      if (!reader.keeps_alive()) ++disconnects_;
      if (reader.keeps_alive() && waiting_[endpoint].size() < waiting_connections_max)
        waiting_[endpoint].push_back(std::move(connection));
      Reply reply;
      reply.status = reader.status();
      reply.body = reader.take_body();
      co_return reply;
    } catch (const boost::system::system_error& error) {
      ++disconnects_;
      // One that waited may have been closed meanwhile.
      if (!is_old || error.code() == asio::error::operation_aborted) throw;
    }
  }
}

Error Client::refusal(std::size_t endpoint, const Reply& reply) const {
  const std::string where = "etcd at " + to_string(endpoints_[endpoint]);
  const std::string prefix = "/dwcp/" + config_.cluster + "/";
  const Refusal why = parse_refusal(reply.body);
  if (says(why, "database space exceeded"))
    return {Errc::storage_full, where + " is out of space (NOSPACE): " + why.message +
                                    "; compact and defragment it, then etcdctl alarm disarm"};
  if (reply.status == http_too_many_requests)
    return {Errc::out_of_budget,
            where + " is rate limiting requests: " + why.message + "; reduce its load, or give it faster disks"};
  if (why.code == out_of_range) return {Errc::not_found, where + " does not have the revision: " + why.message};
  if (says(why, "CommonName of client"))
    return {Errc::untrusted, where +
                                 " has authentication enabled, and its gateway then rejects client certificates with a "
                                 "common name; issue one without a CN"};
  if (why.code == permission_denied)
    return {ErrorKind::storage_refused, where + " does not let user '" + config_.user + "' write below " + prefix +
                                            "; etcdctl role grant-permission ROLE --prefix=true readwrite " + prefix};
  if (needs_new_token(why) && config_.user.empty())
    return {Errc::untrusted,
            where + " requires authentication: " + why.message + "; configure an etcd user and password"};
  if (needs_new_token(why))
    return {Errc::untrusted, where + " rejects new tokens of user '" + config_.user + "': " + why.message +
                                 "; check its --auth-token option and its clock"};
  if (says(why, "authentication failed"))
    return {Errc::untrusted,
            where + " refuses user '" + config_.user + "': " + why.message + "; etcdctl user passwd " + config_.user};
  if (why.code == invalid_argument)
    return {ErrorKind::storage_refused, where + " rejects the request: " + why.message +
                                            "; --max-txn-ops and --max-request-bytes must not be below their defaults"};
  if (reply.status == 404)
    return {
        Errc::version_mismatch,
        where +
            " does not support the request; dwcp needs etcd 3.4 or later, with --enable-grpc-gateway (the default)"};
  return {Errc::unreachable, where + " is unavailable: " + why.message};
}

Task<std::string> Client::token(std::size_t endpoint) {
  const std::string path(authenticate_path);
  const Reply reply = co_await exchange(endpoint, path, user_request(config_.user, config_.password));
  if (reply.status != 200 && says(parse_refusal(reply.body), "authentication is not enabled")) {
    platform_.record("acp.etcd_auth_disabled", {{"reason", "etcd has authentication disabled, so user '" +
                                                               config_.user + "' is not used; etcdctl auth enable"}});
    co_return std::string();
  }
  if (reply.status != 200) throw refusal(endpoint, reply);
  auto token = parse_token(reply.body);
  if (!token) throw Error(token.error());
  co_return std::move(*token);
}

Task<std::string> Client::ask_at(std::size_t endpoint, std::string path, std::string body) {
  for (int attempt = 1;; ++attempt) {
    if (!config_.user.empty() && !token_) token_ = co_await token(endpoint);
    Reply reply = co_await exchange(endpoint, path, body);
    if (reply.status == 200) co_return std::move(reply.body);
    const Error error = refusal(endpoint, reply);
    const bool renew = !config_.user.empty() && needs_new_token(parse_refusal(reply.body));
    if (attempt == attempts_max || !(renew || error.code() == Errc::out_of_budget)) throw error;
    if (renew)
      token_.reset();
    else
      co_await platform::sleep_for(platform_, first_back_off * (1 << (attempt - 1)));
  }
}

Task<std::string> Client::ask(std::string path, std::string body) {
  std::string tried;
  std::vector<ErrorCode> codes;
  const std::size_t first = preferred_;  // concurrent requests change it
  for (std::size_t i = 0; i < endpoints_.size(); ++i) {
    const std::size_t endpoint = (first + i) % endpoints_.size();
    const std::string name = to_string(endpoints_[endpoint]);
    try {
      co_return co_await platform::with_deadline(platform_, config_.patience, "a response from " + name,
                                                 ask_at(endpoint, path, body));
    } catch (const Error& error) {
      if (!goes_elsewhere(error.code())) throw;
      codes.push_back(error.code());
      tried += (tried.empty() ? "" : "; ") + error.detail();
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      codes.push_back(error.code());
      tried += (tried.empty() ? "" : "; ") + name + ": " + error.code().message();
    }
    if (preferred_ == endpoint) preferred_ = (endpoint + 1) % endpoints_.size();
  }
  const auto all_are = [&](Errc code) {
    return std::ranges::all_of(codes, [&](const auto& one) { return one == code; });
  };
  for (const Errc code : {Errc::untrusted, Errc::version_mismatch})
    if (all_are(code)) throw Error(code, tried);
  if (all_are(Errc::out_of_budget)) throw Error(Errc::unreachable, tried);  // callers retry this code
  throw Error(Errc::unreachable,
              "no etcd endpoint is available (" + tried + "); a majority of its members must be running and reachable");
}

Task<void> Client::listen(std::string path, std::string body, Duration silence,
                          std::function<void(std::string_view)> take) {
  const std::size_t endpoint = preferred_;
  const std::string name = to_string(endpoints_[endpoint]);
  const auto connection =
      co_await platform::with_deadline(platform_, config_.patience, "a connection to " + name, connect(endpoint));
  co_await connection->write(request(endpoint, path, body));
  HttpParser reader(response_max);
  std::vector<std::byte> buffer(read_size);
  while (!reader.is_complete()) {
    const std::size_t count = co_await platform::with_deadline(platform_, silence, "a watch update from " + name,
                                                               connection->read_some(buffer));
    if (count == 0) break;
    reader.feed({reinterpret_cast<const char*>(buffer.data()), count});
    if (reader.status() != 0 && reader.status() != 200) break;
    while (const auto line = reader.take_line()) take(*line);
  }
  if (reader.status() == 200) co_return;
  Reply reply;
  reply.status = reader.status();
  reply.body = reader.take_body();
  throw refusal(endpoint, reply);
}

}  // namespace dwcp::acp::etcd
