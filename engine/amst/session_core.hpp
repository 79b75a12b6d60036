// The whole of a session: its parts, each of which owns its state, and what concerns all of them: the beginning, the
// periodic look, and the end. Everything is on control(); data streams read and write on their lanes.
//
// A part is given those that it uses: by reference what it may change, by const reference what it only reads.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "engine/amst/control_channel.hpp"
#include "engine/amst/dialer.hpp"
#include "engine/amst/path_trials.hpp"
#include "engine/amst/session.hpp"
#include "engine/amst/stand_ins.hpp"
#include "engine/amst/stream_count.hpp"
#include "engine/amst/tail_watch.hpp"

namespace dwcp::amst {

class SessionCore final : public SessionLife {
 public:
  SessionCore(platform::Platform& platform, SessionConfig config, Agreement agreement);

  Sending sending;
  Receiving receiving;
  Paths paths;
  DataStreams streams;
  ControlChannel control;
  Pace pace;
  TailWatch tail_watch;

  // ---- for users; see Session
  void release(Sequence sequence);
  State state() const { return ended_.code ? State::closed : state_; }
  Stats stats() const;
  void hurry(Duration time);
  PathSample path() const { return streams.path(control.rtt()); }
  Task<void> close();
  Task<void> parted();
  void abort(Failure reason);
  void hold_on(Duration least) { patience_ = std::max(patience_, least); }
  // The user's handle is gone.
  void drop();

  // ---- for those who make connections
  void start(std::function<void()> on_torn_down);
  // This side dials, and keeps its connections. The first control connection, which has id 1, took `first_path`.
  void dial(std::vector<Endpoint> endpoints, std::shared_ptr<const Self> self, std::size_t first_path,
            Duration first_took);
  // False when the id was used before, or is too old to know.
  bool claim(ConnectionId id);
  // Returns when the peer has told its state for the first time, or a data stream has joined; throws when it ended.
  Task<void> synchronised();
  Task<void> established();
  const Failure& last_trouble() const { return last_trouble_; }

  // ---- for the parts
  void end(Failure reason, Farewell farewell) override;
  void update_state(std::string_view cause) override;
  void tell_peer() override { control.tell_news(); }

 private:
  Task<void> finish_in_order();
  Task<void> linger();
  void tear_down();
  void wake_everyone();
  Task<void> watch();
  void judge();

  PathTrials trials_;
  StreamCount count_;
  StandIns stand_ins_;
  Dialer dialer_;
  std::set<std::uint64_t> used_ids_;
  Duration patience_;  // with a peer that is gone
  bool was_connected_ = false, torn_down_ = false;
  std::function<void()> on_torn_down_;
};

}  // namespace dwcp::amst
