#include "engine/acp/simplex/message.hpp"

#include <algorithm>

namespace dwcp::acp::simplex {
namespace {

constexpr std::uint8_t wire_version = 1;
constexpr unsigned flag_asks = 1, flag_snapshot = 2;
constexpr std::uint64_t height_max = std::uint64_t{1} << 60;  // far from where counting would begin anew

Failure no_voter_writes(std::string what) {
  return {Errc::protocol_error, "invalid Simplex message: " + std::move(what)};
}

void put(FieldWriter& to, const Subject& subject) {
  to.put(static_cast<std::uint8_t>(subject.kind)).put(subject.height.value).put_bytes(subject.digest);
}

void put(FieldWriter& to, Voter voter, const Signature& signature) {
  to.put(static_cast<std::uint8_t>(voter.value)).put_bytes(signature);
}

void put(FieldWriter& to, const Vote& vote) {
  to.put(static_cast<std::uint8_t>(vote.voter.value));
  put(to, vote.subject);
  to.put_bytes(vote.signature);
}

void put(FieldWriter& to, const Certificate& certificate) {
  put(to, certificate.subject);
  to.put(static_cast<std::uint8_t>(certificate.votes.size()));
  for (const auto& vote : certificate.votes) put(to, vote.voter, vote.signature);
}

void put(FieldWriter& to, const Slice& data) {
  to.put(static_cast<std::uint32_t>(data.size())).put_bytes(data.bytes());
}

void put(FieldWriter& to, const Block& block) {
  to.put(block.height.value).put(block.parent_height.value).put_bytes(block.parent);
  to.put(static_cast<std::uint16_t>(block.commands.size()));
  for (const Slice& command : block.commands) put(to, command);
}

void put(FieldWriter& to, const Snapshot& snapshot) {
  to.put(snapshot.height.value).put_bytes(snapshot.block);
  put(to, snapshot.certificate);
  put(to, snapshot.state);
}

// Reads parts; each function says whether a voter would write such a part.
class Parts {
 public:
  explicit Parts(const Slice& bytes) : bytes_(bytes), from_(bytes.bytes()) {}

  FieldReader& fields() { return from_; }

  template <std::size_t size>
  bool get(std::array<std::byte, size>& bytes) {
    const ByteSpan read = from_.get_bytes(size);
    if (!from_.ok()) return false;
    std::ranges::copy(read, bytes.begin());
    return true;
  }
  bool get(Voter& voter) {
    voter = Voter(from_.get<std::uint8_t>());
    return voter != Voter();
  }
  bool get(Height& height) {
    height = Height(from_.get<std::uint64_t>());
    return height.value < height_max;
  }
  bool get(Subject& subject) {
    const auto kind = from_.get<std::uint8_t>();
    subject.kind = static_cast<VoteKind>(kind);
    return kind <= static_cast<std::uint8_t>(VoteKind::checkpoint) && get(subject.height) && get(subject.digest) &&
           (subject.kind != VoteKind::skip || subject.digest == Digest{});
  }
  bool get(Vote& vote) { return get(vote.voter) && get(vote.subject) && get(vote.signature); }
  bool get(Certificate& certificate) {
    if (!get(certificate.subject)) return false;
    certificate.votes.resize(from_.get<std::uint8_t>());
    Voter last;
    for (auto& vote : certificate.votes) {
      if (!get(vote.voter) || !get(vote.signature) || vote.voter <= last) return false;
      last = vote.voter;
    }
    return true;
  }
  bool get(Slice& data, std::size_t most) {
    const std::size_t length = from_.get<std::uint32_t>(), at = bytes_.size() - from_.rest().size();
    if (!from_.ok() || length > most || length > from_.rest().size()) return false;
    from_.get_bytes(length);
    if (length != 0) data = bytes_.sub(at, length);
    return true;
  }
  bool get(Slice& command) { return get(command, command_size_max); }
  bool get(Block& block) {
    if (!get(block.height) || !get(block.parent_height) || !get(block.parent)) return false;
    return get(block.commands, from_.get<std::uint16_t>()) && is_sound(block);
  }
  bool get(Snapshot& snapshot) {
    return get(snapshot.height) && get(snapshot.block) && get(snapshot.certificate) &&
           get(snapshot.state, bytes_.size());
  }
  template <class Part>
  bool get(std::vector<Part>& parts, std::size_t count) {
    if (count > parts_max) return false;
    for (std::size_t i = 0; i < count && from_.ok(); ++i)
      if (!get(parts.emplace_back())) return false;
    return from_.ok();
  }

 private:
  const Slice& bytes_;
  FieldReader from_;
};

}  // namespace

ByteVector encode(const Block& block) {
  FieldWriter to;
  put(to, block);
  return to.take();
}

ByteVector encode(const Message& message) {
  FieldWriter to;
  const auto put_voter = [&](Voter voter) { to.put(static_cast<std::uint8_t>(voter.value)); };
  to.put(wire_version);
  put_voter(message.from);
  put_voter(message.to);
  to.put(static_cast<std::uint8_t>((message.asks ? flag_asks : 0) | (message.snapshot ? flag_snapshot : 0)));
  to.put_bytes(message.log).put(message.height.value).put(message.finalised.value);
  const Parcel& parcel = message.parcel;
  for (const std::size_t count :
       {parcel.votes.size(), parcel.certificates.size(), parcel.blocks.size(), parcel.commands.size()})
    to.put(static_cast<std::uint16_t>(count));
  for (const Vote& vote : parcel.votes) put(to, vote);
  for (const Certificate& certificate : parcel.certificates) put(to, certificate);
  for (const Block& block : parcel.blocks) put(to, block);
  for (const Slice& command : parcel.commands) put(to, command);
  if (message.snapshot) put(to, *message.snapshot);
  return to.take();
}

Result<Message> decode(const Slice& bytes) {
  Parts parts(bytes);
  FieldReader& from = parts.fields();
  const auto version = from.get<std::uint8_t>();
  if (from.ok() && version != wire_version)
    return no_voter_writes("version " + std::to_string(version) + ", expected 1: update this host");
  Message message;
  message.from = Voter(from.get<std::uint8_t>());
  message.to = Voter(from.get<std::uint8_t>());
  const auto flags = from.get<std::uint8_t>();
  if (flags > (flag_asks | flag_snapshot)) return no_voter_writes("unknown flags " + std::to_string(flags));
  message.asks = flags & flag_asks;
  if (!parts.get(message.log) || !parts.get(message.height) || !parts.get(message.finalised))
    return no_voter_writes("a truncated message, or a height out of range");
  const std::size_t votes = from.get<std::uint16_t>(), certificates = from.get<std::uint16_t>(),
                    blocks = from.get<std::uint16_t>(), commands = from.get<std::uint16_t>();
  Parcel& parcel = message.parcel;
  if (!parts.get(parcel.votes, votes)) return no_voter_writes("a malformed vote");
  if (!parts.get(parcel.certificates, certificates)) return no_voter_writes("a malformed certificate");
  if (!parts.get(parcel.blocks, blocks)) return no_voter_writes("a malformed block");
  if (!parts.get(parcel.commands, commands)) return no_voter_writes("a malformed command");
  if (flags & flag_snapshot && !parts.get(message.snapshot.emplace())) return no_voter_writes("a damaged snapshot");
  if (!from.ok() || !from.at_end()) return no_voter_writes("a message that is truncated or has trailing bytes");
  return message;
}

}  // namespace dwcp::acp::simplex
