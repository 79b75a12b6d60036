#include "engine/acp/council/disk.hpp"

#include <algorithm>

namespace dwcp::acp {
namespace {

constexpr std::string_view file_prefix = "log-";
constexpr std::size_t parts_in_record = 4096;  // of each kind

template <class Part>
std::vector<Part> piece(const std::vector<Part>& all, std::size_t begin) {
  const auto at = [&](std::size_t place) {
    return all.begin() + static_cast<std::ptrdiff_t>(std::min(place, all.size()));
  };
  return {at(begin), at(begin + parts_in_record)};
}

}  // namespace

std::string VoterDisk::name(std::uint64_t number) const {
  const std::string digits = std::to_string(number);
  return folder_ + "/" + std::string(file_prefix) + std::string(12 - std::min<std::size_t>(12, digits.size()), '0') +
         digits;
}

void VoterDisk::put(ByteVector& block, const std::optional<simplex::Snapshot>& snapshot,
                    const simplex::Parcel& records) const {
  const std::size_t parts = std::max({records.votes.size(), records.certificates.size(), records.blocks.size()});
  for (std::size_t at = 0; at == 0 || at < parts; at += parts_in_record) {
    simplex::Message record{.from = {}, .to = {}, .log = log_};
    record.parcel = {piece(records.votes, at), piece(records.certificates, at), piece(records.blocks, at)};
    if (at == 0) record.snapshot = snapshot;
    const ByteVector bytes = encode(record);
    const std::size_t end = block.size();
    block.resize(end + sizeof(std::uint32_t));
    store_le(block.data() + end, static_cast<std::uint32_t>(bytes.size()));
    block.insert(block.end(), bytes.begin(), bytes.end());
  }
}

void VoterDisk::replay(const std::string& file, const Slice& block) {
  for (std::size_t at = 0; at < block.size();) {
    FieldReader in(block.bytes().subspan(at));
    const auto size = in.get<std::uint32_t>();
    const bool whole = in.ok() && size <= in.rest().size();
    auto record = whole ? simplex::decode(block.sub(at + sizeof size, size))
                        : Result<simplex::Message>(Failure(Errc::protocol_error, "a record is truncated"));
    if (!record) throw Error(Errc::storage_failed, "'" + file + "' cannot be parsed: " + record.error().detail);
    if (record->log != log_) throw Error(Errc::storage_failed, "'" + file + "' belongs to another registry");
    simplex::Write{0, std::move(record->snapshot), std::move(record->parcel)}.make(stored_);
    at += sizeof size + size;
  }
}

Task<simplex::Stored> VoterDisk::open() {
  segment_.reset();
  stored_ = {};
  number_ = 0;
  std::vector<std::string> files = co_await platform_.storage().list(folder_);
  std::erase_if(files,
                [](const std::string& file) { return !file.starts_with(file_prefix) || file.ends_with(".new"); });
  for (; !files.empty(); files.pop_back()) {
    const std::string file = folder_ + "/" + files.back();
    Segment::Opened opened = co_await Segment::open(platform_.storage(), file, true);
    // A crash came before it had what the one before has.
    const bool is_begun = !opened.blocks.empty();
    if (!is_begun && files.size() > 1) {
      co_await platform_.storage().remove(file);
      continue;
    }
    for (const Slice& block : opened.blocks) replay(file, block);
    number_ = std::stoull(files.back().substr(file_prefix.size()));
    segment_ = std::move(opened.segment);
    files.pop_back();
    break;
  }
  for (const std::string& older : files) co_await platform_.storage().remove(folder_ + "/" + older);
  if (!segment_) segment_ = co_await Segment::create(platform_, name(++number_));
  co_return stored_;
}

Task<void> VoterDisk::erase() {
  segment_.reset();
  const std::vector<std::string> files = co_await platform_.storage().list(folder_);
  for (const std::string& file : files) co_await platform_.storage().remove(folder_ + "/" + file);
}

Task<void> VoterDisk::go_on_in_a_new_file(ByteVector block) {
  Segment next = co_await Segment::create(platform_, name(number_ + 1));
  co_await next.append(std::move(block));
  const std::string before = name(number_++);
  segment_ = std::move(next);
  co_await platform_.storage().remove(before);
}

Task<void> VoterDisk::append(std::vector<simplex::Write> writes) {
  for (const simplex::Write& write : writes) write.make(stored_);
  ByteVector block(Segment::header_size);
  if (std::ranges::any_of(writes, [](const simplex::Write& write) { return write.snapshot.has_value(); })) {
    put(block, stored_.snapshot, stored_.records);
    co_return co_await go_on_in_a_new_file(std::move(block));
  }
  for (const simplex::Write& write : writes) put(block, {}, write.records);
  co_await segment_->append(std::move(block));
}

}  // namespace dwcp::acp
