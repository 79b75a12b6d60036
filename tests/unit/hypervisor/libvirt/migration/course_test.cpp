// The pure parts of a migration's course: when a guest stopped, what libvirt is told, which daemon is meant.
#include <gtest/gtest.h>

#include <sstream>

#include "hypervisor/libvirt/daemon/migration_call.hpp"
#include "hypervisor/libvirt/daemon/qemu_process.hpp"
#include "hypervisor/libvirt/daemon/uris.hpp"
#include "hypervisor/libvirt/migration/downtime_limit.hpp"
#include "hypervisor/libvirt/migration/stop.hpp"

namespace dwcp::libvirt {
namespace {

using migration::Movement;
using migration::MoveOptions;

TimePoint at(int ms) { return TimePoint(std::chrono::milliseconds(ms)); }

TEST(DowntimeLimit, ALowerOneCountsOnlyOnceTheGuestHasRunUnderIt) {
  using std::chrono::milliseconds;
  DowntimeLimit limit;
  limit.seen_running(at(5000));
  limit.set(milliseconds(1), at(5000));
  limit.seen_running(at(5100));
  EXPECT_EQ(limit.highest_in_force(), milliseconds(300)) << "QEMU may still pause the guest by its default";
  limit.set(milliseconds(1), at(5900));
  limit.seen_running(at(6000));
  EXPECT_EQ(limit.highest_in_force(), milliseconds(1));
  limit.set(milliseconds(500), at(6100));
  EXPECT_EQ(limit.highest_in_force(), milliseconds(500));
}

TEST(Stop, IsSeenBeforeTheAnswerToWhoAskedForIt) {
  Stop stop;
  stop.seen_running(at(100));
  stop.asked(at(150));
  stop.seen_stopped(at(200));  // by a look; the answer is late
  ASSERT_TRUE(stop.when());
  EXPECT_EQ(*stop.when(), at(150));
  stop.seen_stopped(at(500));  // the answer
  EXPECT_EQ(*stop.when(), at(150));
}

TEST(Stop, ByItselfWasSoonAfterTheLastLookThatFoundItRunning) {
  Stop stop;
  EXPECT_FALSE(stop.when());
  stop.seen_running(at(100));
  stop.seen_running(at(200));
  EXPECT_FALSE(stop.when());
  stop.seen_stopped(at(300));
  EXPECT_EQ(*stop.when(), at(200));
}

TEST(Stop, IsKnownAtTheBeginningOfTimeToo) {
  Stop stop;
  stop.asked(at(0));
  EXPECT_TRUE(stop.is_asked());
  stop.seen_stopped(at(10));
  ASSERT_TRUE(stop.when());
  EXPECT_EQ(*stop.when(), at(0));
}

TEST(Stop, OfAGuestThatWasNeverSeenRunningIsTheLook) {
  Stop stop;
  stop.seen_stopped(at(40));
  EXPECT_EQ(*stop.when(), at(40));
}

TEST(Stop, IsAskedForAgainAfterARefusal) {
  Stop stop;
  stop.seen_running(at(100));
  stop.asked(at(150));
  stop.refused();
  EXPECT_FALSE(stop.is_asked());
  stop.asked(at(300));
  stop.seen_stopped(at(310));
  EXPECT_EQ(*stop.when(), at(300));
}

TEST(Throttling, BeginsAtItsLimitAndAddsTheLeast) {
  EXPECT_EQ(throttle_steps(30).first, 30);
  EXPECT_EQ(throttle_steps(30).more, 1);
  EXPECT_EQ(throttle_steps(1).first, 1);
  EXPECT_EQ(throttle_steps(98).first, 98);
  for (const unsigned own : {0u, 99u, 100u}) EXPECT_EQ(throttle_steps(own).first, 0) << own;
}

class Terms : public ::testing::Test {
 protected:
  const Paths paths{"/run/dwcp", "0123456789abcdef"};
  using Texts = std::vector<std::pair<std::string, std::string>>;
  using Numbers = std::vector<std::pair<std::string, int>>;
  static constexpr unsigned always = VIR_MIGRATE_LIVE | VIR_MIGRATE_PERSIST_DEST | VIR_MIGRATE_UNDEFINE_SOURCE;
  const std::string stream = "unix:///run/dwcp/moves/0123456789abcdef/qemu";
};

TEST_F(Terms, OfAPlainMigration) {
  const MigrationTerms terms = terms_of({}, {}, paths);
  EXPECT_EQ(terms.flags, always);
  EXPECT_EQ(terms.texts, (Texts{{"migrate_uri", stream}}));
  EXPECT_EQ(terms.numbers, Numbers{});
}

TEST_F(Terms, LetWritesWaitOnlyWhereDisksTravel) {
  const migration::MoveOptions options{.disks = {.sync_writes = true}};
  EXPECT_EQ(terms_of(options, {"vda"}, paths).flags,
            always | VIR_MIGRATE_NON_SHARED_DISK | VIR_MIGRATE_NON_SHARED_SYNCHRONOUS_WRITES);
  EXPECT_EQ(terms_of(options, {}, paths).flags, always);  // libvirt refuses the one without the other
}

TEST_F(Terms, NameTheDisksThatTravelAndTheThrottlesLimit) {
  const MigrationTerms terms = terms_of({.throttle_max = 30}, {"vda", "vdc"}, paths);
  EXPECT_EQ(terms.flags, always | VIR_MIGRATE_NON_SHARED_DISK | VIR_MIGRATE_AUTO_CONVERGE);
  EXPECT_EQ(terms.texts, (Texts{{"migrate_uri", stream},
                                {"disks_uri", "unix:///run/dwcp/moves/0123456789abcdef/disks"},
                                {"migrate_disks", "vda"},
                                {"migrate_disks", "vdc"}}));
  EXPECT_EQ(terms.numbers, (Numbers{{"auto_converge.initial", 30}, {"auto_converge.increment", 1}}));
}

TEST_F(Terms, OfCarriedStreamsAreSeveralConnections) {
  const MigrationTerms terms = terms_of({.movement = Movement::carried}, {}, paths);
  EXPECT_EQ(terms.flags, always | VIR_MIGRATE_PARALLEL);
  EXPECT_EQ(terms.texts, (Texts{{"migrate_uri", stream}}));
  ASSERT_EQ(terms.numbers.size(), 1u);
  EXPECT_EQ(terms.numbers.front().first, "parallel.connections");
  EXPECT_GE(terms.numbers.front().second, 2);
}

TEST_F(Terms, OfCarriedStreamsThatAreCompressedNameZstd) {
  const MigrationTerms terms = terms_of({.movement = Movement::carried, .compress = true}, {}, paths);
  EXPECT_EQ(terms.flags, always | VIR_MIGRATE_PARALLEL | VIR_MIGRATE_COMPRESSED);
  EXPECT_EQ(terms.texts, (Texts{{"migrate_uri", stream}, {"compression", "zstd"}}));
}

TEST_F(Terms, OfABrokenPostCopyAreItsNewSocketOnly) {
  const MigrationTerms terms =
      terms_of({.movement = Movement::post_copy, .throttle_max = 30, .recover = true}, {}, paths);
  EXPECT_EQ(terms.flags, always | VIR_MIGRATE_POSTCOPY | VIR_MIGRATE_POSTCOPY_RESUME);
  EXPECT_EQ(terms.texts, (Texts{{"migrate_uri", stream}}));
  EXPECT_EQ(terms.numbers, Numbers{});
}

TEST(Uris, NameTheDaemonsSocketOnce) {
  const std::string plain = "qemu:///system", socket = "/run/a b&c";
  EXPECT_EQ(uri_of_daemon(plain, "").value(), plain);
  EXPECT_EQ(uri_of_daemon(plain, socket).value(), "qemu:///system?socket=/run/a%20b%26c");
  EXPECT_EQ(uri_of_daemon("qemu:///system?mode=direct", "/x").value(), "qemu:///system?mode=direct&socket=/x");
  EXPECT_EQ(uri_of_daemon("qemu:///system?socket=/own", "/x").value(), "qemu:///system?socket=/own");
  EXPECT_EQ(socket_in(uri_of_daemon(plain, socket).value()), socket);
  EXPECT_EQ(socket_in("qemu:///system?mode=direct&socket=/own&no_tty=1"), "/own");
  EXPECT_EQ(socket_in("qemu:///system?mysocket=/own"), "");
  EXPECT_EQ(socket_in(plain), "");
}

TEST(Uris, OfAnotherHostAreRefused) {
  const auto uri = uri_of_daemon("qemu+ssh://host-b/system", "");
  ASSERT_TRUE(uri.has_error());
  EXPECT_EQ(uri.error().code, make_error_code(Errc::bad_configuration));
  EXPECT_NE(uri.error().detail.find("qemu+ssh://host-b/system"), std::string::npos);
}

TEST(Uris, GoThroughAnotherSocket) {
  const std::string through = "qemu+unix:///system?socket=/run/dwcp/moves/1/libvirt";
  for (const char* own :
       {"qemu:///system", "qemu+unix:///system?socket=/run/libvirt/sock", "qemu:///system?mode=direct"})
    EXPECT_EQ(uri_through(own, "/run/dwcp/moves/1/libvirt"), through) << own;
  EXPECT_EQ(plain_uri("qemu+unix:///system?socket=/run/libvirt/sock"), "qemu:///system");
  EXPECT_EQ(uri_through("qemu:///session", "/x"), "qemu+unix:///session?socket=/x");
}

TEST(QemuVersion, IsReadInTheProgramWhereverItStands) {
  const std::string said = "QEMU emulator version 10.0.2 (Debian 1:10.0.2+ds-2)\n";
  constexpr std::size_t block = 1024 * 1024;
  for (const std::size_t before :
       {std::size_t{0}, std::size_t{5}, block - 60, block - 30, block - 23, block - 5, block})
    for (const std::size_t after : {std::size_t{0}, std::size_t{100}}) {
      std::istringstream program(std::string(before, 'x') + said + std::string(after, 'y'));
      EXPECT_EQ(version_in(program), 10'000'002ul) << before << " and " << after;
    }
}

TEST(QemuVersion, IsNotMadeUp) {
  for (const char* text : {"", "QEMU emulator version", "QEMU emulator version %s", "QEMU emulator version 10"}) {
    std::istringstream program(text);
    EXPECT_FALSE(version_in(program)) << text;
  }
  std::istringstream both("QEMU emulator version %s; QEMU emulator version 7.2.22\n");
  EXPECT_EQ(version_in(both), 7'002'022ul);
}

}  // namespace
}  // namespace dwcp::libvirt
