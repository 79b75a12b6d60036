#include "engine/lookup/search.hpp"

#include <algorithm>

#include "engine/lookup/resolution.hpp"

namespace dwcp::lookup {
namespace {

constexpr std::size_t probed_batch_least = 64;  // pages; a probe costs as much as their keys

bool may_answer(Step step, Match match) {
  return match == Match::none || match == Match::whole ||
         match == (step == Step::edges ? Match::candidate : Match::none) ||
         (step == Step::pieces && match == Match::part);
}

}  // namespace

Search::Search(std::vector<hde::PageIn> pages, Version version, std::shared_ptr<const BlockTable> table)
    : version_(version), table_(std::move(table)) {
  pages_.reserve(pages.size());
  for (const hde::PageIn& page : pages) pages_.push_back({page, page.content.empty() ? State::closed : State::missed});
}

void Search::begin(Step step, const security::GmacKey& key, State wanted) {
  query_ = {
      .step = step, .version = static_cast<std::uint32_t>(version_.value), .proof_key = key, .shift = query_.shift};
  asked_.clear();
  probed_.reset();
  for (std::size_t page = 0; page < pages_.size(); ++page)
    if (pages_[page].state == wanted) asked_.push_back(page);
}

const Query& Search::locate() {
  searched_ = asked_.size();
  if (!table_) return query_;
  std::vector<Key> keys = keys_to_find(query_);
  const std::size_t per_page = query_.step == Step::exact ? 1 : 2;
  for (Key& edge : std::span(keys).subspan(query_.step == Step::exact ? searched_ : 0)) edge = short_edge(edge);
  const std::vector<Location> found = table_->find(keys);
  for (std::size_t shift = 0; shift < query_.probe.size(); ++shift)
    if (found[searched_ + shift] != nowhere) probe_hits_ |= std::uint64_t{1} << shift;
  std::size_t kept = 0;
  for (std::size_t index = 0; index < searched_; ++index) {
    const auto own = std::span(found).subspan(index * per_page, per_page);
    if (own.front() == nowhere && own.back() == nowhere) continue;
    query_.locations.insert(query_.locations.end(), own.begin(), own.end());
    const WantedPage page = query_.pages[index];
    query_.pages[kept] = {page.address, page.key & Query::check_mask, {}, page.pieces};
    asked_[kept++] = asked_[index];
  }
  asked_.resize(kept);
  query_.pages.resize(kept);
  query_.probe.clear();
  query_.is_located = true;
  return query_;
}

const Query& Search::exact(const security::GmacKey& key) {
  begin(Step::exact, key, State::missed);
  for (const std::size_t index : asked_) {
    Page& page = pages_[index];
    page.hash = hash128(page.in.content);
    query_.pages.push_back({page.in.key, key_of(page.hash)});
  }
  if (asked_.size() < probed_batch_least) return locate();
  probed_ = asked_[hash64(key) % asked_.size()];
  for (std::size_t shift = 0; shift < shift_count; ++shift) {
    const Edges edges = edges_of(pages_[*probed_].in.content, shift);
    query_.probe.push_back(edges.tail != 0 ? edges.tail : edges.head);  // many blocks begin with the same header
  }
  return locate();
}

const Query& Search::edges(const security::GmacKey& key, std::size_t shift) {
  begin(Step::edges, key, State::missed);
  query_.shift = static_cast<std::uint8_t>(shift);
  for (const std::size_t index : std::exchange(asked_, {})) {
    const Page& page = pages_[index];
    const Edges edges = edges_of(page.in.content, shift);
    if (edges == Edges()) continue;
    asked_.push_back(index);
    query_.pages.push_back({page.in.key, key_of(page.hash), edges});
  }
  return locate();
}

const Query& Search::pieces(const security::GmacKey& key) {
  begin(Step::pieces, key, State::candidate);
  const std::uint64_t seed = piece_seed(query_);
  for (const std::size_t index : asked_) {
    const hde::PageIn& page = pages_[index].in;
    query_.pages.push_back({page.key, 0, edges_of(page.content, query_.shift), piece_hashes(page.content, seed)});
  }
  return locate();
}

Search::Outcome Search::take(const Answer& answer) {
  if (answer.matches.size() != asked_.size() ||
      !std::ranges::all_of(answer.matches, [this](Match match) { return may_answer(query_.step, match); }))
    throw Error(Errc::protocol_error, "an answer does not fit its page lookup");
  std::vector<Page*> applied;
  std::vector<ByteSpan> contents;
  auto mask = answer.masks.begin();
  for (std::size_t index = 0; index < asked_.size(); ++index) {
    Page& page = pages_[asked_[index]];
    const Match match = answer.matches[index];
    page.state = match == Match::candidate ? State::candidate : State::missed;
    if (match == Match::part) {
      page.base.assign(page.in.content.begin(), page.in.content.end());
      keep_pieces(page.base, *mask++);
    }
    if (match != Match::whole && match != Match::part) continue;
    applied.push_back(&page);
    contents.push_back(match == Match::part ? ByteSpan(page.base) : page.in.content);
  }
  const std::vector<security::GmacTag> proofs = proofs_of(query_.proof_key, contents);
  Outcome outcome{searched_};
  for (std::size_t index = 0; index < applied.size(); ++index) {
    Page& page = *applied[index];
    const std::size_t group = index / Answer::pages_per_proof;
    const bool is_proven = proofs[group] == answer.proofs.at(group);
    page.state = !is_proven ? State::closed : page.base.empty() ? State::whole : State::part;
    if (page.state == State::part) page.hash = hash128(page.base);
    ++(is_proven ? outcome.found : outcome.refuted);
  }
  if (probed_ && pages_[*probed_].state == State::missed) outcome.probe_hits = table_ ? probe_hits_ : answer.probe_hits;
  return outcome;
}

std::optional<hde::HeldPage> Search::held(std::size_t page) const {
  const Page& one = pages_.at(page);
  if (one.state != State::whole && one.state != State::part) return std::nullopt;
  return hde::HeldPage{{one.in.key, version_}, one.hash, one.base};
}

}  // namespace dwcp::lookup
