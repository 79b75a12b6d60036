#include "cli/replication/sync.hpp"

#include "cli/replication/progress.hpp"
#include "engine/base/printable.hpp"

namespace dwcp::cli {

Answer<v1::Sync> await_sync(ApiClient& client, const std::string& vm, const v1::SyncRequest& request, bool quiet,
                            Duration limit) {
  auto sync = client.ask(v1::create_sync(vm).with(request));
  const auto poll = v1::get_sync(sync.uuid, sync.id);
  for (WaitProgress progress(client, quiet); sync.state != v1::TaskState::succeeded; sync = client.ask(poll)) {
    const std::string problem = printable(sync.problem), guest = printable(sync.guest);
    if (sync.state == v1::TaskState::failed || progress.elapsed() > limit)
      throw Error(Errc::timed_out, guest + " has no new recovery point" + (problem.empty() ? " yet" : ": " + problem));
    progress.pause(guest + ": making a recovery point" +
                   (sync.remaining.value > 0 ? ", " + to_string(sync.remaining) + " to read" : "") +
                   (problem.empty() ? "" : ": " + problem));
  }
  return sync;
}

v1::Failovers request_failover(ApiClient& client, const v1::FailoverRequest& request, bool quiet, Duration limit) {
  try {
    return client.ask(v1::create_failover().with(request));
  } catch (const Error& error) {
    if (error.code() != Errc::ownership_conflict || !request.guest || request.point || request.confirm_lost) throw;
  }
  try {
    await_sync(client, *request.guest, {.last = true}, quiet, limit);
  } catch (const Error& error) {
    if (error.code() == Errc::cancelled) throw;  // the agent explains any other, and has the last word
  }
  return client.ask(v1::create_failover().with(request));
}

}  // namespace dwcp::cli
