#include "engine/acp/service/lines.hpp"

#include <algorithm>

#include "engine/acp/service/near.hpp"
#include "engine/base/backoff.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;

// A host that returns learns from these sessions that its guests run elsewhere, so they are redialed soon.
constexpr Duration redial_min = 100ms, redial_max = 2s;
constexpr Duration greeting_limit = 5s;
constexpr Duration first_message_limit = 10s;
constexpr std::size_t message_room = amst::Limits::message_size_max;
constexpr std::size_t piece = 512 * 1024;
constexpr amst::Channel parcels{64};

// What is of no use when it comes late, since it is said again or somebody else is asked.
bool can_go_elsewhere(const Letter& letter) {
  return std::holds_alternative<Word>(letter) || std::holds_alternative<Errand>(letter) ||
         std::holds_alternative<Question>(letter);
}

Failure failure_of(const boost::system::system_error& error) { return {error.code(), error.what()}; }

}  // namespace

// Letters are made from what is known here, and made again when they are lost: no session is worth waiting for.
amst::SessionConfig Lines::session_config() {
  amst::SessionConfig config;
  config.streams = 1;
  config.rdma = false;
  config.courtesy = false;
  config.chunk_max = MiB(1);
  config.send_window = config.receive_window = MiB(8);
  config.resume_timeout = 2s;
  config.connect_timeout = 5s;
  return config;
}

struct Lines::Parcel {
  ByteVector letter;
  std::function<void(bool)> arrived;
};

struct Lines::Line {
  Line(platform::Platform& platform, std::shared_ptr<amst::Session> s, bool d)
      : host(s->peer().node), session(std::move(s)), dialed(d), wake(platform, platform.control()) {
    session->acknowledge_by_answers();
  }
  bool up() const { return session->state() == amst::State::connected; }

  const NodeId host;
  const std::shared_ptr<amst::Session> session;
  const bool dialed;
  Greeting greeting;  // the other's
  bool bequeathed = false;
  std::deque<ByteVector> messages;  // the last one takes more letters while there is room
  std::deque<Parcel> parcels;
  Bytes queued{0};
  platform::Event wake;
  bool ended = false;
};

Lines::Lines(platform::Platform& platform, HostConfig config, User& user)
    : platform_(platform), config_(std::move(config)), user_(user), changed_(platform, platform.control()) {}

Lines::~Lines() = default;

Task<void> Lines::run(platform::Scope*& scope, Parts parts) {
  const Parts serve = [this, &scope, &parts](platform::Scope& own) -> Task<void> {
    scope = &own;
    if (!config_.listen.empty()) own.spawn(take_sessions(own));
    co_await parts(own);
  };
  std::exception_ptr ended;
  try {
    co_await platform::in_scope(platform_, serve);
  } catch (...) {
    ended = std::current_exception();
  }
  stop();
  scope = nullptr;
  if (ended) std::rethrow_exception(ended);
}

void Lines::start(platform::Scope& scope) {
  scope_ = &scope;
  want(std::exchange(wanted_, {}));
}

void Lines::stop() {
  scope_ = nullptr;
  for (const auto& [host, line] : lines_)
    line->session->abort(Failure(Errc::session_closed, "this host is no longer a registry member"));
  lines_.clear();
  kept_.clear();
}

// ---- who is spoken with

void Lines::want(std::set<NodeId> hosts) {
  hosts.erase(config_.self);
  if (hosts == wanted_) return;
  wanted_ = std::move(hosts);
  if (!scope_) return;
  for (const NodeId& host : wanted_)
    if (kept_.insert(host).second) scope_->spawn(keep(host));
  changed_.notify_all();
}

Task<void> Lines::keep(NodeId host) {
  Backoff backoff(redial_min, redial_max);
  while (wanted_.contains(host)) {
    if (lines_.contains(host)) {
      backoff.reset();
      co_await changed_.wait();
      continue;
    }
    const TimePoint begun = platform_.now();
    std::string failure;
    try {
      if (co_await dial(host)) continue;
    } catch (const boost::system::system_error& error) {
      failure = error.what();
    }
    // Whatever the cancellation was told as.
    if ((co_await asio::this_coro::cancellation_state).cancelled() != asio::cancellation_type::none)
      throw boost::system::system_error(asio::error::operation_aborted);
    if (!failure.empty() && backoff.pause() == redial_min)
      platform_.record("acp.unreachable", {{"host", host.text}, {"reason", failure}});
    const TimePoint next = std::max(platform_.now(), begun) + backoff.pause();
    backoff.grow();
    while (wanted_.contains(host) && !lines_.contains(host) && platform_.now() < next)
      co_await changed_.wait_until(next);
  }
  kept_.erase(host);
}

