// What the rewritten sources call: every mutant is compiled in, and the environment says which one is alive.
// PLANTED_MUTANT is its number. In the file PLANTED_MARKS a byte is set for each that would have made a difference; it
// is mapped, so that programs which are killed, and those which a test starts, are counted too.
#pragma once

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdlib>
#include <type_traits>

// Sources whose guards may be gone are not fit for warnings.
#pragma GCC diagnostic ignored "-Wreturn-type"
#pragma GCC diagnostic ignored "-Wdangling-else"
#pragma GCC diagnostic ignored "-Wmisleading-indentation"
#pragma GCC diagnostic ignored "-Wimplicit-fallthrough"
#pragma GCC diagnostic ignored "-Wparentheses"

namespace mutant {

struct Switch {
  long alive = -1;
  unsigned char* marks = nullptr;

  Switch() {
    if (const char* number = std::getenv("PLANTED_MUTANT")) alive = std::atol(number);
    const char* path = std::getenv("PLANTED_MARKS");
    const int file = path ? ::open(path, O_RDWR | O_CLOEXEC) : -1;
    if (file < 0) return;
    const auto size = static_cast<std::size_t>(::lseek(file, 0, SEEK_END));
    void* mapped = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) std::abort();
    marks = static_cast<unsigned char*>(mapped);
    ::close(file);
  }
};

[[gnu::noinline]] inline bool is_alive(long number) {
  static const Switch state;
  if (state.marks) state.marks[number] = 1;
  return state.alive == number;
}

constexpr bool strikes(long number) { return !std::is_constant_evaluated() && is_alive(number); }
constexpr bool never(long number, bool value) { return value && !strikes(number); }
constexpr bool always(long number, bool value) { return value || strikes(number); }

// Two mutants each: the first is always taken, or the second.
template <class T>
constexpr const T& min(long number, const T& first, const T& second) {
  return second < first ? (strikes(number) ? first : second) : (first < second && strikes(number + 1) ? second : first);
}
template <class T>
constexpr const T& max(long number, const T& first, const T& second) {
  return first < second ? (strikes(number) ? first : second) : (second < first && strikes(number + 1) ? second : first);
}

}  // namespace mutant
