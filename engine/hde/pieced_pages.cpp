#include "engine/hde/pieced_pages.hpp"

#include <algorithm>

namespace dwcp::hde {

void PiecedPages::append(const Literals& source, std::size_t offset, std::size_t length) {
  if (length == 0) return;
  const std::size_t begin = pieces_.empty() ? 0 : pieces_.back().end;
  pieces_.push_back({{source.data, source.data.get() + offset}, begin + length});
}

void PiecedPages::read(std::size_t first, MutableByteSpan to) const {
  std::size_t at = first * page_size.value;
  for (auto piece = std::ranges::upper_bound(pieces_, at, {}, &Piece::end); !to.empty(); ++piece) {
    const std::size_t begin = piece == pieces_.begin() ? 0 : std::prev(piece)->end;
    const std::size_t length = std::min(piece->end - at, to.size());
    std::copy_n(piece->from.get() + (at - begin), length, to.data());
    to = to.subspan(length);
    at += length;
  }
}

// What holds it takes no more than what holds literals.
std::size_t PiecedPages::cost() const { return pieces_.capacity() * sizeof(Piece) + literals_overhead; }

}  // namespace dwcp::hde
