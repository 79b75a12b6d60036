// The windowed pages of one batch, as the stretches of literals that they are made of. A base for deltas that is kept
// so needs no copy: the window holds these bytes anyway (docs/decisions/0008-long-window.md).
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "engine/hde/literals.hpp"

namespace dwcp::hde {

class PiecedPages {
 public:
  explicit PiecedPages(std::size_t matches) { pieces_.reserve(2 * matches + 1); }
  // So many bytes of `source` come next. Precondition: it has them.
  void append(const Literals& source, std::size_t offset, std::size_t length);
  // Fills `to` with what begins at page `first`. Precondition: as much was appended.
  void read(std::size_t first, MutableByteSpan to) const;
  // Of memory, beside the literals.
  std::size_t cost() const;

 private:
  struct Piece {
    std::shared_ptr<const std::byte> from;  // keeps all of its literals alive
    std::size_t end;                        // within the pages
  };
  std::vector<Piece> pieces_;
};

struct PiecedPage {
  std::shared_ptr<const PiecedPages> of;  // null: the page is not kept in pieces
  std::uint16_t number = 0;
};

// Pieces keep literals alive that their window has dropped. So pages are kept in pieces only until the window has
// taken in as much as its budget, the pieces themselves counted: no more than that outlives it.
class PiecingAllowance {
 public:
  explicit PiecingAllowance(std::size_t window_budget) : left_(window_budget) {}
  // False: it is used up, and stays so.
  bool spend(std::size_t cost) {
    left_ -= std::min(left_, cost);
    return left_ > 0;
  }

 private:
  std::size_t left_;
};

}  // namespace dwcp::hde
