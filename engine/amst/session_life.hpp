// What the parts of a session share: what never changes, whether it lives, and the few things by which a part reaches
// the whole. Only the whole (SessionCore) changes what is told here.
#pragma once

#include <memory>
#include <string_view>

#include "engine/amst/agreement.hpp"
#include "engine/platform/event.hpp"
#include "engine/platform/filler.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::amst {

// Of a session that ends: whether the peer is still to hear why.
enum class Farewell { none, told };

class SessionLife : public std::enable_shared_from_this<SessionLife> {
 public:
  SessionLife(platform::Platform& p, SessionConfig c, Agreement a);
  virtual ~SessionLife() = default;
  SessionLife(const SessionLife&) = delete;
  SessionLife& operator=(const SessionLife&) = delete;

  platform::Platform& platform;
  const SessionConfig config;
  const Agreement agreement;
  const std::uint32_t tag;  // of every frame
  // Signals, for whoever waits for what they tell of.
  platform::Event changed;   // the state, or which connections there are
  platform::Event may_dial;  // a connection may be missing, or be possible again

  bool checks_bodies() const { return agreement.checks_bodies() && !platform::uses_filler(platform); }
  TimePoint now() const { return platform.now(); }
  const std::string& peer() const { return agreement.peer.node.text; }  // for records

  const Failure& ended() const { return ended_; }  // why; empty while it has not
  void throw_if_ended() const;
  // Throws where nothing more may be sent: it has ended, or this side is closing.
  void throw_if_closing() const;
  // What has arrived is for its user also after the peer closed in order.
  bool still_delivers() const { return !ended_.code || ended_.code == Errc::session_closed; }
  bool connected() const { return state_ == State::connected; }
  // What is measured now says nothing of the path.
  bool disturbed() const;

  // Ends it, unless it has ended.
  virtual void end(Failure reason, Farewell farewell) = 0;
  // Connections or signs of life came or went: it may be connected or suspended now, by `cause`.
  virtual void update_state(std::string_view cause) = 0;
  // There is something to tell the peer over the control connection.
  virtual void tell_peer() = 0;
  // Why a connection was lost or not made: the last such reason is told when the session is lost.
  void note_trouble(Failure reason) { last_trouble_ = std::move(reason); }

  // Runs a part's coroutine for as long as the session lives. What escapes it ends the session.
  void child(Task<void> task);
  void child(Executor executor, Task<void> task);
  // The whole lives as long as what this returns: for what a part leaves with other executors.
  template <class Part>
  std::shared_ptr<Part> keep(Part& part) {
    return std::shared_ptr<Part>(shared_from_this(), &part);
  }

 protected:
  Failure ended_;
  bool closing_ = false;
  State state_ = State::suspended;
  TimePoint state_since_;
  std::uint64_t suspensions_ = 0;
  Failure last_trouble_;
  platform::Scope scope_;

 private:
  static Task<void> guard(std::shared_ptr<SessionLife> self, Task<void> task);
};

}  // namespace dwcp::amst
