// Preloaded into an agent: its time of day is an hour ahead while the file /run/clock-stepped exists.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec* now) {
  static int (*next)(clockid_t, struct timespec*);
  if (!next) next = (int (*)(clockid_t, struct timespec*))dlsym(RTLD_NEXT, "clock_gettime");
  if (next(clock, now) != 0) return -1;
  const int error = errno;
  if (clock == CLOCK_REALTIME && access("/run/clock-stepped", F_OK) == 0) now->tv_sec += 3600;
  errno = error;
  return 0;
}
