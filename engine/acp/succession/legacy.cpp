#include "engine/acp/succession/legacy.hpp"

#include "engine/acp/simplex/message.hpp"
#include "engine/security/digest.hpp"

namespace dwcp::acp {

StateDigest Legacy::origin() const { return security::sha256_of(write(*last.seal())); }

bool Legacy::is_signed(const simplex::Digest& by, std::size_t voters, const simplex::Keys& keys) const {
  const simplex::Subject subject{simplex::VoteKind::checkpoint, snapshot.height,
                                 digest_of_checkpoint(snapshot.block, snapshot.state.bytes(), keys)};
  return log == by && snapshot.certificate.subject == subject && holds(snapshot.certificate, log, voters, keys);
}

Slice write_legacy(const Reign& last) { return write_legacy({}, {{}, {}, Slice::adopt(last.encode()), {}}); }

Slice write_legacy(const simplex::Digest& log, simplex::Snapshot snapshot) {
  simplex::Message message{.from = {}, .to = {}, .log = log};
  message.snapshot = std::move(snapshot);
  return Slice::adopt(encode(message));
}

Result<Legacy> parse_legacy(const Slice& bytes) {
  auto message = simplex::decode(bytes);
  if (!message) return message.error();
  if (!message->snapshot) return Failure(Errc::protocol_error, "a log's final snapshot has no state");
  auto last = Reign::decode(message->snapshot->state.bytes());
  if (!last) return last.error();
  if (!last->seal()) return Failure(Errc::protocol_error, "a final snapshot of a log that is still open");
  return Legacy{std::move(*last), message->log, std::move(*message->snapshot)};
}

}  // namespace dwcp::acp
