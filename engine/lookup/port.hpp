// A guest's disks on the destination of its migration. Calls are made on the control executor, and throw Error.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "engine/platform/platform.hpp"

namespace dwcp::lookup {

struct Range {
  std::uint64_t offset = 0, length = 0;
  std::uint64_t end() const { return offset + length; }
};

// The parts of a disk that may be nonzero, ascending, up to `end`.
struct Allocation {
  std::vector<Range> ranges;
  std::uint64_t end = 0;
};

struct Disk {
  std::string identity;  // the same for the same storage in a later migration
  Bytes size{0}, allocated{0};
  bool is_copied = false;  // by this migration; otherwise it is shared
  std::string name = {};   // the same on both hosts, such as "vda"
  bool is_remote = false;  // each reader must connect first, which takes long
};

// The disks may change at any time, and a read may return anything.
class Disks {
 public:
  static constexpr std::size_t disks_max = 256;
  static constexpr Bytes read_max = MiB(4);

  virtual ~Disks() = default;
  // The shared ones come first.
  virtual const std::vector<Disk>& list() const = 0;
  // Indexes use the directory "lookup/".
  virtual platform::Storage& index_storage() = 0;
  // The contents of whole blocks, one range after the other. Calls may overlap.
  virtual Task<Slice> read(std::size_t disk, std::vector<Range> ranges) = 0;
  // The result ends after `offset`.
  virtual Task<Allocation> allocated(std::size_t disk, std::uint64_t offset) = 0;
  virtual Task<void> close() = 0;

  // The hypervisor reports what it writes to a copied disk, if somebody observes that.
  using Observer = std::function<Task<void>(std::size_t disk, std::uint64_t offset, Slice contents)>;
  void observe(Observer observer) { observer_ = std::move(observer); }
  const Observer& observer() const { return observer_; }

 private:
  Observer observer_;
};

}  // namespace dwcp::lookup
