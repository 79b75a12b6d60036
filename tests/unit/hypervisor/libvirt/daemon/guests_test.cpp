// What is done with this host's guests, on libvirt's own pretended host (test:///default): it has one running guest.
#include "hypervisor/libvirt/daemon/guests.hpp"

#include <gmock/gmock.h>
#include <libvirt/virterror.h>

#include "engine/platform/native/native_platform.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

using migration::GuestState;

const VmId the_guest("test"), no_guest("nobody");

class Guests : public ::testing::Test {
 public:  // for coroutines that are lambdas
  const platform::native::TemporaryFolder folder;
  platform::native::NativePlatform platform{{.root = folder.path()}};
  Calls calls{"test:///default"};

  void run(Task<void> (*story)(Guests&)) { platform.run(story(*this)); }
  Task<GuestState> state() {
    const auto ask = [](virConnectPtr connection) { return info_of(connection, the_guest).state; };
    co_return co_await calls.insist(platform, ask);
  }
  Task<Start::Outcome> start(VmId vm) {
    const auto begin = [vm](virConnectPtr connection) { return let_run(connection, vm); };
    const Start start = co_await calls.insist(platform, begin);
    co_return start.outcome;
  }
  Task<void> tell(int (*what)(virDomainPtr)) {
    const auto call = [what](virConnectPtr connection) {
      if (what(must_find(connection, the_guest).get()) < 0) throw_last(Errc::hypervisor_failed, "telling it");
    };
    co_await calls.run(call);
  }
};

TEST(Reasons, OfStorageThatLibvirtDoesNotKnowSayWhatHelps) {
  const std::string said = "Unsafe migration: Migration without shared storage is unsafe";
  EXPECT_THAT(with_remedy(VIR_ERR_MIGRATE_UNSAFE, said),
              ::testing::AllOf(::testing::StartsWith(said), ::testing::HasSubstr("shared_filesystems")));
  EXPECT_EQ(with_remedy(VIR_ERR_NO_DOMAIN, "no such domain"), "no such domain");
}

TEST_F(Guests, AreListedAndDescribed) {
  run([](Guests& self) -> Task<void> {
    const auto all = co_await self.calls.run(active_guests);
    EXPECT_EQ(all, std::vector<VmId>{the_guest});
    const auto ask = [](virConnectPtr connection) { return info_of(connection, the_guest); };
    const auto guest = co_await self.calls.run(ask);
    EXPECT_EQ(guest.state, GuestState::running);
    EXPECT_EQ(guest.uuid.size(), 36u);
    EXPECT_GT(guest.memory, Bytes(0));
    EXPECT_FALSE(guest.owes_pages);
    const auto ask_nobody = [](virConnectPtr connection) { return info_of(connection, no_guest); };
    const auto none = co_await self.calls.run(ask_nobody);
    EXPECT_EQ(none.state, GuestState::absent);
  });
}

TEST_F(Guests, ArePausedAndLetRun) {
  run([](Guests& self) -> Task<void> {
    co_await self.tell(virDomainSuspend);
    const GuestState before = co_await self.state();
    EXPECT_EQ(before, GuestState::paused);
    const auto outcome = co_await self.start(the_guest), again = co_await self.start(the_guest);
    EXPECT_EQ(outcome, Start::Outcome::runs);
    EXPECT_EQ(again, Start::Outcome::runs);
    const GuestState after = co_await self.state();
    EXPECT_EQ(after, GuestState::running);
  });
}

TEST_F(Guests, ThatAreOffOrUnknownNeverRan) {
  run([](Guests& self) -> Task<void> {
    co_await self.tell(virDomainDestroy);
    const auto off = co_await self.start(the_guest), unknown = co_await self.start(no_guest);
    EXPECT_EQ(off, Start::Outcome::never);
    EXPECT_EQ(unknown, Start::Outcome::never);
  });
}

TEST_F(Guests, ThatAreSwitchedOffStayDefined) {
  run([](Guests& self) -> Task<void> {
    const auto end = [](virConnectPtr connection) { end_guest(connection, the_guest); };
    const ErrorCode while_it_runs = co_await platform::native::error_of(self.calls.run(end));
    EXPECT_EQ(while_it_runs, make_error_code(Errc::hypervisor_failed));
    co_await self.tell(virDomainSuspend);
    co_await self.calls.run(end);
    co_await self.calls.run(end);  // off already
    const auto off = co_await self.calls.run(inactive_guests);
    EXPECT_EQ(off, std::vector<VmId>{the_guest});
  });
}

// libvirt's pretended host knows no snapshots, and so refuses to undefine: the lab shows the rest.
TEST_F(Guests, AreNotDiscardedWhileTheyRun) {
  run([](Guests& self) -> Task<void> {
    const auto discard = [](virConnectPtr connection) { remove_guest(connection, the_guest); };
    std::string why;
    try {
      co_await self.calls.insist(self.platform, discard);
    } catch (const Error& error) {
      why = error.detail();
    }
    EXPECT_EQ(why, "guest 'test' is running and cannot be discarded");
    const GuestState state = co_await self.state();
    EXPECT_EQ(state, GuestState::running);
    const auto discard_nobody = [](virConnectPtr connection) { remove_guest(connection, no_guest); };
    co_await self.calls.insist(self.platform, discard_nobody);  // absence is no error
  });
}

}  // namespace
}  // namespace dwcp::libvirt
