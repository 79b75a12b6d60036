#include "engine/node/replication/preflight.hpp"

namespace dwcp::node {
namespace {

// A failover needs less space than undo logs and digests do. require_undamaged() names a missing image.
void throw_unless_harmless(HostedReplica& hosted, const Failure& failure) {
  if (failure.code && failure.code != Errc::storage_full && hosted.replica.checks().missing().empty())
    throw Error(failure);
}

}  // namespace

Task<replication::Manifest> manifest_to_start(ReplicationContext& context, HostedReplicaPtr hosted,
                                              replication::StoredPoint point) {
  replication::Manifest manifest = co_await hosted->replica.files().manifest(point.manifest_hash);
  const VmId name = context.name_of(hosted->index());
  co_return manifest.vm == name ? manifest : context.hypervisor().renamed(manifest, name);
}

Task<void> require_startable(ReplicationContext& context, HostedReplicaPtr hosted, replication::StoredPoint point) {
  const replication::Manifest manifest = co_await manifest_to_start(context, hosted, point);
  const std::string obstacle = co_await context.hypervisor().failover_obstacle(manifest);
  if (!obstacle.empty())
    throw Error(ErrorKind::cannot_start,
                "guest '" + manifest.vm.text + "' cannot start on host '" + context.self.text + "': " + obstacle);
}

Task<void> settle_images(HostedReplicaPtr hosted, replication::Mark wanted) {
  const Failure failure = co_await replication::attempt(hosted->replica.settle(wanted));
  throw_unless_harmless(*hosted, failure);
}

Task<void> check_images(ReplicationContext& context, HostedReplicaPtr hosted, Duration time_limit) {
  replication::Scrubber& scrubber = hosted->scrubber;
  const auto check = [&]() -> Task<void> {
    co_await scrubber.start(false);
    const TimePoint deadline = context.platform.now() + time_limit;
    do {
      co_await scrubber.step();
    } while (scrubber.can_step() && !scrubber.has_covered_images() && context.platform.now() < deadline);
  };
  const Failure failure = co_await replication::attempt(check());
  throw_unless_harmless(*hosted, failure);
}

Task<void> require_undamaged(HostedReplicaPtr hosted, replication::Mark point) {
  const Failure failure = co_await replication::attempt(hosted->replica.require_intact(point));
  if (!failure.code) co_return;
  if (failure.code != Errc::checksum_mismatch) throw Error(failure);
  const replication::ReplicaIndex& index = hosted->index();
  const std::string remedy =
      !hosted->replica.checks().missing().empty() ? "put the file back, or let the guest's host send it again"
      : index.damaged() == Bytes(0) && !index.is_unprovable()
          ? "retry when it is, or fail over with --accept-damage"
          : "the guest's host repairs it if it is up; otherwise choose an earlier point, or fail "
            "over with --accept-damage";
  throw Error(Errc::refused, failure.detail + "; " + remedy);
}

}  // namespace dwcp::node
