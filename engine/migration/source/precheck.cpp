#include "engine/amst/features.hpp"
#include "engine/lookup/messages.hpp"
#include "engine/migration/source/attempt.hpp"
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
  if ((session->peer().features & amst::feature_disk_lookups) == 0) question.index.clear();
  Message message = std::move(question);
  co_await send(*session, std::move(message));
  co_return co_await receive(*session);
}

void remember_index(Agent::State& agent, const VmId& vm, const NodeId& host, const lookup::IndexStatus& index) {
  constexpr std::size_t guests_max = 1024;
  if (index.state == lookup::IndexState::ready) {
    if (agent.indexed.size() >= guests_max && !agent.indexed.contains(vm)) agent.indexed.erase(agent.indexed.begin());
    agent.indexed[vm].insert(host);
  } else if (const auto known = agent.indexed.find(vm); known != agent.indexed.end()) {
    known->second.erase(host);
  }
}

}  // namespace

void Agent::State::check_access(const NodeId& from) const {
  if (config.offers_from && !config.offers_from->contains(from))
    throw Error(Errc::refused, "node '" + config.node.text + "' does not accept guests from node '" + from.text +
                                   "'; add that node to security.offers_from in the destination's configuration, or to "
                                   "peers if security.named_peers_only is set");
  if (const std::string why = config.closed ? config.closed() : ""; !why.empty()) throw Error(Errc::refused, why);
}

// A failure of the index refuses no migration.
Task<std::string> Agent::State::index_status(Check check) {
  lookup::IndexRequest request = lookup::decode_index_request(as_bytes(check.index)).value();
  const Offer& offer = check.offer;
  lookup::IndexStatus status;
  try {
    std::shared_ptr<lookup::Disks> disks;
    if (config.encoding.disk_lookups) disks = co_await hypervisor.shared_disks(offer.vm, offer.guest);
    if (disks) status = co_await indexes.handle(offer.vm, offer.guest.guest.uuid, disks, std::move(request));
  } catch (const Error& error) {
    status = {.state = lookup::IndexState::failed, .problem = error.detail()};
  }
  co_return std::string(as_text(lookup::encode(status)));
}

Task<void> Agent::State::answer_check(std::shared_ptr<amst::Session> session, Check check) {
  Message answer = Accept{};
  bool hook_may_help = false;
  try {
    check_access(session->peer().node);
    hook_may_help = !config.hooks.prepare.empty();
    co_await hypervisor.check_incoming(check.offer.vm, check.offer.guest);
    if (!check.index.empty()) std::get<Accept>(answer).agreed = co_await index_status(check);
  } catch (const Error& error) {
    answer = Refuse{static_cast<std::uint32_t>(error.code().value()), error.detail()};
    if (hook_may_help && error.code() != Errc::already_exists) std::get<Refuse>(answer).reason += prepare_hook_skipped;
  }
  co_await send(*session, std::move(answer));
}

Task<Precheck> Agent::check(Request request) { return check(std::move(request), {}); }

Task<Precheck> Agent::check(Request request, lookup::IndexRequest index) {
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
  if (const std::string& why = preview->offer.encoding_obstacle;
      !why.empty() && request.movement == Movement::pre_copy) {
    result.warnings.push_back(unencoded_warning(why));
    result.passes_through = request.encoding == Encoding::by_path && state->hypervisor.carries();
    if (result.passes_through) request.movement = preview->offer.options.movement = Movement::carried;
  }
  Check question{{request.vm, Epoch(0), state->config.node, preview->offer, Bytes(0), Bytes(0)}};
  question.offer.version = version_for(request.movement);
  if (state->config.encoding.disk_lookups) question.index = as_text(lookup::encode(index));
  try {
    const Message answer = co_await platform::with_deadline(state->platform, check_timeout, "the destination's answer",
                                                            ask_destination(state, request, std::move(question)));
    if (const auto* refuse = std::get_if<Refuse>(&answer))
      (refuse->reason.ends_with(prepare_hook_skipped) ? result.skipped : result.refusal) = refuse->reason;
    if (const auto* accept = std::get_if<Accept>(&answer); accept && !accept->agreed.empty())
      result.index = lookup::decode_index_status(as_bytes(accept->agreed)).value();
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) throw;
    result.skipped = std::string("it is unreachable, or its agent is older (") + error.what() + ")";
  }
  if (request.destination_node) remember_index(*state, request.vm, *request.destination_node, result.index);
  co_return result;
}

std::vector<std::string> Agent::indexed_on(const VmId& vm) const {
  std::vector<std::string> hosts;
  if (const auto known = state_->indexed.find(vm); known != state_->indexed.end())
    for (const NodeId& host : known->second) hosts.push_back(host.text);
  return hosts;
}

}  // namespace dwcp::migration
