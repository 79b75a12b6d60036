#include "engine/migration/handover/ledger.hpp"

#include <algorithm>

#include "engine/base/assert.hpp"

namespace dwcp::migration {
namespace {

// 2 had no UUID, and 1 no partner either. 4 is written of hand-overs that a cluster decides, so that an older agent can
// go on with the others.
constexpr std::uint8_t entry_version = 4, version_without_cluster = 3;
constexpr std::uint8_t flag_by_cluster = 1, flag_whole = 2;
constexpr std::size_t paths_max = 64;
// Of one hand-over, also when a restart or two repeats some.
constexpr std::uint64_t entries_to_come = 6, entries_to_come_by_cluster = 8;
constexpr Bytes partner_max{256};  // its first entry may not know it yet

Bytes room_after(const Entry& entry, ByteSpan bytes) {
  return (platform::Journal::size_of(bytes) + partner_max) *
         (entry.by_cluster ? entries_to_come_by_cluster : entries_to_come);
}

}  // namespace

ByteVector encode(const Entry& entry) {
  FieldWriter out;
  out.put(entry.by_cluster ? entry_version : version_without_cluster).put_text(entry.vm.text).put(entry.epoch.value);
  out.put(static_cast<std::uint8_t>(entry.role)).put(static_cast<std::uint8_t>(entry.step));
  out.put(static_cast<std::uint8_t>(entry.peer.size()));
  for (const auto& path : entry.peer) out.put_text(platform::to_string(path));
  out.put_text(entry.partner.text).put_text(entry.uuid);
  if (entry.by_cluster)
    out.put(static_cast<std::uint8_t>(flag_by_cluster | (entry.whole ? flag_whole : std::uint8_t{0})));
  return out.take();
}

Result<Entry> decode_entry(ByteSpan bytes) {
  FieldReader in(bytes);
  const auto bad = [](const std::string& why) { return Failure(Errc::storage_failed, "ownership journal: " + why); };
  const auto version = in.get<std::uint8_t>();
  if (version < 1 || version > entry_version) return bad("entry of unknown version " + std::to_string(version));
  Entry entry;
  entry.vm = VmId(std::string(in.get_text()));
  entry.epoch = Epoch(in.get<std::uint64_t>());
  const auto role = in.get<std::uint8_t>();
  const auto step = in.get<std::uint8_t>();
  const auto paths = in.get<std::uint8_t>();
  const unsigned steps = version >= 4 ? 12 : 10;
  if (!in.ok() || role < 1 || role > 2 || step < 1 || step > steps || paths > paths_max) return bad("entry is damaged");
  entry.role = static_cast<Role>(role);
  entry.step = static_cast<Step>(step);
  for (unsigned i = 0; i < paths; ++i) {
    auto path = platform::parse_endpoint(in.get_text());
    if (!path) return path.error();
    entry.peer.push_back(*path);
  }
  if (version >= 2) entry.partner = NodeId(std::string(in.get_text()));
  if (version >= 3) entry.uuid = std::string(in.get_text());
  if (version >= 4) {
    const auto flags = in.get<std::uint8_t>();
    if (in.ok() && (flags & ~flag_whole) != flag_by_cluster) return bad("entry has unknown flags");
    entry.by_cluster = true;
    entry.whole = (flags & flag_whole) != 0;
  }
  if (!in.ok() || !in.at_end()) return bad("entry has a wrong length");
  return entry;
}

bool is_settled(const Entry& entry) {
  switch (entry.step) {
    case Step::intent:
    case Step::prepared:
    case Step::committed:
    case Step::asking:
    case Step::asked:
      return false;
    case Step::aborted:  // the source still has to tell the destination
      return entry.role == Role::destination;
    default:
      return true;
  }
}

bool same_guest(const Entry& entry, const VmId& vm, const std::string& uuid) {
  return entry.uuid.empty() || uuid.empty() ? entry.vm == vm : entry.uuid == uuid;
}

CommitAnswer answer_commit(const std::optional<Entry>& known, GuestState guest) {
  if (!known) return guest == GuestState::absent ? CommitAnswer::refuse : CommitAnswer::unknown;
  if (known->step == Step::owned || known->step == Step::serving) return CommitAnswer::running;
  const bool promised = known->step == Step::prepared || known->step == Step::asked;
  return promised && guest != GuestState::absent ? CommitAnswer::run : CommitAnswer::refuse;
}

namespace {

bool step_fits_role(const Entry& entry) {
  const Step step = entry.step;
  if (step == Step::intent || step == Step::aborted) return true;
  const bool of_destination = step == Step::prepared || step == Step::asked || step == Step::owned ||
                              step == Step::serving || step == Step::refused;
  return of_destination == (entry.role == Role::destination);
}

// Of two decisions the first that was written counts: the source's, and the destination's never to run the guest. What
// the cluster was asked is not for the source to decide any more.
bool contradicts(Step before, const Entry& next) {
  if (next.role == Role::destination)
    return before == Step::refused && next.step != Step::refused && next.step != Step::aborted;
  const bool given_up = before == Step::aborted || before == Step::rejected || before == Step::taken_back;
  const bool given_away = before == Step::committed || before == Step::done || before == Step::asking;
  return (given_up && (next.step == Step::committed || next.step == Step::asking)) ||
         (given_away && next.step == Step::aborted);
}

}  // namespace

Ledger::Key::Key(const Entry& entry)
    : Key(entry.vm, entry.epoch, entry.role, entry.role == Role::destination ? entry.partner : NodeId()) {}

Ledger::Ledger(platform::Platform& platform, platform::Journal journal)
    : platform_(platform), journal_(std::move(journal)), writing_(platform, platform.control()) {}

Task<std::unique_ptr<Ledger>> Ledger::open(platform::Platform& platform) {
  auto journal = co_await platform::Journal::open(platform.storage(), "ownership.journal");
  std::unique_ptr<Ledger> ledger(new Ledger(platform, std::move(journal)));
  for (const auto& record : ledger->journal_.recovered()) ledger->apply(decode_entry(record).value());
  co_return ledger;
}

Task<void> Ledger::record(Entry entry) {
  const auto guard = co_await writing_.lock();
  if (const auto before = entries_.find(Key(entry));
      before != entries_.end() && contradicts(before->second.step, entry))
    throw Error(Errc::ownership_conflict, "the hand-over of VM '" + entry.vm.text + "' under epoch " +
                                              std::to_string(entry.epoch.value) + " already has a different outcome");
  co_await write(std::move(entry));
}

Task<void> Ledger::withdraw(Entry entry) {
  DWCP_ASSERT(entry.role == Role::source, entry.vm, entry.epoch, entry.role, entry.step);
  const auto guard = co_await writing_.lock();
  entry.step = Step::aborted;
  co_await write(std::move(entry));
}

Task<void> Ledger::write(Entry entry) {
  DWCP_ASSERT(step_fits_role(entry), entry.vm, entry.epoch, entry.role, entry.step);
  const ByteVector bytes = encode(entry);
  const bool begins = entry.step == Step::intent;
  co_await journal_.append(bytes, begins ? room_for_the_rest() + room_after(entry, bytes) : Bytes(0));
  apply(entry);
  if (on_change_) on_change_();
  if (++records_ < records_before_compaction && !platform_.maybe("ledger.compact_early")) co_return;
  records_ = 0;
  co_await compact();
}

// What was to be recorded is, whatever becomes of this. On a full disk the old journal goes on, and is tried again
// later.
Task<void> Ledger::compact() {
  try {
    co_await journal_.rewrite(snapshot(), room_for_the_rest());
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    platform_.record("ledger.not_compacted", {{"failure", error.what()}});
  }
}

Bytes Ledger::room_for_the_rest() const {
  Bytes room{0};
  for (const auto& [key, entry] : entries_)
    if (!is_settled(entry)) room += room_after(entry, encode(entry));
  return room;
}

void Ledger::apply(const Entry& entry) {
  for (auto it = entries_.begin(); it != entries_.end();) {
    const Entry& old = it->second;
    const bool superseded = is_settled(old) && old.role == entry.role && old.epoch < entry.epoch &&
                            same_guest(old, entry.vm, entry.uuid) &&
                            (entry.role == Role::source || old.partner == entry.partner);
    it = superseded ? entries_.erase(it) : std::next(it);
  }
  // A guest that was offered and did not come has left nothing here, and nobody asks for it as for one that might have.
  if (entry.role == Role::destination && entry.step == Step::aborted)
    entries_.erase(Key(entry));
  else
    entries_.insert_or_assign(Key(entry), entry);
}

std::vector<ByteVector> Ledger::snapshot() const {
  // Replaying the compacted journal must put every entry back under its key.
  for (const auto& [key, entry] : entries_) DWCP_ASSERT(key == Key(entry), key.vm, key.epoch, entry.vm, entry.epoch);
  std::vector<ByteVector> records;
  for (const auto& [key, entry] : entries_) records.push_back(encode(entry));
  return records;
}

std::vector<Entry> Ledger::latest() const {
  const auto is_newer = [](const Entry& one, const Entry& than) {
    if (!same_guest(one, than.vm, than.uuid)) return false;
    return one.uuid.empty() == than.uuid.empty() ? one.epoch > than.epoch : than.uuid.empty();
  };
  std::vector<Entry> all;
  for (auto first = entries_.begin(); first != entries_.end();) {
    // Entries of one name lie side by side, a few at the most.
    const auto end =
        std::find_if(first, entries_.end(), [&](const auto& one) { return one.first.vm != first->first.vm; });
    for (auto it = first; it != end; ++it)
      if (std::none_of(first, end, [&](const auto& other) { return is_newer(other.second, it->second); }))
        all.push_back(it->second);
    first = end;
  }
  return all;
}

std::optional<Entry> Ledger::find_outgoing(const VmId& vm, Epoch epoch) const {
  const auto it = entries_.find(Key(vm, epoch, Role::source, NodeId()));
  return it == entries_.end() ? std::nullopt : std::optional(it->second);
}

std::optional<Entry> Ledger::find_incoming(const VmId& vm, Epoch epoch, const NodeId& from) const {
  auto it = entries_.find(Key(vm, epoch, Role::destination, from));
  if (it == entries_.end()) it = entries_.find(Key(vm, epoch, Role::destination, NodeId()));  // of version 1
  return it == entries_.end() ? std::nullopt : std::optional(it->second);
}

std::vector<Entry> Ledger::unsettled() const {
  std::vector<Entry> open;
  for (const auto& [key, entry] : entries_)
    if (!is_settled(entry)) open.push_back(entry);
  return open;
}

Epoch Ledger::highest_epoch(const VmId& vm, const std::string& uuid, Epoch most) const {
  Epoch highest{0};
  for (const auto& [key, entry] : entries_)
    if (entry.epoch <= most && (uuid.empty() ? entry.vm == vm : entry.uuid == uuid))
      highest = std::max(highest, entry.epoch);
  return highest;
}

}  // namespace dwcp::migration
