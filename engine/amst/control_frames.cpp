// What each frame of the peer on the control connection does.
#include <algorithm>

#include "engine/amst/control_channel.hpp"
#include "engine/amst/path_fit.hpp"
#include "engine/base/checksum.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::amst {
namespace {

struct ControlFrame {
  wire::FrameHeader header;
  ByteVector body;
};

Task<ControlFrame> read_frame(ControlConnection& connection, wire::FrameRules rules) {
  wire::HeaderBytes header{};
  co_await read_all(*connection.transport, header, connection.read);
  auto parsed = wire::parse_header(header, rules);
  if (parsed.has_error()) throw Error(parsed.error());
  ControlFrame frame{*parsed, ByteVector(parsed->length + wire::trailer_size)};
  co_await read_all(*connection.transport, frame.body, connection.read);
  const auto trailer = load_le<std::uint32_t>(frame.body.data() + parsed->length);
  frame.body.resize(parsed->length);
  if (trailer != crc32c(frame.body, wire::header_checksum(header)))
    throw Error(Errc::checksum_mismatch, "of a control frame");
  co_return frame;
}

}  // namespace

Task<void> ControlChannel::read(std::shared_ptr<ControlChannel> self, Connection connection) {
  const Executor on_control = self->life_.platform.control();
  const wire::FrameRules rules{false, wire::control_body_max, self->life_.tag};
  Failure reason;
  try {
    for (;;) {
      ControlFrame frame = co_await read_frame(*connection, rules);
      // Awaited, so that a peer cannot send control frames faster than they are handled.
      co_await platform::on(on_control, handle(self, connection, frame.header, std::move(frame.body)));
    }
  } catch (const Error& error) {
    reason = {error.code(), error.detail()};
  } catch (const boost::system::system_error& error) {
    reason = {error.code(), "reading from the control connection"};
  }
  asio::post(on_control, [self, connection, reason] { self->lose(connection, reason); });
}

Task<void> ControlChannel::handle(std::shared_ptr<ControlChannel> self, Connection connection, wire::FrameHeader header,
                                  ByteVector body) {
  SessionLife& life = self->life_;
  if (!connection->open || life.ended().code) co_return;
  const bool was_silent = self->silent();
  self->path_.heard(life.now());
  if (was_silent) life.may_dial.notify_all();  // streams that were lost meanwhile can be dialed again
  const Failure failure = self->dispatch(*connection, header, std::move(body));
  // The two sides disagree about what was sent: nothing can mend that.
  if (failure.code && !life.ended().code) {
    self->send_abort(failure);
    life.end(failure, Farewell::told);
  }
  life.update_state("");
}

Failure ControlChannel::dispatch(ControlConnection& connection, const wire::FrameHeader& header, ByteVector body) {
  using wire::FrameType;
  switch (header.type) {
    case FrameType::message:
    case FrameType::closing:
      return on_letter({header.sequence, header.type == FrameType::closing, std::move(body)});
    case FrameType::acknowledge: {
      const auto parsed = wire::parse_acknowledge(body);
      return parsed.has_error() ? parsed.error() : on_acknowledge(*parsed);
    }
    case FrameType::synchronised: {
      const auto parsed = wire::parse_synchronised(body);
      if (parsed.has_error()) return parsed.error();
      on_synchronised(connection, *parsed);
      return {};
    }
    case FrameType::abort: {
      const auto parsed = wire::parse_abort(body);
      if (parsed.has_error()) return parsed.error();
      life_.end(parsed->failure, Farewell::none);
      return {};
    }
    case FrameType::heartbeat:
    case FrameType::heartbeat_reply:
    case FrameType::stream_gone: {
      const auto parsed = wire::parse_number(body);
      if (parsed.has_error()) return parsed.error();
      on_number(connection, header.type, *parsed);
      return {};
    }
    case FrameType::chunk:
    case FrameType::probe:
      break;
  }
  return {Errc::protocol_error, "a chunk on the control connection"};
}

void ControlChannel::on_number(ControlConnection& connection, wire::FrameType type, std::uint64_t number) {
  if (type == wire::FrameType::stream_gone) return streams_.peer_ended(ConnectionId(number));
  if (type == wire::FrameType::heartbeat_reply) return on_heartbeat_reply(connection, number);
  connection.reply_due = number;
  wake();
}

Failure ControlChannel::on_acknowledge(const wire::Acknowledge& body) {
  const auto released = sending_.acknowledge(body.received, body.released);
  if (released.has_error()) return released.error();
  if (Failure failure = outbox_.acknowledge(body.messages_received, body.messages_taken); failure.code) return failure;
  letters_.notify_all();
  sending_.announce(*released);
  return {};
}

Failure ControlChannel::on_letter(Letter letter) {
  const bool closing = letter.closing;
  if (closing && !letter.body.empty()) return {Errc::protocol_error, "a closing frame with a body"};
  const auto fresh = inbox_.arrived(std::move(letter));
  if (fresh.has_error()) return fresh.error();
  if (*fresh && !closing) ++messages_received_;
  letters_.notify_all();
  wake();
  return {};
}

void ControlChannel::on_synchronised(ControlConnection& connection, const wire::Synchronised& body) {
  if (std::exchange(connection.synchronised, true)) return;
  streams_.peer_reads(body.connections, connection.id);
  wake();
  life_.may_dial.notify_all();
  life_.changed.notify_all();
}

// Only what was asked is an answer: else a peer could seem nearer than it is.
void ControlChannel::on_heartbeat_reply(ControlConnection& connection, std::uint64_t sent_at) {
  const auto asked = std::ranges::find(connection.asked, sent_at);
  if (asked == connection.asked.end()) return;
  connection.asked.erase(connection.asked.begin(), asked + 1);
  const std::optional<Duration> sample = round_trip(life_.now(), sent_at, life_.config.resume_timeout);
  if (!sample || life_.now() - *sample < path_.back_at()) return;  // or it waited for the path to come back
  rtt_ = rtt_ == Duration(0) ? *sample : (7 * rtt_ + *sample) / 8;
}

}  // namespace dwcp::amst
