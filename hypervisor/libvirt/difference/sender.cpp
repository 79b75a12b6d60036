#include <deque>

#include "hypervisor/libvirt/difference/mirror_splitter.hpp"
#include "hypervisor/libvirt/difference/pipe_end.hpp"

namespace dwcp::libvirt::difference {
namespace {

// The window shrinks to this while blocks differ: QEMU counts it as copied, but a slow path needs long to send it.
constexpr std::size_t window_min = 4 * piece_max;
constexpr std::size_t unsent_literals_max = piece_max / 4;

class Sender final : public PipeEnd {
 public:
  Sender(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe, std::function<bool()> may_offer)
      : PipeEnd(platform, std::move(pipe)), may_offer_(std::move(may_offer)) {}

 private:
  struct Entry {
    StreamPiece piece;
    std::vector<Digest> digests = {};
    std::optional<BlockSet> missing = {};  // none: not answered yet
  };

  Entry& entry(std::uint64_t id) { return queue_[id - first_]; }

  Task<void> run(platform::Scope& scope) override {
    // Once the server has closed the connection, offers get no answer.
    while (!peer_ended_ && !(ending_ && queue_.empty())) {
      for (; started_ < first_ + queue_.size(); ++started_)
        if (entry(started_).piece.offset) scope.spawn(hash(started_));
      FieldWriter out;
      append_new(out);
      const bool released = release_resolved(out);
      if (out.size() == 0 && !released) {
        co_await changed_.wait();
        continue;
      }
      changed_.notify_all();
      Slice frames = Slice::adopt(out.take());
      if (!frames.empty()) co_await pipe_->give(std::move(frames));
    }
    co_await pipe_->end();
    ended_ = true;
  }

  Task<void> hash(std::uint64_t id) {
    std::vector<Digest> digests = co_await digests_of(entry(id).piece.bytes);
    entry(id).digests = std::move(digests);
    changed_.notify_all();
  }

  void append_new(FieldWriter& out) {
    for (; sent_ < started_; ++sent_) {
      Entry& next = entry(sent_);
      const auto& [bytes, offset] = next.piece;
      if (offset && next.digests.empty()) return;
      if (offset) {
        append_frame(out,
                     Offer{sent_, splitter_.disk(), *offset, static_cast<std::uint32_t>(bytes.size()), next.digests});
      } else {
        append_frame(out, Literal{bytes});
        unsent_literals_ -= bytes.size();
        next.missing = 0;
      }
    }
  }

  bool release_resolved(FieldWriter& out) {
    const std::uint64_t before = first_;
    for (; !queue_.empty() && out.size() < piece_max; queue_.pop_front(), ++first_) {
      const Entry& oldest = queue_.front();
      if (!oldest.missing) break;
      const ByteSpan bytes = oldest.piece.bytes.bytes();
      held_ -= window_cost(bytes.size());
      if (!oldest.piece.offset) continue;
      FieldWriter blocks;
      for (std::size_t index = 0; index < oldest.digests.size(); ++index)
        if (has_block(*oldest.missing, index)) blocks.put_bytes(block_of(bytes, index));
      window_ = std::clamp(window_ + bytes.size() - 2 * blocks.size(), window_min, window_max);
      if (blocks.size() > 0) append_frame(out, Fill{first_, Slice::adopt(blocks.take())});
    }
    return first_ != before;
  }

  Task<void> enqueue(StreamPiece piece) {
    const std::size_t cost = window_cost(piece.bytes.size());
    while (!peer_ended_ && (held_ + cost > window_ || unsent_literals_ >= unsent_literals_max)) co_await change();
    if (peer_ended_) co_return;
    if (declined_ || !may_offer_()) piece.offset.reset();
    if (!piece.offset) unsent_literals_ += piece.bytes.size();
    held_ += cost;
    queue_.push_back({std::move(piece)});
    changed_.notify_all();
  }

  Task<void> give(Slice bytes) override {
    std::vector<StreamPiece> pieces = splitter_.split(std::move(bytes));
    for (StreamPiece& piece : pieces) co_await enqueue(std::move(piece));
  }

  Task<void> end() override {
    StreamPiece rest{Slice::copy_of(splitter_.rest())};
    if (!ending_ && !rest.bytes.empty()) co_await enqueue(std::move(rest));
    ending_ = true;
    changed_.notify_all();
    while (!ended_) co_await change();
  }

  Task<Slice> take() override {
    for (;;) {
      const std::optional<Frame> frame = co_await read_frame();
      if (!frame) break;
      if (const auto* literal = std::get_if<Literal>(&*frame)) co_return literal->bytes;
      const auto* answer = std::get_if<Answer>(&*frame);
      if (answer == nullptr || answer->id < first_ || answer->id >= sent_ || entry(answer->id).missing)
        protocol_violation("a frame that answers no offer");
      entry(answer->id).missing = answer->missing;
      declined_ = declined_ || answer->declines;
      changed_.notify_all();
    }
    peer_ended_ = true;
    changed_.notify_all();
    co_return Slice();
  }

  const std::function<bool()> may_offer_;
  MirrorSplitter splitter_;
  std::deque<Entry> queue_;
  std::uint64_t first_ = 0, sent_ = 0, started_ = 0;  // IDs: the queue's front, the next to send, the next to hash
  std::size_t held_ = 0, window_ = window_min, unsent_literals_ = 0;
  bool declined_ = false, ending_ = false, ended_ = false, peer_ended_ = false;
};

}  // namespace

std::shared_ptr<migration::Pipe> sending_end(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe,
                                             std::function<bool()> may_offer) {
  return PipeEnd::start(std::make_shared<Sender>(platform, std::move(pipe), std::move(may_offer)));
}

}  // namespace dwcp::libvirt::difference
