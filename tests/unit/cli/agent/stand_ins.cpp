// What the linker's --wrap calls instead of the system's functions.
#include "tests/unit/cli/agent/stand_ins.hpp"

#include <netdb.h>
#include <poll.h>

#include <atomic>
#include <cerrno>
#include <csignal>

namespace dwcp::cli {
namespace {

std::atomic<OwnTime*> own_time;
std::atomic<OwnNames*> own_names;
std::atomic<OwnDriver*> own_driver;
std::atomic<std::int64_t> own_now_ns;

int as_a_call_ends(int error) {
  if (error == 0) return 0;
  errno = error;
  return -1;
}

}  // namespace

OwnTime::OwnTime() {
  own_now_ns = std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
  own_time = this;
}
OwnTime::~OwnTime() { own_time = nullptr; }
void OwnTime::pass(std::chrono::nanoseconds time) { own_now_ns += time.count(); }
OwnNames::OwnNames() { own_names = this; }
OwnNames::~OwnNames() { own_names = nullptr; }
OwnDriver::OwnDriver() { own_driver = this; }
OwnDriver::~OwnDriver() { own_driver = nullptr; }

using SteadyTime = std::chrono::steady_clock::time_point;
SteadyTime real_steady_now() asm("__real__ZNSt6chrono3_V212steady_clock3nowEv");
SteadyTime wrapped_steady_now() asm("__wrap__ZNSt6chrono3_V212steady_clock3nowEv");
SteadyTime wrapped_steady_now() {
  return own_time ? SteadyTime(std::chrono::nanoseconds(own_now_ns.load())) : real_steady_now();
}

extern "C" {

int __real_poll(pollfd* waiting, nfds_t count, int timeout_ms);
int __wrap_poll(pollfd* waiting, nfds_t count, int timeout_ms) {
  OwnTime* const time = own_time;
  if (!time || timeout_ms < 0) return __real_poll(waiting, count, timeout_ms);
  time->waits_ms.push_back(timeout_ms);
  if (time->waits_ms.size() == time->interrupted_at) std::raise(SIGINT);
  OwnTime::pass(std::chrono::milliseconds(timeout_ms));
  return __real_poll(waiting, count, 0);
}

int __real_getaddrinfo(const char* name, const char* service, const addrinfo* hints, addrinfo** found);
int __wrap_getaddrinfo(const char* name, const char* service, const addrinfo* hints, addrinfo** found) {
  OwnNames* const names = own_names;
  if (!names || !name) return EAI_NONAME;
  names->asked.emplace_back(name);
  OwnTime::pass(names->takes);
  const auto known = names->addresses.find(name);
  if (known == names->addresses.end()) return EAI_NONAME;
  addrinfo as_written = *hints;
  as_written.ai_flags = AI_NUMERICHOST;
  return __real_getaddrinfo(known->second.c_str(), service, &as_written, found);
}

int __real_open(const char* path, int flags, unsigned mode);
int __wrap_open(const char* path, int flags, unsigned mode) {
  const OwnDriver* const driver = own_driver;
  if (driver && driver->path == path && as_a_call_ends(driver->on_open()) != 0) return -1;
  return __real_open(path, flags, mode);
}

int __real_ioctl(int descriptor, unsigned long request, int* value);
int __wrap_ioctl(int descriptor, unsigned long request, int* value) {
  const OwnDriver* const driver = own_driver;
  return driver ? as_a_call_ends(driver->on_request(request, value)) : __real_ioctl(descriptor, request, value);
}

}  // extern "C"

}  // namespace dwcp::cli
