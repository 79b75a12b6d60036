#include "engine/migration/pipes/pipe_reader.hpp"
#include "engine/migration/wire/extent_chunks.hpp"
#include "engine/platform/filler.hpp"

namespace dwcp::migration {

void PipeReader::add(const PipePiece& piece, const amst::Delivery& delivery) {
  const auto bad = [&](const std::string& what) {
    return Error(Errc::protocol_error, "pipe " + std::to_string(piece.pipe) + what);
  };
  if (piece.end) {
    if (end_) throw bad(" ends twice");
    end_ = piece.offset + piece.size;
  }
  changed_.notify_all();
  if (piece.size == 0) return session_->release(delivery.sequence);
  const auto segment = std::make_shared<Segment>(Segment{piece, delivery});
  if (piece.offset < read_ || !segments_.emplace(piece.offset, segment).second)
    throw bad(" has two pieces at " + std::to_string(piece.offset));
  if (piece.codec == hde::WireCodec::stored)
    segment->contents.emplace(piece.filler ? platform::filler(Bytes(piece.size))
                                           : delivery.payload.sub(delivery.payload.size() - piece.size, piece.size));
}

Task<Slice> PipeReader::next() {
  for (;;) {
    if (failed_) throw Error(*failed_);
    if (end_ == read_) co_return Slice();
    read_ahead();
    if (const auto first = segments_.find(read_); first != segments_.end() && first->second->contents) break;
    co_await changed_.wait();
  }
  const auto segment = std::move(segments_.extract(read_).mapped());
  Slice bytes = segment->contents->value();
  read_ += bytes.size();
  session_->release(segment->delivery.sequence);
  co_return bytes;
}

// Only consecutive segments, one per core: this bounds the decompressed memory.
void PipeReader::read_ahead() {
  std::uint64_t offset = read_;
  for (unsigned count = 0; count < platform_.compute().cores(); ++count) {
    const auto found = segments_.find(offset);
    if (found == segments_.end()) return;
    const auto segment = found->second;
    if (!segment->contents && !std::exchange(segment->started, true))
      scope_.spawn(decompress(shared_from_this(), segment));
    offset += segment->piece.size;
  }
}

Task<void> PipeReader::decompress(std::shared_ptr<PipeReader> self, std::shared_ptr<Segment> segment) {
  const auto result = std::make_shared<Result<ByteVector>>();
  std::function<platform::WorkList()> job = [result, piece = segment->piece, memory = segment->delivery.payload] {
    if (!piece.filler) *result = unpack(piece);
    const Work work = hde::decompress_work(piece.codec, piece.size);
    return piece.filler ? in_segments(work) : WorkList{work};
  };
  co_await self->platform_.compute().run("unpack", std::move(job));
  if (segment->piece.filler)
    segment->contents.emplace(platform::filler(Bytes(segment->piece.size)));
  else if (*result)
    segment->contents.emplace(Slice::adopt(std::move(**result)));
  else
    segment->contents.emplace(result->error());
  self->changed_.notify_all();
}

void PipeReader::fail(const Failure& why) {
  failed_ = why;
  changed_.notify_all();
}

}  // namespace dwcp::migration
