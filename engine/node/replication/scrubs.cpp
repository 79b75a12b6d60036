#include "engine/node/replication/scrubs.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::node {
namespace {

constexpr Duration scrub_retry = std::chrono::seconds(10);
constexpr Duration scrub_gap = std::chrono::milliseconds(2);  // in which a round gets the replica's mutex

bool is_urgent(const replication::ReplicaIndex& index) { return index.scrub.urgent || index.scrub.suspect; }

// A failover that has not touched the images yet may be waiting for their check.
bool may_scrub(const replication::ReplicaIndex& index) {
  return index.current &&
         (!index.promotion || (index.scrub.suspect && !index.promotion->restored && index.rewind_to == 0));
}

}  // namespace

// Urgent passes come first, and then those that have begun.
HostedReplicaPtr ReplicaScrubs::next_replica() const {
  const auto rank = [](const HostedReplica& one) {
    return std::pair(is_urgent(one.index()), one.index().scrub.active);
  };
  HostedReplicaPtr best;
  for (const auto& [guest, hosted] : context_.replicas) {
    if (!may_scrub(hosted->index()) || !context_.policies().active(guest) || hosted->replica.is_frozen() ||
        context_.platform.now() < hosted->next_scrub)
      continue;
    const bool has_work =
        hosted->scrubber.can_step() || hosted->scrubber.is_due(context_.hypervisor().scrub_budget().interval);
    if (has_work && (!best || rank(*hosted) > rank(*best))) best = hosted;
  }
  return best;
}

void ReplicaScrubs::tick(platform::Scope& scope) {
  if (running_ || !next_replica()) return;
  running_ = true;
  scope.spawn(run());
}

Task<void> ReplicaScrubs::run() {
  for (HostedReplicaPtr hosted = next_replica(); hosted; hosted = next_replica()) {
    Bytes read{0};
    const Failure failure = co_await replication::attempt(step(hosted, read));
    context_.report(hosted->index().vm, hosted->scrub_problem,
                    failure.code ? "the check of the replica failed: " + failure.detail : "");
    if (failure.code) hosted->next_scrub = context_.platform.now() + scrub_retry;
    const Bytes rate = std::max(context_.hypervisor().scrub_budget().per_second, MiB(1));
    const double seconds =
        is_urgent(hosted->index()) ? 0 : static_cast<double>(read.value) / static_cast<double>(rate.value);
    co_await platform::sleep_for(context_.platform, std::max(scrub_gap, from_seconds(seconds)));
  }
  running_ = false;
}

Task<void> ReplicaScrubs::step(HostedReplicaPtr hosted, Bytes& read) {
  const auto lock = co_await hosted->mutex.lock();
  if (!may_scrub(hosted->index())) co_return;
  context_.apply_retention(*hosted);
  if (!hosted->index().scrub.active) co_await hosted->scrubber.start(false);
  read = co_await hosted->scrubber.step();
}

Task<void> ReplicaScrubs::request(HostedReplicaPtr hosted) {
  const auto lock = co_await hosted->mutex.lock();
  if (hosted->index().promotion) throw Error(ErrorKind::busy, "the guest is failing over");
  replication::choose_point(hosted->index(), {});  // throws
  co_await hosted->scrubber.start(true);
  hosted->next_scrub = {};
  hosted->scrub_problem.clear();
}

}  // namespace dwcp::node
