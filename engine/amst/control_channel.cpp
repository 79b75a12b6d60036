#include "engine/amst/control_channel.hpp"

#include <algorithm>

#include "engine/amst/lies.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::amst {
namespace {

// Acknowledgements of fast streams go out together, unless the sender could run out of window meanwhile: this share of
// it does not wait.
constexpr Duration acknowledge_every = std::chrono::milliseconds(1);
constexpr std::uint64_t window_shares = 8;
// Those of messages that are answered wait for the answer, while little of the credit is used.
constexpr Duration acknowledge_messages_every = std::chrono::milliseconds(250);
constexpr std::uint64_t credit_shares = 4;
// Messages of one write; with the rest a write stays below 256 KiB.
constexpr std::size_t message_bytes_per_write = 64 * 1024;

Task<void> write_bytes(std::shared_ptr<ControlConnection> connection, ByteVector bytes) {
  const asio::const_buffer buffer(bytes.data(), bytes.size());
  co_await write_all(*connection->transport, std::span(&buffer, 1), connection->written);
}

}  // namespace

ControlConnection::ControlConnection(platform::Platform& platform, ConnectionId connection,
                                     std::shared_ptr<Transport> t)
    : id(connection), transport(std::move(t)), wake(platform, platform.control()) {}

ControlChannel::ControlChannel(SessionLife& life, Sending& sending, Receiving& receiving, DataStreams& streams)
    : life_(life),
      sending_(sending),
      receiving_(receiving),
      streams_(streams),
      outbox_(Limits::messages_outstanding_max),
      inbox_(Limits::messages_outstanding_max),
      letters_(life.platform, life.platform.control()),
      // However rare a peer's own signs of life are, it answers ours.
      path_(life.config.silence_limit, life.config.recovery_grace, life.now()) {}

// ---- messages

Task<void> ControlChannel::send_message(ByteVector message) {
  if (message.size() > Limits::message_size_max)
    throw Error(Errc::frame_too_large, "a message of " + std::to_string(message.size()) + " bytes; the maximum is " +
                                           std::to_string(Limits::message_size_max));
  for (;;) {
    life_.throw_if_closing();
    if (outbox_.has_room()) break;
    co_await letters_.wait();
  }
  outbox_.push(std::move(message));
  ++messages_sent_;
  wake();
}

Task<ByteVector> ControlChannel::receive_message() {
  for (;;) {
    if (life_.still_delivers()) {
      if (auto message = inbox_.take()) {
        wake();
        co_return std::move(*message);
      }
    }
    life_.throw_if_ended();
    co_await letters_.wait();
  }
}

Task<void> ControlChannel::say_goodbye() {
  outbox_.push({}, true);
  wake();
  while (!outbox_.all_received()) {
    life_.throw_if_ended();
    co_await letters_.wait();
  }
}

// ---- connections

void ControlChannel::adopt(ConnectionId id, std::shared_ptr<Transport> transport) {
  if (life_.ended().code) {
    transport->close();
    return;
  }
  const Connection old =
      std::exchange(connection_, std::make_shared<ControlConnection>(life_.platform, id, std::move(transport)));
  if (old) lose(old, {Errc::unreachable, "replaced by a new connection"});
  outbox_.rewind();
  streams_.take_gone();  // the list in `synchronised` says it
  path_.rejoined(life_.now());
  life_.child(connection_->transport->executor(), read(life_.keep(*this), connection_));
  life_.child(write(connection_));
}

void ControlChannel::lose(const Failure& reason) {
  if (const Connection connection = connection_) lose(connection, reason);
}

void ControlChannel::lose(const Connection& connection, const Failure& reason) {
  if (!connection->open) return;
  connection->open = false;
  written_ += Bytes(connection->written.load());
  read_ += Bytes(connection->read.load());
  asio::post(connection->transport->executor(), [connection] { connection->transport->close(); });
  connection->wake.notify_all();
  if (connection_ == connection) {
    connection_.reset();
    life_.note_trouble(reason);
    path_.disconnected();
    life_.update_state("control connection lost");
  }
  life_.may_dial.notify_all();
  life_.changed.notify_all();
}

void ControlChannel::wake() {
  if (connection_) connection_->wake.notify_all();
}

void ControlChannel::tell_news() {
  if (connection_ && connection_->rests_until && connection_->rests_until == put_off_until(*connection_)) return;
  wake();
}

bool ControlChannel::needs_heartbeat() const {
  constexpr Duration rtt_interval = std::chrono::seconds(2);
  if (!connection_) return false;
  if (!by_answers_ || life_.config.silence_limit < rtt_interval) return true;
  return life_.now() >=
         std::min(connection_->written_at + life_.config.heartbeat, connection_->asked_at + rtt_interval);
}

void ControlChannel::send_heartbeat() {
  if (connection_) connection_->heartbeat_due = true;
  wake();
}

void ControlChannel::released(Bytes amount) {
  if (connection_) connection_->released_since += amount;
  tell_news();
}

void ControlChannel::add_to(Stats& stats) const {
  stats.messages_sent = messages_sent_;
  stats.messages_received = messages_received_;
  stats.bytes_wire += written_ + Bytes(connection_ ? connection_->written.load() : 0);
  stats.bytes_wire_received += read_ + Bytes(connection_ ? connection_->read.load() : 0);
  stats.rtt = rtt_;
}

// ---- writing

