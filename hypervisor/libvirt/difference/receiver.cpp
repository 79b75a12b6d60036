#include <deque>
#include <map>

#include "engine/platform/mutex.hpp"
#include "hypervisor/libvirt/difference/pipe_end.hpp"

namespace dwcp::libvirt::difference {
namespace {

class Receiver final : public PipeEnd {
 public:
  Receiver(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<BlockSource> source)
      : PipeEnd(platform, std::move(pipe)), source_(std::move(source)), writing_(platform, platform.control()) {}

 private:
  struct Entry {
    Slice complete = {};  // empty until all blocks are there
    Offer offer = {};
    std::shared_ptr<ByteVector> contents = {};
    BlockSet missing = 0;
  };

  Task<void> run(platform::Scope& scope) override {
    scope.spawn(look_up_offers(scope));
    for (;;) {
      // Only offers justify reading far ahead. Otherwise a slow disk must slow the sender down.
      while (held_ > (offers_queued_ > 0 ? window_max : 0)) co_await changed_.wait();
      std::optional<Frame> frame = co_await read_frame();
      if (!frame) break;
      accept(std::move(*frame));
      changed_.notify_all();
    }
    peer_ended_ = true;
    changed_.notify_all();
  }

  void accept(Frame frame) {
    if (auto* literal = std::get_if<Literal>(&frame)) {
      held_ += window_cost(literal->bytes.size());
      queue_.push_back({.complete = std::move(literal->bytes)});
    } else if (auto* offer = std::get_if<Offer>(&frame)) {
      held_ += window_cost(offer->size);
      ++offers_queued_;
      queue_.push_back({.offer = std::move(*offer)});
      unexamined_.push_back(&queue_.back());
    } else if (const auto* fill = std::get_if<Fill>(&frame); fill != nullptr && unfilled_.contains(fill->id)) {
      complete(*unfilled_.extract(fill->id).mapped(), fill->bytes.bytes());
    } else {
      protocol_violation("a frame that was not requested");
    }
  }

  void complete(Entry& entry, ByteSpan missing_blocks) {
    FieldReader in(missing_blocks);
    for (std::size_t index = 0; index < entry.offer.digests.size(); ++index) {
      if (!has_block(entry.missing, index)) continue;
      const ByteSpan block = in.get_bytes(block_of(*entry.contents, index).size());
      std::copy(block.begin(), block.end(), entry.contents->data() + index * block_size);
    }
    if (!in.ok() || !in.at_end()) protocol_violation("blocks of the wrong size");
    entry.complete = Slice(entry.contents, *entry.contents);
    source_->reused(Bytes(entry.offer.size - missing_blocks.size()));
  }

  // Reads are sequential, and hashing is parallel.
  Task<void> look_up_offers(platform::Scope& scope) {
    for (;;) {
      while (unexamined_.empty() && !peer_ended_) co_await changed_.wait();
      if (unexamined_.empty()) co_return;
      Entry& entry = *unexamined_.front();
      unexamined_.pop_front();
      entry.contents = co_await source_->candidate(entry.offer);
      scope.spawn(compare(entry));
    }
  }

  Task<void> compare(Entry& entry) {
    const bool declines = entry.contents == nullptr;
    std::vector<Digest> found;
    if (declines) {
      entry.contents = std::make_shared<ByteVector>(entry.offer.size);
    } else {
      const Slice candidate(entry.contents, *entry.contents);
      found = co_await digests_of(candidate);
    }
    for (std::size_t index = 0; index < entry.offer.digests.size(); ++index)
      if (declines || found.at(index) != entry.offer.digests[index])
        entry.missing |= static_cast<BlockSet>(1U << index);
    const Frame answer = Answer{entry.offer.id, entry.missing, declines};
    if (entry.missing == 0)
      complete(entry, {});
    else if (!unfilled_.emplace(entry.offer.id, &entry).second)
      protocol_violation("two offers with one ID");
    changed_.notify_all();
    co_await send(answer);
  }

  Task<void> send(const Frame& frame) {
    FieldWriter out;
    append_frame(out, frame);
    Slice bytes = Slice::adopt(out.take());
    const auto guard = co_await writing_.lock();
    if (!ended_) co_await pipe_->give(std::move(bytes));
  }

  Task<Slice> take() override {
    while (queue_.empty() || queue_.front().complete.empty()) {
      if (peer_ended_ && (queue_.empty() || ended_)) co_return Slice();
      if (peer_ended_ || held_ > window_max) protocol_violation("an offer that it did not resolve");
      co_await change();
    }
    Slice bytes = std::move(queue_.front().complete);
    if (queue_.front().contents) --offers_queued_;
    queue_.pop_front();
    held_ -= window_cost(bytes.size());
    changed_.notify_all();
    co_return bytes;
  }

  Task<void> give(Slice bytes) override {
    for (std::size_t at = 0; at < bytes.size(); at += piece_max) {
      const Frame literal = Literal{bytes.sub(at, std::min(piece_max, bytes.size() - at))};
      co_await send(literal);
    }
  }

  Task<void> end() override {
    const auto guard = co_await writing_.lock();
    ended_ = true;
    co_await pipe_->end();
  }

  const std::shared_ptr<BlockSource> source_;
  platform::Mutex writing_;
  std::deque<Entry> queue_;  // in stream order; an incomplete entry keeps its address
  std::deque<Entry*> unexamined_;
  std::map<std::uint64_t, Entry*> unfilled_;
  std::size_t held_ = 0, offers_queued_ = 0;
  bool ended_ = false, peer_ended_ = false;
};

}  // namespace

std::shared_ptr<migration::Pipe> receiving_end(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe,
                                               std::shared_ptr<BlockSource> source) {
  return PipeEnd::start(std::make_shared<Receiver>(platform, std::move(pipe), std::move(source)));
}

}  // namespace dwcp::libvirt::difference
