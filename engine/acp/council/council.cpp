#include "engine/acp/council/council.hpp"

#include <algorithm>

#include "engine/acp/council/inside.hpp"
#include "engine/acp/succession/legacy.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;

constexpr Duration silent_after = 3s;   // voters speak each second
constexpr unsigned ticks_together = 4;  // where nothing waits

simplex::Ed25519Keys keys_of(const CouncilConfig& config) {
  return {key_of(config.secret.value_or(VoterSecret{})), config.electorate.keys()};
}

// Whoever has the key that the others know.
simplex::Voter vote_of(const CouncilConfig& config) {
  const simplex::Voter place = config.electorate.place_of(config.self);
  const bool has_key = place != simplex::Voter() && config.secret &&
                       public_key_of(*config.secret) == config.electorate.voters()[place.value - 1].key;
  return has_key ? place : simplex::Voter();
}

Reign beginning_of(const CouncilConfig& config) {
  if (!config.legacy.empty()) return Reign::after(parse_legacy(config.legacy).value().last);
  return Reign({Protocol::simplex, config.electorate.voters()});
}

std::string listed(const std::set<NodeId>& hosts) {
  std::string text;
  for (const NodeId& host : hosts) text += (text.empty() ? "'" : ", '") + host.text + "'";
  return text;
}

}  // namespace

Council::Inside::Inside(platform::Platform& p, CouncilConfig c)
    : platform(p),
      config(std::move(c)),
      reign(beginning_of(config)),
      log(config.electorate.log(config.cluster, reign.began_with())),
      process(number_from(p)),
      keys(keys_of(config)),
      self(vote_of(config)),
      vouchers(p, config.credentials, log),
      lines(p, config, *this),
      disk(p, config.folder + "-" + to_text(log).substr(0, 8), log),
      reader(std::in_place, log, config.electorate.voters().size(), keys),
      stirred(p, p.control()),
      written(p, p.control()),
      voting(p, p.control()),
      own_orders(config.self, process),
      last_attempt(number_from(p)),
      begun(p.now()) {
  if (config.electorate.voters().empty())
    throw Error(Errc::bad_configuration, "the BFT configuration has no voters; build the list with Electorate::of()");
  check(config);
}

// ---- what comes in

Greeting Council::Inside::greeting() const {
  Greeting greeting;
  greeting.version = council_letters_version;
  greeting.process = process;
  if (config.log > 1) greeting.membership.registry = identity();
  greeting.serves = core.has_value();
  greeting.troubled = !trouble.empty();
  return greeting;
}

void Council::Inside::greeted(const NodeId& host, const Greeting& greeting) {
  if (greeting.log != config.log) return;
  if (greeting.version < council_letters_version && greeting.membership.registry != 0)
    with_raft.insert(host);
  else
    with_raft.erase(host);
  if (!core && config.electorate.place_of(host) != simplex::Voter()) ask(host, {}, true);
}

void Council::Inside::received(const NodeId& from, Letter letter) {
  const auto* const ballot = std::get_if<Ballot>(&letter);
  if (!ballot) return;
  auto message = simplex::decode(ballot->message);
  if (!message) throw Error(message.error());
  if (message->log != log) {
    of_others.insert(from);
    // So that it hears of it, too.
    if (message->asks) say(from, {.from = self, .to = {}, .log = log});
    return;
  }
  of_others.erase(from);
  // Nobody speaks for another voter.
  const simplex::Voter place = config.electorate.place_of(from);
  if (place != simplex::Voter()) heard[from] = {platform.now(), message->finalised, message->from == place};
  if (message->from == simplex::Voter()) return serve(from, std::move(*message));
  if (message->from != place) return;
  if (message->to == simplex::Voter()) return learn(from, std::move(*message));
  if (!core) return;
  core->receive(std::move(*message));
  stir();
}

void Council::Inside::lost(const NodeId& host) {
  followers.erase(host);
  with_raft.erase(host);
  of_others.erase(host);
  distances.lose(host);
}

