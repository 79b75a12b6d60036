#include "engine/acp/service/roster.hpp"

namespace dwcp::acp {
namespace {

enum class Kind : std::uint8_t { enter = 1, leave, number };

FieldWriter begin(Kind kind, const NodeId& host) {
  FieldWriter out;
  out.put(static_cast<std::uint8_t>(kind)).put_text(host.text);
  return out;
}

}  // namespace

ByteVector Roster::enter(const NodeId& host, bool witness) {
  return begin(Kind::enter, host).put(std::uint8_t{witness}).take();
}
ByteVector Roster::leave(const NodeId& host) { return begin(Kind::leave, host).take(); }
ByteVector Roster::number(const NodeId& host, raft::MemberId member) {
  return begin(Kind::number, host).put(member.value).take();
}

void Roster::set_number(Host& host, const NodeId& name, raft::MemberId member) {
  members_.erase(host.member);
  host.member = member;
  if (member.value != 0) members_[member] = name;
}

void Roster::apply(raft::Index at, ByteSpan command) {
  FieldReader in(command);
  const auto kind = static_cast<Kind>(in.get<std::uint8_t>());
  const NodeId name{std::string(in.get_text())};
  if (!in.ok() || name.text.empty()) return;
  const auto known = hosts_.find(name);
  switch (kind) {
    case Kind::enter: {
      const bool witness = in.get<std::uint8_t>() != 0;
      if (!in.ok() || (known == hosts_.end() && hosts_.size() >= hosts_max)) return;
      Host& host = hosts_[name];
      if (host.since.value == 0) host.since = at;
      host.witness = witness;
      return;
    }
    case Kind::leave:
      if (known == hosts_.end()) return;
      members_.erase(known->second.member);
      hosts_.erase(known);
      return;
    case Kind::number: {
      const raft::MemberId member(in.get<std::uint64_t>());
      if (!in.ok() || known == hosts_.end()) return;
      set_number(known->second, name, member);
      return;
    }
  }
}

const Roster::Host* Roster::host(const NodeId& name) const {
  const auto it = hosts_.find(name);
  return it == hosts_.end() ? nullptr : &it->second;
}

NodeId Roster::host_of(raft::MemberId member) const {
  const auto it = members_.find(member);
  return it == members_.end() ? NodeId() : it->second;
}

ByteVector Roster::encode() const {
  FieldWriter out;
  out.put(static_cast<std::uint32_t>(hosts_.size()));
  for (const auto& [name, host] : hosts_)
    out.put_text(name.text).put(std::uint8_t{host.witness}).put(host.member.value).put(host.since.value);
  return out.take();
}

Result<Roster> Roster::decode(ByteSpan bytes) {
  const Failure failure(Errc::protocol_error, "the registry's member list is truncated or too long");
  FieldReader in(bytes);
  const auto count = in.get<std::uint32_t>();
  if (count > hosts_max) return failure;
  Roster roster;
  for (std::uint32_t i = 0; i < count && in.ok(); ++i) {
    const NodeId name{std::string(in.get_text())};
    Host host;
    host.witness = in.get<std::uint8_t>() != 0;
    const raft::MemberId member(in.get<std::uint64_t>());
    host.since = raft::Index(in.get<std::uint64_t>());
    roster.set_number(host, name, member);
    roster.hosts_[name] = host;
  }
  if (!in.ok() || !in.at_end()) return failure;
  return roster;
}

}  // namespace dwcp::acp
