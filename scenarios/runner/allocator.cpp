#include "scenarios/runner/allocator.hpp"

#include <malloc.h>
#include <sys/prctl.h>
#include <sys/types.h>

#include <string>

// jemalloc's, where the program has it (cli/allocator). The C library's malloc has no such clock.
extern "C" int mallctl(const char* name, void* old, std::size_t* old_size, void* fresh, std::size_t fresh_size)
    __attribute__((weak));

namespace dwcp::scenarios {

// The kernel is told that it may take what has been free for a while (MADV_FREE), and does when there is need: until
// then nothing has to be faulted in again. Kept as "dirty" it would not be joined to its neighbours, and grow for ever.
void keep_freed_memory() {
  if (mallctl == nullptr) return;
  ssize_t for_ever = -1;
  mallctl("arenas.muzzy_decay_ms", nullptr, nullptr, &for_ever, sizeof for_ever);  // of arenas to come
  unsigned arenas = 0;
  std::size_t size = sizeof arenas;
  mallctl("arenas.narenas", &arenas, &size, nullptr, 0);
  for (unsigned i = 0; i < arenas; ++i)  // those not yet in use say no
    mallctl(("arena." + std::to_string(i) + ".muzzy_decay_ms").c_str(), nullptr, nullptr, &for_ever, sizeof for_ever);
}

void avoid_huge_pages() { prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0); }

void give_back_freed_memory() {
  if (mallctl != nullptr)
    mallctl("arena.4096.purge", nullptr, nullptr, nullptr, 0);  // of all arenas (MALLCTL_ARENAS_ALL)
  else
    malloc_trim(0);
}

}  // namespace dwcp::scenarios
