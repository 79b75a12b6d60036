#include "engine/migration/source/pipeline/send/opaque_sender.hpp"

#include "engine/amst/features.hpp"

namespace dwcp::migration {

Task<void> OpaqueSender::flush(PageCollector& collector) {
  const std::vector<PageCollector::Opaque> collected = collector.take_opaque();
  if (collected.empty()) co_return;
  // Barriers are delivered in sending order, so that must be the order of the offsets.
  const std::vector<OpaquePiece> pieces = cutter_.cut(collected, collector.ram_ended());
  for (const std::uint64_t ticket = tickets_++; turn_ != ticket;) co_await context_.changed.wait();
  for (const OpaquePiece& piece : pieces) co_await send(piece);
  if (++turn_ != tickets_) context_.changed.notify_all();
}

Task<void> OpaqueSender::send(const OpaquePiece& piece) {
  amst::Session& session = *context_.session;
  const bool is_tail = piece.part == qemu_stream::Part::tail;
  const bool may_pack = context_.config.compress && (session.peer().features & amst::feature_packed_pieces) != 0;
  const hde::Codec codec = may_pack ? chooser_.choose() : hde::Codec::none;
  const Slice chunk = co_await packed_chunk(context_.platform, piece, codec);
  // The barrier holds the tail back at the destination until everything sent before it has been applied there.
  while (is_tail && !pages_are_sent_()) co_await context_.changed.wait();
  amst::ChunkOptions options{.channel = opaque_channel, .priority = amst::Priority::switchover, .barrier = is_tail};
  if (is_tail && !piece.ram_ended) {
    options.tag = chunk.size();
    memory_sent_ += Bytes(piece.bytes.size());
    co_await send_.reserve(Bytes(chunk.size()));
  }
  std::vector<Slice> payload(1, chunk);
  co_await session.send(options, std::move(payload));
}

}  // namespace dwcp::migration
