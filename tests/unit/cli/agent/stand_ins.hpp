// A clock, waits, a name service and a device driver of the tests' own. The linker puts them in the place of the
// system's (CMakeLists.txt); each passes calls on unless a test holds one of these.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace dwcp::cli {

// The steady clock stands still, but for `pass()` and for waits, which end at once.
struct OwnTime {
  OwnTime();
  ~OwnTime();
  static void pass(std::chrono::nanoseconds time);

  std::vector<int> waits_ms;
  std::size_t interrupted_at = 0;  // the wait, from 1, during which Ctrl-C comes
};

// No name is known without one: no test asks the network.
struct OwnNames {
  OwnNames();
  ~OwnNames();

  std::map<std::string, std::string> addresses;
  std::chrono::nanoseconds takes{0};  // of OwnTime
  std::vector<std::string> asked;
};

// Answers in the place of the driver of the file at `path`: 0 or an errno.
struct OwnDriver {
  OwnDriver();
  ~OwnDriver();

  std::string path;
  std::function<int()> on_open;
  std::function<int(unsigned long request, int* value)> on_request;
};

}  // namespace dwcp::cli
