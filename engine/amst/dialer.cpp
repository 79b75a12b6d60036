#include "engine/amst/dialer.hpp"

#include <algorithm>

#include "engine/amst/handshake.hpp"
#include "engine/amst/rdma_joining.hpp"
#include "engine/base/backoff.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::amst {
namespace {

// An attempt on a path that is down costs its whole limit, so most are short, and a new one follows at once: the path
// is found soon after it is back. Every eighth is long, for a path that has become slower than we know.
constexpr Duration short_attempt = std::chrono::milliseconds(500);
constexpr unsigned long_attempt_every = 8;

// The queue pair of one attempt to join; made where the connection is, on its lane.
struct RdmaAttempt {
  std::shared_ptr<platform::QueuePair> queue_pair;
  Failure failure;
  platform::QueuePairOptions options;

  bool open(platform::Platform& platform, const Transport& tcp) {
    const auto at = tcp.local().address;
    try {
      queue_pair = platform.queue_pair(at, options, tcp.executor());
      if (!queue_pair) failure = {Errc::not_found, "no RDMA device has the address " + at.to_string()};
    } catch (const Error& error) {
      failure = {error.code(), error.detail()};
    }
    return queue_pair != nullptr;
  }
};

}  // namespace

Dialer::Dialer(SessionLife& life, const StreamCount& count, Paths& paths, DataStreams& streams, ControlChannel& control)
    : life_(life),
      count_(count),
      paths_(paths),
      streams_(streams),
      control_(control),
      random_(life.platform.random("amst.redial")) {}

void Dialer::start(std::shared_ptr<const Self> self, std::size_t first_path, Duration first_took) {
  self_ = std::move(self);
  first_took_ = first_took;
  control_path_ = first_path;
  life_.child(keep_control());
  for (unsigned i = 0; i < life_.config.streams; ++i) life_.child(keep_stream(i));
}

void Dialer::look() {
  if (!paths_.dialing()) return;
  const bool all_well = std::ranges::all_of(
      streams_.all(), [this](const DataStream& stream) { return !stream.usable() || paths_.is_well_placed(stream); });
  if (!all_well) life_.may_dial.notify_all();
}

Duration Dialer::attempt_limit(unsigned attempt) const {
  const Duration longest = life_.config.handshake_timeout, rtt = control_.rtt();
  if (attempt % long_attempt_every == long_attempt_every - 1) return longest;
  // Before the first heartbeat was answered, the first connection tells how long one takes.
  const Duration usual = rtt > Duration(0) ? 6 * std::max(rtt, streams_.path(rtt).rtt_min) : 2 * first_took_;
  return std::min(longest, std::max(short_attempt, usual));
}

// Where a connection goes, on which lane, and whether a data stream is to go by RDMA there.
struct Dialer::Way {
  Way(Endpoint endpoint, Executor on) : to(std::move(endpoint)), lane(std::move(on)) {}
  Endpoint to;
  Executor lane;
  std::optional<std::size_t> rdma_path = {};  // on this path; none: by TCP
};

Task<std::shared_ptr<Transport>> Dialer::join(wire::Role role, unsigned index, ConnectionId id, Way way,
                                              Duration limit) {
  platform::Platform& platform = life_.platform;
  const SessionConfig& config = life_.config;
  const Endpoint to = way.to;
  const Executor lane = way.lane;
  const auto attempt = std::make_shared<RdmaAttempt>();
  attempt->options = queue_pair_options(config);
  wire::Hello hello;
  hello.role = role;
  hello.index = static_cast<std::uint16_t>(index);
  hello.connection = static_cast<std::uint32_t>(id.value);
  hello.session = life_.agreement.session;
  hello.terms = terms_of(config, *self_, platform);
  Introduction introduce = [hello = std::move(hello), token = life_.agreement.token, attempt, &platform,
                            by_rdma = way.rdma_path.has_value()](const Transport& transport) {
    wire::Hello mine = hello;
    if (by_rdma && attempt->open(platform, transport)) mine.role = wire::Role::data_by_rdma;
    mine.proof = make_proof(token, mine.session, static_cast<std::uint8_t>(mine.role), mine.index, mine.connection,
                            transport.exported(proof_label));
    return mine;
  };
  // Whoever the first connection went to, all others do.
  std::optional<NodeId> peer = life_.agreement.peer.node;
  Greeted greeted = co_await platform::with_deadline(
      platform, limit, "joining at " + platform::to_string(to),
      platform::on(lane, dial(platform, to, config.congestion, lane, self_, std::move(peer), std::move(introduce),
                              nullptr, config.dscp)));
  if (greeted.welcome.session != life_.agreement.session)
    throw Error(Errc::protocol_error, "the peer welcomed another session");
  if (attempt->queue_pair) {
    try {
      auto transport = co_await platform::with_deadline(
          platform, config.handshake_timeout, "a first message by RDMA",
          platform::on(lane, dial_rdma(platform, greeted.transport, attempt->queue_pair)));
      co_return transport;
    } catch (const Error& error) {
      attempt->failure = {error.code(), error.detail()};
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      attempt->failure = {error.code(), "while the queue pairs were connected"};
    }
    asio::post(lane, [transport = greeted.transport, pair = attempt->queue_pair] {
      pair->close();
      transport->close();
    });
  }
  if (attempt->failure.code == Errc::not_found)
    paths_.rdma_absent(*way.rdma_path, attempt->failure);
  else if (attempt->failure.code)
    paths_.rdma_failed(*way.rdma_path, Duration(0), attempt->failure);
  if (attempt->queue_pair) throw Error(attempt->failure);
  co_return std::move(greeted.transport);
}

