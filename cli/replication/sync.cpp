#include "cli/replication/sync.hpp"

#include "cli/replication/progress.hpp"
#include "cli/replication/view.hpp"

namespace dwcp::cli {

OrderedJson await_sync(ApiClient& client, const std::string& vm, const OrderedJson& request, bool quiet,
                       Duration limit) {
  OrderedJson sync = client.ask("POST", "/v1/guests/" + segment(vm) + "/syncs", request);
  const std::string target =
      "/v1/guests/" + segment(exact_text(sync, "uuid")) + "/syncs/" + segment(exact_text(sync, "id"));
  for (WaitProgress progress(client, quiet); exact_text(sync, "state") != "succeeded";
       sync = client.ask("GET", target)) {
    const std::string problem = text_of(sync, "problem"), guest = text_of(sync, "guest");
    if (exact_text(sync, "state") == "failed" || progress.elapsed() > limit)
      throw Error(Errc::timed_out, guest + " has no new recovery point" + (problem.empty() ? " yet" : ": " + problem));
    const Bytes remaining(whole_of(sync, "remaining_bytes"));
    progress.pause(guest + ": making a recovery point" +
                   (remaining.value > 0 ? ", " + to_string(remaining) + " to read" : "") +
                   (problem.empty() ? "" : ": " + problem));
  }
  return sync;
}

OrderedJson request_failover(ApiClient& client, const OrderedJson& request, bool quiet, Duration limit) {
  try {
    return client.ask("POST", "/v1/failovers", request);
  } catch (const Error& error) {
    if (error.code() != Errc::ownership_conflict || !request.contains("guest") || request.contains("point") ||
        request.value("confirm_lost", false))
      throw;
  }
  try {
    await_sync(client, exact_text(request, "guest"), {{"last", true}}, quiet, limit);
  } catch (const Error& error) {
    if (error.code() == Errc::cancelled) throw;  // the agent explains any other, and has the last word
  }
  return client.ask("POST", "/v1/failovers", request);
}

}  // namespace dwcp::cli
