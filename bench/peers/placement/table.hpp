// Ours beside other schedulers on generated clusters.
#pragma once

#include <cstdint>

namespace dwcp::bench::placement {

struct TableWanted {
  std::uint64_t seed = 1;
  bool processor_time = false;
};

// Prints the table. The exit status: 99 where a goal is not reached.
int print_table(const TableWanted& wanted);

}  // namespace dwcp::bench::placement
