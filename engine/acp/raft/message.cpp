#include "engine/acp/raft/message.hpp"

#include <algorithm>

namespace dwcp::acp::raft {
namespace {

constexpr std::uint8_t message_version = 1;
constexpr std::uint8_t flag_rejected = 1, flag_urgent = 2, flag_snapshot = 4, flag_leaves = 1;
// Far from where adding to an index or a term would begin anew.
constexpr std::uint64_t number_max = std::uint64_t{1} << 60;

Failure nonsense(std::string what) { return {Errc::protocol_error, "invalid Raft message: " + std::move(what)}; }

void put_members(FieldWriter& to, const Members& members) {
  to.put(static_cast<std::uint8_t>(members.leaves_by_itself ? flag_leaves : 0));
  for (const auto* list : {&members.voters, &members.outgoing, &members.learners, &members.next_learners}) {
    to.put(static_cast<std::uint16_t>(list->size()));
    for (const MemberId member : *list) to.put(member.value);
  }
}

bool get_members(FieldReader& from, Members& members) {
  const auto flags = from.get<std::uint8_t>();
  members.leaves_by_itself = flags & flag_leaves;
  for (auto* list : {&members.voters, &members.outgoing, &members.learners, &members.next_learners}) {
    const std::size_t count = from.get<std::uint16_t>();
    if (count > members_max || count * sizeof(std::uint64_t) > from.rest().size()) return false;
    MemberId last;
    for (std::size_t i = 0; i < count; ++i) {
      const MemberId member(from.get<std::uint64_t>());
      if (member <= last) return false;
      list->push_back(last = member);
    }
  }
  return from.ok() && flags <= flag_leaves;
}

void put_snapshot(FieldWriter& to, const Snapshot& snapshot) {
  to.put(snapshot.last.index.value).put(snapshot.last.term.value);
  put_members(to, snapshot.members);
}

bool get_snapshot(FieldReader& from, Snapshot& snapshot) {
  snapshot.last.index = Index(from.get<std::uint64_t>());
  snapshot.last.term = Term(from.get<std::uint64_t>());
  return get_members(from, snapshot.members) && snapshot.last.index.value < number_max &&
         snapshot.last.term.value < number_max;
}

// Empty when it is sound.
std::string get_entry(FieldReader& from, const Slice& bytes, Entry& entry) {
  entry.term = Term(from.get<std::uint64_t>());
  const auto kind = from.get<std::uint8_t>();
  const std::size_t length = from.get<std::uint32_t>();
  const std::size_t at = bytes.size() - from.rest().size();
  from.get_bytes(length);
  if (!from.ok()) return "entry " + std::to_string(entry.index.value) + " is truncated";
  if (kind > static_cast<std::uint8_t>(EntryKind::members))
    return "an entry of the unknown kind " + std::to_string(kind);
  entry.kind = static_cast<EntryKind>(kind);
  if (entry.kind == EntryKind::empty && length != 0) return "an empty entry with contents";
  if (length != 0) entry.data = bytes.sub(at, length);
  if (entry.kind == EntryKind::members && decode_change(entry.data.bytes()).has_error())
    return "an invalid membership change";
  return entry.term.value < number_max ? "" : "a term out of range";
}

}  // namespace

ByteVector encode(const Message& message) {
  FieldWriter to;
  const unsigned flags = (message.rejected ? flag_rejected : 0u) | (message.urgent ? flag_urgent : 0u) |
                         (message.snapshot ? flag_snapshot : 0u);
  to.put(message_version).put(static_cast<std::uint8_t>(message.kind)).put(static_cast<std::uint8_t>(flags));
  for (const std::uint64_t number : {message.from.value, message.to.value, message.term.value, message.index.value,
                                     message.log_term.value, message.commit.value, message.round})
    to.put(number);
  to.put(static_cast<std::uint32_t>(message.entries.size()));
  for (const Entry& entry : message.entries) {
    to.put(entry.term.value).put(static_cast<std::uint8_t>(entry.kind));
    to.put(static_cast<std::uint32_t>(entry.data.size())).put_bytes(entry.data.bytes());
  }
  if (message.snapshot) put_snapshot(to, *message.snapshot);
  return to.take();
}

Result<Message> decode(const Slice& bytes) {
  FieldReader from(bytes.bytes());
  Message message;
  const auto version = from.get<std::uint8_t>();
  const auto kind = from.get<std::uint8_t>();
  const auto flags = from.get<std::uint8_t>();
  for (std::uint64_t* const number : {&message.from.value, &message.to.value, &message.term.value, &message.index.value,
                                      &message.log_term.value, &message.commit.value, &message.round})
    *number = from.get<std::uint64_t>();
  const std::size_t count = from.get<std::uint32_t>();
  if (!from.ok()) return nonsense("a message of " + std::to_string(bytes.size()) + " bytes, shorter than its header");
  if (version != message_version)
    return nonsense("version " + std::to_string(version) + ", expected 1: update this host");
  if (kind > static_cast<std::uint8_t>(MessageKind::read_answer))
    return nonsense("a message of the unknown kind " + std::to_string(kind));
  message.kind = static_cast<MessageKind>(kind);
  if (flags > (flag_rejected | flag_urgent | flag_snapshot)) return nonsense("unknown flags " + std::to_string(flags));
  message.rejected = flags & flag_rejected;
  message.urgent = flags & flag_urgent;
  if (message.from.value == 0 || message.to.value == 0) return nonsense("a message without a sender or recipient");
  if (std::max({message.term.value, message.index.value, message.log_term.value, message.commit.value}) >= number_max)
    return nonsense("a term or an index out of range");
  if (count > message_entries_max || (count != 0 && message.kind != MessageKind::append))
    return nonsense(std::to_string(count) + " entries in one message");
  message.entries.reserve(std::min(count, from.rest().size() / entry_head_size));
  for (std::size_t i = 0; i < count; ++i) {
    Entry entry{.term = {}, .index = Index(message.index.value + 1 + i), .kind = {}, .data = {}};
    if (std::string wrong = get_entry(from, bytes, entry); !wrong.empty()) return nonsense(std::move(wrong));
    message.entries.push_back(std::move(entry));
  }
  if (bool(flags & flag_snapshot) != (message.kind == MessageKind::snapshot))
    return nonsense("an unexpected or missing snapshot");
  if (flags & flag_snapshot && !get_snapshot(from, message.snapshot.emplace())) return nonsense("a damaged snapshot");
  if (!from.ok() || !from.at_end()) return nonsense("a message with trailing bytes");
  return message;
}

ByteVector encode(const Change& change) {
  FieldWriter to;
  to.put(static_cast<std::uint8_t>(change.way)).put(static_cast<std::uint16_t>(change.steps.size()));
  for (const Change::Step& step : change.steps) to.put(static_cast<std::uint8_t>(step.kind)).put(step.member.value);
  return to.take();
}

Result<Change> decode_change(ByteSpan bytes) {
  FieldReader from(bytes);
  Change change;
  const auto way = from.get<std::uint8_t>();
  const std::size_t count = from.get<std::uint16_t>();
  if (!from.ok() || way > static_cast<std::uint8_t>(Change::Way::joint_until_told) || count > members_max ||
      from.rest().size() != count * 9)
    return nonsense("a damaged membership change");
  change.way = static_cast<Change::Way>(way);
  for (std::size_t i = 0; i < count; ++i) {
    const auto kind = from.get<std::uint8_t>();
    const MemberId member(from.get<std::uint64_t>());
    if (kind > static_cast<std::uint8_t>(Change::Kind::remove) || member.value == 0)
      return nonsense("a membership change with a step of the unknown kind " + std::to_string(kind) +
                      ", or without a member");
    change.steps.push_back({static_cast<Change::Kind>(kind), member});
  }
  return change;
}

ByteVector encode(const Snapshot& snapshot) {
  FieldWriter to;
  put_snapshot(to, snapshot);
  return to.take();
}

Result<Snapshot> decode_snapshot(ByteSpan bytes) {
  FieldReader from(bytes);
  Snapshot snapshot;
  if (!get_snapshot(from, snapshot) || !from.at_end()) return nonsense("damaged snapshot metadata");
  return snapshot;
}

}  // namespace dwcp::acp::raft
