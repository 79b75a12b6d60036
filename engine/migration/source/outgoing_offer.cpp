#include "engine/migration/source/outgoing_offer.hpp"

#include "engine/platform/deadline.hpp"

namespace dwcp::migration {
namespace {

constexpr Duration accept_timeout = std::chrono::seconds(30);
constexpr unsigned offers_max = 5;

}  // namespace

Task<void> Handshake::connect() {
  platform::Platform& platform = attempt_.agent->platform;
  amst::SessionConfig config = attempt_.agent->config.session;
  config.streams = streams_.value_or(config.streams);
  config.streams_min = std::min(config.streams_min, config.streams);
  attempt_.session = co_await amst::connect(platform, attempt_.request.destination, attempt_.agent->self(), config,
                                            attempt_.request.destination_node);
  attempt_.entry.partner = attempt_.session->peer().node;
  attempt_.pipes = std::make_shared<PipeBoard>(platform, attempt_.session, true);
  attempt_.agent->scope.spawn(lend_to_pipes(attempt_.session, attempt_.pipes));
}

Task<void> Handshake::agree(Offer terms) {
  std::optional<KeptWindows::Kept> kept;
  Accept accepted;
  // The next life of this agent is to know whom it may have offered the guest to: that host may be dead by then.
  if (attempt_.entry.by_cluster) co_await attempt_.agent->ledger->record(attempt_.entry);
  terms.guest.options.movement = attempt_.movement;
  for (terms.version = attempt_.entry.by_cluster ? version_by_cluster : version_for(attempt_.movement);;) {
    const std::optional<Message> answer = co_await offer(terms, kept);
    if (!answer) {
      // Who asks no cluster may speak all else.
      terms.version =
          std::exchange(attempt_.entry.by_cluster, false) ? version_for(attempt_.movement) : terms.version - 1;
      if (terms.version < version_for(attempt_.movement)) encode_for_older_peer(terms);
      co_await connect();
      continue;
    }
    if (const auto* refuse = std::get_if<Refuse>(&*answer)) throw Error(Errc::refused, refuse->reason);
    const auto* accept = std::get_if<Accept>(&*answer);
    if (accept == nullptr)
      throw Error(Errc::protocol_error, "the destination answered an offer with " + std::string(name_of(*answer)));
    accepted = *accept;
    break;
  }

  attempt_.agreed = std::move(accepted.agreed);
  if (!kept || !accepted.window_from) co_return;
  kept->window.drop_below(hde::BatchId(*accepted.window_from));
  window_ = std::move(kept->window);
  attempt_.agent->platform.record("migration.window_kept",
                                  {{"vm", attempt_.request.vm.text}, {"bytes", window_.size()}});
}

void Handshake::encode_for_older_peer(Offer& terms) {
  if (attempt_.movement != Movement::carried) return;
  if (attempt_.request.movement == Movement::carried)
    throw Error(ErrorKind::not_supported,
                "node '" + attempt_.entry.partner.text +
                    "' does not accept pass-through migrations; its agent is older, or has another hypervisor");
  attempt_.movement = terms.guest.options.movement = Movement::pre_copy;
}

// A destination that does not speak the offer's version ends the session.
Task<std::optional<Message>> Handshake::offer(const Offer& terms, std::optional<KeptWindows::Kept>& kept) {
  platform::Platform& platform = attempt_.agent->platform;
  if (attempt_.movement == Movement::pre_copy && !kept)
    kept = attempt_.agent->kept.take_for(attempt_.entry.partner, attempt_.request.vm, attempt_.encoding.share_windows,
                                         platform.now());
  Offer said = terms;
  if (kept) said.window = {kept->name, kept->window.last.value};
  for (unsigned attempts = 1;; ++attempts) {
    Message message = said;
    co_await send(*attempt_.session, std::move(message));
    try {
      std::optional<Message> answer = co_await platform::with_deadline(
          platform, accept_timeout, "the destination's answer", receive(*attempt_.session));
      co_return answer;
    } catch (const boost::system::system_error& error) {
      // The end of its session may come before its word why.
      const bool ended = error.code() == Errc::version_mismatch || error.code() == Errc::session_lost ||
                         error.code() == Errc::session_closed;
      if (!ended || terms.version == conversation_oldest) throw;
      // One outage also ends the session, and must not lead to a migration that bypasses the registry.
      if (!attempt_.entry.by_cluster || error.code() == Errc::version_mismatch) break;
      if (error.code() != Errc::session_lost || attempts == offers_max) {
        if (attempt_.agent->config.arbiter->is_member(attempt_.entry.partner)) throw;
        break;
      }
    }
    co_await connect();
  }
  platform.record("migration.older_peer", {{"vm", attempt_.request.vm.text}, {"node", attempt_.entry.partner.text}});
  co_return std::nullopt;
}

}  // namespace dwcp::migration
