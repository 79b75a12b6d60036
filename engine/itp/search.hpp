// Looks for cheaper places until its time is up: simulated annealing over moves and exchanges.
#pragma once

#include <functional>

#include "engine/base/random.hpp"
#include "engine/itp/model.hpp"

namespace dwcp::itp {

// The share of the time that has passed, by the caller's clock or count: from 1 on the search ends.
using Passed = std::function<double()>;

struct Found {
  Places places;
  Amount cost = 0;
  std::uint64_t steps = 0;
};

// The best that was seen; at worst the origins.
Found search(const Model& model, Random random, const Passed& passed);

// Hard constraints that a Model cannot express. Both guests of a swap are checked before either moves.
class Constraints {
 public:
  virtual ~Constraints() = default;
  virtual bool allows(Index guest, Index to) = 0;
  virtual void moved(Index guest, Index to) = 0;
};

// The same search, limited to about `steps` steps and therefore deterministic.
Found search(const Model& model, Random random, std::uint64_t steps, Constraints& constraints);

}  // namespace dwcp::itp
