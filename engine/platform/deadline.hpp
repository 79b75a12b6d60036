// Every wait has a deadline: run a task, and cancel it when the time is over.
#pragma once

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <string>
#include <variant>

#include "engine/platform/crossing.hpp"
#include "engine/platform/platform.hpp"

namespace dwcp::platform {

Task<void> sleep_until(Platform& platform, TimePoint t);

inline Task<void> sleep_for(Platform& platform, Duration d) { return sleep_until(platform, platform.now() + d); }

namespace detail {

// The race between a task that throws nothing and a timer. It is no template, because Asio's parallel group takes
// seconds to compile for each result type.
Task<void> race_deadline(Platform& platform, Duration limit, std::string what, Task<void> task);

template <class T>
Task<void> store_outcome(Outcome<T>& outcome, Task<T> task) {
  try {
    if constexpr (std::is_void_v<T>)
      co_await std::move(task);
    else
      outcome.value = co_await std::move(task);
  } catch (...) {
    outcome.failure = std::current_exception();
  }
}

}  // namespace detail

// The task's value, or its failure as soon as it fails (the operator || alone would wait for a success); throws
// Error(timed_out) naming `what` when `limit` passes first, after the task was cancelled and ended.
template <class T>
Task<T> with_deadline(Platform& platform, Duration limit, std::string what, Task<T> task) {
  Outcome<T> outcome;
  co_await detail::race_deadline(platform, limit, std::move(what), detail::store_outcome(outcome, std::move(task)));
  if (outcome.failure) std::rethrow_exception(outcome.failure);
  if constexpr (!std::is_void_v<T>) co_return std::move(*outcome.value);
}

}  // namespace dwcp::platform
