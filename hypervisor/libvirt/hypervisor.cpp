#include "hypervisor/libvirt/hypervisor.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "engine/migration/disk_comparison.hpp"
#include "engine/platform/deadline.hpp"
#include "hypervisor/libvirt/checks/checks.hpp"
#include "hypervisor/libvirt/checks/offers.hpp"
#include "hypervisor/libvirt/daemon/daemon_watch.hpp"
#include "hypervisor/libvirt/daemon/hand_over_fence.hpp"
#include "hypervisor/libvirt/daemon/post_copy.hpp"
#include "hypervisor/libvirt/daemon/uris.hpp"
#include "hypervisor/libvirt/failover/failover.hpp"
#include "hypervisor/libvirt/guest/balloons.hpp"
#include "hypervisor/libvirt/guest/checkpoints.hpp"
#include "hypervisor/libvirt/guest/guest_clock.hpp"
#include "hypervisor/libvirt/guest/host_start.hpp"
#include "hypervisor/libvirt/host/objections.hpp"
#include "hypervisor/libvirt/host_queries.hpp"
#include "hypervisor/libvirt/lookups/host_lookups.hpp"
#include "hypervisor/libvirt/migration/incoming.hpp"
#include "hypervisor/libvirt/migration/negotiation.hpp"
#include "hypervisor/libvirt/migration/outgoing.hpp"

