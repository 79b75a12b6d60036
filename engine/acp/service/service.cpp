#include "engine/acp/service/service.hpp"

#include <algorithm>

#include "engine/acp/service/inside.hpp"
#include "engine/acp/succession/legacy.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;

constexpr Duration news_limit = 5s;  // older: whoever leads is not heard here

void check_voters(unsigned voters) {
  if (voters == 0 || voters > 7 || voters % 2 == 0)
    throw Error(Errc::bad_configuration, std::to_string(voters) + " voters are configured; expected 1, 3, 5 or 7");
}

// What begins with a legacy is known by the same numbers to all hosts.
std::uint64_t number_in(const Legacy& legacy, std::string_view host) {
  const auto digest = security::sha256_of(FieldWriter().put_bytes(legacy.origin()).put_text(host).take());
  return load_le<std::uint64_t>(digest.data()) | 1;
}

Membership member_after(const Legacy& legacy, const NodeId& host) {
  return {number_in(legacy, {}), 1, raft::MemberId(host.text.empty() ? 0 : number_in(legacy, host.text))};
}

}  // namespace

std::string_view name_of(Part part) {
  constexpr std::string_view names[] = {"none", "asks", "learns", "votes"};
  return names[static_cast<std::size_t>(part)];
}

Service::Inside::Inside(platform::Platform& p, ServiceConfig c)
    : platform(p),
      config(std::move(c)),
      process(number_from(p)),
      lines(p, config, *this),
      store(p, config.folder),
      stirred(p, p.control()),
      written(p, p.control()),
      changed(p, p.control()),
      disk(p, p.control()) {
  check(config);
  check_voters(config.voters);
  if (config.legacy.empty()) return;
  const Legacy legacy = parse_legacy(config.legacy).value();
  membership = member_after(legacy, {});
  state = first_state();
}

// What this host knows before anybody tells it more.
State Service::Inside::first_state() const {
  return config.legacy.empty() ? State() : State(Reign::after(parse_legacy(config.legacy).value().last));
}

// ---- what comes in

Greeting Service::Inside::greeting() const {
  Greeting greeting;
  greeting.process = process;
  greeting.witness = config.witness;
  if (left) return greeting;
  greeting.membership = membership;
  greeting.serves = core.has_value();
  greeting.troubled = !trouble.empty();
  return greeting;
}

void Service::Inside::received(const NodeId& from, Letter letter) {
  if (auto* word = std::get_if<Word>(&letter)) {
    hear(from, std::move(*word));
  } else if (auto* errand = std::get_if<Errand>(&letter)) {
    ErrandHere here;
    here.last_hop = errand->last_hop;
    here.entry = Slice::copy_of(errand->entry.bytes());  // it lives longer than what came with it
    here.until = platform.now() + config.patience;
    here.answer = [this, from, id = errand->id](const Outcome& outcome) {
      Reply reply{id, outcome.decided, outcome.index, outcome.written};
      if (outcome.answer) reply.answer = Slice::adopt(acp::write(*outcome.answer));
      lines.send(from, reply);
    };
    if (errands.size() < errands_max) add(std::move(here));
  } else if (const auto* question = std::get_if<Question>(&letter)) {
    ErrandHere here;
    here.reads = true;
    here.until = platform.now() + config.patience;
    here.answer = [this, from, id = question->id](const Outcome& outcome) {
      lines.send(from, Reply{id, outcome.decided, outcome.index, {}});
    };
    if (errands.size() < errands_max) add(std::move(here));
  } else if (auto* reply = std::get_if<Reply>(&letter)) {
    const auto it = errands.find(reply->id);
    if (it == errands.end() || it->second.with != from) return;
    if (!reply->decided) return again(reply->id);
    if (!it->second.reads)
      return finish(reply->id, {.decided = true, .index = reply->index, .written = std::move(reply->answer)});
    reads.emplace(reply->index, reply->id);
    decided_up_to(state.index());
  } else if (std::holds_alternative<Follow>(letter)) {
    if (!core) return;
    followers.insert(from);
    lines.send(from, Whole{Slice::adopt(state.encode())});
  } else if (const auto* whole = std::get_if<Whole>(&letter)) {
    take_whole(from, *whole);
  } else if (const auto* decided = std::get_if<Decided>(&letter)) {
    take_decided(from, *decided);
  } else if (auto* told = std::get_if<News>(&letter)) {
    take_news(from, std::move(*told));
  } else if (const auto* invitation = std::get_if<Invitation>(&letter)) {
    // Accepting erases the log. A host restored to when it was the only voter must not recruit a working quorum.
    const bool has_other_leader =
        core && is_led() && host_of(core->leader()) != from && core->status().members.voters.size() > 1;
    if (!has_other_leader) scope->spawn(accept_invitation(invitation->membership));
  }
}