// ---- time

bool Council::Inside::is_idle() const {
  if (!errands.empty()) return false;
  if (!core) return true;
  const simplex::Status status = core->status();
  return status.waiting == 0 && status.heights == 0;
}

std::size_t Council::Inside::voters_there() const {
  const auto speaks = [this](const auto& voter) { return platform.now() - voter.second.at < silent_after; };
  return static_cast<std::size_t>(std::ranges::count_if(heard, speaks)) + (self == simplex::Voter() ? 0 : 1);
}

std::size_t Council::Inside::votes_there() const {
  const auto votes = [this](const auto& voter) {
    return voter.second.votes && platform.now() - voter.second.at < silent_after;
  };
  return static_cast<std::size_t>(std::ranges::count_if(heard, votes)) + (core ? 1 : 0);
}

Task<void> Council::Inside::keep_time() {
  TimePoint next = platform.now(), asked{};
  for (;;) {
    const unsigned together = is_idle() ? ticks_together : 1;
    next = std::max(next + together * config.tick, platform.now());
    co_await platform::sleep_until(platform, next);
    for (unsigned i = 0; core && i < together; ++i) core->tick();
    if (has_quorum())
      no_majority_since.reset();
    else if (!no_majority_since)
      no_majority_since = platform.now();
    if (!core && platform.now() - asked >= 1s) {
      asked = platform.now();
      ask_voters({});
      give_again();
    }
    look_at_paths();
    stir();
  }
}

// ---- the service

Council::Council(platform::Platform& platform, CouncilConfig config)
    : inside_(std::make_shared<Inside>(platform, std::move(config))) {
  inside_->tell_user = [this](const std::string& guest) { Decisions::tell(guest); };
}

Council::~Council() { inside_->tell_user = nullptr; }

Task<void> Council::run() {
  const auto inside = inside_;
  const Lines::Parts parts = [inside](platform::Scope& scope) -> Task<void> {
    std::set<NodeId> voters;
    for (const Elector& voter : inside->config.electorate.voters()) voters.insert(voter.host);
    inside->lines.start(scope);
    inside->lines.want(std::move(voters));
    scope.spawn(inside->write());
    scope.spawn(inside->drive());
    if (inside->self != simplex::Voter()) scope.spawn(inside->keep_vote());
    co_await inside->keep_time();
  };
  co_await inside->lines.run(inside->scope, parts);
}

void Council::accept(std::shared_ptr<amst::Session> session, ByteVector first) {
  inside_->lines.accept(std::move(session), std::move(first));
}

ServiceStatus Council::status() const { return inside_->status_here(); }

std::string Council::Inside::trouble_here() const {
  if (!trouble.empty()) return trouble;
  if (config.electorate.place_of(config.self) != simplex::Voter() && self == simplex::Voter())
    return "host '" + config.self.text + "' has no vote: " +
           (config.secret ? "its key is " + to_text(public_key_of(*config.secret)) +
                                ", but registry.domains lists a different key"
                          : "it has no key; create one with 'dwcp cluster key'");
  if (!with_raft.empty()) return listed(with_raft) + " still use Raft; registry.domains must be the same on all hosts";
  if (!of_others.empty())
    return listed(of_others) + " have different voters than this host; registry.domains must be the same on all hosts";
  std::string all;
  for (const std::string& key : registry().settings_from(caught_prefix)) {
    const NodeId host(key.substr(caught_prefix.size()));
    if (const std::string why = why_no_guests(registry(), host, platform.wall_time()); !why.empty())
      all += (all.empty() ? "" : "; ") + why;
  }
  return all;
}

