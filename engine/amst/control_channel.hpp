// The control connection and what goes over it: messages of users, acknowledgements, signs of life, ends of streams.
//
// What is written is composed from the session's state and not from a queue, so it needs no bound of its own and
// nothing is lost with a connection.
//
//   control_channel.cpp  connections, messages, and what is written in which order
//   control_frames.cpp   what each frame of the peer does
#pragma once

#include <deque>
#include <memory>
#include <optional>

#include "engine/amst/data_streams.hpp"
#include "engine/amst/mailbox.hpp"
#include "engine/amst/stall_watch.hpp"

namespace dwcp::amst {

struct ControlConnection {
  ControlConnection(platform::Platform& platform, ConnectionId connection, std::shared_ptr<Transport> t);
  const ConnectionId id;
  const std::shared_ptr<Transport> transport;
  ByteCounter written{0}, read{0};
  platform::Event wake;
  bool open = true;
  bool told = false;          // our whole state is being told
  bool told_all = false;      // ... and `synchronised` is written
  bool synchronised = false;  // the peer has told its whole state
  bool heartbeat_due = false;
  TimePoint written_at = TimePoint::min(), asked_at = TimePoint::min();  // the last frame, and the last heartbeat
  static constexpr std::size_t asked_max = 64;
  std::deque<std::uint64_t> asked;  // heartbeats that are not answered yet
  std::optional<std::uint64_t> reply_due;
  std::uint64_t messages_received_told = 0, messages_taken_told = 0;
  TimePoint acknowledged_at = TimePoint::min();  // when we last wrote an acknowledgement
  std::optional<TimePoint> messages_wait_since;  // for one: those that came, or were taken, and nothing else did
  Bytes released_since{0};                       // of the receive window
  std::optional<TimePoint> rests_until;          // the writer, with nothing but acknowledgements to write
};

class ControlChannel {
 public:
  ControlChannel(SessionLife& life, Sending& sending, Receiving& receiving, DataStreams& streams);

  // ---- for users, see Session
  Task<void> send_message(ByteVector message);
  Task<ByteVector> receive_message();
  // The last message, by which this side closes in order. Returns when the peer has it.
  Task<void> say_goodbye();
  void acknowledge_by_answers() { by_answers_ = true; }
  bool acknowledges_by_answers() const { return by_answers_; }
  // The session has ended, or is closing: whoever waits here looks again.
  void wake_users() { letters_.notify_all(); }

  // ---- connections: the newest is used
  void adopt(ConnectionId id, std::shared_ptr<Transport> transport);
  void lose(const Failure& reason);
  bool connected() const { return connection_ != nullptr; }
  // ... and the peer has told its whole state on it.
  bool synchronised() const { return connection_ && connection_->synchronised; }

  // ---- what is to be told
  void wake();
  // The same after each chunk: not for what goes with an acknowledgement that waits for its time anyway.
  void tell_news();
  void send_heartbeat();
  // In sessions that acknowledge by answers, any recent frame serves as a heartbeat.
  bool needs_heartbeat() const;
  void send_abort(Failure reason) { abort_to_tell_ = std::move(reason); }
  // The user has released so much of the receive window.
  void released(Bytes amount);

  // ---- what is known by it
  const PathWatch& path() const { return path_; }
  bool silent() const { return path_.silent(life_.now()); }
  void data_came() { path_.data_came(life_.now()); }
  Duration rtt() const { return rtt_; }  // of heartbeats, smoothed; 0: none answered yet
  std::size_t heartbeats_unanswered() const { return connection_ ? connection_->asked.size() : 0; }
  bool peer_closed() const { return inbox_.closed(); }  // in order
  // Everything that was sent has been applied; only the peer's answer to the goodbye is missing.
  bool only_goodbye_left() const { return outbox_.only_closing_left() && sending_.queue().chunks() == 0; }
  void add_to(Stats& stats) const;

 private:
  using Connection = std::shared_ptr<ControlConnection>;

  void lose(const Connection& connection, const Failure& reason);

  Task<void> write(Connection connection);
  ByteVector compose(ControlConnection& connection);
  void compose_acknowledgement(ControlConnection& connection, ByteVector& out);
  void compose_messages(ByteVector& out);
  void frame(ByteVector& out, wire::FrameType type, std::uint64_t sequence, ByteSpan body) const;
  bool acknowledgement_due(const ControlConnection& connection) const;
  bool only_acknowledgements_due(const ControlConnection& connection) const;
  TimePoint acknowledgement_time(ControlConnection& connection) const;
  // Until when all that is to be written may wait; nothing: it may not.
  std::optional<TimePoint> put_off_until(ControlConnection& connection) const;

  static Task<void> read(std::shared_ptr<ControlChannel> self, Connection connection);
  static Task<void> handle(std::shared_ptr<ControlChannel> self, Connection connection, wire::FrameHeader header,
                           ByteVector body);
  Failure dispatch(ControlConnection& connection, const wire::FrameHeader& header, ByteVector body);
  void on_number(ControlConnection& connection, wire::FrameType type, std::uint64_t number);
  Failure on_acknowledge(const wire::Acknowledge& body);
  Failure on_letter(Letter letter);
  void on_synchronised(ControlConnection& connection, const wire::Synchronised& body);
  void on_heartbeat_reply(ControlConnection& connection, std::uint64_t sent_at);

  SessionLife& life_;
  Sending& sending_;
  Receiving& receiving_;
  DataStreams& streams_;
  Connection connection_;
  Outbox outbox_;
  Inbox inbox_;
  platform::Event letters_;
  std::optional<Failure> abort_to_tell_;
  bool by_answers_ = false;  // messages are acknowledged
  PathWatch path_;
  Duration rtt_{0};
  std::uint64_t messages_sent_ = 0, messages_received_ = 0;
  Bytes written_{0}, read_{0};  // of connections that are gone
};

}  // namespace dwcp::amst