// ---- time

Task<void> Service::Inside::keep_time() {
  const auto ticks_each_second = static_cast<std::uint64_t>(std::max<std::int64_t>(1, 1s / config.tick));
  // Whether the part of a second has passed that a tick ends.
  const auto ends = [](std::uint64_t before, std::uint64_t now, std::uint64_t ticks) {
    return before / ticks != now / ticks;
  };
  TimePoint next = platform.now();
  for (std::uint64_t tick = 0, before = 0;; before = tick) {
    // Where all is well and nobody asks, an agent that does nothing is not woken for each.
    const bool has_leader = core ? core->leader() != raft::MemberId() : news.term > 0;
    const unsigned together = has_leader && errands.empty() && later.empty() ? heartbeat_ticks : 1;
    tick += together;
    next = std::max(next + together * config.tick, platform.now());
    co_await platform::sleep_until(platform, next);
    if (const bool was_blocked = std::exchange(election_blocked, may_be_restored()); election_blocked && !was_blocked)
      choose_lines();
    for (unsigned i = 0; core && !election_blocked && i < together; ++i) core->tick();
    waiting.insert(waiting.end(), later.begin(), later.end());
    later.clear();
    if (is_led())
      no_majority_since.reset();
    else if (!no_majority_since && membership.registry != 0)
      no_majority_since = platform.now();
    stir();
    if (ends(before, tick, std::max<std::uint64_t>(1, ticks_each_second / 4))) look_after_members();
    if (!ends(before, tick, ticks_each_second)) continue;
    expire();
    if (core && core->status().forgot) scope->spawn(give_up_membership({membership.registry, membership.life, {}}));
    look_for_upstream();
    enter_roster();
    tell_news();
    mark_quorum();
    if (core) choose_lines();
  }
}

void Service::Inside::mark_quorum() {
  if (!core || !config.quorum_mark) return;
  try {
    restore_guard.update_mark(*config.quorum_mark, core->status(), membership, platform.now());
  } catch (const Error& error) {
    platform.record("acp.quorum_mark_not_stored", {{"reason", error.detail()}});
  }
}

bool Service::Inside::may_be_restored() {
  if (core && restore_guard.is_armed() && RestoreGuard::predates(config.quorum_mark.get(), core->status(), membership))
    return true;
  if (!core || config.voters == 1) return false;
  const bool is_new_log = config.log > 1 && core->term() == raft::Term(1);  // after a reconfiguration
  if (is_leader() || is_new_log) restore_guard.disarm();
  if (!restore_guard.is_armed()) return false;
  const std::size_t hosts = state.roster().hosts().size();
  // After `cluster recover`, the roster lists hosts that will not return.
  RestoreGuard::Peers peers{.known = std::max(hosts, asked_to_join.size() + 1 - asked_to_join.count(config.self)) - 1,
                            .connected = lines.hosts().size(),
                            .required = hosts > 2 && membership.life == 1 ? std::min<std::size_t>(hosts / 2, 2) : 0};
  for (const NodeId& host : lines.hosts()) {
    const Duration measured = lines.round_trip(host);
    peers.round_trip = std::max(peers.round_trip, measured > Duration(0) ? measured : Duration(1s));
  }
  return restore_guard.blocks_election(core->status(), news, peers, platform.now());
}

// A member that does not vote never asks who leads: it may wait for one that is gone.
bool Service::Inside::is_led() const {
  if (!core) return platform.now() - news_at < news_limit && news.term > 0;
  const raft::MemberId leader = core->leader();
  if (leader == raft::MemberId() || leader == membership.self) return leader != raft::MemberId();
  const auto last = heard.find(leader);
  return last != heard.end() && platform.now() - last->second < news_limit;
}

// ---- the service

Service::Service(platform::Platform& platform, ServiceConfig config)
    : inside_(std::make_shared<Inside>(platform, std::move(config))) {
  inside_->tell = [this](const std::string& guest) { Decisions::tell(guest); };
}

Service::~Service() { inside_->tell = nullptr; }

Task<void> Service::run() {
  const auto inside = inside_;
  const Lines::Parts parts = [inside](platform::Scope& scope) -> Task<void> {
    scope.spawn(inside->write());
    scope.spawn(inside->keep_time());
    scope.spawn(inside->drive());
    co_await inside->keep_log();
  };
  co_await inside->lines.run(inside->scope, parts);
}

void Service::accept(std::shared_ptr<amst::Session> session, ByteVector first) {
  inside_->lines.accept(std::move(session), std::move(first));
}

