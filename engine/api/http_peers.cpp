#include "engine/api/http_peers.hpp"

#include <algorithm>

#include "engine/amst/tls_transport.hpp"
#include "engine/api/documents.hpp"
#include "engine/api/edge_service.hpp"
#include "engine/api/edge_view.hpp"
#include "engine/api/messages/cluster.hpp"
#include "engine/api/problem.hpp"
#include "engine/api/reading.hpp"
#include "engine/api/routes.hpp"
#include "engine/api/transport_channel.hpp"
#include "engine/base/percent.hpp"
#include "engine/edge/network.hpp"
#include "engine/migration/path/peer_paths.hpp"
#include "engine/node/messages/control_request.hpp"
#include "engine/node/view/cluster.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/staggered.hpp"

namespace dwcp::api {
namespace {

constexpr Duration kept_for = std::chrono::seconds(60);  // less than servers keep one that says nothing
constexpr Duration next_address_delay = std::chrono::milliseconds(250);
constexpr std::size_t answer_size = 64 * 1024;

std::shared_ptr<const amst::Self> speaking_http(const migration::AgentConfig& config) {
  security::TlsOptions tls = config.tls;
  tls.http = true;
  return std::make_shared<const amst::Self>(amst::Identity(config.node, config.cluster), config.credentials, tls);
}

// Closes a connection wherever it is left.
class Closing {
 public:
  explicit Closing(std::shared_ptr<ByteChannel> channel) : channel_(std::move(channel)) {}
  ~Closing() {
    if (channel_) channel_->close();
  }
  Closing(const Closing&) = delete;
  Closing& operator=(const Closing&) = delete;
  std::shared_ptr<ByteChannel> release() { return std::exchange(channel_, nullptr); }

