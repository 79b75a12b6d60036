// A TLS connection to an agent's API port that carries edge messages instead of HTTP. The dialling side first sends
// `link_marker` and `link_version`. Each message follows its length as u32. Used on the control executor.
#pragma once

#include "engine/amst/transport.hpp"
#include "engine/edge/config.hpp"
#include "engine/edge/messages.hpp"
#include "engine/platform/event.hpp"

namespace dwcp::edge {

constexpr std::byte link_marker{0xED};  // no HTTP request starts with it
constexpr std::byte link_version{1};

// Shorter than the time for which NATs keep an idle mapping.
constexpr Duration ping_interval = std::chrono::seconds(20);
constexpr Duration response_timeout = std::chrono::seconds(15);
constexpr Duration redial_min = std::chrono::seconds(1), redial_max = std::chrono::seconds(15);

class Link {
 public:
  using Handler = std::function<Task<void>(Message)>;

  Link(platform::Platform& platform, std::shared_ptr<amst::Transport> transport, security::Side side);

  // Connects to the first of `paths` at which the core host `name` answers.
  static Task<std::shared_ptr<Link>> dial(platform::Platform& platform, const Config& config, std::string name,
                                          std::vector<Endpoint> paths);
  // The first message of an accepted link whose marker has been read.
  Task<Message> read_opening();
  Task<void> write(Message message);
  // Returns the detail of the reply. Throws Error(unreachable) with it if the peer declines.
  Task<std::string> request(Message message);

  // Sends posted messages and pings, and passes on received messages. Ends only by an exception.
  Task<void> run(Handler handler);
  // Fails the link if the peer has stopped reading.
  void post(const Message& message);
  // Makes run() throw.
  void fail(std::string reason);

  const amst::Transport& transport() const { return *transport_; }
  const std::string& peer() const { return transport_->agreement()->peer.node.text; }
  bool is_with_edge() const { return transport_->agreement()->peer_role == security::Role::edge; }
  // The TCP connection, for a tunnel. The link must be idle, and is not used again.
  platform::Stream release();

 private:
  ByteVector frame(const Message& message);
  Task<Message> read(Duration timeout);
  Task<void> send_queued();

  platform::Platform& platform_;
  std::shared_ptr<amst::Transport> transport_;
  bool dialled_, opened_ = false;
  ByteVector queued_;
  std::string failure_;
  platform::Event changed_;
};
using LinkPtr = std::shared_ptr<Link>;

// Why `task` failed; empty if it succeeded. Only cancellation is thrown.
Task<std::string> failure_of(Task<void> task);

// `own` as texts, with the link's local address in place of a wildcard.
Addresses advertised(const std::vector<Endpoint>& own, const Link& link);
// The valid ones, up to the limit of a session.
std::vector<Endpoint> endpoints_of(const Addresses& addresses);
std::uint64_t random_token(platform::Platform& platform);

}  // namespace dwcp::edge
