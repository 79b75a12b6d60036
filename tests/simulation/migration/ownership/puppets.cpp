#include "tests/simulation/migration/ownership/puppets.hpp"

#include "engine/platform/deadline.hpp"
#include "tests/simulation/migration/ownership/words.hpp"

namespace dwcp::migration::test {

Task<void> Calls::pass(std::string name, std::string told) {
  if (!told.empty()) strings.tell(told);
  Strings::Trouble& trouble = strings.troubles[name];
  while (trouble.held) co_await released.wait();
  if (trouble.takes > Duration(0)) co_await platform::sleep_for(platform, trouble.takes);
  if (trouble.failures > 0) {
    --trouble.failures;
    throw Error(trouble.error, "no " + name);
  }
}

namespace {

// It sends nothing, and always has a page left.
class PuppetLeaving final : public OutgoingGuest {
 public:
  PuppetLeaving(Calls& calls, VmId vm) : calls_(calls), strings_(calls.strings), vm_(std::move(vm)) {}
  ~PuppetLeaving() override { strings_.tell("hypervisor: the outgoing guest is let go"); }
  Task<std::size_t> read_some(MutableByteSpan) override {
    for (;;) co_await calls_.released.wait();
  }
  OutgoingStatus status() const override { return strings_.leaving; }
  Task<void> allow_switchover(Bytes) override { co_return; }
  Task<void> throttle(unsigned) override { co_return; }
  Task<void> switch_to_post_copy() override {
    co_await calls_.pass("switch", "hypervisor: switch_to_post_copy");
    strings_.guests[vm_].state = GuestState::paused;
    strings_.guests[vm_].owes_pages = strings_.leaving.guest_stopped = true;
  }
  Task<void> emptied() override {
    co_await calls_.pass("emptied", "hypervisor: emptied?");
    strings_.guests[vm_].owes_pages = false;
  }
  bool shares_no_disk() const override { return !strings_.shares_disk; }

 private:
  Calls& calls_;
  Strings& strings_;
  VmId vm_;
};

class PuppetComing final : public IncomingGuest {
 public:
  explicit PuppetComing(Calls& calls) : calls_(calls) {}
  Task<void> write(ByteSpan) override { co_return; }
  Task<void> finish() override { return calls_.pass("finish", "hypervisor: finish"); }
  std::string agreed() const override { return "terms"; }
  bool shares_no_disk() const override { return !calls_.strings.shares_disk; }

 private:
  Calls& calls_;
};

class PuppetHypervisor final : public Hypervisor {
 public:
  explicit PuppetHypervisor(Calls& calls) : calls_(calls), guests_(calls.strings.guests) {}
  Task<std::vector<VmId>> list() override { co_return std::vector<VmId>(); }
  Task<GuestInfo> find(VmId vm) override {
    co_await calls_.pass("find");
    co_return guests_[vm];
  }
  Task<GuestOffer> describe(VmId vm, MoveOptions options) override {
    co_await calls_.pass("describe");
    GuestOffer offer;
    offer.guest = guests_[vm];
    offer.options = options;
    co_return offer;
  }
  Task<std::unique_ptr<OutgoingGuest>> start_outgoing(VmId vm, MoveOptions options, Pipes&) override {
    co_await call("start_outgoing", vm, " " + words_of(options));
    calls_.strings.leaving = OutgoingStatus();
    calls_.strings.leaving.rounds = 1;
    calls_.strings.leaving.remaining = KiB(4);
    co_return std::make_unique<PuppetLeaving>(calls_, vm);
  }
  Task<std::unique_ptr<IncomingGuest>> start_incoming(VmId vm, GuestOffer offer, Pipes&) override {
    co_await call("start_incoming", vm, " " + words_of(offer.options));
    if (!offer.options.recover) {
      guests_[vm] = offer.guest;
      guests_[vm].state = GuestState::paused;
    }
    co_return std::make_unique<PuppetComing>(calls_);
  }
  Task<void> resume(VmId vm) override {
    co_await call("resume", vm, "");
    if (guests_[vm].state == GuestState::absent) throw Error(Errc::not_found, "no such guest");
    guests_[vm].state = GuestState::running;
    guests_[vm].owes_pages = false;
  }
  Task<void> discard(VmId vm) override { return remove("discard", std::move(vm)); }
  Task<void> switch_off(VmId vm) override { return remove("switch_off", std::move(vm)); }
  Duration switchover_typical() const override { return std::chrono::milliseconds(20); }
  Duration setup_typical() const override { return std::chrono::seconds(1); }
  bool carries() const override { return calls_.strings.carries; }

 private:
  Task<void> call(const std::string& name, const VmId& vm, const std::string& more) {
    return calls_.pass(name, "hypervisor: " + name + " " + vm.text + more);
  }
  Task<void> remove(std::string how, VmId vm) {
    co_await call(how, vm, "");
    if (guests_[vm].state == GuestState::running) throw Error(Errc::hypervisor_failed, "it runs");
    guests_[vm] = GuestInfo();
  }

  Calls& calls_;
  std::map<VmId, GuestInfo>& guests_;
};

class PuppetCluster final : public Arbiter {
 public:
  explicit PuppetCluster(Calls& calls) : calls_(calls), strings_(calls.strings) {}
  Task<Epoch> highest(std::string guest) override {
    co_await call("highest", guest);
    co_return strings_.highest;
  }
  Task<void> intend(Move move) override { return call("intend", words_of(move)); }
  Task<Verdict> settle(Move move, bool source, Verdict wanted) override {
    co_await call("settle", words_of(move) + asked_by(source) + ", which wants " + words_of(wanted));
    co_return strings_.verdict.value_or(wanted);
  }
  Task<std::optional<Verdict>> settled(Move move, bool source) override {
    co_await call("settled", words_of(move) + asked_by(source));
    co_return strings_.verdict;
  }
  Task<void> take_back(Move move) override { return call("take_back", words_of(move)); }
  Task<void> forget(Move move) override { return call("forget", words_of(move)); }
  Task<void> claim(Move move) override { return call("claim", words_of(move)); }
  bool is_dead(const NodeId& host) const override { return strings_.dead.contains(host); }
  bool is_member(const NodeId& host) const override { return strings_.members.contains(host); }
  bool can_decide_about(const std::string& guest) const override { return strings_.majority || guest != "u"; }

 private:
  static std::string asked_by(bool source) { return source ? " for the source" : " for the destination"; }
  Task<void> call(const std::string& name, const std::string& what) {
    return calls_.pass(name, "cluster: " + name + " " + what);
  }

  Calls& calls_;
  Strings& strings_;
};

}  // namespace

std::unique_ptr<Hypervisor> puppet_hypervisor(Calls& calls) { return std::make_unique<PuppetHypervisor>(calls); }
std::unique_ptr<Arbiter> puppet_cluster(Calls& calls) { return std::make_unique<PuppetCluster>(calls); }

}  // namespace dwcp::migration::test
