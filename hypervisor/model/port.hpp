// The Hypervisor port on a modelled host.
#pragma once

#include "engine/cache/port.hpp"
#include "engine/lookup/source_port.hpp"
#include "engine/migration/ram_access.hpp"
#include "engine/migration/restarting.hpp"
#include "engine/platform/event.hpp"
#include "engine/platform/scope.hpp"
#include "hypervisor/model/cached_disk.hpp"
#include "hypervisor/model/disk_mirror.hpp"
#include "hypervisor/model/host_state.hpp"
#include "hypervisor/model/port_replication.hpp"

namespace dwcp::model {

// The daemon was restarted before it had answered: the deed is done, or never will be.
class Unanswered : public Error {
 public:
  Unanswered() : Error(Errc::hypervisor_failed, "the hypervisor was restarted before it had answered") {}
};

// Between a call and its deed, and between that and the answer: what set_answers() makes of it. Costs nothing when the
// hypervisor answers at once. Throws Unanswered.
class GuestHost::Trouble {
 public:
  Trouble(const std::shared_ptr<State>& state, platform::Platform& platform) : state_(*state), platform_(platform) {}
  bool now() const { return state_.answers.never || state_.answers.late > Duration(0); }
  // libvirtd serves aborts and destroys with priority workers, which migrations never occupy.
  enum class Priority { normal, high };
  Task<void> before(Priority priority = Priority::normal);
  Task<void> after();
  // Waits for a free worker.
  Task<void> worker();

