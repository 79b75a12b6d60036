#include "engine/migration/source/pipeline/read/stream_intake.hpp"

#include "engine/base/error.hpp"

namespace dwcp::migration {
namespace {

// Each time takes one of the buffer's reserved pages.
constexpr Bytes parsed_at_once = KiB(128);

}  // namespace

void StreamIntake::begin(platform::Buffer fresh) {
  buffer_ = std::make_unique<StreamBuffer>(std::move(fresh));
  collector_.begin_buffer(buffer_.get());
}

MutableByteSpan StreamIntake::room(Bytes batch, Bytes most) {
  batch_ = batch;
  const MutableByteSpan all = buffer_->room();
  // One that is a little larger than was asked for is not cut in two.
  collector_.set_content_limit(batch == Bytes(0) ? most : std::min(batch * 2, most));
  return batch == Bytes(0) ? all : all.first(std::min<std::size_t>(all.size(), batch.value));
}

void StreamIntake::took(std::size_t count) {
  buffer_->advance(count);
  gathered_ += Bytes(count);
  if (buffer_->unfed() >= parsed_at_once) parse();
}

void StreamIntake::parse() {
  if (!buffer_ || buffer_->unfed() == Bytes(0)) return;
  const Result<void> fed = reader_.feed(buffer_->take_unfed());
  has_rejected_ = !fed;
  if (!fed) throw Error(fed.error());
}

std::vector<Batch> StreamIntake::take_batches() {
  parse();
  gathered_ = Bytes(0);
  return collector_.take_batches();
}

void StreamIntake::finish() {
  if (auto ended = reader_.finish(); !ended) throw Error(ended.error());
}

}  // namespace dwcp::migration
