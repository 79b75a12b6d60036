// The first contact with a peer, from which a session is made.
#include "engine/amst/edge_gate.hpp"
#include "engine/amst/handshake.hpp"
#include "engine/amst/session_core.hpp"
#include "engine/base/backoff.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::amst {
namespace {

bool is_final(const ErrorCode& code) {
  return code == Errc::refused || code == Errc::version_mismatch || code == Errc::bad_value ||
         code == Errc::protocol_error || code == Errc::bad_configuration || code == Errc::untrusted;
}

struct FirstContact {
  Greeted greeted;
  std::size_t path = 0;
  Duration took{0};
};

// Tries the paths in turn until one welcomes us, the peer refuses, or the time is over. `last` is what the caller's own
// latest attempt ended with.
Task<FirstContact> first_contact(platform::Platform& platform, const std::vector<Endpoint>& paths,
                                 std::shared_ptr<const Self> self, const SessionConfig& config,
                                 std::optional<NodeId> peer, TimePoint until, std::string last) {
  Backoff backoff(config.redial_min, config.redial_max);
  Random random = platform.random("amst.connect");
  for (std::uint32_t attempt = 0; platform.now() < until; ++attempt) {
    wire::Hello hello;
    hello.connection = 1;
    hello.terms = terms_of(config, *self, platform);
    Introduction introduce = [hello = std::move(hello)](const Transport&) { return hello; };
    const Endpoint to = paths[attempt % paths.size()];
    const Executor lane = platform.lane(0);
    const auto reached = std::make_shared<std::atomic_bool>(false);
    try {
      const Duration limit = std::min(config.handshake_timeout, until - platform.now());
      FirstContact contact;
      const TimePoint began = platform.now();
      contact.greeted =
          co_await platform::with_deadline(platform, limit, "connecting",
                                           platform::on(lane, dial(platform, to, config.congestion, lane, self, peer,
                                                                   std::move(introduce), reached, config.dscp)));
      contact.path = attempt % paths.size();
      contact.took = platform.now() - began;
      co_return contact;
    } catch (const boost::system::system_error& error) {
      if (is_final(error.code()) || error.code() == asio::error::operation_aborted) throw;
      last = platform::to_string(to) + ": " + error.what();
      if (error.code() == Errc::timed_out && *reached)
        last +=
            "; connected, but received no reply: either the listener is not an agent, or full-size packets are dropped "
            "(check for an MTU that is too large: ping -M do -s 1472 " +
            to.address.to_string() + ")";
    }
    const Duration pause = std::min(backoff.next(random), std::max(Duration(0), until - platform.now()));
    co_await platform::sleep_for(platform, pause);
  }
  throw Error(Errc::unreachable,
              "no session within " + dwcp::to_string(config.connect_timeout) + "; last attempt at " + last);
}

Failure check_paths(const std::vector<Endpoint>& paths, const char* what) {
  if (!paths.empty() && paths.size() <= Limits::endpoints_max) return {};
  return {Errc::bad_configuration, std::string(what) + ": " + std::to_string(paths.size()) +
                                       " endpoints; expected 1 to " + std::to_string(Limits::endpoints_max)};
}

}  // namespace

Task<std::shared_ptr<Session>> connect(platform::Platform& platform, std::vector<Endpoint> paths, Self self,
                                       SessionConfig config, std::optional<NodeId> peer) {
  if (Failure failure = check(config); failure.code) throw Error(failure);
  if (Failure failure = check_paths(paths, "paths to the peer"); failure.code) throw Error(failure);
  if (Failure failure = wire::check(terms_of(config, self, platform)); failure.code) throw Error(failure);
  if (Failure failure = check(self); failure.code) throw Error(failure);
  if (crosses_uplink(platform, peer)) config = for_uplink(config);
  const auto me = std::make_shared<const Self>(std::move(self));
  const wire::Terms ours = terms_of(config, *me, platform);
  const TimePoint until = platform.now() + config.connect_timeout;
  std::string last = "no attempt was made";
  while (true) {
    FirstContact contact = co_await first_contact(platform, paths, me, config, peer, until, last);
    const wire::Welcome& welcome = contact.greeted.welcome;
    Agreement agreement = agree(config, ours, welcome.terms, welcome.version, welcome.session, welcome.token);
    if (const auto* tls = contact.greeted.transport->agreement()) agreement.peer.tls = *tls;
    const auto core = std::make_shared<SessionCore>(platform, config, std::move(agreement));
    auto session = std::make_shared<Session>(core);
    core->start({});
    core->control.adopt(ConnectionId(1), std::move(contact.greeted.transport));
    core->dial(paths, me, contact.path, contact.took);
    Failure failure;
    try {
      co_await platform::with_deadline(platform, std::max(Duration(1), until - platform.now()), "opening a data stream",
                                       core->established());
    } catch (const Error& error) {
      failure = {error.code(), error.detail()};
    }
    if (!failure.code) co_return session;
    if (failure.code == Errc::timed_out)
      throw Error(Errc::unreachable, "no data stream within " + dwcp::to_string(config.connect_timeout) +
                                         "; last: " + core->last_trouble().message());
    // The peer's patience with the beginning ended, as when the path was cut in the midst of it. Nothing was sent yet,
    // so another session does as well.
    if (failure.code != Errc::session_lost) throw Error(failure);
    last = failure.message();
  }
}

}  // namespace dwcp::amst
