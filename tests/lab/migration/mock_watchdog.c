// Preloaded into agents: /dev/null acts as a watchdog that never fires. The case itself cuts the power.
#define _GNU_SOURCE
#include <linux/watchdog.h>
#include <sys/syscall.h>
#include <unistd.h>

int ioctl(int file, unsigned long request, void* argument) {
  if (_IOC_TYPE(request) == WATCHDOG_IOCTL_BASE) return 0;
  return (int)syscall(SYS_ioctl, file, request, argument);
}
