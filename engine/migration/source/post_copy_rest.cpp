// Post-copy that broke: the guest runs at its destination, and some of its memory is still here. A new session, and a
// new migration of the hypervisors in it, bring the rest.
#include <algorithm>

#include "engine/base/backoff.hpp"
#include "engine/migration/agent_state.hpp"
#include "engine/migration/path/peer_paths.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration dial_first = std::chrono::milliseconds(200);
constexpr Duration dial_longest = std::chrono::seconds(10);
constexpr Duration taken_within = std::chrono::seconds(30);

Task<void> bring(Agent::State& agent, const Entry& entry) {
  MoveOptions options;
  options.movement = Movement::post_copy;
  options.recover = true;
  GuestOffer guest = co_await agent.hypervisor.describe(entry.vm, options);
  std::optional<NodeId> partner;
  if (!entry.partner.text.empty()) partner = entry.partner;
  std::vector<platform::Endpoint> paths =
      co_await paths_to(agent.platform, agent.config.find_peer, entry.partner, entry.peer);
  const auto session =
      co_await amst::connect(agent.platform, std::move(paths), agent.self(), agent.config.session, std::move(partner));
  const auto pipes = std::make_shared<PipeBoard>(agent.platform, session, true);
  std::function<Task<void>(platform::Scope&)> body = [&](platform::Scope& scope) -> Task<void> {
    scope.spawn(lend_to_pipes(session, pipes));
    Offer terms{entry.vm, entry.epoch, agent.config.node, std::move(guest), Bytes(0), Bytes(0)};
    Message offer = std::move(terms);
    co_await send(*session, std::move(offer));
    const Message answer =
        co_await platform::with_deadline(agent.platform, taken_within, "the destination's answer", receive(*session));
    if (const auto* refuse = std::get_if<Refuse>(&answer)) throw Error(Errc::refused, refuse->reason);
    const auto* accept = std::get_if<Accept>(&answer);
    if (accept == nullptr)
      throw Error(Errc::protocol_error, "the destination answered an offer with " + std::string(name_of(answer)));
    options.agreed = accept->agreed;
    const auto outgoing = co_await agent.hypervisor.start_outgoing(entry.vm, options, *pipes);
    co_await outgoing->emptied();
    scope.cancel();
  };
  std::exception_ptr failed;
  try {
    co_await platform::in_scope(agent.platform, std::move(body));
  } catch (...) {
    failed = std::current_exception();
  }
  session->abort(Failure(Errc::session_closed, "the post-copy transfer completed or failed"));
  if (failed) std::rethrow_exception(failed);
}

}  // namespace

Task<void> Agent::State::bring_rest(Entry entry) {
  for (Backoff backoff(dial_first, dial_longest); (co_await look_at(entry)).owes_pages; backoff.grow()) {
    if (partner_is_dead(entry)) co_return;
    std::string failure;
    try {
      co_await bring(*this, entry);
      continue;
    } catch (const boost::system::system_error& error) {
      if (error.code() == asio::error::operation_aborted) throw;
      failure = error.what();
    }
    platform.record("migration.rest_waits",
                    {{"vm", entry.vm.text}, {"failure", failure}, {"retry_in_ns", backoff.pause()}});
    co_await platform::sleep_for(platform, backoff.pause());
  }
}

}  // namespace dwcp::migration
