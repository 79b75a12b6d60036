// One real side of a session, the node "here", whose peer "there" is played by the test, frame by frame. Each step
// returns when the host has done all that follows from it; time passes only where a test says so.
#pragma once

#include <gmock/gmock.h>

#include "engine/amst/handshake_wire.hpp"
#include "engine/amst/wire.hpp"
#include "engine/platform/crossing.hpp"
#include "engine/platform/scope.hpp"
#include "tests/simulation/amst/sessions/scripted_host.hpp"

namespace dwcp::amst::test {

using namespace std::chrono_literals;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;
using wire::FrameType;
using wire::Role;

ByteVector bytes_of(std::string_view text);
// No two neighbours are the same, nor two that are a power of two apart.
ByteVector pattern(std::size_t size);
// "done", or the failure's message.
std::string outcome_in_words(const std::exception_ptr& failure);

// A coroutine of the product that was started.
template <class T>
struct Call {
  using Place = std::shared_ptr<std::optional<platform::Outcome<T>>>;
  static Task<void> run(Place into, Task<T> task) { *into = co_await platform::outcome_of(std::move(task)); }

  std::string state() const { return *outcome ? outcome_in_words((*outcome)->failure) : "waits"; }
  T take() const {
    if (state() != "done") throw std::logic_error("a call has no value: " + state());
    return std::move(*(*outcome)->value);
  }
  Place outcome = std::make_shared<std::optional<platform::Outcome<T>>>();
};

class PlayedPeer : public ::testing::Test {
 protected:
  PlayedPeer();
  ~PlayedPeer() override;

  void pass(Duration time = 0s) { host_.pass(time); }
  template <class T>
  Call<T> start(Task<T> task) {
    const Call<T> call;
    calls_.spawn(Call<T>::run(call.outcome, std::move(task)));
    pass();
    return call;
  }

  // ---- A session that is a second old, with control connection 1 and data streams from 2 on. All was heard.
  void accept_session();
  void dial_session();

  // ---- towards a host that accepts
  void listen();
  Line& knock(const std::string& from = "10.0.0.2");
  // Of a new session; of one more connection of the last that was welcomed, with its proof.
  wire::Hello first_hello() const;
  wire::Hello hello(Role role, std::uint32_t connection, std::uint16_t index = 0) const;
  Line& greet(const wire::Hello& said, const std::string& from = "10.0.0.2");

  // ---- towards a host that dials
  Call<std::shared_ptr<Session>> start_connecting();
  Line& last_dialed();
  wire::Welcome welcome() const;

  // ---- what the peer says; frames on `control_`, chunks on `data_`
  void say(Line& line, ByteSpan bytes);
  void hang_up(Line& line, ErrorCode reason = asio::error::eof);
  ByteVector frame(FrameType type, ByteSpan body, std::uint64_t sequence = 0) const;
  void say(FrameType type, ByteSpan body, std::uint64_t sequence = 0) { say(*control_, frame(type, body, sequence)); }
  void say_message(std::uint64_t number, std::string_view text) { say(FrameType::message, as_bytes(text), number); }
  void say_number(FrameType type, std::uint64_t number) { say(type, wire::write_number(number)); }
  void acknowledge(const wire::Acknowledge& body) { say(FrameType::acknowledge, wire::write(body)); }
  void synchronise(std::vector<std::uint32_t> reads) {
    say(FrameType::synchronised, wire::write(wire::Synchronised{std::move(reads)}));
  }
  ByteVector chunk(std::uint64_t sequence, std::size_t size = 10, ChunkOptions options = {}) const;
  void say_chunk(std::uint64_t sequence, std::size_t size = 10) { say(*data_, chunk(sequence, size)); }

  // ---- what the session's user does
  Call<void> send_message(std::string_view text) { return start(session_->send_message(bytes_of(text))); }
  Call<Sequence> send_chunk(std::size_t size = 10, ChunkOptions options = {});
  void use_chunk();  // receives and releases the next
  std::string ended() const { return session_->ended().code ? session_->ended().message() : ""; }

  // What the host has written there since the last call, in words: "acknowledge RECEIVED/TAKEN received 1-3 5; end".
  std::string heard(Line& line);
  std::string heard() { return heard(*control_); }
  // The fields of the records of that name.
  std::vector<std::string> told(const std::string& name) const;

  ScriptedHost host_;
  Self self_{Identity(NodeId("here"), "test")};
  SessionConfig config_;  // small, and without signs of life in the way
  wire::Terms terms_;     // the peer's
  std::vector<Endpoint> paths_{place("10.0.0.2")};
  SessionId id_{};
  Token token_{};
  std::optional<Acceptor> acceptor_;
  std::shared_ptr<Session> session_;
  Line *control_ = nullptr, *data_ = nullptr;
  // What heard() has met.
  wire::Hello last_hello_;
  wire::Welcome last_welcome_;
  std::vector<std::uint64_t> heartbeats_;

 private:
  std::string handshake_in_words(ByteSpan whole);
  std::string frame_in_words(ByteSpan whole);

  std::vector<std::shared_ptr<Line>> lines_;
  platform::Scope calls_{host_, host_.control()};
};

}  // namespace dwcp::amst::test
