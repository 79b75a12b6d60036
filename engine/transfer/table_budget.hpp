// Memory for the tables of blocks of all files that one receiver takes in. It is taken before a table grows, and a
// table grows by what arrived, never by what a sender announces.
#pragma once

#include <memory>
#include <string>

#include "engine/base/error.hpp"
#include "engine/base/units.hpp"

namespace dwcp::transfer {

class TableBudget {
 public:
  explicit TableBudget(Bytes limit) : limit_(limit) {}

  // Error(out_of_budget) when it would exceed the limit; then nothing is taken.
  void take(Bytes more) {
    if (more > limit_ - taken_)
      throw Error(Errc::out_of_budget, "the receiver's " + to_string(limit_) +
                                           " for the tables of files in progress is used up; retry when other "
                                           "transfers finish (received data is kept)");
    taken_ += more;
  }
  void give_back(Bytes some) { taken_ -= some; }
  Bytes taken() const { return taken_; }

 private:
  const Bytes limit_;
  Bytes taken_{0};
};

}  // namespace dwcp::transfer