Task<void> ControlChannel::write(Connection connection) {
  const Executor lane = connection->transport->executor();
  Failure reason;
  try {
    while (connection->open) {
      connection->rests_until = put_off_until(*connection);
      if (connection->rests_until) {
        co_await connection->wake.wait_until(*connection->rests_until);
        continue;
      }
      ByteVector bytes = compose(*connection);
      if (!bytes.empty()) {
        connection->written_at = life_.now();
        co_await platform::on(lane, write_bytes(connection, std::move(bytes)));
        // Not before the peer's closing is answered: our user may end the process as soon as it knows.
        if (inbox_.closed() && !acknowledgement_due(*connection))
          life_.end({Errc::session_closed, "closed by the peer"}, Farewell::told);
      } else if (life_.ended().code) {
        asio::post(lane, [connection] { connection->transport->shutdown_send(); });
        co_return;
      } else {
        co_await connection->wake.wait();
      }
    }
    co_return;
  } catch (const boost::system::system_error& error) {
    reason = {error.code(), "writing to the control connection"};
  }
  lose(connection, reason);
}

void ControlChannel::frame(ByteVector& out, wire::FrameType type, std::uint64_t sequence, ByteSpan body) const {
  if (platform::Liar* const liar = life_.platform.liar())
    return append_lied_frames(*liar, out, type, life_.tag, sequence, body);
  const ByteVector bytes = wire::write_frame(type, life_.tag, sequence, body);
  out.insert(out.end(), bytes.begin(), bytes.end());
}

bool ControlChannel::acknowledgement_due(const ControlConnection& connection) const {
  return receiving_.has_news() || inbox_.received() != connection.messages_received_told ||
         inbox_.taken() != connection.messages_taken_told;
}

bool ControlChannel::only_acknowledgements_due(const ControlConnection& connection) const {
  return connection.told_all && acknowledgement_due(connection) && !connection.heartbeat_due && !connection.reply_due &&
         !streams_.some_are_gone() && !(connection.synchronised && outbox_.next()) && !life_.ended().code;
}

TimePoint ControlChannel::acknowledgement_time(ControlConnection& connection) const {
  const std::uint64_t untold = inbox_.received() - connection.messages_received_told;
  const std::uint64_t freed = inbox_.taken() - connection.messages_taken_told;
  if (!by_answers_ || receiving_.has_news() || inbox_.closed() ||
      std::max(untold, freed) >= Limits::messages_outstanding_max / credit_shares)
    return connection.acknowledged_at + acknowledge_every;
  if (!connection.messages_wait_since) connection.messages_wait_since = life_.now();
  return *connection.messages_wait_since + acknowledge_messages_every;
}

std::optional<TimePoint> ControlChannel::put_off_until(ControlConnection& connection) const {
  if (!only_acknowledgements_due(connection) ||
      connection.released_since >= life_.config.receive_window / window_shares)
    return std::nullopt;
  const TimePoint due = acknowledgement_time(connection);
  return life_.now() < due ? std::optional(due) : std::nullopt;
}

// Order matters: a stream is told to be gone only behind the acknowledgement of all that came over it.
ByteVector ControlChannel::compose(ControlConnection& connection) {
  using wire::FrameType;
  ByteVector out;
  if (!connection.told) {
    connection.told = true;
    receiving_.tell_all();
    compose_acknowledgement(connection, out);  // at least one, for the counts of messages
  }
  if (connection.reply_due) frame(out, FrameType::heartbeat_reply, 0, wire::write_number(*connection.reply_due));
  connection.reply_due.reset();
  if (std::exchange(connection.heartbeat_due, false)) {
    connection.asked_at = life_.now();
    connection.asked.push_back(static_cast<std::uint64_t>(life_.now().time_since_epoch().count()));
    if (connection.asked.size() > ControlConnection::asked_max) connection.asked.pop_front();
    frame(out, FrameType::heartbeat, 0, wire::write_number(connection.asked.back()));
  }
  if (acknowledgement_due(connection)) compose_acknowledgement(connection, out);
  if (receiving_.has_news()) return out;  // more than fits into one frame: the rest comes next
  if (!std::exchange(connection.told_all, true)) {
    const wire::Synchronised list{streams_.still_read()};
    frame(out, FrameType::synchronised, 0, wire::write(list));
  }
  for (const std::uint64_t id : streams_.take_gone()) frame(out, FrameType::stream_gone, 0, wire::write_number(id));
  if (connection.synchronised) compose_messages(out);
  if (abort_to_tell_) frame(out, FrameType::abort, 0, wire::write(*std::exchange(abort_to_tell_, {})));
  return out;
}

void ControlChannel::compose_acknowledgement(ControlConnection& connection, ByteVector& out) {
  wire::Acknowledge body;
  body.messages_received = connection.messages_received_told = inbox_.received();
  body.messages_taken = connection.messages_taken_told = inbox_.taken();
  receiving_.take_news(body);
  frame(out, wire::FrameType::acknowledge, 0, wire::write(body));
  connection.acknowledged_at = life_.now();
  connection.messages_wait_since.reset();
  connection.released_since = Bytes(0);
}

void ControlChannel::compose_messages(ByteVector& out) {
  std::size_t bytes = 0;
  while (const Letter* letter = outbox_.next()) {
    if (bytes > 0 && bytes + letter->body.size() > message_bytes_per_write) return;
    bytes += letter->body.size();
    frame(out, letter->closing ? wire::FrameType::closing : wire::FrameType::message, letter->number, letter->body);
    outbox_.sent();
  }
}

}  // namespace dwcp::amst
