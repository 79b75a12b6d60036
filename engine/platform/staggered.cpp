#include "engine/platform/staggered.hpp"

#include <cassert>
#include "engine/platform/crossing.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::platform {
namespace {

struct Race {
  Event changed;
  std::optional<std::size_t> winner = {};
  std::size_t failed = 0;
  std::exception_ptr failure = {};
};

Task<void> run_attempt(Race& race, Scope& scope, std::size_t index, Task<void> attempt) {
  const Outcome<void> outcome = co_await outcome_of(std::move(attempt));
  if (outcome.failure) {
    ++race.failed;
    if (index == 0) race.failure = outcome.failure;
    race.changed.notify_all();
  } else if (!race.winner) {
    race.winner = index;
    scope.cancel();
  }
}

}  // namespace

Task<std::size_t> first_to_succeed(Platform& platform, std::size_t count, Duration delay,
                                   std::function<Task<void>(std::size_t)> attempt) {
  assert(count > 0);
  if (count == 1) {
    co_await attempt(0);
    co_return 0;
  }
  const Executor here = co_await asio::this_coro::executor;
  Race race{Event(platform, here)};
  std::function<Task<void>(Scope&)> start_all = [&](Scope& scope) -> Task<void> {
    for (std::size_t i = 0; i < count && !race.winner; ++i) {
      scope.spawn(run_attempt(race, scope, i, attempt(i)));
      const TimePoint next = platform.now() + delay;
      while (!race.winner && race.failed <= i && platform.now() < next) co_await race.changed.wait_until(next);
    }
  };
  co_await in_scope(platform, std::move(start_all));
  if (!race.winner) std::rethrow_exception(race.failure);
  co_return *race.winner;
}

}  // namespace dwcp::platform