 private:
  std::shared_ptr<ByteChannel> channel_;
};

Headers asked_by_header(const std::string& name) { return {{std::string(asked_by_name), percent_encoded(name)}}; }

void add_traceparent(Headers& headers, std::string_view given) {
  if (const auto context = parse_traceparent(given)) headers.emplace_back("traceparent", to_traceparent(*context));
}

Task<std::shared_ptr<amst::Transport>> dial(platform::Platform& platform, platform::Endpoint to, Executor lane,
                                            std::shared_ptr<const amst::Self> self) {
  platform::StreamOptions options;
  platform::Stream stream = co_await platform.connect(to, options, lane);
  co_return co_await amst::secure(platform, std::move(stream), security::Side::dialing, std::move(self));
}

}  // namespace

struct HttpPeers::Question : v1::HttpCall {
  explicit Question(v1::HttpCall call, Headers extra = {}) : HttpCall(std::move(call)), headers(std::move(extra)) {}
  Headers headers;
};

void keep_own(node::ClusterState& part, const std::string& host) {
  const auto keep = [](auto& list, const auto& is_own) {
    if (std::ranges::all_of(*list, is_own)) return;
    auto own = *list;
    std::erase_if(own, [&](const auto& one) { return !is_own(one); });
    list = node::share(std::move(own));
  };
  keep(part.hosts, [&](const node::ClusterHost& one) { return one.name == host; });
  keep(part.guests, [&](const node::ClusterGuest& one) { return one.host == host; });
  keep(part.paths, [&](const node::ClusterPath& one) { return one.from == host; });
  keep(part.migrations,
       [&](const node::ClusterMigration& one) { return one.from == host && node::host_in(one.id) == host; });
  keep(part.plans, [&](const node::Plan& one) { return one.host == host && node::host_in(one.id) == host; });
}

HttpPeers::HttpPeers(node::Node& node)
    : node_(node), platform_(node.platform()), self_(speaking_http(node.config().agent)) {
  if (const edge::Gateway* gateway = edge::gateway_of(platform_)) edge_ = std::make_shared<EdgeView>(node, *gateway);
}

void HttpPeers::add_edge_parts(std::vector<node::HostPart>& parts) {
  if (edge_) edge_->add_parts(parts);
}

Task<void> HttpPeers::authorize(std::string host, node::Order order) {
  if (edge_) co_await edge_->authorize(*this, std::move(host), std::move(order));
}

std::vector<std::string> HttpPeers::names() const { return node_.neighbours().names(); }

Task<HttpPeers::Connection> HttpPeers::connect(std::string host) {
  const node::NodeConfig& config = node_.config();
  const bool plain = !config.agent.credentials;
  if (plain && config.plain_api_port == 0)
    throw Error(ErrorKind::not_enabled,
                "requests between hosts need TLS, but this host has no certificate (plain_text)");
  // Named: g++ 12 copies what is made within a co_await expression bit by bit.
  std::vector<platform::Endpoint> at = node_.neighbours().paths(host);
  const std::vector<platform::Endpoint> with_fallback = node_.neighbours().control_paths(host);
  const auto usual = std::min(std::ssize(at), std::ssize(with_fallback));
  const NodeId peer(host);
  at = co_await migration::paths_to(platform_, config.agent.find_peer, peer, std::move(at));
  for (const platform::Endpoint& to : std::ranges::subrange(with_fallback.begin() + usual, with_fallback.end()))
    if (std::ranges::count(at, to) == 0) at.push_back(to);
  if (plain)
    for (platform::Endpoint& to : at) to.port = config.plain_api_port;
  if (const auto last = preferred_.find(host); last != preferred_.end())
    std::ranges::rotate(at, std::ranges::find(at, last->second));
  std::optional<Closing> open;
  std::function<Task<void>(std::size_t)> attempt = [&](std::size_t index) -> Task<void> {
    std::shared_ptr<ByteChannel> channel = co_await connect_at(host, at[index]);
    if (open) co_return channel->close();
    open.emplace(std::move(channel));
  };
  const std::size_t winner =
      co_await platform::first_to_succeed(platform_, at.size(), next_address_delay, std::move(attempt));
  if (at.size() > 1) preferred_[host] = at[winner];
  Connection connection;
  connection.channel = open->release();
  co_return connection;
}

Task<std::shared_ptr<ByteChannel>> HttpPeers::connect_at(std::string host, platform::Endpoint to) {
  try {
    const Executor lane = platform_.lane(next_lane_++ % platform_.lanes());
    auto transport = co_await platform::on(lane, dial(platform_, to, lane, self_));
    if (const std::string& name = self_->credentials ? transport->agreement()->peer.node.text : host; name != host)
      throw Error(Errc::untrusted, "node '" + name + "' is at " + to_string(to) + "; expected '" + host + "'");
    co_return channel_over(std::move(transport));
  } catch (const Error&) {
    throw;
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    throw Error(Errc::unreachable, to_string(to) + ": " + error.code().message());
  }
}

std::optional<HttpPeers::Connection> HttpPeers::kept(const std::string& host) {
  std::vector<Connection>& waiting = kept_[host];
  while (!waiting.empty()) {
    Connection connection = std::move(waiting.back());
    waiting.pop_back();
    if (platform_.now() - connection.used < kept_for) return connection;
    connection.channel->close();
  }
  return {};
}

Task<Answer> HttpPeers::ask_on(Connection& connection, const std::string& question) {
  const platform::WriteBuffers bytes(asio::buffer(question));
  co_await connection.channel->write(bytes);
  ResponseReader reader;
  std::vector<std::byte> buffer(answer_size);
  for (;;) {
    const std::size_t count = co_await connection.channel->read_some(buffer);
    if (count == 0) throw Error(Errc::unreachable, "the connection closed before the response was complete");
    if (reader.feed({reinterpret_cast<const char*>(buffer.data()), count})) co_return reader.take();
  }
}

Task<Answer> HttpPeers::ask_now(std::string host, Question question) {
  std::string text = question.method + " " + question.target + " HTTP/1.1\r\nHost: " + percent_encoded(host) + "\r\n";
  for (const auto& [name, value] : question.headers) text += name + ": " + value + "\r\n";
  if (!question.body.empty())
    text += "Content-Type: application/json\r\nContent-Length: " + std::to_string(question.body.size()) + "\r\n";
  text += "\r\n" + question.body;
  // One that waited may have been closed meanwhile. An order is not said twice: it takes a connection of its own.
  const bool may_repeat = question.method == "GET";
  for (std::optional<Connection> old = may_repeat ? kept(host) : std::nullopt;;) {
    const bool is_old = old.has_value();
    Connection connection;
    if (is_old)
      connection = std::move(*old);
    else
      connection = co_await connect(host);
    old.reset();
    Closing open(connection.channel);
    try {
      Answer answer = co_await ask_on(connection, text);
      std::vector<Connection>& waiting = kept_[host];
      // An idle tunnel would outlive its NAT mapping.
      if (answer.keep_alive && waiting.size() < kept_max && !is_managed_edge(node_, host))
        waiting.push_back({open.release(), platform_.now()});
      co_return answer;
    } catch (const Error&) {
      if (!is_old) throw;
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      if (!is_old)
        throw Error(Errc::unreachable, "the connection to host '" + host + "' broke (" + error.code().message() + ")" +
                                           (may_repeat ? "" : "; the request may or may not have been applied"));
    }
  }
}

// A pooled connection on a failed path just stays silent. Another address of the host may still work.
Task<Answer> HttpPeers::ask_within(std::string host, Question question, Duration limit) {
  std::string what = "a response from host '" + host + "'";
  if (question.method != "GET") what += ", which may or may not have applied the request,";
  if (question.method == "GET" && preferred_.contains(host) && !kept_[host].empty()) {
    try {
      co_return co_await platform::with_deadline(platform_, limit, what, ask_now(host, question));
    } catch (const Error& error) {
      if (error.code() != Errc::timed_out) throw;
    }
    for (const Connection& stale : std::exchange(kept_[host], {})) stale.channel->close();
  }
  co_return co_await platform::with_deadline(platform_, limit, what, ask_now(host, std::move(question)));
}

Task<Answer> HttpPeers::ask(std::string host, Question question, Duration limit) {
  Answer answer = co_await ask_within(host, std::move(question), limit);
  if (answer.status >= 400) throw Error(failure_in(answer, host));
  co_return answer;
}

Task<std::string> HttpPeers::request(std::string host, std::string method, std::string target, std::string body) {
  Question question({std::move(method), std::move(target), std::move(body)});
  Answer answer = co_await ask(std::move(host), std::move(question), order_patience);
  co_return std::move(answer.body);
}

Task<Answer> HttpPeers::pass_on(std::string host, const Request& request, std::string asked_by) {
  const Route* route = match(request.method, request.path).route;
  const bool is_complete = request.query.contains("here") || (route && !route->can_be_here);
  const std::string here = is_complete ? "" : request.query.empty() ? "?here" : "&here";
  Question question({request.method, request.target + here, request.body}, asked_by_header(asked_by));
  if (const std::string_view key = find(request.headers, forwarded_key_header); !key.empty())
    question.headers.emplace_back(forwarded_key_header, key);
  add_traceparent(question.headers, find(request.headers, "traceparent"));
  // For a change, that host in turn waits for its disks, other hosts or the registry. A migration is only queued there.
  const bool waits_for_others = request.method != "GET" && !request.target.starts_with("/v1/migrations");
  const Duration limit = waits_for_others ? 3 * order_patience : order_patience;
  co_return co_await ask_within(std::move(host), std::move(question), limit);
}

Task<node::ClusterStatePtr> HttpPeers::part_of(std::string host, node::ClusterStatePtr before) {
  Question question(v1::get_state().here());
  auto& [of, tag] = tags_[host];
  if (before && of.lock() == before) question.headers.emplace_back("If-None-Match", tag);
  const Answer answer = co_await ask(host, std::move(question), patience);
  if (answer.status == 304) co_return before;
  node::ClusterState said = read_state(answer.body, platform_.now());
  keep_own(said, host);
  const auto part = std::make_shared<const node::ClusterState>(std::move(said));
  tags_[host] = {part, std::string(find(answer.headers, "ETag"))};
  co_return part;
}

Task<node::ClusterMigration> HttpPeers::migrate(std::string host, node::Order order) {
  co_await authorize(host, order);
  Question question(v1::create_migration().with({order}).here(), asked_by_header(order.asked_by));
  add_traceparent(question.headers, order.traceparent);
  const Answer answer = co_await ask(std::move(host), std::move(question), order_patience);
  co_return read_migration(answer.body);
}

Task<node::Foretold> HttpPeers::forecast(std::string host, node::Order order, unsigned beside) {
  Question question(v1::get_forecast(order.vm.text).here().where({.beside = beside, .order = order}));
  const Answer answer = co_await ask(std::move(host), std::move(question), order_patience);
  co_return read_forecast(answer.body);
}

Task<node::ClusterMigration> HttpPeers::cancel(std::string host, std::string id, std::string asked_by) {
  Question question(v1::cancel_migration(id).here(), asked_by_header(asked_by));
  const Answer answer = co_await ask(std::move(host), std::move(question), order_patience);
  co_return read_migration(answer.body);
}

Task<node::ClusterMigration> HttpPeers::switch_over(std::string host, std::string id, Duration delay,
                                                    std::string asked_by) {
  Question question(v1::switch_over_migration(id).with({delay}).here(), asked_by_header(asked_by));
  const Answer answer = co_await ask(std::move(host), std::move(question), order_patience);
  co_return read_migration(answer.body);
}

Task<void> HttpPeers::take_guests(std::string host, bool yes, std::string asked_by) {
  Question question((yes ? v1::release_host : v1::close_host)(host), asked_by_header(asked_by));
  co_await ask(std::move(host), std::move(question), order_patience);
}

Task<bool> HttpPeers::hold(std::string host, bool held, node::Hold hold) {
  Question question((held ? v1::close_host : v1::release_host)(host).where({hold.owner, hold.reason}),
                    asked_by_header(hold.asked_by));
  const Answer answer = co_await ask(std::move(host), std::move(question), order_patience);
  co_return !held && fields::decode_response<v1::Host>(answer.body).figures.holds.empty();
}

}  // namespace dwcp::api