namespace dwcp::libvirt {
namespace {

using migration::GuestInfo;
using migration::GuestOffer;
using migration::GuestState;
using migration::MoveOptions;

constexpr Duration conclude_patience = std::chrono::seconds(15);
constexpr BitRate exit_rate_least(32'000'000'000);  // at which the kernel frees the memory of an exiting QEMU
constexpr Duration vanish_patience = std::chrono::seconds(20);
constexpr Duration last_page_patience = std::chrono::hours(24);
// Each of many guests that switch over together has calls in progress, and none may wait for a thread.
constexpr std::size_t call_threads = 64;

class LibvirtHypervisor final : public HostQueries, public Failover, public HostReplication, public HostLookups {
 public:
  LibvirtHypervisor(platform::native::NativePlatform& platform, Config config)
      : HostQueries(platform),
        Failover(platform, config.runtime),
        HostReplication(platform, config, *this),
        HostLookups(static_cast<HostReplication&>(*this)),
        platform_(platform),
        config_(std::move(config)),
        daemon_(daemon_socket(config_)),
        uri_(uri_of_daemon(config_.uri, config_.socket.string()).value()),
        inventory_(uri_),
        disks_({config_.disk_folders, state(), config_.overcommit, &inventory_}),
        host_start_(state() / "starts-with-host"),
        calls_(uri_, call_threads),
        watch_(platform, calls_, inventory_, daemon_, [this](const VmId& vm) { on_change(vm); }),
        scope_(platform, platform.control(), [this](std::exception_ptr thrown) { on_failure(thrown); }) {
    std::filesystem::create_directories(config_.runtime);
    std::filesystem::permissions(config_.runtime, std::filesystem::perms(0711));
    // What a former life left: its migrations ended with it.
    DirectSockets::shut_down_recorded(config_.runtime / "moves");
    std::filesystem::remove_all(config_.runtime / "moves");
    const Connection connection = open_connection(calls_.uri());
    check_versions(connection.get());
    calls_.capabilities(connection.get());  // before a guest waits for them
    held().recover(connection.get());
    for (const VmId& vm : checkpoints_.guests()) scope_.spawn(alone(platform_, "checkpoints", define_checkpoints(vm)));
    for (const VmId& vm : balloons_.guests()) scope_.spawn(alone(platform_, "balloon", balloons_.deflate(vm)));
    for (const std::string& failure : disks_.recover(connection.get()))
      platform_.record("libvirt.not_settled", {{"reason", failure}});
    for (const std::string& failure : host_start_.recover(connection.get()))
      platform_.record("libvirt.not_settled", {{"reason", failure}});
    scope_.spawn(watch_.watch_domains());
    scope_.spawn(watch_.watch_workers());
  }

  migration::WorkerPool workers() const override { return watch_.workers(); }
  Task<GuestOffer> describe(VmId vm, migration::MoveOptions options) override;
  Task<std::unique_ptr<migration::OutgoingGuest>> start_outgoing(VmId vm, migration::MoveOptions options,
                                                                 migration::Pipes& pipes) override;
  Task<std::unique_ptr<migration::IncomingGuest>> start_incoming(VmId vm, GuestOffer offer,
                                                                 migration::Pipes& pipes) override;
  Task<void> resume(VmId vm) override;
  Task<void> discard(VmId vm) override;
  Task<void> switch_off(VmId vm) override;

  Task<std::optional<migration::Preview>> preview(VmId vm, MoveOptions options) override;
  Task<void> check_incoming(VmId vm, GuestOffer offer) override;
  Task<std::shared_ptr<lookup::Disks>> shared_disks(VmId vm, GuestOffer offer) override;

 private:
  Calls& calls() override { return calls_; }
  std::filesystem::path state() const { return config_.state.empty() ? config_.runtime / "disks" : config_.state; }
  Task<void> resume_landed(VmId vm, std::shared_ptr<Landing> landing);
  Task<void> give_up(VmId vm, std::shared_ptr<Landing> landing);
  Task<void> settle_in(VmId vm, std::shared_ptr<Landing> landing);
  Task<void> resume_left(VmId vm, std::shared_ptr<Departure> departure);
  Task<void> go_on(VmId vm);
  Task<void> unfence(VmId vm);
  Task<Start> restore_run_state(VmId vm);
  Task<Leaving> inspect(VmId vm, MoveOptions options) {
    return calls_.run([=, this, secret = token(platform_), mark = token(platform_)](virConnectPtr connection) {
      return negotiation_.describe(connection, vm, options, secret, mark);
    });
  }
  Task<void> define_checkpoints(VmId vm) {
    return calls_.insist(platform_, [vm, this](virConnectPtr connection) { checkpoints_.settle(connection, vm); });
  }
  Task<void> take_away(VmId vm);
  Task<void> remove(VmId vm);
  void on_failure(std::exception_ptr thrown);
  void on_change(const VmId& vm) {
    if (const auto found = departures_.find(vm); found != departures_.end()) found->second->notice_change();
  }

  platform::native::NativePlatform& platform_;
  const std::shared_ptr<const StreamGuard> guard_ = std::make_shared<StreamGuard>();
  Config config_;
  std::filesystem::path daemon_;
  std::string uri_;
  Inventory inventory_;
  HostDisks disks_;
  HostStart host_start_;
  DirectOffers direct_{config_.direct};
  PendingCheckpoints checkpoints_{state() / "checkpoints"};
  Balloons balloons_{platform_, calls_, state() / "balloons", config_.reclaim_free_memory};
  Calls calls_;  // which use them
  const Negotiation negotiation_{calls_, disks_, held(), host_start_, checkpoints_, balloons_, config_.compare_cpus};
  DaemonWatch watch_;

  std::map<VmId, Leaving> leaving_;
  std::map<VmId, std::shared_ptr<Departure>> departures_;
  std::map<VmId, std::shared_ptr<Landing>> landings_;  // of guests that come

  std::set<VmId> refused_;  // nothing of them is here, whatever has their name
  platform::Scope scope_;   // last: ends first
};

Task<GuestOffer> LibvirtHypervisor::describe(VmId vm, MoveOptions options) {
  const auto hold = [vm, offline = options.offline, this](virConnectPtr connection) {
    hold_state(connection, held(), vm, offline);
  };
  if (!options.recover) co_await calls_.insist(platform_, hold);
  const auto end_post_copy = [vm](virConnectPtr connection) { remove_if_delivered(connection, vm); };
  if (options.recover) co_await calls_.insist(platform_, end_post_copy);
  const GuestInfo guest = co_await find(vm);
  Leaving leaving = co_await inspect(vm, options);
  leaving.description.was_off = held().is_off(vm);
  leaving.description.direct = direct_.offers(options, leaving.qemu);
  GuestOffer offer = make_offer(vm, guest, options, leaving.description);
  leaving_[vm] = std::move(leaving);
  refused_.erase(vm);  // the one that is here leaves
  co_return offer;
}

Task<std::optional<migration::Preview>> LibvirtHypervisor::preview(VmId vm, MoveOptions options) {
  const GuestInfo guest = co_await find(vm);
  const Leaving leaving = co_await inspect(vm, options);
  migration::Preview result{make_offer(vm, guest, options, leaving.description), leaving.marks};
  co_return result;
}

Task<void> LibvirtHypervisor::check_incoming(VmId vm, GuestOffer offer) {
  return calls_.run([vm, offer, this](virConnectPtr connection) {
    const Description description = admit_guest(connection, calls_, vm, offer, config_.map);
    disks_.approve_pending(connection, description);
    disks_.check(connection, vm, description, offer.options.copy_disks);
  });
}

Task<std::shared_ptr<lookup::Disks>> LibvirtHypervisor::shared_disks(VmId vm, GuestOffer offer) {
  const auto find = [vm, offer, this](virConnectPtr connection) {
    return without_copied_disks(connection, calls_, disks_, vm, offer, config_.map);
  };
  const Description guest = co_await calls_.run(find);
  co_return disks_for_lookups(guest.xml, guest.disks, {});
}

Task<std::unique_ptr<migration::OutgoingGuest>> LibvirtHypervisor::start_outgoing(VmId vm, MoveOptions options,
                                                                                  migration::Pipes& pipes) {
  if (options.recover) {
    if (const auto broken = departures_.extract(vm); !broken.empty()) {
      const auto former = broken.mapped();
      co_await former->let_go();
    }
    co_await wait_until_broken(vm);
  }
  if (departures_.contains(vm)) throw Error(ErrorKind::busy, "guest '" + vm.text + "' is already being migrated");
  const auto described = leaving_.extract(vm);
  if (described.empty())
    throw Error(Errc::internal, "the migration of guest '" + vm.text + "' started before the guest was described");
  const Paths paths(config_.runtime, described.mapped().description.token);
  const auto agree = [vm, leaving = described.mapped(), options, this](virConnectPtr connection) {
    return negotiation_.accept(connection, vm, leaving, options);
  };
  const Agreement agreed = co_await calls_.run(agree);
  options.compress = agreed.zstd;
  if (!agreed.keeps_state && !described.mapped().description.checkpoints.empty())
    platform_.record("libvirt.checkpoints_dropped",
                     {{"vm", vm.text}, {"reason", "the destination's agent is too old"}});
  if (agreed.deflates && !options.staged) co_await balloons_.inflate(vm, described.mapped().description.balloon_size);
  const DirectChoice direct =
      direct_.accept(options, described.mapped().description.direct, pipes.is_encrypted(), agreed);
  if (direct.to) options.throttle_max = 0;  // the agent could not read a stalled stream (relay/unblock.hpp)
  record_throttle(platform_, vm, options.throttle_max);
  const Description& offered = described.mapped().description;
  DefinitionWatch::Terms definition{vm, offered.xml, offered.pending_xml, agreed.map, state() / "late-edits"};
  auto departure = std::make_shared<Departure>(platform_, calls_, vm, options, agreed.copy, paths,
                                               described.mapped().qemu, held(), direct, std::move(definition));
  if (!options.recover) co_await departure->read_definition();
  // After that read, so that an edit is either in these definitions or noticed.
  const auto rename = [vm, rules = agreed.map](virConnectPtr connection) {
    return mapped_definitions(connection, vm, rules);
  };
  const auto definitions = co_await calls_.run(rename);
  departure->guard_streams(guard_);
  if (agreed.difference) departure->send_disk_differences();
  if (agreed.marks) departure->carry_marks(mark_carrier());
  const DomainFacts facts = read_domain(described.mapped().description.xml).value();
  departure->set_memory(facts.memory);
  if (options.throttle_max > 0 && !options.recover && timer_can_hide_writes(facts, offered.qemu_version))
    departure->watch_timer_syncs();
  if (agreed.acknowledges) departure->expect_acknowledgement(!facts.vfio.empty());
  departure->start(scope_, pipes, daemon_, definitions);
  departures_[vm] = departure;
  history().set_migrating(vm, true);
  const bool whole = !options.recover && all_written_are_copied(facts, agreed);
  const bool starts_early = agreed.copy.empty() && !options.staged && !facts.memory_plugged;
  co_return std::make_unique<Outgoing>(std::move(departure), scope_, whole,
                                       !offered.disks.empty() || !facts.remote_disks.empty(),
                                       starts_early ? std::optional(vm) : std::nullopt);
}

Task<std::unique_ptr<migration::IncomingGuest>> LibvirtHypervisor::start_incoming(VmId vm, GuestOffer offer,
                                                                                  migration::Pipes& pipes) {
  if (!offer.options.recover) refused_.insert(vm);
  const auto check = [vm, offer, this](virConnectPtr connection) {
    return negotiation_.admit(connection, vm, offer, config_.map);
  };
  if (offer.options.recover) co_await wait_until_broken(vm);
  auto [description, agreed, approval, qemu] = co_await calls_.run(check);
  refused_.erase(vm);
  const Paths paths(config_.runtime, description.token);
  auto landing =
      std::make_shared<Landing>(platform_, calls_, vm, offer.options, paths, daemon_, qemu, std::move(approval));
  std::vector<Disk> coming;
  std::ranges::copy_if(description.disks, std::back_inserter(coming),
                       [&copied = agreed.copy](const Disk& disk) { return std::ranges::count(copied, disk.target); });
  const auto* comparison = migration::comparison_of(pipes);
  const auto partition = comparison ? cache_for(comparison->peer()) : nullptr;
  const auto blocks = co_await difference::LocalBlocks::open(platform_, *this, vm, description.xml, coming, partition);
  agreed.difference = blocks != nullptr;
  landing->reuse(blocks);
  if (offer.options.movement == migration::Movement::pre_copy)
    landing->set_readable_disks(disks_for_lookups(description.xml, description.disks, agreed.copy));
  // After post-copy, the guest runs before this host can track its writes.
  agreed.marks = mark_carrier() && offer.options.movement != migration::Movement::post_copy;
  if (agreed.marks) landing->accept_marks(mark_carrier());
  if (description.direct) direct_.answer(offer.options.movement, pipes.is_encrypted(), agreed);
  if (!agreed.direct.empty()) landing->listen_at(platform::parse_endpoint(agreed.direct).value());
  landing->expect_disks(std::move(coming));
  landing->keep_state(held(), description.was_off);
  landing->start(scope_, pipes);
  // One that runs here already is never let run, or discarded, for what becomes of its last pages.
  if (!offer.options.recover) landings_[vm] = landing;
  history().set_migrating(vm, !offer.options.recover);
  const bool whole = !offer.options.recover && all_written_are_copied(read_domain(description.xml).value(), agreed);
  co_return std::make_unique<Incoming>(std::move(landing), to_text(agreed), whole);
}

// What becomes of the guest's disks is settled around it: before, because a crash afterwards must find them the
// guest's.
Task<void> LibvirtHypervisor::resume(VmId vm) {
  const auto described = leaving_.extract(vm);
  const auto arrives = [vm, marks = described.empty() ? nullptr : described.mapped().marks, this](virConnectPtr) {
    if (marks) marks->remove();
    disks_.arrives(vm);
  };
  co_await calls_.run(arrives);
  const auto coming = landings_.find(vm);
  const auto landing = coming == landings_.end() ? nullptr : coming->second;
  std::exception_ptr failure;
  try {
    co_await go_on(vm);
  } catch (const Error& error) {
    if (error.code() != Errc::not_found) throw;
    failure = std::current_exception();
  }
  history().set_migrating(vm, false);
  const auto settle_here = [vm, ran = !failure, came = landing != nullptr, this](virConnectPtr connection) {
    if (ran) return disks_.stays(connection, vm);
    disks_.cannot_run(connection, vm);
    if (came) host_start_.forget(vm);
  };
  try {
    co_await calls_.run(settle_here);
  } catch (const Error& error) {
    platform_.record("libvirt.not_settled", {{"vm", vm.text}, {"reason", error.what()}});
  }
  scope_.spawn(alone(platform_, "settling in", settle_in(vm, failure ? nullptr : landing)));
  if (failure) std::rethrow_exception(failure);
}

Task<void> LibvirtHypervisor::go_on(VmId vm) {
  if (const auto landing = landings_.find(vm); landing != landings_.end() && landing->second->finished())
    co_return co_await resume_landed(vm, landing->second);
  if (const auto departure = departures_.find(vm); departure != departures_.end())
    co_return co_await resume_left(vm, departure->second);
  if (history().is_quarantined(vm)) co_return;
  // After a restart of the agent, by the word of its journal. One that is defined and off has run: a guest that came is
  // let run once its journal says that it belongs here, and this is only called then. It has ended since.
  const Start start = co_await restore_run_state(vm);
  if (start.outcome == Start::Outcome::never && !start.defined) throw Error(Errc::not_found, "guest '" + vm.text + "'");
}

Task<void> LibvirtHypervisor::unfence(VmId vm) {
  const auto call = [vm](virConnectPtr connection) { return lift_fence(connection, vm); };
  const Refusal refusal = co_await calls_.insist(platform_, call);
  if (refusal) platform_.record("libvirt.fence_failed", {{"vm", vm.text}, {"reason", refusal->message}});
}

Task<Start> LibvirtHypervisor::restore_run_state(VmId vm) {
  co_await unfence(vm);
  const auto begin = [vm, this](virConnectPtr connection) { return held().restore(connection, vm); };
  const Start start = co_await calls_.insist(platform_, begin);
  if (start.outcome == Start::Outcome::cannot)
    throw Error(Errc::hypervisor_failed, "resuming guest '" + vm.text + "': " + start.why);
  co_return start;
}

Task<void> LibvirtHypervisor::resume_landed(VmId vm, std::shared_ptr<Landing> landing) {
  const std::string failure = co_await landing->let_run();
  landings_.erase(vm);
  if (!failure.empty()) {
    co_await give_up(vm, landing);
    throw Error(Errc::not_found, failure);
  }
}

// What libvirt does only once it has ended the migration; the guest runs without it as well. `landing`: it came just
// now.
Task<void> LibvirtHypervisor::settle_in(VmId vm, std::shared_ptr<Landing> landing) {
  if (landing) co_await landing->quiet(last_page_patience);
  scope_.spawn(alone(platform_, "checkpoints", define_checkpoints(vm)));
  scope_.spawn(alone(platform_, "balloon", balloons_.deflate(vm)));
  const auto start_with_host = [vm, this](virConnectPtr connection) { host_start_.settle(connection, vm); };
  co_await calls_.insist(platform_, start_with_host);
  if (landing && config_.set_clock && held().of(vm) == Hold::none) co_await set_guest_clock(platform_, calls_, vm);
}

Task<void> LibvirtHypervisor::resume_left(VmId vm, std::shared_ptr<Departure> departure) {
  co_await departure->call_off();
  if (const auto now = departures_.find(vm); now != departures_.end() && now->second == departure)
    departures_.erase(now);
  const Start start = co_await restore_run_state(vm);
  if (start.outcome != Start::Outcome::runs)
    throw Error(Errc::not_found, "guest '" + vm.text + "' was destroyed on this host during its migration");
}

// A loaded guest is defined and outlives its connection to the daemon; one that is being loaded goes with that. What
// the daemon is still doing for it may define it again, so it is removed before, to end that, and afterwards.
Task<void> LibvirtHypervisor::give_up(VmId vm, std::shared_ptr<Landing> landing) {
  landing->drop();
  co_await remove(vm);
  co_await landing->quiet(vanish_patience);
  co_await remove(vm);
}

Task<void> LibvirtHypervisor::discard(VmId vm) {
  const bool never_came = refused_.erase(vm) > 0;
  if (!never_came) co_await take_away(vm);
  const auto is_gone = [vm, never_came, this](virConnectPtr connection) {
    if (never_came) return disks_.never_came(connection, vm);
    host_start_.forget(vm);
    history().forget(vm);
    held().forget(vm);
    checkpoints_.forget(vm);
    balloons_.forget(vm);
    disks_.is_gone(connection, vm);
  };
  co_await calls_.run(is_gone);
}

// Before its libvirt can take the silence of the other for a failure, and let it run. It does not start with this host
// any more: by then it may run elsewhere.
Task<void> LibvirtHypervisor::switch_off(VmId vm) {
  const auto end = [vm, this](virConnectPtr connection) {
    if (!held().is_off(vm)) mark_active(connection, vm, GuestHistory::Mark::fenced);
    end_guest(connection, vm);
    held().set(vm, Hold::none);
  };
  co_await calls_.insist(platform_, end);
  co_await unfence(vm);
  if (const auto found = departures_.find(vm); found != departures_.end()) {
    const auto departure = found->second;
    co_await departure->call_off();
    departures_.erase(vm);
  }
  const auto settle_here = [vm, this](virConnectPtr connection) {
    host_start_.forget(vm);
    disks_.stays(connection, vm);
  };
  try {
    co_await calls_.run(settle_here);
  } catch (const Error& error) {
    platform_.record("libvirt.not_settled", {{"vm", vm.text}, {"reason", error.what()}});
  }
}

Task<void> LibvirtHypervisor::take_away(VmId vm) {
  if (const auto coming = landings_.extract(vm); !coming.empty()) {
    const auto landing = coming.mapped();
    co_return co_await give_up(vm, landing);
  }
  if (const auto found = departures_.find(vm); found != departures_.end()) {
    const auto departure = found->second;
    const Duration freeing = transfer_time(departure->memory(), exit_rate_least);
    const bool concluded = co_await departure->conclude(conclude_patience + freeing);
    if (!concluded) {
      // Its libvirt has not heard from the other: the guest goes before that can be taken for a failure.
      co_await remove(vm);
      co_await departure->call_off();
    }
    departures_.erase(vm);
  }
  co_await remove(vm);
}

Task<void> LibvirtHypervisor::remove(VmId vm) {
  const auto destroy = [vm](virConnectPtr connection) { remove_guest(connection, vm); };
  co_await calls_.insist(platform_, destroy);
}

void LibvirtHypervisor::on_failure(std::exception_ptr thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const std::exception& error) {
    platform_.record("libvirt.task_failed", {{"reason", error.what()}});
  }
}

}  // namespace

std::unique_ptr<migration::Hypervisor> connect(platform::native::NativePlatform& platform, Config config) {
  return std::make_unique<LibvirtHypervisor>(platform, std::move(config));
}

}  // namespace dwcp::libvirt
