#include "engine/edge/link.hpp"

#include "engine/amst/filler_transport.hpp"
#include "engine/amst/handshake.hpp"
#include "engine/amst/tls_transport.hpp"
#include "engine/edge/tunnel.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/scope.hpp"
#include "engine/platform/staggered.hpp"

namespace dwcp::edge {
namespace {

constexpr Duration dial_timeout = std::chrono::seconds(10), next_path_delay = std::chrono::milliseconds(500);
constexpr Bytes edge_queue_max = MiB(1), core_queue_max = MiB(64);

Task<ByteVector> read_bytes(std::shared_ptr<amst::Transport> transport, std::size_t count) {
  amst::ByteCounter uncounted{0};
  ByteVector bytes(count);
  co_await amst::read_all(*transport, bytes, uncounted);
  co_return bytes;
}

Task<ByteVector> read_frame(std::shared_ptr<amst::Transport> transport) {
  const ByteVector prefix = co_await read_bytes(transport, sizeof(std::uint32_t));
  if (as_text(prefix) == "HTTP")
    throw Error(Errc::version_mismatch, "the agent there serves no edge hosts; it is older, or has no registry");
  const auto size = load_le<std::uint32_t>(prefix.data());
  if (size > message_size_max) throw Error(Errc::frame_too_large, "an edge message has " + to_string(Bytes(size)));
  co_return co_await read_bytes(transport, size);
}

}  // namespace

Link::Link(platform::Platform& platform, std::shared_ptr<amst::Transport> transport, security::Side side)
    : platform_(platform),
      transport_(std::move(transport)),
      dialled_(side == security::Side::dialing),
      changed_(platform, platform.control()) {}

Task<LinkPtr> Link::dial(platform::Platform& platform, const Config& config, std::string name,
                         std::vector<Endpoint> paths) {
  if (paths.empty()) throw Error(Errc::unreachable, "the address of core host '" + name + "' is not known");
  LinkPtr winner;
  std::function<Task<void>(std::size_t)> attempt = [&](std::size_t index) -> Task<void> {
    platform::Stream stream = co_await platform.connect(paths[index], config.streams, platform.control());
    auto secured = co_await amst::secure(platform, std::move(stream), security::Side::dialing, config.self);
    const auto link = std::make_shared<Link>(platform, std::move(secured), security::Side::dialing);
    if (link->peer() != name || link->is_with_edge())
      throw Error(Errc::untrusted, "node '" + link->peer() + "' is at " + to_string(paths[index]) +
                                       "; expected core host '" + name + "'");
    winner = link;
  };
  const std::string what = "connecting to " + to_string(paths.front());
  co_await platform::with_deadline(
      platform, dial_timeout, what,
      platform::first_to_succeed(platform, paths.size(), next_path_delay, std::move(attempt)));
  co_return winner;
}

ByteVector Link::frame(const Message& message) {
  FieldWriter out;
  if (dialled_ && !std::exchange(opened_, true)) out.put(link_marker).put(link_version);
  replication::write_field(out, encode(message));
  return out.take();
}

Task<void> Link::write(Message message) {
  return platform::with_deadline(platform_, response_timeout, "sending a message",
                                 platform::on(transport_->executor(), amst::write_whole(*transport_, frame(message))));
}

Task<Message> Link::read(Duration timeout) {
  const Executor lane = transport_->executor();
  const ByteVector bytes = co_await platform::with_deadline(platform_, timeout, "the next message",
                                                            platform::on(lane, read_frame(transport_)));
  co_return decode(bytes).value();
}

Task<Message> Link::read_opening() {
  const Executor lane = transport_->executor();
  const ByteVector version = co_await platform::with_deadline(platform_, response_timeout, "the version",
                                                              platform::on(lane, read_bytes(transport_, 1)));
  if (version.front() != link_version)
    throw Error(Errc::version_mismatch, "edge protocol version " +
                                            std::to_string(std::to_integer<int>(version.front())) +
                                            "; upgrade the core hosts first");
  co_return co_await read(response_timeout);
}

Task<std::string> Link::request(Message message) {
  co_await write(std::move(message));
  const Message answer = co_await read(2 * response_timeout);  // a relay waits for a response itself
  const auto* reply = std::get_if<Reply>(&answer);
  if (reply == nullptr) throw Error(Errc::protocol_error, "'" + peer() + "' sent another message instead of a reply");
  if (!reply->ok) throw Error(Errc::unreachable, peer() + ": " + reply->detail);
  co_return reply->detail;
}

void Link::post(const Message& message) {
  if (Bytes(queued_.size()) > (is_with_edge() ? edge_queue_max : core_queue_max)) return fail("the peer does not read");
  const ByteVector bytes = frame(message);
  queued_.insert(queued_.end(), bytes.begin(), bytes.end());
  changed_.notify_all();
}

void Link::fail(std::string reason) {
  failure_ = std::move(reason);
  changed_.notify_all();
}

Task<void> Link::send_queued() {
  const Executor lane = transport_->executor();
  TimePoint next_ping = platform_.now() + ping_interval;
  while (failure_.empty()) {
    if (!queued_.empty()) {
      ByteVector bytes = std::exchange(queued_, {});
      co_await platform::on(lane, amst::write_whole(*transport_, std::move(bytes)));
    } else if (!dialled_) {
      co_await changed_.wait();
    } else {
      co_await changed_.wait_until(next_ping);
    }
    if (dialled_ && platform_.now() >= next_ping) {
      post(Ping());
      next_ping = platform_.now() + ping_interval;
    }
  }
  throw Error(Errc::session_closed, failure_);
}

Task<void> Link::run(Handler handler) {
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(send_queued());
    for (;;) {
      Message message = co_await read(ping_interval + response_timeout);
      if (!failure_.empty()) throw Error(Errc::session_closed, failure_);
      if (const auto* refusal = std::get_if<Reply>(&message))
        throw Error(Errc::refused, refusal->detail.substr(0, KiB(1).value));
      const auto* ping = std::get_if<Ping>(&message);
      if (ping == nullptr)
        co_await handler(std::move(message));
      else if (!ping->is_reply)
        post(Ping{true});
    }
  };
  co_await platform::in_scope(platform_, std::move(body));
}

platform::Stream Link::release() {
  platform::Stream stream = std::exchange(dynamic_cast<amst::OverStream&>(*transport_).stream(), platform::Stream());
  stream.set_receive_low_water(1);
  return stream;
}

Task<std::string> failure_of(Task<void> task) {
  std::string reason;
  try {
    co_await std::move(task);
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    reason = error.code() == asio::error::eof ? "the peer closed the connection" : error.code().message();
    if (const auto* own = dynamic_cast<const Error*>(&error)) reason += ": " + own->detail();
  }
  co_return reason;
}

Addresses advertised(const std::vector<Endpoint>& own, const Link& link) {
  Addresses texts;
  for (Endpoint at : own) {
    if (at.address.is_unspecified()) at.address = link.transport().local().address;
    texts.push_back(to_string(at));
  }
  return texts;
}

std::vector<Endpoint> endpoints_of(const Addresses& addresses) {
  std::vector<Endpoint> endpoints;
  for (const std::string& text : addresses)
    if (const auto at = platform::parse_endpoint(text);
        at && !is_tunnel(*at) && endpoints.size() < platform::endpoints_max)
      endpoints.push_back(*at);
  return endpoints;
}

std::uint64_t random_token(platform::Platform& platform) {
  std::uint64_t token = 0;
  platform.entropy(std::as_writable_bytes(std::span(&token, 1)));
  return token;
}

}  // namespace dwcp::edge
