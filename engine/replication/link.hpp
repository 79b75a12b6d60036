// Requests and replies over one AMST session, which all guests between two hosts share.
#pragma once

#include "engine/amst/session.hpp"
#include "engine/platform/scope.hpp"
#include "engine/replication/messages.hpp"

namespace dwcp::replication {

class Link {
 public:
  using Dial = std::function<Task<std::shared_ptr<amst::Session>>()>;
  Link(platform::Platform& platform, Dial dial)
      : platform_(platform), dial_(std::move(dial)), changed_(platform, platform.control()) {}

  // Dials on demand and receives replies, until it is cancelled.
  Task<void> run();
  // Throws Error with the peer's reason, or the session's. `bulk` requests give way to others.
  Task<Slice> call(RequestHeader header, ByteVector body, bool bulk = false);
  // Limits how many guests compare their disks at once. The slot is taken while the result is held.
  Task<std::shared_ptr<void>> bulk_slot();

  amst::Session* session() const { return session_.get(); }  // null: none
  // Several requests wait for their replies, as when blocks queue up.
  bool is_busy() const { return calls_.size() > 1 && session_ && session_->state() == amst::State::connected; }
  Bytes delivered() const { return delivered_; }

 private:
  struct Call;
  Task<void> converse();

  platform::Platform& platform_;
  Dial dial_;
  platform::Event changed_;
  std::shared_ptr<amst::Session> session_;
  std::map<std::uint64_t, std::shared_ptr<Call>> calls_;
  std::uint64_t last_call_ = 0;
  Bytes delivered_{0};
  std::shared_ptr<void> bulk_slots_ = std::make_shared<bool>();
};

// Answers requests concurrently until the session ends. A lost session does not interrupt a handler.
using RequestHandler = std::function<Task<ByteVector>(RequestHeader header, Slice body)>;
Task<void> serve_link(platform::Platform& platform, std::shared_ptr<amst::Session> session, RequestHandler handler);

}  // namespace dwcp::replication
