#include "engine/node/host/stall_guard.hpp"

namespace dwcp::node {

struct StallGuard::Pending {
  explicit Pending(platform::Platform& platform) : progressed(platform.now()), ended(platform, platform.control()) {}

  TimePoint progressed;
  platform::Event ended;
  bool has_ended = false;
  std::exception_ptr failure;
};

Task<void> StallGuard::execute(platform::Platform& platform, std::shared_ptr<Pending> pending, Read read) {
  const Progress progress = [&platform, pending] { pending->progressed = platform.now(); };
  try {
    co_await read(progress);
  } catch (...) {
    pending->failure = std::current_exception();
  }
  pending->has_ended = true;
  pending->ended.notify_all();
}

void StallGuard::throw_if_stalled(const Pending& pending) const {
  if (platform_.now() >= pending.progressed + timeout_)
    throw Error(Errc::timed_out, "no answer from the hypervisor within " + to_string(timeout_));
}

Task<void> StallGuard::run(Read read) {
  std::erase_if(pending_, [](const auto& earlier) { return earlier->has_ended; });
  for (const auto& earlier : pending_) throw_if_stalled(*earlier);
  const auto pending = std::make_shared<Pending>(platform_);
  scope_.spawn(execute(platform_, pending, std::move(read)));
  if (!scope_.cancelled()) pending_.push_back(pending);
  while (!pending->has_ended && !scope_.cancelled()) {
    throw_if_stalled(*pending);
    co_await pending->ended.wait_until(pending->progressed + timeout_);
  }
  if (scope_.cancelled()) throw Error(Errc::cancelled, "the agent is stopping");
  if (pending->failure) std::rethrow_exception(pending->failure);
}

}  // namespace dwcp::node
