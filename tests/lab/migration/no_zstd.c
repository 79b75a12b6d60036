// Preloaded into libvirtd: QEMU is asked for a codec that it does not know, as one that was built without zstd would be.
#define _GNU_SOURCE
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

// libvirt would pass it on to QEMU.
__attribute__((constructor)) static void stay_here(void) { unsetenv("LD_PRELOAD"); }

ssize_t write(int file, const void *bytes, size_t size) {
  static const char asked[] = "\"multifd-compression\":\"zstd\"";
  const char *found = memmem(bytes, size, asked, sizeof asked - 1);
  if (!found) return syscall(SYS_write, file, bytes, size);
  char changed[size];
  memcpy(changed, bytes, size);
  changed[found - (const char *)bytes + sizeof asked - 3] = 'x';
  return syscall(SYS_write, file, changed, size);
}
