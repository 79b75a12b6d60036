#include "engine/acp/raft/log.hpp"

#include <algorithm>

#include "engine/base/assert.hpp"

namespace dwcp::acp::raft {

void Log::load(Mark base, std::vector<Entry> entries) {
  restart(base);
  for (Entry& entry : entries)
    if (entry.index > base.index) append(std::move(entry));
  mark_written();
}

std::optional<Term> Log::term(Index index) const {
  if (index == base_.index) return base_.term;
  if (index < base_.index || index > last()) return {};
  return at(index).term;
}

std::vector<Entry> Log::copy(Index from, Index to, std::uint64_t bytes) const {
  std::vector<Entry> entries;
  if (from > to) return entries;
  DWCP_ASSERT(from >= first() && to <= last(), from, to, first(), last());
  std::uint64_t sum = 0;
  Index end = from;
  for (; end <= to; ++end) {
    sum += entry_head_size + at(end).data.size();
    if (sum > bytes && end != from) break;
  }
  const auto begin = entries_.begin() + static_cast<std::ptrdiff_t>((from - first()).value);
  entries.assign(begin, begin + static_cast<std::ptrdiff_t>((end - from).value));
  return entries;
}

Mark Log::may_agree(Index from, Term term) const {
  for (Index index = from; index > Index(0); index -= Index(1)) {
    const std::optional<Term> here = this->term(index);
    if (!here) return {index, Term(0)};  // unknown: it may
    if (*here <= term) return {index, *here};
  }
  return {};
}

void Log::append(Entry entry) {
  entry.index = last() + Index(1);
  bytes_ += entry.data.size();
  entries_.push_back(std::move(entry));
}

std::optional<Index> Log::first_new(const std::vector<Entry>& entries) const {
  const auto found = std::ranges::find_if(entries, [&](const Entry& e) { return !has({e.index, e.term}); });
  return found == entries.end() ? std::nullopt : std::optional(found->index);
}

void Log::merge(std::vector<Entry> entries) {
  const std::optional<Index> from = first_new(entries);
  if (!from) return;
  cut(*from);
  for (Entry& entry : entries)
    if (entry.index >= *from) append(std::move(entry));
}

void Log::cut(Index from) {
  DWCP_ASSERT(from > base_.index, from, base_.index);
  while (last() >= from) {
    bytes_ -= entries_.back().data.size();
    entries_.pop_back();
  }
  unwritten_ = std::min(unwritten_, from);
}

void Log::compact(Index upto) {
  if (upto <= base_.index) return;
  DWCP_ASSERT(upto <= last(), upto, last());
  const Mark base{upto, at(upto).term};
  for (; first() <= upto; ++base_.index) {
    bytes_ -= entries_.front().data.size();
    entries_.pop_front();
  }
  base_ = base;
}

void Log::restart(Mark base) {
  base_ = base;
  entries_.clear();
  bytes_ = 0;
  mark_written();
}

}  // namespace dwcp::acp::raft
