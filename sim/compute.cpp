#include "sim/compute.hpp"

#include <algorithm>

#include "sim/timer.hpp"
#include "sim/work_model.hpp"

namespace dwcp::sim {
namespace {

// How often the list repeats its shortest period.
std::ptrdiff_t repetitions_in(const WorkList& work) {
  const auto same = [](const Work& a, const Work& b) {
    return a.kind == b.kind && a.level == b.level && a.input == b.input;
  };
  for (std::ptrdiff_t period = 1; period < std::ssize(work); ++period)
    if (std::ssize(work) % period == 0 && std::equal(work.begin() + period, work.end(), work.begin(), same))
      return std::ssize(work) / period;
  return 1;
}

}  // namespace

Compute::Compute(Context& context, unsigned cores, double speed, bool splits_jobs)
    : context_(context), speed_(speed), splits_jobs_(splits_jobs), free_at_(cores) {
  if (cores == 0) throw Error(Errc::bad_value, "0 cores: a machine has at least 1");
  if (!(speed > 0)) throw Error(Errc::bad_value, "CPU speed " + std::to_string(speed) + ": must be above 0");
}

// First come, first served, on the core that is free first. The job itself waits for nothing: what it computes does not
// depend on when.
Task<Duration> Compute::execute(std::function<platform::WorkList()> job) {
  const platform::WorkList work = job();
  const Duration time = modelled_time(work, speed_);
  job = nullptr;  // its buffers are free as soon as it has run, as on a real core
  const std::ptrdiff_t parts = splits_jobs_ ? repetitions_in(work) : 1;
  TimePoint end{};
  for (auto left = parts; left > 0; --left) end = book_core(time / parts);
  platform::Timer done(std::make_unique<Timer>(context_, co_await asio::this_coro::executor));
  done.expires_at(end);
  co_await done.async_wait(asio::use_awaitable);
  co_return time;
}

TimePoint Compute::reserve(Duration parallel, Duration serial) {
  const auto scaled = [this](Duration time) { return from_seconds(to_seconds(time) / speed_); };
  control_free_at_ = std::max(control_free_at_, virtual_now()) + scaled(serial);
  return std::max(book_core(scaled(parallel)), control_free_at_);
}

TimePoint Compute::book_core(Duration time) {
  busy_ += time;
  std::ranges::pop_heap(free_at_, std::greater());
  const TimePoint end = free_at_.back() = std::max(free_at_.back(), virtual_now()) + time;
  std::ranges::push_heap(free_at_, std::greater());
  return end;
}

}  // namespace dwcp::sim
