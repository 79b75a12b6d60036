#include "engine/acp/service/state.hpp"

namespace dwcp::acp {

ByteVector State::entry(Of part, ByteSpan command) {
  ByteVector entry;
  entry.reserve(1 + command.size());
  entry.push_back(static_cast<std::byte>(part));
  entry.insert(entry.end(), command.begin(), command.end());
  return entry;
}

State::Applied State::apply(raft::Index index, ByteSpan data) {
  Applied applied;
  index_ = index;
  if (data.empty()) return applied;
  const ByteSpan bytes = data.subspan(1);
  if (data.front() == static_cast<std::byte>(Of::roster)) {
    roster_.apply(index, bytes);
    return applied;
  }
  const auto command = parse_command(bytes);
  if (data.front() != static_cast<std::byte>(Of::registry)) {
    applied.answer.ruling = Ruling::not_understood;
  } else if (command) {
    applied.answer = reign_.apply(*command, Revision(index.value));
    applied.guest = guest_of(command->order);
  } else {
    applied.answer = reign_.apply(bytes);
  }
  return applied;
}

ByteVector State::encode() const {
  const ByteVector roster = roster_.encode(), reign = reign_.encode();
  FieldWriter out;
  out.put(index_.value).put(static_cast<std::uint32_t>(roster.size())).put_bytes(roster).put_bytes(reign);
  return out.take();
}

Result<State> State::decode(ByteSpan bytes) {
  FieldReader in(bytes);
  State state;
  state.index_ = raft::Index(in.get<std::uint64_t>());
  const auto size = in.get<std::uint32_t>();
  const ByteSpan hosts = in.get_bytes(size);
  if (!in.ok()) return Failure(Errc::protocol_error, "the registry state is truncated");
  auto roster = Roster::decode(hosts);
  if (!roster) return roster.error();
  auto reign = Reign::decode(in.rest());
  if (!reign) return reign.error();
  state.roster_ = std::move(*roster);
  state.reign_ = std::move(*reign);
  return state;
}

}  // namespace dwcp::acp
