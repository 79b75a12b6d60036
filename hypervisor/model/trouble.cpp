#include "engine/platform/deadline.hpp"
#include "hypervisor/model/port.hpp"

namespace dwcp::model {

namespace {

constexpr Duration look_for_daemon = std::chrono::milliseconds(20);
constexpr double heard = 0.5;  // the chance of what a daemon was told before it fell silent

}  // namespace

Task<void> GuestHost::Trouble::before(Priority priority) {
  if (priority == Priority::normal && !state_.has_free_worker()) co_await worker();
  if (state_.answers.never && !state_.chances->chance(heard)) co_await silence();
}

Task<void> GuestHost::Trouble::after() {
  if (state_.answers.never) co_return co_await silence();
  if (state_.answers.late > Duration(0))
    co_await platform::sleep_for(platform_, state_.chances->between(Duration(0), state_.answers.late));
}

Task<void> GuestHost::Trouble::worker() {
  const unsigned life = state_.daemon_lives;
  for (state_.serve_calls(); !state_.has_free_worker(); state_.serve_calls()) {
    co_await platform::sleep_for(platform_, look_for_daemon);
    if (state_.daemon_lives != life) throw Unanswered();
  }
}

Task<void> GuestHost::Trouble::silence() {
  for (const unsigned life = state_.daemon_lives; state_.daemon_lives == life;)
    co_await platform::sleep_for(platform_, look_for_daemon);
  throw Unanswered();
}

}  // namespace dwcp::model