// The state begins with this host in it; what it is not told about itself it cannot lead.
Task<void> Service::found() {
  const auto inside = inside_;
  while (!inside->lines_begun) co_await inside->changed.wait();
  if (inside->membership.registry != 0 || !inside->trouble.empty())
    throw Error(Errc::already_exists,
                "host '" + inside->config.self.text + "' " +
                    (inside->trouble.empty() ? "already belongs to a registry; it must leave that registry first"
                                             : inside->trouble));
  Membership who{number_from(inside->platform), 1, raft::MemberId(number_from(inside->platform))};
  co_await inside->begin_alone(who, State(), raft::Mark{raft::Index(1), raft::Term(1)});
}

// A new registry, or a new life of one, of which this host is the only member.
Task<void> Service::Inside::begin_alone(Membership who, State first, raft::Mark mark) {
  const auto self = shared_from_this();
  left = false;
  membership = who;
  restore_guard.disarm();
  conflict.clear();
  {
    const auto turn = co_await disk.lock();
    co_await let_go();
    first.apply(mark.index, State::entry(State::Of::roster, Roster::enter(config.self, config.witness)));
    first.apply(mark.index, State::entry(State::Of::roster, Roster::number(config.self, who.self)));
    raft::Snapshot snapshot = raft::found({who.self}).snapshot;
    snapshot.last = mark;
    const ByteVector encoded = first.encode();
    co_await store.begin(who, std::move(snapshot), encoded);
    state = first_state();
  }
  reopen();
  const Slice nothing;
  const Outcome outcome = co_await ask(true, nothing);
  if (!outcome.decided) throw Error(Errc::timed_out, "the new registry does not answer: " + trouble);
}

Task<void> Service::succeed(platform::Platform& platform, const ServiceConfig& config) {
  const Legacy legacy = parse_legacy(config.legacy).value();
  const std::vector<Elector>& first = legacy.last.seal()->next.voters;
  if (std::ranges::find(first, config.self, &Elector::host) == first.end()) co_return;
  State state(Reign::after(legacy.last));
  const raft::Index begin(state.registry().revision().value + 1);  // revisions are places in the log
  std::vector<raft::MemberId> members;
  for (const Elector& voter : first) {
    members.push_back(member_after(legacy, voter.host).self);
    state.apply(begin, State::entry(State::Of::roster, Roster::enter(voter.host, false)));
    state.apply(begin, State::entry(State::Of::roster, Roster::number(voter.host, members.back())));
  }
  raft::Snapshot snapshot = raft::found(std::move(members)).snapshot;
  snapshot.last = {begin, raft::Term(1)};
  Store store(platform, config.folder);
  const ByteVector encoded = state.encode();
  const Membership who = member_after(legacy, config.self);
  co_await store.begin(who, std::move(snapshot), encoded);
}

void Service::join(std::vector<NodeId> hosts) {
  inside_->left = false;
  inside_->asked_to_join.insert(hosts.begin(), hosts.end());
  inside_->choose_lines();
}

Task<void> Service::leave() {
  const auto inside = inside_;
  if (inside->membership.registry == 0) co_return;
  const bool alone = inside->core && inside->state.roster().hosts().size() <= 1;
  const TimePoint until = inside->platform.now() + inside->config.patience;
  inside->leaving = true;  // it does not enter again
  const auto over = std::shared_ptr<void>(nullptr, [inside](void*) { inside->leaving = false; });
  if (!alone) {
    Slice entry = Slice::adopt(State::entry(State::Of::roster, Roster::leave(inside->config.self)));
    const Outcome outcome = co_await inside->ask(false, std::move(entry));
    if (!outcome.decided) throw Error(Errc::timed_out, inside->why_unknown("whether this host has left"));
    // Its vote goes to another first, where there is one.
    while (inside->core && inside->core->status().members.knows(inside->membership.self)) {
      if (inside->platform.now() >= until + inside->config.patience)
        throw Error(Errc::timed_out,
                    "host '" + inside->config.self.text +
                        "' still holds the log because no other host could take it over; it leaves as soon as one can");
      co_await platform::sleep_for(inside->platform, inside->config.tick);
    }
  }
  inside->left = true;
  const Membership none;
  co_await inside->give_up_membership(none);
  inside->asked_to_join.clear();
}

Task<void> Service::remove(NodeId host) {
  const auto inside = inside_;
  Slice entry = Slice::adopt(State::entry(State::Of::roster, Roster::leave(host)));
  const Outcome outcome = co_await inside->ask(false, std::move(entry));
  if (!outcome.decided) throw Error(Errc::timed_out, inside->why_unknown("whether '" + host.text + "' is removed"));
}

