#include "engine/node/host/stall_guard.hpp"

#include "tests/unit/engine/platform/one_process.hpp"

namespace dwcp::node {
namespace {

using namespace std::chrono_literals;
using platform::at_time;
using platform::error_of;
using platform::Platform;

struct Reads {
  explicit Reads(Platform& on) : clock(on), scope(on, on.control()), guard(on, scope, 10s) {}

  Task<ErrorCode> run(int calls, Duration each) {
    return error_of(guard.run(std::bind_front(&Reads::read, this, calls, each)));
  }
  Task<void> read(int calls, Duration each, StallGuard::Progress progress) {
    ++started;
    if (fails) throw Error(Errc::unreachable, "libvirtd");
    for (int call = 0; call < calls; ++call) {
      co_await platform::sleep_for(clock, each);
      progress();
    }
  }

  Platform& clock;
  platform::Scope scope;
  StallGuard guard;
  int started = 0;
  bool fails = false;
};

TEST(StallGuard, WaitsForASlowReadThatProgresses) {
  platform::run_process([](Platform& clock) -> Task<void> {
    Reads reads(clock);
    const ErrorCode error = co_await reads.run(5, 9s);
    EXPECT_FALSE(error);
    EXPECT_EQ(clock.now(), at_time(45s));
    co_await reads.scope.join();
  });
}

TEST(StallGuard, StartsNoReadUntilAStalledOneReturns) {
  platform::run_process([](Platform& clock) -> Task<void> {
    Reads reads(clock);
    for (int attempt = 0; attempt < 3; ++attempt) {
      const ErrorCode error = co_await reads.run(1, 1min);
      EXPECT_EQ(error, Errc::timed_out);
      EXPECT_EQ(clock.now(), at_time(10s));
    }
    EXPECT_EQ(reads.started, 1);
    co_await reads.scope.join();
    const ErrorCode error = co_await reads.run(1, 1s);
    EXPECT_FALSE(error);
    co_await reads.scope.join();
  });
}

TEST(StallGuard, ReportsAFailureToTheCallerOnly) {
  platform::run_process([](Platform& clock) -> Task<void> {
    Reads reads(clock);
    reads.fails = true;
    const ErrorCode error = co_await reads.run(1, 1s);
    EXPECT_EQ(error, Errc::unreachable);
    co_await reads.scope.join();
    EXPECT_FALSE(reads.scope.cancelled());
  });
}

TEST(StallGuard, FailsAtOnceDuringShutdown) {
  platform::run_process([](Platform& clock) -> Task<void> {
    Reads reads(clock);
    reads.scope.cancel();
    const ErrorCode error = co_await reads.run(1, 1s);
    EXPECT_EQ(error, Errc::cancelled);
    EXPECT_EQ(clock.now(), at_time(0s));
  });
}

}  // namespace
}  // namespace dwcp::node