// Null: the other one's session is taken instead.
Task<std::shared_ptr<Lines::Line>> Lines::dial(NodeId host) {
  std::vector<platform::Endpoint> paths;
  if (const auto known = config_.hosts.find(host); known != config_.hosts.end())
    paths = known->second;
  else if (config_.find)
    paths = co_await config_.find(host);
  if (paths.empty()) throw Error(Errc::not_found, "the address of host '" + host.text + "' is not known");
  const amst::SessionConfig session_terms = session_config();
  const amst::Self self(amst::Identity(config_.self, config_.cluster), config_.credentials, config_.tls);
  auto session = co_await amst::connect(near(platform_), std::move(paths), self, session_terms, host);
  ByteVector hello{config_.opening};
  const ByteVector own = encode(greeting());
  hello.insert(hello.end(), own.begin(), own.end());
  co_await session->send_message(std::move(hello));
  ByteVector first =
      co_await platform::with_deadline(platform_, greeting_limit, "a greeting", session->receive_message());
  const auto line = std::make_shared<Line>(platform_, std::move(session), true);
  co_return adopt(line, std::move(first)) ? line : nullptr;
}

void Lines::accept(std::shared_ptr<amst::Session> session, ByteVector first) {
  const auto line = std::make_shared<Line>(platform_, std::move(session), false);
  if (config_.admits && !config_.admits(line->host))
    return line->session->abort(
        Failure(ErrorKind::not_permitted, "host '" + line->host.text + "' is not a member of this consensus group"));
  if (!scope_) return line->session->abort(Failure(ErrorKind::not_ready, "this host is not a registry member yet"));
  adopt(line, std::move(first));
}

Task<void> Lines::take_sessions(platform::Scope& scope) {
  const amst::Self self(amst::Identity(config_.self, config_.cluster), config_.credentials, config_.tls);
  amst::Acceptor acceptor(near(platform_), config_.listen, self, session_config());
  for (;;) {
    auto session = co_await acceptor.accept();
    scope.spawn(take_session(std::move(session)));
  }
}

Task<void> Lines::take_session(std::shared_ptr<amst::Session> session) {
  try {
    ByteVector first = co_await platform::with_deadline(platform_, first_message_limit, "the first message",
                                                        session->receive_message());
    accept(std::move(session), std::move(first));
  } catch (const Error&) {
    // whoever dialed is told by the session's end, and dials again
  }
}

// Of two sessions that both hosts dialed at once, both keep the one of the host whose name comes first.
bool Lines::adopt(const std::shared_ptr<Line>& line, ByteVector first) {
  const Slice message = Slice::adopt(std::move(first));
  Slice letters = message.empty() ? message : message.sub(1, message.size() - 1);
  const auto letter = take_letter(letters);
  const auto* greeting =
      letter && message.bytes().front() == config_.opening ? std::get_if<Greeting>(&*letter) : nullptr;
  if (!greeting) {
    line->session->abort(Failure(Errc::protocol_error, "a registry session must begin with a greeting"));
    return false;
  }
  line->greeting = *greeting;
  if (const auto it = lines_.find(line->host); it != lines_.end()) {
    const auto other = it->second;
    const NodeId& dialer = line->dialed ? config_.self : line->host;
    const bool same = other->up() && other->greeting.process == greeting->process && other->dialed != line->dialed;
    if (same && dialer != std::min(config_.self, line->host)) {
      line->session->abort(Failure(Errc::already_exists, "these hosts already have a session"));
      return false;
    }
    end(other, Failure(Errc::already_exists, "there is a newer session between these hosts"));
  }
  lines_[line->host] = line;
  send(line->host, this->greeting());  // also as the dialing one: it may have changed since
  scope_->spawn(serve(line));
  changed_.notify_all();
  bequeath(line);
  user_.greeted(line->host, line->greeting);
  take(line, letters);
  return true;
}

bool Lines::connected(const NodeId& host) const {
  const auto it = lines_.find(host);
  return it != lines_.end() && it->second->up();
}

Duration Lines::round_trip(const NodeId& host) const {
  const auto it = lines_.find(host);
  return it == lines_.end() || !it->second->up() ? Duration(0) : it->second->session->stats().rtt;
}

const Greeting* Lines::greeting_of(const NodeId& host) const {
  const auto it = lines_.find(host);
  return it == lines_.end() ? nullptr : &it->second->greeting;
}

std::vector<NodeId> Lines::hosts() const {
  std::vector<NodeId> hosts;
  for (const auto& [host, line] : lines_) hosts.push_back(host);
  return hosts;
}

void Lines::greet_all() {
  const Greeting now = greeting();
  for (const NodeId& host : hosts()) send(host, now);
}

Greeting Lines::greeting() const {
  Greeting greeting = user_.greeting();
  greeting.log = config_.log;
  return greeting;
}

// Whoever is in an earlier log, or in one that this host never heard of, hears what this one began with.
void Lines::bequeath(const std::shared_ptr<Line>& line) {
  const bool is_elsewhere =
      line->greeting.log < config_.log ||
      (line->greeting.log == config_.log && line->greeting.membership.registry != user_.greeting().membership.registry);
  if (!config_.legacy.empty() && is_elsewhere && !line->bequeathed)
    line->bequeathed = send(line->host, Bequest{config_.legacy});
}

// ---- letters out

