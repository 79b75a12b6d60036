// Runs in a guest. It writes numbered records to vda and vdb in turn, about 1 MiB/s, one at a time. At boot it checks
// that both disks show one instant: every slot must hold its last record up to the newest one found.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { slots = 1024, record_bytes = 16384, words = record_bytes / 8, stride = 65536, pause_us = 14000, report_every = 4 };
static int disks[2];
static unsigned long record[words] __attribute__((aligned(4096))), expected[words];

// Record 0 is all zeros.
static void fill(unsigned long* to, unsigned long number) {
  to[0] = number;
  for (int i = 1; i < words; ++i) to[i] = (to[i - 1] ^ (to[i - 1] >> 29)) * 0xbf58476d1ce4e5b9u;
}

static void transfer(unsigned long slot, int writing) {
  const int disk = disks[slot % 2];
  const off_t offset = (off_t)(slot / 2 * stride);
  if ((writing ? pwrite(disk, record, record_bytes, offset) : pread(disk, record, record_bytes, offset)) == record_bytes) return;
  perror("GUEST error: writer");
  exit(1);
}

int main(void) {
  disks[0] = open("/dev/vda", O_RDWR | O_DIRECT);
  disks[1] = open("/dev/vdb", O_RDWR | O_DIRECT);
  unsigned long found[slots], newest = 0, damaged = 0;
  for (unsigned long slot = 0; slot < slots; ++slot) {
    transfer(slot, 0);
    fill(expected, found[slot] = record[0]);
    damaged += memcmp(record, expected, record_bytes) != 0;
    if (found[slot] > newest) newest = found[slot];
  }
  for (unsigned long slot = 0; slot < slots; ++slot)
    damaged += found[slot] != (slot > newest ? 0 : newest - (newest - slot) % slots);
  dprintf(1, "WRITER recovered=%lu damaged=%lu.\n", newest, damaged);
  for (unsigned long number = newest + 1;; ++number) {
    fill(record, number);
    transfer(number % slots, 1);
    if (number % report_every == 0) dprintf(1, "WRITER wrote=%lu.\n", number);
    usleep(pause_us);
  }
}
