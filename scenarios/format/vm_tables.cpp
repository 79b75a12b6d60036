// The keys of `vms`.
#include "scenarios/format/table.hpp"

#include "scenarios/format/clock_times.hpp"
#include "scenarios/format/known_names.hpp"

namespace dwcp::config {

using namespace scenarios;

// Every type that is a field of another needs its table declared before that one's.
DWCP_TABLE(Content);
DWCP_TABLE(WriteMix);
DWCP_TABLE(Dirtying);
DWCP_TABLE(GuestDisk);
DWCP_TABLE(ReplicationKeys);

DWCP_TABLE(Content) {
  static const auto table =
      ObjectTable<Content>("content",
                           "The content of a modelled guest's memory, as shares of its pages that sum to 100%.")
          .optional("zero", &Content::zero, "Pages of zeros.")
          .optional("repetitive", &Content::repetitive, "Pages of repeating text, compressible about 20 times.")
          .optional("low_entropy", &Content::low_entropy, "Pages like program data, compressible about 3 times.")
          .optional("random", &Content::random, "Incompressible pages.");
  return table;
}

DWCP_TABLE(WriteMix) {
  static const auto table = ObjectTable<WriteMix>("writes", "The kinds of guest writes, as shares that sum to 100%.")
                                .optional("text", &WriteMix::text, "Writes text.")
                                .optional("counters", &WriteMix::counters,
                                          "Increments a counter in each 32-byte record; most bytes stay unchanged.")
                                .optional("random", &WriteMix::random, "Writes incompressible data.")
                                .optional("freed", &WriteMix::freed, "The whole page is freed, and filled with zeros.");
  return table;
}

DWCP_TABLE(Dirtying) {
  static const auto table =
      ObjectTable<Dirtying>("dirtying", "How the running guest changes its memory.")
          .optional(
              "pattern", &Dirtying::pattern,
              "`constant`: evenly over the working set; `bursty`: in the first part of each period only; "
              "`sinusoidal`: the rate swings between 0 and twice its mean; `zipf`: evenly in time, few pages "
              "often and many rarely; `trace`: replays a real guest's writes in a loop. If it is left out, `trace` "
              "implies `trace`, and `rate` implies `constant` (`zipf` with `exponent`, `bursty` with `burst`).")
          .optional("rate", &Dirtying::rate, "Mean dirty rate, counted in whole pages.")
          .optional("working_set", &Dirtying::working_set, "The part of memory that is written.")
          .optional("period", &Dirtying::period, "The period of `bursty` and `sinusoidal`.")
          .optional("burst", &Dirtying::burst, "Share of the period that `bursty` writes in.")
          .optional("exponent", &Dirtying::exponent, "For `zipf`: larger values concentrate writes on fewer pages.",
                    Range{0, 4})
          .optional("trace", &Dirtying::trace,
                    "For `trace`: a file of timed page writes, relative to the scenario (tests/lab/corpus/dirty-trace "
                    "records them).")
          .optional("changed", &Dirtying::changed, "Share of a page's bytes that a write changes.")
          .optional("writes", &Dirtying::writes,
                    "The kinds of writes. By default program data, and random bytes in random pages.");
  return table;
}

DWCP_TABLE(DiskGrowth) {
  static const auto table = ObjectTable<DiskGrowth>("disk growth", "Enlarges a disk. The new space is empty.")
                                .required("at", &DiskGrowth::at, "The time, from the start of the run.", OrTimeOfDay{})
                                .required("size", &DiskGrowth::size, "The new size.");
  return table;
}

DWCP_TABLE(GuestDisk) {
  static const auto table =
      ObjectTable<GuestDisk>("disk",
                             "A disk of a modelled guest. The model tracks the last write to each block, not its data. "
                             "A lost or foreign write fails the run.")
          .required("size", &GuestDisk::size, "Disk size, up to 64 TiB.")
          .optional("shared", &GuestDisk::shared,
                    "Whether the disk is on shared storage and stays there during migration. A local disk must be "
                    "copied (`copy_disks`).")
          .optional("filled", &GuestDisk::filled, "Share of the disk that is allocated; only this part is copied.")
          .optional("writes", &GuestDisk::writes, "Writes per second, each to one block of the allocated part.",
                    Range{0, 1'000'000})
          .optional("write_size", &GuestDisk::write_size,
                    "The size of a block: 4, 8, 16, 32 or 64 KiB. It is raised to at least 1/65,536 of the disk.")
          .optional("image", &GuestDisk::image,
                    "Any name. Disks with the same one start with the same blocks, which a content cache can reuse.")
          .optional("attach_at", &GuestDisk::attach_at, "The disk is attached at this time, and is empty then.",
                    OrTimeOfDay{})
          .optional("grow", &GuestDisk::grow, "Enlarges the disk during the run.");
  return table;
}

DWCP_TABLE(Vm) {
  static const auto table =
      ObjectTable<Vm>("vm", "A modelled guest.")
          .required(
              "host", &Vm::host,
              "The initial host. A pattern such as `host-0*` creates one VM on each matching host, named NAME-HOST.",
              StandsFor{some_hosts})
          .optional("count", &Vm::count,
                    "Creates this many identical VMs, named NAME-1, NAME-2 and so on. With a host pattern, this many "
                    "on each host, named NAME-HOST-1.",
                    Range{1, 10000})
          .optional("memory", &Vm::memory,
                    "Up to 32 TiB, rounded down to a multiple of 4 KiB; an image must not be larger.")
          .optional("vcpus", &Vm::vcpus, "Number of virtual CPUs.", Range{1, 1024})
          .optional("content", &Vm::content, "Initial memory content.")
          .optional(
              "untouched", &Vm::untouched,
              "Share of the memory that the guest has never used, and that holds zeros. `content` divides the rest.")
          .optional("image", &Vm::image, "A file of raw memory instead of `content`, relative to the scenario.")
          .optional(
              "page_cache", &Vm::page_cache,
              "Share of the memory that begins as copies of blocks of the first disk by name, which may have up to "
              "16 GiB filled at packet or flow fidelity. `content` divides the rest.")
          .optional("buffer_pool", &Vm::buffer_pool,
                    "The same for a database's buffers that are not aligned to pages, as in PostgreSQL before 16.")
          .optional("aged", &Vm::aged,
                    "Sets `page_cache` and `buffer_pool` as measured in a guest with this workload, unless one of them "
                    "is given.")
          .optional("dirty", &Vm::dirty, "How the guest dirties its memory.")
          .optional("name", &Vm::name,
                    "The VM's name on its host; its key by default. VMs on different hosts may share a name, since "
                    "UUIDs identify them.")
          .optional("disks", &Vm::disks, "Its disks by name, such as `vda`; in `sim` only.")
          .optional("priority", &Vm::priority, "VMs with a higher priority are evacuated first.", Range{0, 1000})
          .optional("protect", &Vm::protect,
                    "Restart the VM on another host if its host is lost, as with `dwcp protect`. Requires `cluster`, "
                    "and all disks must be `shared`.")
          .optional("replicate", &Vm::replicate,
                    "Replicate the VM from the start. Requires `cluster`, packet or flow fidelity, and local disks of "
                    "at most 4 GiB in total.");
  return table;
}

}  // namespace dwcp::config
