#include "engine/acp/succession/successor.hpp"

#include <algorithm>

#include "engine/acp/core/commands.hpp"
#include "engine/acp/simplex/types.hpp"
#include "engine/base/printable.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::acp {
namespace {

constexpr std::uint8_t close_tag = 0xc1, seal_tag = 0xc2;

void put(FieldWriter& to, const Successor& successor) {
  to.put(static_cast<std::uint8_t>(successor.protocol)).put(static_cast<std::uint8_t>(successor.voters.size()));
  for (const Elector& voter : successor.voters)
    to.put_text(voter.host.text).put_text(voter.domain).put_bytes(voter.key);
}

void get(FieldReader& from, std::array<std::byte, 32>& digest) {
  const ByteSpan bytes = from.get_bytes(digest.size());
  if (from.ok()) std::ranges::copy(bytes, digest.begin());
}

bool get(FieldReader& from, Successor& successor) {
  successor.protocol = static_cast<Protocol>(from.get<std::uint8_t>());
  successor.voters.resize(from.get<std::uint8_t>());
  for (Elector& voter : successor.voters) {
    voter.host.text = from.get_text();
    voter.domain = from.get_text();
    get(from, voter.key);
  }
  return from.ok();
}

}  // namespace

Result<void> check(const Successor& successor) {
  const auto bad = [](std::string why) { return Failure(Errc::bad_value, std::move(why)); };
  const std::size_t count = successor.voters.size();
  const std::string named = std::to_string(count) + (count == 1 ? " is named" : " are named");
  if (successor.protocol == Protocol::simplex) {
    if (count < 4)
      return bad("Byzantine fault tolerance needs at least four voters, but " + named +
                 ": three cannot tolerate a faulty one; add voters, or use Raft within one trust domain");
    if (!simplex::can_decide(count)) return bad("Byzantine fault tolerance needs 4, 7, 10 or 13 voters, but " + named);
  } else if (successor.protocol != Protocol::raft) {
    return bad("protocol " + std::to_string(static_cast<unsigned>(successor.protocol)) +
               " is not known; 1 is Raft, and 2 is Simplex");
  } else if (count % 2 == 0 || count > 7) {
    return bad("Raft needs 1, 3, 5 or 7 voters, but " + named);
  }
  std::vector<std::string> names;
  for (const Elector& voter : successor.voters) {
    const std::string& name = voter.host.text;
    if (name.empty() || name.size() > name_size_max)
      return bad("a voter's name must have 1 to " + std::to_string(name_size_max) + " bytes, but one has " +
                 std::to_string(name.size()));
    names.push_back(name);
  }
  std::ranges::sort(names);
  if (const auto twice = std::ranges::adjacent_find(names); twice != names.end())
    return bad("voter \"" + printable(*twice) + "\" is named twice; each has one vote");
  return {};
}

ByteVector wish_for(const Successor& next) {
  const bool by_raft = next.protocol == Protocol::raft;
  const StateDigest digest = security::sha256_of(write(by_raft ? Successor() : next));
  return {digest.begin(), digest.end()};
}

std::size_t wishes(const Registry& registry, const Successor& next, const std::vector<Elector>& of) {
  const ByteVector wish = wish_for(next);
  return static_cast<std::size_t>(std::ranges::count_if(of, [&](const Elector& voter) {
    const Setting* const said = registry.setting(std::string(wishes_prefix) + voter.host.text);
    return said && said->value == wish;
  }));
}

bool is_wanted(const Registry& registry, const Successor& present, const Successor& next) {
  if (next.protocol == present.protocol && (next.protocol == Protocol::raft || next == present)) return false;
  if (next.protocol == Protocol::raft && next != by_raft(present)) return false;
  for (const Successor* const list : {&present, &next})
    if (list->protocol == Protocol::simplex &&
        wishes(registry, next, list->voters) < simplex::quorum_of(list->voters.size()))
      return false;
  return true;
}

Successor by_raft(const Successor& present) {
  Successor next{Protocol::raft, present.voters};
  next.voters.resize(next.voters.size() < 5 ? 3 : 5);
  for (Elector& voter : next.voters) voter = {voter.host};
  return next;
}

ByteVector write(const Successor& successor) {
  FieldWriter to;
  put(to, successor);
  return to.take();
}

ByteVector write(const Close& close) {
  FieldWriter to;
  to.put(close_tag);
  put(to, close.next);
  return to.take();
}

ByteVector write(const Seal& seal) {
  FieldWriter to;
  to.put(seal_tag);
  put(to, seal.next);
  return to.put(seal.log).put(seal.revision).put_bytes(seal.state).put_bytes(seal.before).take();
}

std::optional<Close> parse_close(ByteSpan entry) {
  FieldReader from(entry);
  Close close;
  if (from.get<std::uint8_t>() != close_tag || !get(from, close.next) || !check(close.next)) return {};
  if (!from.ok() || !from.at_end()) return {};
  return close;
}

std::optional<Seal> parse_seal(ByteSpan entry) {
  FieldReader from(entry);
  Seal seal;
  if (from.get<std::uint8_t>() != seal_tag || !get(from, seal.next) || !check(seal.next)) return {};
  seal.log = from.get<std::uint64_t>();
  seal.revision = from.get<std::uint64_t>();
  get(from, seal.state);
  get(from, seal.before);
  if (!from.ok() || !from.at_end()) return {};
  return seal;
}

std::optional<Successor> parse_successor(ByteSpan bytes) {
  FieldReader from(bytes);
  Successor successor;
  if (!get(from, successor) || !from.at_end()) return {};
  if (successor != Successor() && !check(successor)) return {};
  return successor;
}

}  // namespace dwcp::acp
