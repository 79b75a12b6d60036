#include <deque>

#include "engine/cache/fingerprint.hpp"
#include "engine/migration/pipes/sparse_pipe.hpp"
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
    Method method = Method::none;
    std::optional<Frame> frame = {};  // none: not hashed yet
    cache::Fingerprint fingerprint = {};
    std::optional<cache::BlockMask> missing = {};  // none: not answered yet

    cache::BlockMask missing_after(const cache::Reply& reply) const {
      return method == Method::cache ? fingerprint.missing(reply) : ~reply.found;
    }
  };

  Entry& entry(std::uint64_t id) { return queue_[id - first_]; }

  Task<void> run(platform::Scope& scope) override {
    // Once the server has closed the connection, offers get no answer.
    while (!peer_ended_ && !(ending_ && queue_.empty())) {
      for (; started_ < first_ + queue_.size(); ++started_)
        if (!entry(started_).frame) scope.spawn(hash(started_));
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
    Entry& next = entry(id);
    const Slice bytes = next.piece.bytes;
    if (next.method == Method::cache) {
      next.fingerprint = co_await cache::fingerprint_of(platform_.compute(), bytes);
      next.frame = Lookup{id, next.fingerprint.query()};
    } else {
      Offer offer{id, next.piece.offset.value(), static_cast<std::uint32_t>(bytes.size())};
      platform_.entropy(offer.key);
      offer.tags = co_await tags_of(offer.key, bytes);
      next.frame = std::move(offer);
    }
    changed_.notify_all();
  }

  void append_new(FieldWriter& out) {
    if (std::exchange(must_open_, false)) append_frame(out, Open{splitter_.disk()});
    for (; sent_ < started_; ++sent_) {
      Entry& next = entry(sent_);
      if (!next.frame) return;
      append_frame(out, *next.frame);
      if (next.method != Method::none) continue;
      unsent_literals_ -= next.piece.bytes.size();
      next.missing.emplace();
    }
  }

  bool release_resolved(FieldWriter& out) {
    const std::uint64_t before = first_;
    for (; !queue_.empty() && out.size() < piece_max; queue_.pop_front(), ++first_) {
      const Entry& oldest = queue_.front();
      if (!oldest.missing) break;
      const ByteSpan bytes = oldest.piece.bytes.bytes();
      held_ -= window_cost(bytes.size());
      if (oldest.method == Method::none) continue;
      const bool cached = oldest.method == Method::cache;
      const Slice blocks =
          Slice::adopt(cache::gather_blocks(bytes, *oldest.missing, cached ? cache::block_size : block_size));
      window_ = std::clamp(window_ + bytes.size() - 2 * blocks.size(), window_min, window_max);
      if (cached || !blocks.empty()) append_frame(out, Fill{first_, *oldest.missing, blocks});
    }
    return first_ != before;
  }

  void use(Method method) {
    method_ = method;
    // Compressing the missing blocks costs about as much as hashing them, which a cache needs anyway.
    auto* sparse = dynamic_cast<migration::SparsePipe*>(pipe_.get());
    if (sparse != nullptr && method == Method::cache) sparse->compress_at_any_rate();
  }

  Method method_for(const StreamPiece& piece) const {
    if (!piece.offset || !method_ || !may_offer_()) return Method::none;
    return *method_ == Method::cache && piece.bytes.size() % cache::block_size != 0 ? Method::none : *method_;
  }

  Task<void> enqueue(StreamPiece piece) {
    if (piece.offset && !method_ && may_offer_()) {
      must_open_ = true;
      changed_.notify_all();
      while (!method_ && !peer_ended_) co_await change();
    }
    const std::size_t cost = window_cost(piece.bytes.size());
    while (!peer_ended_ && (held_ + cost > window_ || unsent_literals_ >= unsent_literals_max)) co_await change();
    if (peer_ended_) co_return;
    const Method method = method_for(piece);
    queue_.push_back({piece, method});
    if (method == Method::none) {
      unsent_literals_ += piece.bytes.size();
      queue_.back().frame = Literal{piece.bytes};
    }
    held_ += cost;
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
      if (const auto* choice = std::get_if<Choice>(&*frame))
        use(choice->method);
      else if (answer != nullptr && answer->id >= first_ && answer->id < sent_ && !entry(answer->id).missing)
        entry(answer->id).missing = entry(answer->id).missing_after(answer->reply);
      else
        protocol_violation("a frame that answers no offer");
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
  std::optional<Method> method_;  // none: the receiver has not chosen yet
  bool must_open_ = false, ending_ = false, ended_ = false, peer_ended_ = false;
};

}  // namespace

std::shared_ptr<migration::Pipe> sending_end(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe,
                                             std::function<bool()> may_offer) {
  return PipeEnd::start(std::make_shared<Sender>(platform, std::move(pipe), std::move(may_offer)));
}

}  // namespace dwcp::libvirt::difference
