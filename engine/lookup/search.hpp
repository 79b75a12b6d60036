// The source's queries for one batch of pages, and the check of their answers. Pure.
#pragma once

#include <optional>

#include "engine/hde/encoder.hpp"
#include "engine/lookup/block_table.hpp"
#include "engine/lookup/messages.hpp"

namespace dwcp::lookup {

// Calls alternate between a query and take(). A page that an answer reports as applied is never asked for again.
class Search {
 public:
  struct Outcome {
    std::size_t asked = 0, found = 0, refuted = 0;  // pages
    std::uint64_t probe_hits = 0;                   // if the probed page was not found
  };

  // The pages ascend, and their contents outlive the search. The destination applies matches in `version`.
  // With a table, queries are located, and leave out the pages that it lacks.
  Search(std::vector<hde::PageIn> pages, Version version, std::shared_ptr<const BlockTable> table = {});

  // The caller sets Query::id. A query without pages need not be sent: its answer is empty.
  const Query& exact(const security::GmacKey& key);
  const Query& edges(const security::GmacKey& key, std::size_t shift);
  const Query& pieces(const security::GmacKey& key);
  std::size_t searched() const { return searched_; }
  // Throws Error(protocol_error) if the answer does not fit the last query.
  Outcome take(const Answer& answer);

  // What the destination is proven to hold of the page with this index. A page that it holds in part has a base.
  std::optional<hde::HeldPage> held(std::size_t page) const;

 private:
  enum class State : std::uint8_t { missed, candidate, whole, part, closed };
  struct Page {
    hde::PageIn in;
    State state = State::missed;
    Hash128 hash = {};
    ByteVector base = {};
  };

  void begin(Step step, const security::GmacKey& key, State wanted);
  const Query& locate();

  std::vector<Page> pages_;
  const Version version_;
  const std::shared_ptr<const BlockTable> table_;
  Query query_;
  std::vector<std::size_t> asked_;  // the query's pages
  std::size_t searched_ = 0;        // pages, also those that the table lacks
  std::optional<std::size_t> probed_;
  std::uint64_t probe_hits_ = 0;  // in the table
};

}  // namespace dwcp::lookup
