// Runs a Loop in virtual time, with a sink that a test derives.
#pragma once

#include "engine/replication/loop.hpp"
#include "tests/unit/engine/platform/one_process.hpp"
#include "tests/unit/engine/replication/source/modelled_guest.hpp"

namespace dwcp::replication::source_tests {

struct LoopHarness : ModelledHost, Sink {
  explicit LoopHarness(platform::Platform& on) : ModelledHost(on), platform(on) { host.boot(vm); }

  Task<bool> is_guest_active() override { co_return !host.is_shut_off(vm); }
  Task<void> wait(Duration time) { return platform::sleep_for(platform, time); }
  Task<void> tick() {
    for (;;) {
      loop.tick();
      co_await wait(500ms);
    }
  }
  SyncRequest::State state_of(std::uint64_t request) const { return loop.find_sync(request)->state; }

  platform::Platform& platform;
  Source source{vm, uuid(), 10s};
  Loop loop{platform, hypervisor(), source, *this, 8s};
};

template <class Harness>
void with_loop(std::function<Task<void>(Harness&)> test) {
  platform::run_process([&](platform::Platform& platform) -> Task<void> {
    Harness harness(platform);
    std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
      harness.loop.start(scope);
      scope.spawn(harness.tick());
      co_await test(harness);
      scope.cancel();
    };
    co_await platform::in_scope(platform, std::move(body));
  });
}

}  // namespace dwcp::replication::source_tests
