#include "engine/migration/source/pipeline/lookup/lookup_client.hpp"

#include "engine/migration/wire/stream_chunks.hpp"

namespace dwcp::migration {

void LookupClient::start(platform::Scope& scope) {
  scope.spawn(send_queries());
  scope.spawn(receive_answers());
}

void LookupClient::ask(lookup::Query query, OnAnswer on_answer) {
  if (waiting_.empty()) heard_ = platform_.now();
  query.id = ++last_id_;
  waiting_.emplace(query.id, Pending{std::move(on_answer), Slice::adopt(lookup::encode(query))});
  queued_.notify_all();
}

void LookupClient::forget_all() { waiting_.clear(); }

// A destination that does not take its chunks acknowledges none, although they have arrived.
bool LookupClient::is_in_transit() const {
  if (waiting_.empty() || waiting_.begin()->second.arrived_at) return false;
  const amst::Stats stats = session_->stats();
  return stats.unreleased > stats.held_by_peer;
}

Duration LookupClient::silence() const {
  if (waiting_.empty()) return Duration(0);
  return platform_.now() - std::max(heard_, waiting_.begin()->second.arrived_at.value_or(heard_));
}

Task<void> LookupClient::send_queries() {
  session_->on_acknowledged(lookup_channel, [this](std::uint64_t id) {
    if (const auto query = waiting_.find(id); query != waiting_.end()) query->second.arrived_at = platform_.now();
  });
  const std::shared_ptr<void> stop_listening(
      nullptr, [session = session_](void*) { session->on_acknowledged(lookup_channel, {}); });
  amst::ChunkOptions options{.channel = lookup_channel, .priority = amst::Priority::requested, .tag = 0};
  for (;;) {
    while (waiting_.upper_bound(options.tag) == waiting_.end()) co_await queued_.wait();
    const auto next = waiting_.upper_bound(options.tag);
    options.tag = next->first;
    std::vector<Slice> payload(1, std::exchange(next->second.unsent, {}));
    sent_ += Bytes(payload.front().size());
    co_await session_->send(options, std::move(payload));
  }
}

Task<void> LookupClient::receive_answers() {
  for (;;) {
    const amst::Delivery delivery = co_await session_->receive(lookup_channel);
    session_->release(delivery.sequence);
    lookup::Answer answer = lookup::decode_answer(delivery.payload.bytes()).value();
    const auto waiting = waiting_.extract(answer.id);
    if (waiting.empty()) continue;
    heard_ = platform_.now();
    waiting.mapped().on_answer(std::move(answer));
  }
}

}  // namespace dwcp::migration
