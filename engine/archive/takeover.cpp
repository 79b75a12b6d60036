#include "engine/archive/takeover.hpp"

#include "engine/archive/claims.hpp"
#include "engine/archive/head.hpp"
#include "engine/archive/keyring.hpp"
#include "engine/replication/attempt.hpp"

namespace dwcp::archive {
namespace {

// This only catches an operator's mistake, such as a clone with the same UUID, so it may use the wall clock.
void refuse_if_recent(const Repository& repository, const Activity& activity) {
  if (!activity.heartbeat) return;
  const auto silence = std::chrono::ceil<std::chrono::seconds>(missed_heartbeats * activity.interval());
  const WallTime now = repository.client.platform().wall_time(), time = activity.heartbeat->time;
  if (time >= now - silence && time <= now + silence)
    throw Error(Errc::ownership_conflict, "host '" + activity.heartbeat->host.text +
                                              "' of another cluster still replicates this guest to " +
                                              repository.client.bucket().url.text + "; stop that and retry after " +
                                              to_string(Duration(silence)) + ", or use another prefix");
}

}  // namespace

Task<std::string> take_over(const Repository& repository, Takeover takeover) {
  const Head head = co_await read_head(repository);
  const std::optional<WriterClaim> held = co_await read_claim(repository, head.point.claim);
  const bool unnamed = head.newest != 0 && head.point.claim.epoch == 0;
  const bool is_own =
      held && (held->epoch == 0 ? !unnamed || takeover.has_policy : held->writer.cluster == takeover.writer.cluster);
  if (!held || held->writer != takeover.writer) {
    Activity activity = takeover.watched.value_or(Activity());
    if (!takeover.watched) activity = co_await read_activity(repository);
    if (!takeover.watched && !is_own) refuse_if_recent(repository, activity);
    const WriterClaim claim{std::max(activity.epoch, head.point.claim.epoch) + 1, takeover.writer};
    const bool created = co_await create_claim(repository, claim);
    if (!created) throw Error(ErrorKind::changed, "another host has just taken over the guest's archive");
  }
  Failure failure;
  if (!is_own || (unnamed && !takeover.has_policy))
    failure = co_await replication::attempt(upgrade_format(repository.client));
  co_return failure.code ? "a returning agent of dwcp 0.3.0 could still write the archive: " + failure.detail : "";
}

}  // namespace dwcp::archive
