#include <algorithm>

#include "engine/acp/realm/inside.hpp"
#include "engine/acp/simplex/ed25519.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::acp {
namespace {

using namespace std::chrono_literals;

constexpr Duration between_looks = 1s, after_failure = 100ms;

bool decides(const ServiceStatus& now) { return now.part != Part::none && !now.no_majority_since; }

std::string named(const std::vector<std::string>& hosts) {
  std::string text;
  for (const std::string& host : hosts) text += (text.empty() ? "'" : ", '") + host + "'";
  return text;
}

}  // namespace

Successor Realm::Inside::wanted() const {
  if (config.parties) return {Protocol::simplex, config.parties->voters()};
  return log->reign().present().protocol == Protocol::raft ? log->reign().present() : by_raft(log->reign().present());
}

bool Realm::Inside::wants_another() const { return wish_for(wanted()) != wish_for(log->reign().present()); }

// ---- the end of a log. Any host may do each of these steps, and again: the first one counts

Task<void> Realm::Inside::look_after() {
  TimePoint looked = platform.now();
  for (;;) {
    std::string failure;
    try {
      if (const auto seal = log->reign().to_seal()) {
        platform.record("acp.ends", {{"log", log->reign().log()}});
        ByteVector last = write(*seal);
        co_await log->end(std::move(last));
      }
      if (Slice own = log->legacy(); !own.empty() && !next) next = std::move(own);
      if (parties && legacy.empty() && parties->is_needless()) next = Slice();
      if (next) break;
      if (platform.now() - looked >= between_looks) {
        looked = platform.now();
        co_await keep_when_begun();
        co_await say_what_it_wants();
        co_await end_when_wanted();
      }
    } catch (const Error& error) {
      failure = error.detail();
    }
    if (!failure.empty()) {
      platform.record("acp.passes_on_later", {{"reason", failure}});
      co_await platform::sleep_for(platform, after_failure);
    } else if (!log->reign().to_seal() && log->legacy().empty()) {
      co_await changed.wait_until(looked + between_looks);
    }
  }
  changed.notify_all();
}

// Who says nothing is content.
Task<void> Realm::Inside::say_what_it_wants() {
  if (!decides(log->status()) || !log->reign().is_open()) co_return;
  std::string key = std::string(wishes_prefix) + config.self.text;
  const Setting* const said = log->known().setting(key);
  ByteVector wish = wish_for(wanted());
  if (said ? said->value != wish : wants_another()) co_await set(std::move(key), std::move(wish));
}

Task<void> Realm::Inside::set(std::string key, ByteVector value) {
  const Setting* const said = log->known().setting(key);
  if (!caller) caller.emplace(config.self, number_from(platform));
  const Order order = Set{std::move(key), std::move(value), said ? said->version : Version(0)};
  const Command command = caller->command(order);
  co_await log->decide(command);
}

Task<void> Realm::Inside::end_when_wanted() {
  const Successor then = wanted();
  if (!log->reign().is_open() || !is_wanted(log->known(), log->reign().present(), then)) co_return;
  if (!log->known().setting(lineage_key)) co_return co_await set(std::string(lineage_key), lineage());
  ByteVector close = write(Close{then});
  co_await log->end(std::move(close));
}

// For people: what has to happen before the registry passes on.
std::string Realm::Inside::whom_it_waits_for() const {
  const Successor& present = log->reign().present();
  const Successor then = wanted();
  if (!log->reign().is_open()) return "the registry is being reconfigured";
  std::vector<std::string> others;
  if (!wants_another()) {
    for (const HostStatus& host : log->status().hosts) {
      const Setting* const said = log->known().setting(std::string(wishes_prefix) + host.host.text);
      if (said && said->value != wish_for(present)) others.push_back(host.host.text);
    }
    return others.empty()
               ? ""
               : named(others) + (others.size() == 1 ? " wants" : " want") + " different voters (registry.domains)";
  }
  const std::vector<Elector>& voters = config.parties ? then.voters : present.voters;
  for (const Elector& voter : voters)
    if (wishes(log->known(), then, {voter}) == 0) others.push_back(voter.host.text);
  return std::string("the registry switches ") +
         (config.parties ? "to the trust domains in registry.domains" : "to Raft among mutually trusted hosts") +
         " when " + std::to_string(simplex::quorum_of(voters.size())) + " of " + std::to_string(voters.size()) +
         " voters have that configuration; " + named(others) + (others.size() == 1 ? " is" : " are") + " still missing";
}

// ---- what others have gone on with

void Realm::Inside::heard(const NodeId& from, Slice bytes) {
  const auto theirs = parse_legacy(bytes);
  if (!theirs || next || left || theirs->number() < log->reign().log()) return;
  if (theirs->origin() == log->reign().began_with() || !is_believed(from, *theirs)) return;
  next = std::move(bytes);
  changed.notify_all();
}

ByteVector Realm::Inside::lineage() const { return FieldWriter().put(log->identity()).take(); }

// Two clusters may meet that were made apart.
bool Realm::Inside::is_of_ours(const Legacy& theirs) const {
  if (log->identity() == 0) return true;  // this host is new
  const Setting* const ours = log->known().setting(lineage_key);
  const Setting* const other = theirs.last.registry().setting(lineage_key);
  return other && other->value == (ours ? ours->value : lineage());
}

// Hosts that trust one another do. Among parties a quorum has signed how the log ended; of a log that this host was
// never in, so many say the same that one of them is honest.
bool Realm::Inside::is_believed(const NodeId& from, const Legacy& theirs) {
  if (hosts) {
    if (is_of_ours(theirs)) return theirs.number() > log->reign().log();
    stranger = from.text;
    return false;
  }
  const std::vector<Elector>& voters = log->reign().present().voters;
  const Electorate electorate = Electorate::of(voters).value();
  const simplex::Ed25519Keys keys(key_of({}), electorate.keys());
  if (theirs.is_signed(electorate.log(config.cluster, log->reign().began_with()), voters.size(), keys)) return true;
  const auto says_so = [&](const Electorate& all) {
    const auto same = [&](const auto& word) {
      return word.second == theirs.origin() && all.place_of(word.first) != simplex::Voter();
    };
    return static_cast<std::size_t>(std::ranges::count_if(told, same)) > all.may_lie();
  };
  const bool votes = electorate.place_of(from) != simplex::Voter() ||
                     (config.parties && config.parties->place_of(from) != simplex::Voter());
  if (votes) told[from] = theirs.origin();
  return says_so(electorate) || (config.parties && says_so(*config.parties));
}

}  // namespace dwcp::acp
