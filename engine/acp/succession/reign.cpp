#include "engine/acp/succession/reign.hpp"

#include <algorithm>

#include "engine/security/digest.hpp"

namespace dwcp::acp {
namespace {

constexpr std::uint8_t layout = 2;  // a registry alone begins with 1

Failure not_a_reign(const std::string& why) { return {Errc::protocol_error, "a log snapshot " + why}; }

}  // namespace

Reign Reign::after(const Reign& former) {
  const Seal& seal = former.seal_.value();
  Reign next(seal.next);
  next.registry_ = former.registry_;
  next.log_ = seal.log;
  next.began_with_ = security::sha256_of(write(seal));
  return next;
}

Answer Reign::apply(const Command& command, Revision at) {
  if (next_) return {Ruling::moved};
  return registry_.apply(std::max(at, registry_.revision() + Revision(1)), command);
}

Answer Reign::apply(ByteSpan entry) {
  const auto ruling = [](bool fits) { return Answer{fits ? Ruling::done : Ruling::not_understood}; };
  if (auto close = parse_close(entry)) {
    if (next_) return ruling(close->next == *next_);
    if (!is_wanted(registry_, present_, close->next)) return ruling(false);
    next_ = std::move(close->next);
    return ruling(true);
  }
  if (const auto seal = parse_seal(entry)) {
    if (!seal_ && to_seal() == seal) seal_ = seal;
    return ruling(seal_ == seal);
  }
  return ruling(false);
}

std::optional<Seal> Reign::to_seal() const {
  if (!next_ || seal_) return {};
  return Seal{*next_, log_ + 1, registry_.revision().value, security::sha256_of(registry_.encode()), began_with_};
}

ByteVector Reign::encode() const {
  if (log_ == 1 && is_open()) return registry_.encode();
  const ByteVector present = write(present_), end = seal_ ? write(*seal_) : next_ ? write(Close{*next_}) : ByteVector();
  FieldWriter to;
  to.put(layout).put(log_).put_bytes(began_with_).put_text(as_text(present)).put_text(as_text(end));
  return to.put_bytes(registry_.encode()).take();
}

Result<Reign> Reign::decode(ByteSpan bytes, Successor first) {
  Reign reign(std::move(first));
  FieldReader from(bytes);
  if (from.get<std::uint8_t>() != layout) {
    auto alone = Registry::decode(bytes);
    if (!alone) return alone.error();
    reign.registry_ = std::move(*alone);
    return reign;
  }
  reign.log_ = from.get<std::uint64_t>();
  const ByteSpan began_with = from.get_bytes(sizeof(StateDigest));
  const ByteSpan present = as_bytes(from.get_text()), end = as_bytes(from.get_text());
  if (!from.ok()) return not_a_reign("is truncated");
  auto registry = Registry::decode(from.rest());
  if (!registry) return registry.error();
  reign.registry_ = std::move(*registry);
  std::ranges::copy(began_with, reign.began_with_.begin());
  const auto who = parse_successor(present);
  if (!who) return not_a_reign("has no valid list of voters");
  reign.present_ = *who;
  if (const auto close = parse_close(end)) reign.next_ = close->next;
  if ((reign.seal_ = parse_seal(end))) reign.next_ = reign.seal_->next;
  if (!end.empty() && !reign.next_) return not_a_reign("has an invalid final record");
  if (reign.seal_ && security::sha256_of(from.rest()) != reign.seal_->state)
    return Failure(Errc::untrusted,
                   "the initial state of log " + std::to_string(reign.seal_->log) + " differs from the sealed state");
  return reign;
}

}  // namespace dwcp::acp
