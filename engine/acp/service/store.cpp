#include "engine/acp/service/store.hpp"

#include <algorithm>

#include "engine/base/checksum.hpp"
#include "engine/platform/state_file.hpp"

namespace dwcp::acp {
namespace {

using raft::Entry;
using raft::Index;
using raft::Mark;
using raft::Term;
using Votes = Store::Votes;

constexpr std::string_view snapshot_magic = "dwcpacs1", log_prefix = "log-";
constexpr std::size_t entry_header_size = 21;
constexpr std::uint8_t restarts = 1;

template <class T>
void put(ByteVector& out, T value) {
  const std::size_t at = out.size();
  out.resize(at + sizeof(T));
  store_le(out.data() + at, value);
}

void put(ByteVector& out, const Votes& votes, const std::optional<Mark>& restart, std::span<const Entry> entries) {
  put(out, votes.term.value);
  put(out, votes.vote.value);
  put(out, votes.commit.value);
  put(out, restart ? restarts : std::uint8_t{0});
  if (restart) {
    put(out, restart->index.value);
    put(out, restart->term.value);
  }
  put(out, static_cast<std::uint32_t>(entries.size()));
  for (const Entry& entry : entries) {
    put(out, entry.term.value);
    put(out, entry.index.value);
    put(out, static_cast<std::uint8_t>(entry.kind));
    put(out, static_cast<std::uint32_t>(entry.data.size()));
    out.insert(out.end(), entry.data.bytes().begin(), entry.data.bytes().end());
  }
}

std::size_t size_of(const raft::Write& write) {
  std::size_t size = 64;
  for (const Entry& entry : write.entries) size += entry_header_size + entry.data.size();
  return size;
}

Error unusable(const std::string& name, const std::string& why, const std::string& folder) {
  return {Errc::storage_failed, "'" + name + "' " + why + "; remove the directory '" + folder +
                                    "' and restart the agent: this host then rejoins as a new member"};
}

}  // namespace

Store::Store(platform::Platform& platform, std::string folder)
    : platform_(platform), folder_(std::move(folder)), rolling_(platform, platform.control()) {}

std::string Store::log_name(std::uint64_t number) const {
  std::string digits = std::to_string(number);
  digits.insert(0, 12 - std::min<std::size_t>(12, digits.size()), '0');
  return folder_ + "/" + std::string(log_prefix) + digits;
}

// ---- the snapshot, which is also what makes this host a member

Task<void> Store::write_snapshot(raft::Snapshot snapshot, Slice state) {
  const ByteVector mark = raft::encode(snapshot);
  ByteVector file;
  file.reserve(64 + mark.size() + state.size());
  file.insert(file.end(), as_bytes(snapshot_magic).begin(), as_bytes(snapshot_magic).end());
  put(file, membership_.registry);
  put(file, membership_.life);
  put(file, membership_.self.value);
  put(file, static_cast<std::uint32_t>(mark.size()));
  file.insert(file.end(), mark.begin(), mark.end());
  put(file, static_cast<std::uint64_t>(state.size()));
  file.insert(file.end(), state.bytes().begin(), state.bytes().end());
  put(file, crc32c(file));
  co_await platform::replace_file(platform_.storage(), folder_ + "/snapshot", file);
}

Task<void> Store::read_snapshot() {
  const std::string name = folder_ + "/snapshot";
  const auto in = co_await platform_.storage().open(name, platform::OpenMode::read);
  const Bytes size = co_await in->size();
  ByteVector content(size.value);
  content.resize(co_await in->read_at(0, content));
  const Slice file = Slice::adopt(std::move(content));
  const std::size_t end = file.size() < 4 ? 0 : file.size() - 4;
  FieldReader fields(file.bytes().first(end));
  const bool whole = end > 0 && crc32c(file.bytes().first(end)) == load_le<std::uint32_t>(file.bytes().data() + end) &&
                     as_text(fields.get_bytes(snapshot_magic.size())) == snapshot_magic;
  if (!whole) throw unusable(name, "is damaged", folder_);
  membership_.registry = fields.get<std::uint64_t>();
  membership_.life = fields.get<std::uint32_t>();
  membership_.self = raft::MemberId(fields.get<std::uint64_t>());
  const auto mark_size = fields.get<std::uint32_t>();
  const auto mark = raft::decode_snapshot(fields.get_bytes(mark_size));
  const auto state_size = fields.get<std::uint64_t>();
  if (!mark || !fields.ok() || state_size != fields.rest().size())
    throw unusable(name, "has an unsupported format version", folder_);
  stored_.snapshot = *mark;
  state_ = file.sub(end - state_size, state_size);
}

// ---- the beginning

Task<void> Store::begin(Membership who, raft::Snapshot snapshot, ByteSpan state) {
  co_await erase();
  membership_ = who;
  Slice owned = Slice::copy_of(state);
  co_await write_snapshot(std::move(snapshot), std::move(owned));
}

// What is left without a snapshot is of no member, and goes.
Task<void> Store::erase() {
  segment_.reset();
  older_.clear();
  co_await platform_.storage().remove(folder_ + "/snapshot");
  const auto names = co_await platform_.storage().list(folder_);
  for (const std::string& name : names)
    if (name.starts_with(log_prefix)) co_await platform_.storage().remove(folder_ + "/" + name);
}

Task<bool> Store::open() {
  segment_.reset();
  older_.clear();
  stored_ = {};
  state_ = {};
  number_ = 0;
  last_ = Index(0);
  log_size_ = Bytes(0);
  if (!co_await platform_.storage().exists(folder_ + "/snapshot")) {
    co_await erase();
    co_return false;
  }
  co_await read_snapshot();
  std::vector<std::string> names = co_await platform_.storage().list(folder_);
  std::erase_if(names, [](const std::string& name) { return !name.starts_with(log_prefix) || name.ends_with(".new"); });
  for (const std::string& name : names) {
    const bool newest = name == names.back();
    std::optional<Segment::Opened> opened;
    std::string failure;
    try {
      opened = co_await Segment::open(platform_.storage(), folder_ + "/" + name, newest);
    } catch (const Error& error) {
      failure = error.detail();
    }
    if (!opened)
      throw Error(Errc::storage_failed, failure + "; remove the directory '" + folder_ +
                                            "' and restart the agent: this host then rejoins as a new member");
    if (segment_) older_.emplace(number_, last_);
    number_ = std::stoull(name.substr(log_prefix.size()));
    last_ = Index(0);
    for (const Slice& block : opened->blocks) replay(name, block.bytes(), block);
    segment_ = std::move(opened->segment);
  }
  const bool agrees = join_log_to_snapshot(names.empty() ? "snapshot" : names.back());
  votes_ = {stored_.term, stored_.vote, stored_.commit};
  if (!agrees) {
    co_await roll(stored_.snapshot.last);
    co_await drop_covered(Index(~std::uint64_t{0}));
  } else if (!segment_) {
    co_await roll(std::nullopt);
  }
  co_return true;
}

void Store::replay(const std::string& name, ByteSpan block, const Slice& owner) {
  std::vector<Entry>& log = stored_.entries;
  FieldReader fields(block);
  while (!fields.at_end()) {
    stored_.term = Term(fields.get<std::uint64_t>());
    stored_.vote = raft::MemberId(fields.get<std::uint64_t>());
    stored_.commit = Index(fields.get<std::uint64_t>());
    if (fields.get<std::uint8_t>() & restarts) {
      fields.get<std::uint64_t>();
      fields.get<std::uint64_t>();
      log.clear();
    }
    const auto count = fields.get<std::uint32_t>();
    for (std::uint32_t i = 0; i < count && fields.ok(); ++i) {
      Entry entry;
      entry.term = Term(fields.get<std::uint64_t>());
      entry.index = Index(fields.get<std::uint64_t>());
      entry.kind = static_cast<raft::EntryKind>(fields.get<std::uint8_t>());
      const auto size = fields.get<std::uint32_t>();
      const std::size_t at = block.size() - fields.rest().size();
      if (fields.get_bytes(size).size() == size) entry.data = owner.sub(at, size);
      while (!log.empty() && log.back().index >= entry.index) log.pop_back();
      if (!log.empty() && log.back().index + Index(1) != entry.index)
        throw unusable(folder_ + "/" + name, "does not continue the previous log segment", folder_);
      last_ = std::max(last_, entry.index);
      log.push_back(std::move(entry));
    }
    if (!fields.ok()) throw unusable(folder_ + "/" + name, "has an unsupported format version", folder_);
  }
}

// A crash may lie between a snapshot that came from the leader and the log's restart behind it: then the log is of
// before, and holds only where it agrees with the snapshot (Ongaro, Ousterhout 2014, figure 13).
bool Store::join_log_to_snapshot(const std::string& name) {
  const Mark last = stored_.snapshot.last;
  std::vector<Entry>& log = stored_.entries;
  stored_.commit = std::max(stored_.commit, last.index);
  stored_.term = std::max(stored_.term, last.term);
  if (log.empty() || log.front().index == last.index + Index(1)) return true;
  if (log.front().index > last.index)
    throw unusable(folder_ + "/" + name, "begins after the end of the snapshot", folder_);
  const auto covered = last.index.value - log.front().index.value;
  const bool agrees = covered < log.size() && log[covered].term == last.term;
  log.erase(log.begin(), agrees ? log.begin() + static_cast<std::ptrdiff_t>(covered) + 1 : log.end());
  return agrees;
}

// ---- meanwhile

Task<void> Store::append(std::vector<Write> writes) {
  const auto turn = co_await rolling_.lock();
  std::size_t size = Segment::header_size;
  for (const Write& one : writes) size += size_of(one.write);
  ByteVector block(Segment::header_size);
  block.reserve(size);
  for (Write& one : writes) {
    votes_ = {one.write.term, one.write.vote, one.write.commit};
    if (one.write.snapshot) {
      // What comes before it in this block would be forgotten anyway.
      block.resize(Segment::header_size);
      const Mark last = one.write.snapshot->last;
      co_await write_snapshot(*one.write.snapshot, std::move(one.state));
      co_await roll(last);
      co_await drop_covered(Index(~std::uint64_t{0}));
    }
    put(block, votes_, std::nullopt, one.write.entries);
    if (!one.write.entries.empty()) last_ = std::max(last_, one.write.entries.back().index);
  }
  log_size_ += Bytes(block.size());
  ++syncs_;
  co_await segment_->append(std::move(block));
}

Task<void> Store::save(raft::Snapshot snapshot, Slice state) {
  const Index last = snapshot.last.index;
  co_await write_snapshot(std::move(snapshot), std::move(state));
  const auto turn = co_await rolling_.lock();
  co_await roll(std::nullopt);
  co_await drop_covered(last);
}

Task<void> Store::renew() {
  const auto turn = co_await rolling_.lock();
  co_await roll(std::nullopt);
}

// A new segment begins with what the others said last of votes, so that they may go.
Task<void> Store::roll(std::optional<Mark> restart) {
  Segment next = co_await Segment::create(platform_, log_name(number_ + 1));
  if (segment_) older_.emplace(number_, last_);
  segment_ = std::move(next);
  ++number_;
  last_ = Index(0);
  log_size_ = Bytes(0);
  ByteVector block(Segment::header_size);
  put(block, votes_, restart, {});
  ++syncs_;
  co_await segment_->append(std::move(block));
}

Task<void> Store::drop_covered(Index upto) {
  while (!older_.empty() && older_.begin()->second <= upto) {
    const std::uint64_t number = older_.begin()->first;
    co_await platform_.storage().remove(log_name(number));
    older_.erase(older_.begin());
  }
}

}  // namespace dwcp::acp
