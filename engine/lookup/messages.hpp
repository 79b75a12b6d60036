// Queries and answers (docs/disk-lookup-format.md). Decoding fails with protocol_error.
#pragma once

#include "engine/base/error.hpp"
#include "engine/hde/page.hpp"
#include "engine/lookup/keys.hpp"
#include "engine/lookup/status.hpp"
#include "engine/security/gmac.hpp"

namespace dwcp::lookup {

// hello   is answered once, and only by a destination that has disks
// sample  which keys the index has; nothing is read
// exact   pages that equal a block
// edges   pages that equal the blocks with their edges, or that may resemble them
// pieces  the parts of pages that equal those blocks
enum class Step : std::uint8_t { hello, sample, exact, edges, pieces };

struct WantedPage {
  hde::PageKey address = {};  // from `exact` on
  Key key = 0;                // up to `edges`
  Edges edges = {};           // from `edges` on
  PieceHashes pieces = {};
  friend bool operator==(const WantedPage&, const WantedPage&) = default;
};

struct Query {
  std::uint64_t id = 0;
  Step step = Step::hello;
  std::vector<WantedPage> pages = {};  // addresses ascend
  std::uint32_t time_left_ms = 0;      // of a sample: how long the round would take without lookups
  std::uint32_t version = 0;           // that matching pages get at the destination
  security::GmacKey proof_key = {};
  std::uint8_t shift = 0;
  std::vector<Key> probe = {};  // of `exact`: none, or one edge of one page for each shift
  // The source has used its own index. Pages then have no edges, and their keys only the bits of `check_mask`.
  bool is_located = false;
  std::vector<Location> locations = {};      // what the index has for keys_to_find()
  std::vector<std::string> disks = {};       // of a located hello: the names of the disks that locations count
  static constexpr Key check_mask = 0xffff;  // spares a group's proof when one of its blocks has changed
  friend bool operator==(const Query&, const Query&) = default;
};

// A page that matches wholly or in part has been applied, with zeros for the other pieces. `candidate`: it has not.
enum class Match : std::uint8_t { none, whole, candidate, part };

struct Answer {
  static constexpr std::size_t pages_per_proof = 32;

  std::uint64_t id = 0;
  std::vector<Match> matches = {};                                           // for each page of the query
  std::vector<PieceMask> masks = {};                                         // for each `part`
  std::vector<security::GmacTag> proofs = {};                                // over the applied pages, in order
  std::uint64_t probe_hits = 0;                                              // by shift; to a hello: these flags
  static constexpr std::uint64_t has_stored_index = 1, has_only_copies = 2;  // the second only to a located one
  friend bool operator==(const Answer&, const Answer&) = default;
};

// Each key is used for one query.
std::vector<security::GmacTag> proofs_of(const security::GmacKey& key, std::span<const ByteSpan> pages);
inline std::uint64_t piece_seed(const Query& query) { return hash64(query.proof_key); }

ByteVector encode(const Query& query);
ByteVector encode(const Answer& answer);
ByteVector encode(const IndexRequest& request);
ByteVector encode(const IndexStatus& status);
Result<Query> decode_query(ByteSpan bytes);
Result<Answer> decode_answer(ByteSpan bytes);
Result<IndexRequest> decode_index_request(ByteSpan bytes);
Result<IndexStatus> decode_index_status(ByteSpan bytes);

}  // namespace dwcp::lookup
