#include "engine/lookup/resolution.hpp"

#include <algorithm>
#include <bit>

namespace dwcp::lookup {
namespace {

// HDE sends a page in full if more than half of it differs from its base.
constexpr int matching_pieces_least = piece_count / 2;

// The blocks before and after the shift. If only one edge is known, the page may not span two buffers of the pool.
struct Sources {
  Location before = nowhere, after = nowhere;
};

Sources sources_of(const Query& query, std::span<const Location> found, std::size_t page) {
  if (query.step == Step::exact) return {nowhere, found[page]};
  const Location head = found[2 * page], tail = found[2 * page + 1];
  if (query.shift == 0) return {nowhere, tail != nowhere ? tail : head};
  if (head == nowhere && tail == nowhere) return {};
  return {tail != nowhere ? tail : head - 1, head != nowhere ? head : tail + 1};
}

// An aligned page that equals a block was found by the first step.
bool needs_blocks(const Query& query) {
  return query.step >= Step::exact && (query.step != Step::edges || query.shift != 0);
}

void prove(const Query& query, Resolution& resolution) {
  std::vector<ByteSpan> contents;
  contents.reserve(resolution.pages.size());
  for (const LocalPage& page : resolution.pages) contents.push_back(page.content);
  resolution.answer.proofs = proofs_of(query.proof_key, contents);
}

class Resolver {
 public:
  Resolver(const Query& query, std::shared_ptr<const Blocks> blocks)
      : query_(query), result_{{query.id}, Version(query.version), {}, std::move(blocks), {}} {
    result_.composed = std::make_shared<std::deque<ByteVector>>();
  }

  Match match(const WantedPage& page, Sources sources) {
    if (sources.after == nowhere) return Match::none;
    if (!needs_blocks(query_)) return Match::candidate;
    if (query_.step == Step::exact) return match_whole(page, block(sources.after)) ? Match::whole : Match::none;
    const MutableByteSpan candidate = compose(sources);
    if (query_.step == Step::edges) return match_whole(page, candidate) ? Match::whole : Match::candidate;
    return match_pieces(page, candidate);
  }

  Resolution finish(std::vector<Match> matches) {
    result_.answer.matches = std::move(matches);
    prove(query_, result_);
    return std::move(result_);
  }

 private:
  ByteSpan block(Location location) const {
    const auto found = result_.blocks->at.find(location);
    return found == result_.blocks->at.end() ? ByteSpan() : found->second;
  }

  MutableByteSpan compose(Sources sources) {
    const MutableByteSpan page = result_.composed->emplace_back(block_size);
    const std::size_t split = query_.shift * shift_step;
    if (const ByteSpan before = block(sources.before); !before.empty())
      std::ranges::copy(before.last(split), page.begin());
    if (const ByteSpan after = block(sources.after); !after.empty())
      std::ranges::copy(after.first(block_size - split), page.subspan(split).begin());
    return page;
  }

  bool match_whole(const WantedPage& page, ByteSpan candidate) {
    if (candidate.empty()) return false;
    const Hash128 hash = hash128(candidate);
    if ((key_of(hash) & (query_.is_located ? Query::check_mask : ~Key{0})) != page.key) return false;
    result_.pages.push_back({page.address, hash, candidate});
    return true;
  }

  Match match_pieces(const WantedPage& page, MutableByteSpan candidate) {
    const PieceHashes hashes = piece_hashes(candidate, piece_seed(query_));
    PieceMask mask = 0;
    for (std::size_t piece = 0; piece < piece_count; ++piece)
      if (hashes[piece] == page.pieces[piece]) mask |= PieceMask{1} << piece;
    if (std::popcount(mask) < matching_pieces_least) return Match::none;
    const bool is_part = mask != ~PieceMask{0};
    keep_pieces(candidate, mask);
    result_.pages.push_back({page.address, hash128(candidate), candidate, is_part});
    if (is_part) result_.answer.masks.push_back(mask);
    return is_part ? Match::part : Match::whole;
  }

  const Query& query_;
  Resolution result_;
};

}  // namespace

std::vector<Key> keys_to_find(const Query& query) {
  std::vector<Key> keys;
  for (const WantedPage& page : query.pages)
    if (query.step < Step::edges)
      keys.push_back(page.key);
    else
      keys.insert(keys.end(), {page.edges.head, page.edges.tail});
  keys.insert(keys.end(), query.probe.begin(), query.probe.end());
  return keys;
}

std::vector<Location> blocks_to_read(const Query& query, std::span<const Location> found) {
  std::vector<Location> blocks;
  for (std::size_t page = 0; page < query.pages.size() && needs_blocks(query); ++page) {
    const Sources sources = sources_of(query, found, page);
    for (const Location location : {sources.before, sources.after})
      if (location != nowhere) blocks.push_back(location);
  }
  return blocks;
}

Resolution resolve(const Query& query, std::span<const Location> found, std::shared_ptr<const Blocks> blocks) {
  Resolver resolver(query, std::move(blocks));
  std::vector<Match> matches;
  for (std::size_t page = 0; page < query.pages.size(); ++page)
    if (query.step == Step::sample)
      matches.push_back(found[page] == nowhere ? Match::none : Match::candidate);
    else
      matches.push_back(resolver.match(query.pages[page], sources_of(query, found, page)));
  Resolution resolution = resolver.finish(std::move(matches));
  for (std::size_t shift = 0; shift < query.probe.size(); ++shift)
    if (found[query.pages.size() + shift] != nowhere) resolution.answer.probe_hits |= std::uint64_t{1} << shift;
  return resolution;
}

void simulate_collision(const Query& query, Resolution& resolution) {
  LocalPage& page = resolution.pages.at(0);
  ByteVector& wrong = resolution.composed->emplace_back(page.content.begin(), page.content.end());
  wrong[block_size / 2] ^= std::byte{1};
  page.content = wrong;
  page.hash = hash128(wrong);
  prove(query, resolution);
}

}  // namespace dwcp::lookup