Task<void> Service::recover() {
  const auto inside = inside_;
  if (inside->membership.registry == 0)
    throw Error(Errc::not_found,
                "host '" + inside->config.self.text + "' knows of no registry; create one with 'dwcp cluster begin'");
  if (!inside->no_majority_since)
    throw Error(ErrorKind::precondition, "the cluster has a majority, led by '" + inside->status_here().leader.text +
                                             "'; there is nothing to recover");
  State known = std::move(inside->state);
  inside->state = inside->first_state();
  raft::Term term(inside->news.term);
  raft::Index last = known.index();
  if (inside->core) {
    // What is on the disk may have been decided, and nobody is left who could say that it was not.
    const auto turn = co_await inside->disk.lock();
    co_await inside->let_go();
    if (co_await inside->store.open()) {
      const raft::Stored stored = inside->store.take_stored();
      term = std::max(term, stored.term);
      for (const raft::Entry& entry : stored.entries) {
        if (entry.index <= known.index()) continue;
        known.apply(entry.index, entry.kind == raft::EntryKind::command ? entry.data.bytes() : ByteSpan());
        last = entry.index;
      }
    }
  }
  const Roster before = known.roster();
  for (const auto& [host, known_as] : before.hosts())
    known.apply(last, State::entry(State::Of::roster, Roster::number(host, {})));
  const Membership next{inside->membership.registry, inside->membership.life + 1,
                        raft::MemberId(number_from(inside->platform))};
  const raft::Mark mark{last + raft::Index(1), term + raft::Term(1)};
  inside->platform.record("acp.recovered", {{"life", next.life}, {"decided", last.value}});
  co_await inside->begin_alone(next, std::move(known), mark);
}

ServiceStatus Service::status() const { return inside_->status_here(); }

ServiceStatus Service::Inside::status_here() const {
  ServiceStatus status;
  if (membership.registry != 0) status.part = Part::asks;
  if (core) {
    const raft::Status log = core->status();
    if (log.members.knows(log.self)) status.part = log.members.votes(log.self) ? Part::votes : Part::learns;
    status.leader = host_of(log.leader);
    status.term = log.term.value;
  } else if (platform.now() - news_at < news_limit) {
    status.leader = news.leader;
    status.term = news.term;
  }
  status.decided = state.index().value;
  status.hosts = news.hosts;
  status.no_majority_since = no_majority_since;
  status.commit = commit;
  status.trouble = trouble.empty() ? conflict : trouble;
  if (core && election_blocked && RestoreGuard::predates(config.quorum_mark.get(), core->status(), membership))
    status.trouble =
        "the state directory was restored to a time when this host was the only voter; connect it to the other voters, "
        "or run 'dwcp cluster recover' if their state is lost";
  return status;
}

std::string Service::Inside::why_unknown(const std::string& what) const {
  std::string text = what + " is not known after " + to_string(config.patience) + ": ";
  if (!trouble.empty()) return text + trouble;
  if (membership.registry == 0)
    return text + "host '" + config.self.text +
           "' knows of no registry; run 'dwcp cluster begin' on one host to create it, or configure peers that have it";
  const ServiceStatus now = status_here();
  if (!now.leader.text.empty()) return text + "'" + now.leader.text + "' is the leader but has not responded";
  return text + "no majority of the voters is reachable (no quorum)";
}

Task<Answer> Service::decide(Command command) {
  if (const auto wrong = check(command); !wrong) throw Error(wrong.error());
  co_return co_await end(acp::write(command));
}

Task<Answer> Service::end(ByteVector order) {
  const auto inside = inside_;
  Slice entry = Slice::adopt(State::entry(State::Of::registry, order));
  Outcome outcome = co_await inside->ask(false, std::move(entry));
  if (!outcome.decided) throw Error(Errc::timed_out, inside->why_unknown("the outcome of the command"));
  if (outcome.answer) co_return std::move(*outcome.answer);
  co_return parse_answer(outcome.written.bytes()).value();
}

Task<void> Service::refresh() {
  const auto inside = inside_;
  const Slice nothing;
  const Outcome outcome = co_await inside->ask(true, nothing);
  if (!outcome.decided) throw Error(Errc::timed_out, inside->why_unknown("the registry's current state"));
}

const Registry& Service::known() const { return inside_->state.registry(); }
const Reign& Service::reign() const { return inside_->state.reign(); }
std::uint64_t Service::identity() const { return inside_->membership.registry; }
Slice Service::legacy() const { return reign().seal() ? write_legacy(reign()) : Slice(); }

Task<void> Service::forget() {
  const auto inside = inside_;
  co_await inside->store.erase();
}

void Service::hand_on() {
  inside_->again_of([](const ErrandHere&) { return true; });
  for (const std::uint64_t id : std::exchange(inside_->waiting, {}))
    inside_->finish(id, {.decided = true, .index = {}, .answer = Answer{Ruling::moved}});
}

}  // namespace dwcp::acp