Task<void> Dialer::keep_control() {
  Backoff backoff(life_.config.redial_min, life_.config.redial_max);
  std::set<std::size_t> failed;  // since the control connection was lost
  unsigned attempt = 0;
  while (!life_.ended().code) {
    if (control_.connected() && !control_.silent()) {
      attempt = 0;
      backoff.reset();
      co_await life_.may_dial.wait();
      continue;
    }
    Failure failure;
    try {
      if (attempt == 0) {
        paths_.failed(control_path_);
        failed = {control_path_};
      }
      control_path_ = paths_.choose(control_path_, attempt);
      const ConnectionId id(next_connection_++);
      const Way way(paths_.endpoint(control_path_), life_.platform.lane(0));
      auto transport = co_await join(wire::Role::control, 0, id, way, attempt_limit(attempt));
      // One that was dead and is back was not dead alone: the others may be back with it.
      if (failed.contains(control_path_)) paths_.all_may_work();
      paths_.works(control_path_);
      control_.adopt(id, std::move(transport));
      continue;
    } catch (const Error& error) {
      failure = {error.code(), error.detail()};
    } catch (const boost::system::system_error& error) {
      failure = {error.code(), "dialing"};
    }
    if (failure.code == Errc::session_lost) life_.end(failure, Farewell::none);
    if (failure.code == asio::error::connection_refused && control_.only_goodbye_left())
      life_.end({Errc::session_lost, "the peer is no longer listening"}, Farewell::none);
    life_.note_trouble(failure);
    paths_.failed(control_path_);
    failed.insert(control_path_);
    ++attempt;
    co_await platform::sleep_for(life_.platform, backoff.next(random_));
  }
}

bool Dialer::wants_stream(unsigned index) const {
  if (!count_.has_place(index) || !control_.synchronised() || control_.silent()) return false;
  bool carried = false, well_placed = false, finishing = false;
  for (const DataStream& stream : streams_.all()) {
    if (stream.index != index) continue;
    carried = carried || stream.usable();
    well_placed = well_placed || (stream.usable() && paths_.is_well_placed(stream));
    finishing = finishing || (stream.open && stream.superseded);
  }
  // For a better place alone, one that still finishes is not cut off (DataStreams::make_room).
  return !well_placed && !(carried && finishing);
}

Task<void> Dialer::keep_stream(unsigned index) {
  Backoff backoff(life_.config.redial_min, life_.config.redial_max);
  const Executor lane = life_.platform.lane(index % life_.platform.lanes());
  unsigned attempt = 0;
  while (!life_.ended().code) {
    if (!wants_stream(index)) {
      co_await life_.may_dial.wait();
      continue;
    }
    const std::size_t path = paths_.choose(index % paths_.count(), attempt);
    const bool by_rdma = paths_.goes_by_rdma(path);
    Failure failure;
    try {
      Way way(paths_.endpoint(path), lane);
      if (by_rdma) way.rdma_path = path;
      const ConnectionId id(next_connection_++);
      // Where a stream carries on meanwhile there is no hurry: an attempt that is given up may have been accepted, and
      // have taken that stream's place there.
      const bool carries_on = std::ranges::any_of(
          streams_.all(), [index](const DataStream& stream) { return stream.usable() && stream.index == index; });
      const Duration limit = carries_on ? life_.config.handshake_timeout : attempt_limit(attempt);
      auto transport = co_await join(wire::Role::data, index, id, way, limit);
      paths_.works(path);
      streams_.adopt(id, index, std::move(transport));
      attempt = 0;
      backoff.reset();
      continue;
    } catch (const boost::system::system_error& error) {
      failure = {error.code(), error.what()};
      life_.note_trouble({error.code(), "dialing a data stream"});
      const bool only_rdma_failed = by_rdma && !paths_.goes_by_rdma(path);
      if (!only_rdma_failed) paths_.failed(path);
    }
    if (failure.code == Errc::session_lost) {
      // If the peer ended the session just now, its reason is on the way on the control connection.
      co_await platform::sleep_for(life_.platform, attempt_limit(0));
      co_return life_.end(failure, Farewell::none);
    }
    ++attempt;
    co_await platform::sleep_for(life_.platform, backoff.next(random_));
  }
}

}  // namespace dwcp::amst
