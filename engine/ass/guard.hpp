// Who may be believed. Each life of an agent has keys of its own; its card says whose they are, and the host's
// certificate vouches for the card. Records are signed by the agent, and checked once by each host that takes them.
// Datagrams are sealed for their receiver with a secret that only the two of them know, which costs a microsecond.
//
// In plain text nothing is signed or sealed, and names are believed.
#pragma once

#include <functional>
#include <map>
#include <unordered_map>

#include "engine/ass/record.hpp"
#include "engine/platform/platform.hpp"
#include "engine/security/agent_key.hpp"

namespace dwcp::ass {

// Tells datagrams that are new from those that came before, or so late that this is not known any more.
class Replays {
 public:
  bool is_new(std::uint64_t number);

 private:
  std::uint64_t highest_ = 0, seen_ = 0;  // a bit for each of the 64 up to the highest
};

class Guard {
 public:
  using Clock = std::function<platform::WallTime()>;  // judges certificates
  // `store` is null in plain text.
  Guard(std::string cluster, std::string host, std::shared_ptr<security::CredentialStore> store,
        security::Entropy entropy, Clock clock);

  HostKey self() const { return self_; }
  const std::string& name() const { return host_; }
  std::uint32_t life() const { return life_; }
  bool is_plain() const { return store_ == nullptr; }

  // A new life, with new keys. Throws Error(bad_configuration) when the certificates are too long to be passed on.
  void begin(std::uint32_t life);
  // The credentials or the revocations have changed: a new life is due.
  bool is_outdated() const { return store_ && store_->generation() != generation_; }

  struct Admitted {
    HostKey host{};
    std::uint32_t life = 0;
    // Else another card of the host is known, of a later life or of the same one: its clock has gone back, or two
    // agents have one name. It is sent the one that is known, and begins a life after that.
    bool is_latest = true;
  };
  // Remembers whose keys the card's are. Errors: untrusted.
  Result<Admitted> admit(ByteSpan card);
  bool knows(HostKey host, std::uint32_t life) const;
  // Of the host's latest known life, to be passed on; empty in plain text, and of who is not known.
  Slice card_of(HostKey host) const;
  void forget(HostKey host) { holders_.erase(host); }

  Slice sign(const Record& record) const;
  // Errors: protocol_error, and untrusted: its host did not sign it, or has not been admitted in that life.
  Result<Record> open_record(ByteSpan record) const;
  Fingerprint fingerprint(ByteSpan bytes) const;

  // A datagram that says `message` to the host; none when its card is not known.
  std::optional<ByteVector> seal(HostKey to, ByteSpan message);
  // A datagram with our card, for whoever does not have it. `asks` for the other's.
  ByteVector greeting(bool asks) const { return greeting(asks, card_); }
  // With another's card, as it is known here.
  ByteVector reminder(HostKey of) const { return greeting(false, card_of(of)); }

  struct Opened {
    enum class What {
      nothing,   // damaged, of another cluster, a copy, or of somebody who is not what he says
      message,   // of `from`
      stranger,  // of somebody whose card we lack, or who lacks ours
      greeting   // `content` is a card
    } what = What::nothing;
    HostKey from{};
    bool asks = false;
    ByteSpan content;  // within the datagram
  };
  Opened open(ByteSpan datagram);

 private:
  struct Holder {
    std::uint32_t life = 0;
    Slice card;
    security::AgentPublicKey key;
    security::PairSecret secret{};
    std::uint64_t sent = 0;
    Replays received;
  };
  Result<Admitted> verify(ByteSpan card);
  Opened open_sealed(ByteSpan datagram);
  ByteVector greeting(bool asks, const Slice& card) const;

  const std::string cluster_, host_;
  const HostKey self_;
  const std::shared_ptr<security::CredentialStore> store_;
  const security::Entropy entropy_;
  const Clock clock_;
  std::uint32_t life_ = 0;
  std::optional<security::AgentKey> key_;
  std::uint64_t generation_ = 0;  // of the store, when this life began
  Slice card_;
  std::unordered_map<HostKey, Holder> holders_;          // never iterated
  std::map<std::string, Failure, std::less<>> refused_;  // by card
  std::map<std::uint64_t, HostKey> admitted_;            // by the hash of the card
  platform::WallTime refused_since_{};
};

}  // namespace dwcp::ass