bool Lines::send(const NodeId& to, const Letter& letter, std::function<void(bool)> arrived) {
  const auto it = lines_.find(to);
  if (it == lines_.end() || it->second->queued > queue_max) return false;
  if (can_go_elsewhere(letter) && !it->second->up()) return false;
  Line& line = *it->second;
  ByteVector bytes = encode(letter);
  line.queued += Bytes(bytes.size());
  if (bytes.size() + 1 > message_room) {
    line.parcels.push_back({std::move(bytes), std::move(arrived)});
  } else {
    if (line.messages.empty() || line.messages.back().size() + bytes.size() > message_room)
      line.messages.push_back({config_.opening});
    line.messages.back().insert(line.messages.back().end(), bytes.begin(), bytes.end());
    if (arrived) arrived(true);
  }
  line.wake.notify_all();
  return true;
}

Task<void> Lines::write(std::shared_ptr<Line> line) {
  for (;;) {
    while (line->messages.empty()) co_await line->wake.wait();
    ByteVector message = std::move(line->messages.front());
    line->messages.pop_front();
    line->queued -= Bytes(message.size() - 1);
    co_await line->session->send_message(std::move(message));
  }
}

// Letters that are too long for a message, one after the other: parcel u64, size u64, place u64, then a piece.
Task<void> Lines::carry(std::shared_ptr<Line> line) {
  for (std::uint64_t number = 1;; ++number) {
    while (line->parcels.empty()) co_await line->wake.wait();
    Parcel parcel = std::move(line->parcels.front());
    line->parcels.pop_front();
    const Slice letter = Slice::adopt(std::move(parcel.letter));
    // Told also when the line ends meanwhile.
    const std::shared_ptr<bool> arrived(new bool(false), [told = std::move(parcel.arrived)](bool* there) {
      if (told) told(*there);
      delete there;
    });
    for (std::size_t at = 0; at < letter.size(); at += piece) {
      FieldWriter header;
      header.put(number).put(std::uint64_t{letter.size()}).put(std::uint64_t{at});
      std::vector<Slice> parts;
      parts.push_back(Slice::adopt(header.take()));
      parts.push_back(letter.sub(at, std::min(piece, letter.size() - at)));
      amst::ChunkOptions options;
      options.channel = parcels;
      co_await line->session->send(options, std::move(parts));
    }
    line->queued -= Bytes(letter.size());
    co_await line->session->drained();
    *arrived = true;
  }
}

// ---- letters in

void Lines::take(const std::shared_ptr<Line>& line, Slice letters) {
  while (!letters.empty() && !line->ended) {
    auto letter = take_letter(letters);
    if (!letter) throw Error(letter.error());
    if (const auto* greeting = std::get_if<Greeting>(&*letter)) {
      line->greeting = *greeting;
      bequeath(line);
      user_.greeted(line->host, *greeting);
    } else if (const auto* bequest = std::get_if<Bequest>(&*letter)) {
      if (config_.on_legacy) config_.on_legacy(line->host, Slice::copy_of(bequest->legacy.bytes()));
    } else if (line->greeting.log == config_.log) {
      user_.received(line->host, std::move(*letter));
    }
  }
}

Task<void> Lines::fetch(std::shared_ptr<Line> line) {
  std::uint64_t number = 0;
  std::size_t got = 0;
  ByteVector letter;
  for (;;) {
    const amst::Delivery delivery = co_await line->session->receive(parcels);
    FieldReader in(delivery.payload.bytes());
    const auto parcel = in.get<std::uint64_t>(), size = in.get<std::uint64_t>(), at = in.get<std::uint64_t>();
    const ByteSpan part = in.rest();
    if (parcel != number) {
      number = parcel;
      got = 0;
      letter.clear();
      if (size <= letter_max.value) letter.resize(size);
    }
    if (!in.ok() || size != letter.size() || at > size || part.size() > size - at)
      throw Error(Errc::protocol_error, "a fragment does not fit its registry message");
    std::ranges::copy(part, letter.begin() + static_cast<std::ptrdiff_t>(at));
    got += part.size();
    line->session->release(delivery.sequence);
    if (got == size) take(line, Slice::adopt(std::exchange(letter, {})));
  }
}

Task<void> Lines::serve(std::shared_ptr<Line> line) {
  const std::function<Task<void>(platform::Scope&)> body = [this, line](platform::Scope& scope) -> Task<void> {
    scope.spawn(write(line));
    scope.spawn(carry(line));
    scope.spawn(fetch(line));
    while (!line->ended) {
      const Slice message = Slice::adopt(co_await line->session->receive_message());
      if (message.empty() || message.bytes().front() != config_.opening)
        throw Error(Errc::protocol_error, "unexpected message type in a registry session");
      take(line, message.sub(1, message.size() - 1));
    }
    scope.cancel();
  };
  Failure why(Errc::session_closed, "not needed any more");
  try {
    co_await platform::in_scope(platform_, body);
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    why = failure_of(error);
  }
  end(line, why);
}

void Lines::end(const std::shared_ptr<Line>& line, const Failure& why) {
  line->session->abort(why);
  if (std::exchange(line->ended, true)) return;
  if (const auto it = lines_.find(line->host); it != lines_.end() && it->second == line) lines_.erase(it);
  changed_.notify_all();
  user_.lost(line->host);
}

}  // namespace dwcp::acp