 private:
  Task<void> silence();
  State& state_;  // outlives every call of its port
  platform::Platform& platform_;
};

class GuestHost::Port final : public migration::Hypervisor,
                              public migration::Restarting,
                              public cache::Caching,
                              public lookup::Indexing,
                              public GuestHost::ReplicationPort {
 public:
  Port(std::shared_ptr<State> state, platform::Platform& platform)
      : ReplicationPort(state, platform), state_(std::move(state)), platform_(platform) {}

  Task<std::vector<VmId>> list() override;
  Task<std::vector<VmId>> list_off() override;
  Task<migration::HostResources> resources() override;
  Task<migration::GuestInfo> find(VmId vm) override;
  Task<migration::GuestOffer> describe(VmId vm, migration::MoveOptions options) override;
  Task<std::unique_ptr<migration::OutgoingGuest>> start_outgoing(VmId vm, migration::MoveOptions options,
                                                                 migration::Pipes& pipes) override;
  Task<std::unique_ptr<migration::IncomingGuest>> start_incoming(VmId vm, migration::GuestOffer offer,
                                                                 migration::Pipes& pipes) override;
  Task<std::optional<migration::Preview>> preview(VmId vm, migration::MoveOptions options) override;
  Task<void> check_incoming(VmId vm, migration::GuestOffer offer) override;
  Task<std::shared_ptr<lookup::Disks>> shared_disks(VmId vm, migration::GuestOffer offer) override;
  Task<void> resume(VmId vm) override;
  Task<void> discard(VmId vm) override;
  Task<void> switch_off(VmId vm) override;
  Task<std::string> definition(VmId vm) override;
  Task<void> start(VmId vm, std::string definition) override;
  Task<std::optional<std::string>> objection(VmId vm, std::string definition) override;
  Task<void> cut_off(VmId vm) override;
  Task<void> power_off(VmId vm) override;
  Task<std::optional<migration::HostSurvey>> survey() override;
  Task<void> quarantine(VmId vm) override;
  Duration switchover_typical() const override { return state_->options.load_time; }
  bool carries() const override { return true; }
  Task<std::optional<migration::GuestWrites>> writes(VmId vm, Duration lasts) override;
  Task<std::vector<migration::HeldDisk>> disks(VmId vm) override;
  Task<migration::MemorySample> sample(VmId vm, Duration apart) override;
  Duration setup_typical() const override { return state_->options.setup_time; }
  migration::WorkerPool workers() const override { return {.size = state_->options.workers}; }
  platform::Storage& cache_storage() override { return platform_.storage(); }
  Task<std::shared_ptr<cache::ImageScan>> scan_image(std::string image) override;
  platform::Storage& digest_storage() override { return platform_.storage(); }
  Task<std::vector<lookup::IndexableGuest>> indexable_guests() override;
  Task<std::vector<std::uint64_t>> memory_keys(VmId vm, std::size_t sample) override;

 private:
  migration::GuestInfo look_up(const VmId& vm) const;
  void start_now(const VmId& vm, const std::string& definition);
  std::string start_objection(const VmId& listed) const;
  void let_run(const VmId& vm);
  // Waits for a worker. Like the libvirt port, it never waits for a job lock: throws Error(busy) for an incoming guest.
  Task<void> begin_query(VmId vm);
  std::shared_ptr<State::Arrival> admit(const VmId& vm, migration::GuestOffer offer) const;
  std::shared_ptr<CachedDisk> cached_disk_of(const State::Arrival& arrival) const;  // null: none
  // Places of the disks that the guest takes along.
  std::set<std::size_t> leaving_disks(State::Resident& resident, const migration::MoveOptions& options) const;
  void place_disks(State::Arrival& arrival, const migration::GuestOffer& offer) const;
  Task<void> take_pipes(VmId vm, std::shared_ptr<State::Arrival> arrival, std::shared_ptr<Taker> taker, unsigned count,
                        migration::Pipes& pipes);
  // A task of its own; what ends it is recorded.
  void spawn(const VmId& vm, Task<void> task);

  std::shared_ptr<State> state_;
  platform::Platform& platform_;
  Trouble trouble_{state_, platform_};
  std::optional<platform::Scope> scope_;  // of pipes; last member: ends first
};

// By pre-copy.
class GuestHost::Outgoing final : public migration::OutgoingGuest,
                                  public migration::ExtentSource,
                                  public migration::RamAccess {
 public:
  // `mirror`: of the disks that travel; null: none does. `all_travel`: no other stays.
  Outgoing(std::shared_ptr<State> state, platform::Platform& platform, VmId vm, std::shared_ptr<OutgoingStream> stream,
           std::shared_ptr<DiskMirror> mirror, bool all_travel)
      : all_travel_(all_travel),
        state_(std::move(state)),
        vm_(std::move(vm)),
        stream_(std::move(stream)),
        mirror_(std::move(mirror)),
        platform_(platform),
        changed_(platform, platform.control()) {}
  ~Outgoing() override;

  Task<std::size_t> read_some(MutableByteSpan into) override;
  Task<std::optional<migration::MemoryExtent>> next_extent(Bytes content) override;
  migration::PageSample& sample(unsigned writes) override { return stream_->extents().sample(writes); }
  migration::OutgoingStatus status() const override;
  Task<void> allow_switchover(Bytes limit) override;
  Task<void> throttle(unsigned percent) override;
  Task<void> switch_to_post_copy() override;
  Task<void> emptied() override;
  bool shares_no_disk() const override { return all_travel_; }
  bool caches_disks() const override;
  migration::PageSample& cached_sample() override { return stream_->extents().cached_sample(); }
  void allow_lookups() override {
    if (is_indexed_) stream_->extents().look_up();
  }
  void set_indexed(bool indexed) { is_indexed_ = indexed; }
  migration::RamReader ram_reader(Bytes memory) override;
  // The stream begins only after `setup`.
  void delay_stream(Duration setup) { begins_at_ = platform_.now() + setup; }

 private:
  const bool all_travel_;
  // Throws when the stream is not under way any more.
  State::Resident& resident();
  migration::OutgoingStatus status_now() const;
  // Calls `read` until it returns true.
  Task<void> read_with(std::function<bool()> read);

  std::shared_ptr<State> state_;
  VmId vm_;
  std::shared_ptr<OutgoingStream> stream_;
  std::shared_ptr<DiskMirror> mirror_;
  platform::Platform& platform_;
  platform::Event changed_;
  // Where answers come late, what is known of the guest is old.
  struct Seen {
    TimePoint at;
    migration::OutgoingStatus status;
  };
  mutable std::optional<Seen> seen_;
  bool is_indexed_ = false;
  TimePoint begins_at_{};
};

class GuestHost::Incoming final : public migration::IncomingGuest {
 public:
  // `taker`: of post-copy; null: the guest comes by its stream.
  Incoming(std::shared_ptr<State> state, platform::Platform& platform, VmId vm, std::shared_ptr<State::Arrival> arrival,
           std::shared_ptr<Taker> taker, std::shared_ptr<lookup::Disks> disks)
      : state_(std::move(state)),
        platform_(platform),
        vm_(std::move(vm)),
        arrival_(std::move(arrival)),
        taker_(std::move(taker)),
        disks_(std::move(disks)) {}
  ~Incoming() override { state_->drop_arrival(vm_, arrival_); }

  Task<void> write(ByteSpan stream) override;
  Task<void> finish() override;
  Task<void> watch() override;
  std::string agreed() const override;
  bool shares_no_disk() const override { return arrival_->travelling.size() == arrival_->images.size(); }
  std::shared_ptr<lookup::Disks> readable_disks() override { return disks_; }

 private:
  void check_under_way() const;
  IncomingStream::Loaded load();

  std::shared_ptr<State> state_;
  platform::Platform& platform_;
  VmId vm_;
  std::shared_ptr<State::Arrival> arrival_;
  std::shared_ptr<Taker> taker_;
  std::shared_ptr<lookup::Disks> disks_;
};

}  // namespace dwcp::model