ServiceStatus Council::Inside::status_here() const {
  ServiceStatus status;
  status.part = core ? Part::votes : Part::asks;
  status.protocol = "simplex";
  status.may_lie = static_cast<unsigned>(config.electorate.may_lie());
  status.decided = height.value;
  const TimePoint now = platform.now();
  for (const Elector& voter : config.electorate.voters()) {
    HostStatus host{.host = voter.host, .part = Part::votes};
    host.domain = voter.domain;
    const auto last = heard.find(voter.host);
    host.durable = voter.host == config.self ? height.value : last == heard.end() ? 0 : last->second.height.value;
    if (voter.host != config.self) host.silent_for = now - (last == heard.end() ? begun : last->second.at);
    status.hosts.push_back(std::move(host));
  }
  status.no_majority_since = no_majority_since;
  status.commit = commit;
  status.trouble = trouble_here();
  return status;
}

std::string Council::Inside::why_unknown(const std::string& what) const {
  std::string text = what + " is not known after " + to_string(config.patience) + ": ";
  const std::size_t voters = config.electorate.voters().size(), there = votes_there();
  if (!has_quorum())
    text += std::to_string(there) + " of " + std::to_string(voters) + " voters are reachable, and a quorum needs " +
            std::to_string(simplex::quorum_of(voters));
  else
    text += "a quorum is reachable but has not responded";
  const std::string more = trouble_here();
  return more.empty() ? text : text + "; " + more;
}

Task<Answer> Council::decide(Command command) {
  const auto inside = inside_;
  if (const auto wrong = check(command); !wrong) throw Error(wrong.error());
  if (inside->config.credentials && !is_own_business(inside->config.self, command))
    throw Error(ErrorKind::not_supported,
                "host '" + inside->config.self.text +
                    "' cannot send a command on behalf of another host in a cluster with trust domains");
  if (const auto* const move = std::get_if<Intend>(&command.order))
    if (const std::string why = why_no_guests(inside->registry(), move->to, inside->platform.wall_time()); !why.empty())
      throw Error(Errc::refused, why);
  Answer answer = co_await inside->ask(acp::write(command), "the outcome of the command");
  const auto* const bury = std::get_if<Bury>(&command.order);
  // Others have said so before, and enough of them.
  if (bury && inside->registry().is_dead(bury->host)) answer.ruling = Ruling::done;
  if (bury && answer.ruling == Ruling::alive)
    throw Error(ErrorKind::precondition, "host '" + bury->host.text + "' is confirmed dead only after " +
                                             std::to_string(inside->config.electorate.may_lie() + 1) +
                                             " voters report it; repeat the command on another voter");
  co_return answer;
}

Task<void> Council::refresh() {
  const auto inside = inside_;
  ByteVector nothing;
  co_await inside->ask(std::move(nothing), "the registry's current state");
}

const Registry& Council::known() const { return inside_->registry(); }
const Reign& Council::reign() const { return inside_->reign; }
std::uint64_t Council::identity() const { return inside_->identity(); }
Slice Council::legacy() const { return inside_->legacy; }

Task<Answer> Council::end(ByteVector entry) {
  const auto inside = inside_;
  co_return co_await inside->ask(std::move(entry), "the outcome of the reconfiguration");
}

Task<bool> Council::may_have_begun() {
  const auto inside = inside_;
  if (inside->self == simplex::Voter()) co_return true;
  bool has_votes = true;
  try {
    const simplex::Stored stored = co_await inside->disk.open();
    has_votes = stored.snapshot || !stored.records.empty();
    if (!has_votes) co_await inside->disk.erase();
  } catch (const Error&) {
    // run() says what is wrong with it
  }
  co_return has_votes;
}

Task<void> Council::forget() {
  const auto inside = inside_;
  co_await inside->disk.erase();
}

void Council::hand_on() {
  for (const auto& [attempt, errand] : inside_->errands) {
    errand->answer = Answer{Ruling::moved};
    errand->changed.notify_all();
  }
}

bool Council::is_needless() const {
  const auto votes = [this](const NodeId& host) {
    return inside_->config.electorate.place_of(host) != simplex::Voter();
  };
  return !inside_->core && inside_->height == simplex::Height() &&
         static_cast<std::size_t>(std::ranges::count_if(inside_->with_raft, votes)) >
             inside_->config.electorate.may_lie();
}

}  // namespace dwcp::acp
