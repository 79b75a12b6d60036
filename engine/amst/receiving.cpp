#include "engine/amst/receiving.hpp"

#include <algorithm>

namespace dwcp::amst {

Receiving::Receiving(SessionLife& life)
    : life_(life), budget_(life.config.receive_window), memory_(life.config.receive_window / 2) {}

Task<Delivery> Receiving::receive(std::optional<Channel> of) {
  if (of) ledger_.keep_apart(*of);
  platform::Event& arrived = arrived_.try_emplace(of, life_.platform, life_.platform.control()).first->second;
  for (;;) {
    if (life_.still_delivers())
      if (auto delivery = of ? ledger_.next(*of) : ledger_.next()) co_return std::move(*delivery);
    life_.throw_if_ended();
    co_await arrived.wait();
  }
}

void Receiving::wake_users() {
  for (auto& [channel, arrived] : arrived_) arrived.notify_all();
}

void Receiving::wake_takers() {
  for (auto& [channel, arrived] : arrived_)
    if (ledger_.waiting(channel)) arrived.notify_all();
}

Bytes Receiving::release(Sequence sequence) {
  const Bytes freed = ledger_.release(sequence);
  if (freed == Bytes(0)) return freed;
  budget_.give_back(freed);
  wake_takers();  // a barrier may have opened
  return freed;
}

ChunkReader Receiving::reader(Transport& transport, ByteCounter& counter) {
  const Agreement& agreement = life_.agreement;
  const wire::FrameRules rules{true, static_cast<std::uint32_t>(agreement.chunk_max.value), life_.tag,
                               life_.checks_bodies()};
  return ChunkReader(transport, rules, budget_, memory_, counter);
}

Failure Receiving::arrived(ReceivedChunk chunk) {
  const Bytes size(chunk.payload.size());
  const auto fresh = ledger_.arrived(chunk.sequence, chunk.options, std::move(chunk.payload));
  if (fresh.has_error() || !*fresh) budget_.give_back(size);
  if (fresh.has_error()) return fresh.error();
  if (!*fresh) {
    ++duplicates_;
    return {};
  }
  payload_ += size;
  ++chunks_;
  held_max_ = std::max(held_max_, ledger_.held());
  wake_takers();
  return {};
}

void Receiving::take_news(wire::Acknowledge& into) {
  into.received = ledger_.news_received().take(wire::ranges_per_frame_max);
  if (ledger_.news_received().empty())
    into.released = ledger_.news_released().take(wire::ranges_per_frame_max - into.received.size());
}

Failure Receiving::look() {
  const Delivery* const unclaimed =
      arrived_.contains(std::nullopt) || !ledger_.some_are_apart() ? nullptr : ledger_.waiting();
  if (!unclaimed) {
    unclaimed_since_.reset();
    return {};
  }
  if (!unclaimed_since_) unclaimed_since_ = life_.now();
  if (life_.now() - *unclaimed_since_ < Session::unclaimed_max) return {};
  return {Errc::protocol_error, "a chunk came on channel " + std::to_string(static_cast<unsigned>(unclaimed->channel)) +
                                    ", which this side does not receive"};
}

void Receiving::add_to(Stats& stats) const {
  stats.payload_received = payload_;
  stats.chunks_received = chunks_;
  stats.duplicates_dropped = duplicates_;
  stats.held = ledger_.held();
  stats.held_max = held_max_;
}

}  // namespace dwcp::amst
