#include "engine/node/host/registry_arbiter.hpp"

#include <array>

namespace dwcp::node {
namespace {

std::uint64_t life_of(platform::Platform& platform) {
  std::array<std::byte, sizeof(std::uint64_t)> drawn{};
  platform.entropy(drawn);
  return load_le<std::uint64_t>(drawn.data());
}

}  // namespace

RegistryArbiter::RegistryArbiter(platform::Platform& platform, std::shared_ptr<acp::Decisions> decisions, NodeId self,
                                 std::function<bool()> can_decide, CanDecide about, IsMember member)
    : decisions_(std::move(decisions)),
      caller_(self, life_of(platform)),
      can_decide_(std::move(can_decide)),
      about_(std::move(about)),
      member_(std::move(member)) {}

Task<acp::Answer> RegistryArbiter::order(acp::Order order) {
  const acp::Command command = caller_.command(std::move(order));
  acp::Answer answer = co_await decisions_->decide(command);
  if (answer.ruling != acp::Ruling::done) throw Error(acp::explain(command.order, answer));
  co_return answer;
}

Task<Epoch> RegistryArbiter::highest(std::string guest) {
  co_await decisions_->refresh_guest(guest);
  co_return decisions_->known().highest(guest);
}

Task<void> RegistryArbiter::intend(migration::Move move) {
  acp::Order wanted = acp::Intend{move.guest, move.from, move.to, move.epoch};
  co_await order(std::move(wanted));
}

Task<migration::Verdict> RegistryArbiter::settle(migration::Move move, bool source, migration::Verdict wanted) {
  const acp::Settle asked{
      move.guest, move.epoch, source ? move.from : move.to, source ? acp::Side::source : acp::Side::destination,
      wanted == migration::Verdict::handed_over ? acp::Verdict::handed_over : acp::Verdict::called_off};
  acp::Order put = asked;
  const acp::Answer answer = co_await order(std::move(put));
  const bool handed_over = answer.verdict == acp::Verdict::handed_over;
  const bool is_the_askers = handed_over != source;
  if (is_the_askers && !answer.owner.text.empty() && !acp::is_left_with(asked, answer))
    throw Error(Errc::ownership_conflict, "VM '" + move.vm.text + "' belongs to host '" + answer.owner.text +
                                              "' now, at epoch " + std::to_string(answer.epoch.value));
  co_return handed_over ? migration::Verdict::handed_over : migration::Verdict::called_off;
}

Task<std::optional<migration::Verdict>> RegistryArbiter::settled(migration::Move move, bool source) {
  co_await decisions_->refresh_guest(move.guest);
  const acp::Guest* guest = decisions_->known().guest(move.guest);
  const bool is_open = guest && guest->intent && guest->intent->epoch == move.epoch;
  if (!guest || guest->highest < move.epoch || is_open) co_return std::nullopt;
  const auto verdict = guest->verdicts.of(move.epoch, source ? acp::Side::source : acp::Side::destination);
  co_return verdict == acp::Verdict::handed_over ? migration::Verdict::handed_over : migration::Verdict::called_off;
}

Task<void> RegistryArbiter::take_back(migration::Move move) {
  acp::Order wanted = acp::Return{move.guest, move.epoch, move.from, move.to};
  co_await order(std::move(wanted));
}

Task<void> RegistryArbiter::forget(migration::Move move) {
  acp::Order wanted = acp::Forget{move.guest, move.from};
  co_await order(std::move(wanted));
}

Task<void> RegistryArbiter::claim(migration::Move move) {
  acp::Order wanted = acp::Claim{move.guest, move.to, move.epoch};
  co_await order(std::move(wanted));
}

bool RegistryArbiter::is_dead(const NodeId& host) const { return decisions_->known().is_dead(host); }

}  // namespace dwcp::node
