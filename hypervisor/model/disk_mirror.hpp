// Disks that travel with their guest, as by libvirt and QEMU's NBD mirror: all that was ever written goes first, then
// each write as it comes, and the guest is let go only with nothing left to mirror.
#pragma once

#include <deque>

#include "engine/platform/event.hpp"
#include "hypervisor/model/guest.hpp"
#include "hypervisor/model/pipe_messages.hpp"

namespace dwcp::model {

class CachedCopyReceiver;

class DiskMirror : public std::enable_shared_from_this<DiskMirror> {
 public:
  using Clock = std::function<TimePoint()>;
  // Of these disks, by their place among the guest's.
  DiskMirror(platform::Platform& platform, std::shared_ptr<Guest> guest, std::vector<std::size_t> disks, Clock now,
             std::shared_ptr<migration::Pipe> pipe);

  // Before run(): blocks that the destination finds in its replica are not sent.
  void use_replica() { uses_replica_ = true; }
  // The same with its content cache.
  void use_cache(std::string uuid) { cached_guest_ = std::move(uuid); }
  bool is_comparing() const { return (uses_replica_ || cached_guest_) && !in_step_; }
  // Lasts until the disks are handed over, or cancel(). What ends it early is thrown by those who wait, too.
  Task<void> run();
  // Returns when the destination has all that was written by some moment after the call.
  Task<void> in_step();
  // The guest has stopped: returns when the destination has all.
  Task<void> handed_over();
  void cancel();

  // Once in step, with what the guest has written since and is not known to have arrived.
  Bytes total() const;
  Bytes copied() const { return copied_; }

 private:
  enum class Receipt { of_blocks, of_pass, of_all };

  Task<void> mirror();
  Task<void> compare(std::size_t disk);
  Task<void> copy_cached(std::size_t disk);
  Task<void> send_passes();
  Task<void> ask_for_receipt(Receipt kind);
  Task<void> hear_receipts();
  Task<void> send_block(std::size_t disk);
  // Sends up to `most` blocks as filler, and returns how many.
  Task<std::uint64_t> send_extent(std::size_t disk, std::uint64_t most);
  Task<void> wait_for(const bool& what);
  std::uint64_t dirty_blocks() const;

  platform::Platform& platform_;
  std::shared_ptr<Guest> guest_;
  std::vector<std::size_t> disks_;
  Clock now_;
  std::shared_ptr<migration::Pipe> pipe_;
  platform::Event changed_;
  Bytes total_{0}, copied_{0};
  Bytes unconfirmed_{0}, unasked_{0};  // sent without a receipt so far; and of that, none was asked for
  std::deque<std::pair<Receipt, Bytes>> asked_;
  bool in_step_ = false, last_ = false, handed_over_ = false, cancelled_ = false, uses_replica_ = false;
  std::optional<Failure> failure_;
  std::optional<std::string> cached_guest_;
};

// Null: the host has no replica of that disk.
using FindReplica = std::function<const DiskImage*(const std::string& disk)>;

// The destination's end, until the pipe's. `images`: of all disks of the blueprint; `on_end` is called when all that
// travel are here. Throws Error(protocol_error) for a block that none has, or with contents that were not sent.
Task<void> take_disks(platform::Platform& platform, VmId vm, std::shared_ptr<const Blueprint> blueprint,
                      std::vector<std::shared_ptr<DiskImage>> images, FindReplica replica,
                      std::shared_ptr<migration::Pipe> pipe, std::function<void()> on_end,
                      std::shared_ptr<CachedCopyReceiver> cached = {});
// The same on a host that has no replica and no content cache.
Task<void> take_disks(std::shared_ptr<const Blueprint> blueprint, std::vector<std::shared_ptr<DiskImage>> images,
                      std::shared_ptr<migration::Pipe> pipe, std::function<void()> on_end);

}  // namespace dwcp::model
