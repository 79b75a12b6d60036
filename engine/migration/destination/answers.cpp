#include "engine/migration/destination/answers.hpp"

#include "engine/amst/features.hpp"
#include "engine/migration/destination/edge_checks.hpp"

namespace dwcp::migration {

Task<void> answer_source(Agent::State& agent, Arrival& arrival, const Message& message) {
  amst::Session& session = *arrival.session;
  check_edge_message(agent, session.peer(), message);
  Message reply;
  if (const auto* commit = std::get_if<Commit>(&message))
    reply = co_await agent.on_commit(*commit, session.peer().node);
  else if (const auto* abort = std::get_if<Abort>(&message))
    reply = co_await agent.on_abort(*abort, session.peer().node);
  else if (const auto* asking = std::get_if<Asking>(&message))
    co_return co_await agent.on_asking(*asking, session.peer().node);
  else
    throw Error(Errc::protocol_error,
                std::string(name_of(message)) + " is not a message that the destination expects in this phase");
  if (amst::EdgeGate* gate = amst::edge_gate(agent.platform); gate && std::holds_alternative<Running>(reply))
    gate->end_permit(session.peer().node, std::get<Commit>(message).vm);
  auto* const running = std::get_if<Running>(&reply);
  const bool warns = running != nullptr && (session.peer().features & amst::feature_warnings) != 0 &&
                     (arrival.hooks || !arrival.warnings.empty());
  if (warns) running->warnings_follow = true;
  co_await send(session, std::move(reply));
  if (!warns) co_return;
  std::string of_hooks = co_await agent.hooks.warning_of(arrival.hooks);
  Message warnings = Warnings{arrival.warnings};
  if (!of_hooks.empty()) std::get<Warnings>(warnings).texts.push_back(std::move(of_hooks));
  co_await send(session, std::move(warnings));
}

Task<void> answer_all(Agent::State& agent, Arrival& arrival) {
  for (;;) {
    const Message message = co_await receive(*arrival.session);
    // These can cross a refusal, whose reason the source has yet to read.
    if (!std::holds_alternative<StreamEnd>(message) && !std::holds_alternative<Schedule>(message))
      co_await answer_source(agent, arrival, message);
  }
}

}  // namespace dwcp::migration
