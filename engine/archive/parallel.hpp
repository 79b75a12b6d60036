// Bounded concurrency over a range of indexes.
#pragma once

#include "engine/platform/scope.hpp"

namespace dwcp::archive {

using IndexedTask = std::function<Task<void>(std::size_t index)>;
constexpr std::size_t small_requests_at_once = 16;

// Starts the tasks in order. The first failure cancels the others, and is thrown.
inline Task<void> for_each_index(platform::Platform& platform, std::size_t count, std::size_t at_once,
                                 IndexedTask task) {
  std::size_t next = 0;
  const auto work = [&](const platform::Scope& scope) -> Task<void> {
    while (next < count && !scope.cancelled()) co_await task(next++);
  };
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    for (std::size_t i = 0; i < std::min(count, at_once); ++i) scope.spawn(work(scope));
    co_return;
  };
  co_await platform::in_scope(platform, std::move(body));
}

// Calls `step` for each index, on the compute threads. `each` describes one call, for simulations.
inline Task<void> compute_each(platform::Platform& platform, std::size_t count, Work each,
                               std::function<void(std::size_t index)> step) {
  constexpr std::size_t per_job = 16;
  const IndexedTask group = [&](std::size_t number) -> Task<void> {
    const std::size_t first = number * per_job, end = std::min(count, first + per_job);
    std::function<WorkList()> job = [&] {
      for (std::size_t index = first; index < end; ++index) step(index);
      return WorkList(end - first, each);
    };
    co_await platform.compute().run("archive", std::move(job));
  };
  co_await for_each_index(platform, (count + per_job - 1) / per_job, platform.compute().cores(), group);
}

}  // namespace dwcp::archive
