#include "engine/migration/agent_state.hpp"
#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration check_timeout = std::chrono::seconds(3);

Task<Message> ask_destination(std::shared_ptr<Agent::State> agent, Request request, Check question) {
  amst::SessionConfig config = agent->config.session;
  config.streams = 1;
  config.streams_min = 0;
  const auto session =
      co_await amst::connect(agent->platform, request.destination, agent->self(), config, request.destination_node);
  const auto leave = std::shared_ptr<void>(
      nullptr, [session](void*) { session->abort(Failure(Errc::session_closed, "the dry run ended")); });
  Message message = std::move(question);
  co_await send(*session, std::move(message));
  co_return co_await receive(*session);
}

}  // namespace

void Agent::State::check_access(const NodeId& from) const {
  if (config.offers_from && !config.offers_from->contains(from))
    throw Error(Errc::refused, "node '" + config.node.text + "' does not accept guests from node '" + from.text +
                                   "'; add that node to security.offers_from in the destination's configuration, or to "
                                   "peers if security.named_peers_only is set");
  if (const std::string why = config.closed ? config.closed() : ""; !why.empty()) throw Error(Errc::refused, why);
}

Task<void> Agent::State::answer_check(std::shared_ptr<amst::Session> session, Offer offer) {
  Message answer = Accept{};
  try {
    check_access(session->peer().node);
    co_await hypervisor.check_incoming(offer.vm, offer.guest);
  } catch (const Error& error) {
    answer = Refuse{static_cast<std::uint32_t>(error.code().value()), error.detail()};
  }
  co_await send(*session, std::move(answer));
}

Task<Precheck> Agent::check(Request request) {
  const auto state = state_;
  Precheck result;
  const MoveOptions options{.movement = request.movement,
                            .copy_disks = request.copy_disks,
                            .disks = request.disks,
                            .offline = request.offline,
                            .map = request.map};
  std::optional<Preview> preview;
  try {
    preview = co_await state->hypervisor.preview(request.vm, options);
    if (!preview) result.skipped = "this hypervisor has no dry run";
  } catch (const Error& error) {
    result.refusal = error.detail();
  }
  if (!preview) co_return result;
  Check question{{request.vm, Epoch(0), state->config.node, preview->offer, Bytes(0), Bytes(0)}};
  question.offer.version = version_for(request.movement);
  try {
    const Message answer = co_await platform::with_deadline(state->platform, check_timeout, "the destination's answer",
                                                            ask_destination(state, request, std::move(question)));
    if (const auto* refuse = std::get_if<Refuse>(&answer)) result.refusal = refuse->reason;
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    result.skipped = std::string("it is unreachable, or its agent is older (") + error.what() + ")";
  }
  co_return result;
}

}  // namespace dwcp::migration
