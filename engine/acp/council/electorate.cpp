#include "engine/acp/council/electorate.hpp"

#include <algorithm>

#include "engine/base/printable.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::acp {
namespace {

Failure wrong(std::string why) { return {Errc::bad_value, std::move(why)}; }

constexpr std::string_view digits = "0123456789abcdef";

}  // namespace

Result<Electorate> Electorate::of(const Domains& domains) {
  Electorate all;
  std::map<std::string, std::string> domain_of;
  std::map<VoterKey, std::string> host_of;
  for (const auto& [domain, hosts] : domains) {
    if (hosts.empty()) return wrong("domain '" + printable(domain) + "' has no voter; list a host with its key");
    for (const auto& [host, key] : hosts) {
      if (host.empty() || host.size() > name_size_max)
        return wrong("a voter's name must have 1 to " + std::to_string(name_size_max) + " bytes, but one has " +
                     std::to_string(host.size()));
      if (const auto [other, is_new] = domain_of.emplace(host, domain); !is_new)
        return wrong("host '" + printable(host) + "' votes for '" + printable(other->second) + "' and for '" +
                     printable(domain) + "'; a host has only one vote");
      if (const auto [other, is_new] = host_of.emplace(key, host); !is_new)
        return wrong("hosts '" + printable(other->second) + "' and '" + printable(host) +
                     "' have the same key; run 'dwcp cluster key' on each to print its own");
      all.voters_.push_back({NodeId(host), domain, key});
    }
  }
  all.domains_ = domains.size();
  const std::size_t voters = all.voters_.size();
  const std::string named = std::to_string(domains.size()) + (domains.size() == 1 ? " domain is" : " domains are");
  if (domains.size() < 4)
    return wrong(named +
                 " configured, but tolerating a Byzantine domain needs four: add domains with a voter each ('dwcp "
                 "agent --witness' needs no guests), or remove all to use Raft among mutually trusted hosts");
  if (!simplex::can_decide(voters))
    return wrong(std::to_string(voters) + " voters are configured; expected 4, 7, 10 or 13");
  for (const auto& [domain, hosts] : domains)
    if (hosts.size() > all.may_lie())
      return wrong("domain '" + printable(domain) + "' has " + std::to_string(hosts.size()) + " of " +
                   std::to_string(voters) + " votes, more than the protocol tolerates as faulty; expected at most " +
                   std::to_string(all.may_lie()));
  std::ranges::sort(all.voters_, {}, &Elector::host);
  return all;
}

Result<Electorate> Electorate::of(const std::vector<Elector>& voters) {
  Domains domains;
  for (const Elector& voter : voters) domains[voter.domain][voter.host.text] = voter.key;
  return of(domains);
}

simplex::Voter Electorate::place_of(const NodeId& host) const {
  const auto found = std::ranges::find(voters_, host, &Elector::host);
  return found == voters_.end() ? simplex::Voter()
                                : simplex::Voter(static_cast<std::uint64_t>(found - voters_.begin()) + 1);
}

simplex::Digest Electorate::log(const std::string& cluster, const StateDigest& before) const {
  FieldWriter text;
  text.put_text("dwcp council, version 1").put_text(cluster);
  for (const Elector& voter : voters_) text.put_text(voter.host.text).put_bytes(voter.key);
  if (before != StateDigest{}) text.put_bytes(before);
  return security::sha256_of(text.take());
}

std::vector<security::AgentPublicKey> Electorate::keys() const {
  std::vector<security::AgentPublicKey> all;
  for (const Elector& voter : voters_) all.push_back({.signing = voter.key, .agreement = {}});
  return all;
}

security::AgentKey key_of(const VoterSecret& secret) {
  std::uint8_t drawn = 0;
  return security::AgentKey([&](MutableByteSpan seed) {
    FieldWriter text;
    text.put_text("dwcp voter").put(++drawn).put_bytes(secret);
    std::ranges::copy_n(security::sha256_of(text.take()).begin(), static_cast<std::ptrdiff_t>(seed.size()),
                        seed.begin());
  });
}

VoterKey public_key_of(const VoterSecret& secret) { return key_of(secret).public_key().signing; }

std::string to_text(const std::array<std::byte, 32>& key) {
  std::string text;
  for (const std::byte byte : key) {
    text += digits[std::to_integer<std::size_t>(byte >> 4)];
    text += digits[std::to_integer<std::size_t>(byte & std::byte{15})];
  }
  return text;
}

std::optional<std::array<std::byte, 32>> key_from(std::string_view text) {
  std::array<std::byte, 32> key{};
  if (text.size() != 2 * key.size()) return {};
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::size_t digit = digits.find(text[i] >= 'A' && text[i] <= 'F' ? static_cast<char>(text[i] + 32) : text[i]);
    if (digit == std::string_view::npos) return {};
    key[i / 2] = key[i / 2] << 4 | static_cast<std::byte>(digit);
  }
  return key;
}

}  // namespace dwcp::acp
