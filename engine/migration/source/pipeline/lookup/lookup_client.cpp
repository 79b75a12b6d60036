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
  waiting_.emplace(query.id, std::move(on_answer));
  outbox_.push_back(Slice::adopt(lookup::encode(query)));
  queued_.notify_all();
}

void LookupClient::forget_all() {
  waiting_.clear();
  outbox_.clear();
}

Task<void> LookupClient::send_queries() {
  const amst::ChunkOptions options{.channel = lookup_channel, .priority = amst::Priority::requested};
  for (;;) {
    while (outbox_.empty()) co_await queued_.wait();
    std::vector<Slice> payload(1, outbox_.front());
    outbox_.pop_front();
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
    waiting.mapped()(std::move(answer));
  }
}

}  // namespace dwcp::migration
