#include "engine/ass/guard.hpp"

#include <algorithm>

#include "engine/base/checksum.hpp"
#include "engine/security/voucher.hpp"

namespace dwcp::ass {
namespace {

using security::AgentPublicKey;

constexpr std::size_t holders_max = 2 * members_max;

Failure not_believed(const std::string& why) { return {Errc::untrusted, why}; }

// What a card says: whose keys these are, and in which life.
struct Claim {
  std::string cluster, host;
  std::uint32_t life = 0;
  AgentPublicKey key;
};

ByteVector write(const Claim& claim) {
  FieldWriter writer;
  writer.put_text(claim.cluster).put_text(claim.host).put(claim.life);
  writer.put_bytes(claim.key.signing).put_bytes(claim.key.agreement);
  return writer.take();
}

Result<Claim> parse_claim(ByteSpan bytes) {
  FieldReader reader(bytes);
  Claim claim;
  claim.cluster = reader.get_text();
  claim.host = reader.get_text();
  claim.life = reader.get<std::uint32_t>();
  for (auto* key : {&claim.key.signing, &claim.key.agreement}) {
    const ByteSpan part = reader.get_bytes(key->size());
    std::copy(part.begin(), part.end(), key->begin());
  }
  if (!reader.ok() || !reader.at_end() || claim.host.empty()) return not_believed("a malformed identity card");
  return claim;
}

}  // namespace

Guard::Guard(std::string cluster, std::string host, std::shared_ptr<security::CredentialStore> store,
             security::Entropy entropy, Clock clock)
    : cluster_(std::move(cluster)),
      host_(std::move(host)),
      self_(key_of(host_)),
      store_(std::move(store)),
      entropy_(std::move(entropy)),
      clock_(std::move(clock)) {}

void Guard::begin(std::uint32_t life) {
  life_ = life;
  Claim claim{cluster_, host_, life, {}};
  if (is_plain()) {
    card_ = Slice::adopt(write(claim));
    return;
  }
  key_.emplace(entropy_);
  claim.key = key_->public_key();
  generation_ = store_->generation();
  card_ = Slice::adopt(security::vouch(*store_->current(), write(claim)));
  refused_.clear();
  holders_.clear();  // what was agreed with the old keys
}

// Cards arrive many times a second while one is refused, and each verification takes a millisecond.
Result<Guard::Admitted> Guard::admit(ByteSpan card) {
  constexpr std::size_t refused_max = 256;
  if (is_plain()) return verify(card);
  if (std::chrono::abs(clock_() - refused_since_) >= std::chrono::seconds(10) || refused_.size() >= refused_max) {
    refused_.clear();
    refused_since_ = clock_();
  }
  if (const auto known = refused_.find(as_text(card)); known != refused_.end()) return known->second;
  if (const auto known = admitted_.find(hash64(card)); known != admitted_.end() && !is_outdated()) {
    const auto holder = holders_.find(known->second);
    if (holder != holders_.end() && std::ranges::equal(card, holder->second.card.bytes()))
      return Admitted{holder->first, holder->second.life};
  }
  auto admitted = verify(card);
  if (admitted_.size() >= holders_max) admitted_.clear();
  if (!admitted)
    refused_.emplace(as_text(card), admitted.error());
  else if (admitted->host != self_)
    admitted_[hash64(card)] = admitted->host;
  return admitted;
}

Result<Guard::Admitted> Guard::verify(ByteSpan card) {
  ByteSpan statement = card;
  std::string proved;
  if (!is_plain()) {
    const auto vouched = security::check_voucher(*store_->current(), card, clock_());
    if (!vouched) return vouched.error();
    if (store_->is_revoked(vouched->certificate))
      return not_believed("the certificate of '" + vouched->by.node.text + "' is revoked");
    statement = vouched->statement;
    proved = vouched->by.node.text;
  }
  const auto claim = parse_claim(statement);
  if (!claim) return claim.error();
  if (claim->cluster != cluster_) return not_believed("an identity card from cluster '" + claim->cluster + "'");
  if (!is_plain() && claim->host != proved)
    return not_believed("host '" + proved + "' claims to be '" + claim->host + "'");
  Admitted admitted{key_of(claim->host), claim->life};
  if (is_plain()) return admitted;
  if (admitted.host == self_) {
    if (std::ranges::equal(card, card_.bytes())) return admitted;
    admitted.is_latest = claim->life < life_;
  }
  const auto known = holders_.find(admitted.host);
  if (known != holders_.end() && known->second.life >= claim->life) {
    if (known->second.key != claim->key) admitted.is_latest = false;
    return admitted;
  }
  if (known == holders_.end() && holders_.size() >= holders_max)
    return not_believed("too many identity cards: " + std::to_string(holders_max) + " is the limit");
  const auto secret = key_->secret_with(claim->key);
  if (!secret) return secret.error();
  holders_[admitted.host] = {claim->life, Slice::copy_of(card), claim->key, *secret, 0, {}};
  return admitted;
}

bool Guard::knows(HostKey host, std::uint32_t life) const {
  if (is_plain()) return true;
  const auto holder = holders_.find(host);
  return holder != holders_.end() && holder->second.life == life;
}

Slice Guard::card_of(HostKey host) const {
  if (host == self_) return card_;
  const auto holder = holders_.find(host);
  return holder == holders_.end() ? Slice() : holder->second.card;
}

Slice Guard::sign(const Record& record) const {
  ByteVector bytes = write(record);
  if (is_plain()) return Slice::adopt(std::move(bytes));
  const security::Signature signature = key_->sign(bytes);
  bytes.insert(bytes.end(), signature.begin(), signature.end());
  return Slice::adopt(std::move(bytes));
}

Result<Record> Guard::open_record(ByteSpan bytes) const {
  if (is_plain()) return parse_record(bytes);
  security::Signature signature{};
  if (bytes.size() < signature.size()) return not_believed("a record without a signature");
  const ByteSpan text = bytes.first(bytes.size() - signature.size()), end = bytes.last(signature.size());
  std::copy(end.begin(), end.end(), signature.begin());
  auto record = parse_record(text);
  if (!record) return record;
  const auto holder = holders_.find(key_of(record->host));
  if (holder == holders_.end() || holder->second.life != record->stamp.life)
    return not_believed("a record of '" + record->host + "', whose keys are not known");
  if (!security::is_signed(text, signature, holder->second.key))
    return not_believed("a record that '" + record->host + "' did not sign");
  return record;
}

Fingerprint Guard::fingerprint(ByteSpan bytes) const {
  if (!is_plain()) return security::fingerprint_of(bytes);
  const Hash128 hash = hash128(bytes);
  Fingerprint print{};
  store_le(print.data(), hash.low);
  store_le(print.data() + sizeof hash.low, hash.high);
  return print;
}

}  // namespace dwcp::ass
