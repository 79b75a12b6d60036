// Post-copy between modelled hosts, over the port's pipes: the guest's pages go while it runs; then it stops, its
// devices go, and it may run at the destination, which asks for the pages that it needs while the others follow.
#pragma once

#include "engine/platform/event.hpp"
#include "engine/platform/scope.hpp"
#include "hypervisor/model/disk_mirror.hpp"
#include "hypervisor/model/host_state.hpp"

namespace dwcp::model {

// The source's end.
class GuestHost::Giver : public std::enable_shared_from_this<Giver> {
 public:
  // `recover`: the guest was given already, and the destination says what it lacks.
  Giver(std::shared_ptr<State> state, platform::Platform& platform, VmId vm, std::shared_ptr<DiskMirror> mirror,
        migration::Pipes& pipes, bool recover);

  // Both last until the destination has everything, or the pipes end.
  Task<void> push();
  Task<void> answer();

  migration::OutgoingStatus status() const;
  // Whether no more than that is left to send.
  bool fits(Bytes limit);
  // Stops the guest. `all_first`: it runs at the destination when that has all of its memory, as by pre-copy.
  Task<void> give(bool all_first);
  Task<void> emptied();
  void throttle(unsigned percent);
  // The migration is given up, unless the guest was given.
  void drop();

 private:
  State::Resident& resident();
  void look(bool next_round);
  ByteVector next_pages();
  Task<void> send_extent();
  Task<void> send_devices();
  void failed(const boost::system::system_error& error);

  std::shared_ptr<State> state_;
  platform::Platform& platform_;
  VmId vm_;
  std::shared_ptr<State::Giving> giving_;
  std::shared_ptr<Guest> guest_;
  std::shared_ptr<DiskMirror> mirror_;  // null: no disk travels
  std::shared_ptr<migration::Pipe> pages_, urgent_;
  platform::Event changed_;
  bool recovering_, all_first_ = false, disks_gone_ = false, devices_gone_ = false;
  Frame scan_{0};
  unsigned rounds_ = 1;
  BitRate dirty_rate_{0};
  TimePoint looked_, stopped_at_{};
  std::optional<Failure> failure_;
  ExtentScanner extents_{*guest_, looked_};
};

// The destination's end.
class GuestHost::Taker : public std::enable_shared_from_this<Taker> {
 public:
  Taker(std::shared_ptr<State> state, platform::Platform& platform, VmId vm, std::shared_ptr<LateMemory> late,
        bool recover);

  Task<void> take_pages(std::shared_ptr<migration::Pipe> pipe);
  Task<void> take_urgent(std::shared_ptr<migration::Pipe> pipe);
  // Asks for what the guest needs, until nothing is missing.
  Task<void> ask();

  // Returns when the devices are here, and the source can be asked.
  Task<void> runnable();
  // The incoming QEMU is gone: runnable() throws.
  void abort();
  bool failed() const { return failure_.has_value(); }
  // Of the devices; once.
  Remembered remembered() { return std::move(remembered_); }
  const std::shared_ptr<LateMemory>& late() const { return late_; }

 private:
  Task<void> hear_pages(std::shared_ptr<migration::Pipe> pipe);
  void take(ByteSpan pages);
  void take_extent(ByteSpan ranges);
  void take_devices(ByteSpan body);
  Task<void> tell_when_complete();
  void failed(const boost::system::system_error& error);

  std::shared_ptr<State> state_;
  platform::Platform& platform_;
  VmId vm_;
  std::shared_ptr<LateMemory> late_;
  std::shared_ptr<migration::Pipe> urgent_;
  platform::Event changed_;
  Remembered remembered_;
  bool recovering_, told_ = false;
  std::optional<Failure> failure_;
};

// What the engine holds of the two.
class GuestHost::Given final : public migration::OutgoingGuest {
 public:
  // `all_travel`: the guest's disks.
  Given(std::shared_ptr<Giver> giver, bool all_travel) : giver_(std::move(giver)), all_travel_(all_travel) {}
  ~Given() override { giver_->drop(); }

  Task<std::size_t> read_some(MutableByteSpan into) override;
  migration::OutgoingStatus status() const override { return giver_->status(); }
  Task<void> allow_switchover(Bytes limit) override;
  Task<void> throttle(unsigned percent) override;
  Task<void> switch_to_post_copy() override { return giver_->give(false); }
  Task<void> emptied() override { return giver_->emptied(); }
  bool shares_no_disk() const override { return all_travel_; }

 private:
  std::shared_ptr<Giver> giver_;
  const bool all_travel_;
};

class GuestHost::Recovery final : public migration::IncomingGuest {
 public:
  Recovery(std::shared_ptr<State> state, VmId vm, std::shared_ptr<Taker> taker)
      : state_(std::move(state)), vm_(std::move(vm)), taker_(std::move(taker)) {}
  Task<void> write(ByteSpan stream) override;
  // Returns when the guest can go on; one that ran does.
  Task<void> finish() override;

 private:
  std::shared_ptr<State> state_;
  VmId vm_;
  std::shared_ptr<Taker> taker_;
};

}  // namespace dwcp::model
