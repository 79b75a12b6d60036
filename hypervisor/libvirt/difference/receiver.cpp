#include <deque>
#include <map>

#include "engine/cache/partition.hpp"
#include "engine/platform/mutex.hpp"
#include "hypervisor/libvirt/difference/pipe_end.hpp"

namespace dwcp::libvirt::difference {
namespace {

constexpr int concurrent_examinations = 8;

class Receiver final : public PipeEnd {
 public:
  Receiver(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<BlockSource> source)
      : PipeEnd(platform, std::move(pipe)),
        source_(std::move(source)),
        writing_(platform, platform.control()),
        requested_(platform, platform.control()) {}

 private:
  struct Entry {
    Slice complete = {};  // empty until all blocks are there
    Frame request = {};   // an Offer or a Lookup
    std::shared_ptr<ByteVector> contents = {};
  };

  Task<void> run(platform::Scope& scope) override {
    for (int worker = 0; worker < concurrent_examinations; ++worker) scope.spawn(examine_requests());
    for (;;) {
      // Only offers justify reading far ahead. Otherwise a slow disk must slow the sender down.
      while (held_ > (offers_queued_ > 0 ? window_max : 0)) co_await changed_.wait();
      std::optional<Frame> frame = co_await read_frame();
      if (!frame) break;
      co_await accept(*frame);
      changed_.notify_all();
    }
    peer_ended_ = true;
    requested_.notify_all();
    changed_.notify_all();
  }

  Task<void> accept(const Frame& frame) {
    if (const auto* literal = std::get_if<Literal>(&frame)) {
      held_ += window_cost(literal->bytes.size());
      queue_.push_back({.complete = literal->bytes});
    } else if (const auto* open = std::get_if<Open>(&frame); open != nullptr && !std::exchange(opened_, true)) {
      disk_ = open->disk;
      cache_ = source_->cache_for(disk_);
      co_await choose(source_->has_replica(disk_));
    } else if (const auto* offer = std::get_if<Offer>(&frame)) {
      enqueue(frame, offer->size);
    } else if (const auto* lookup = std::get_if<Lookup>(&frame); lookup != nullptr && cache_) {
      enqueue(frame, lookup->query.names.size() * cache::block_size);
    } else if (const auto* fill = std::get_if<Fill>(&frame); fill != nullptr && unfilled_.contains(fill->id)) {
      Entry& entry = *unfilled_.extract(fill->id).mapped();
      // First, so that a migration never completes ahead of its cache.
      if (std::holds_alternative<Lookup>(entry.request) && fill->bytes.size() % cache::block_size == 0)
        co_await cache_->add(fill->bytes);
      complete(entry, *fill);
    } else {
      protocol_violation("a frame that was not requested");
    }
  }

  Task<void> choose(bool has_replica) {
    const Method otherwise = cache_ ? Method::cache : Method::none;
    const Frame choice = Choice{has_replica ? Method::replica : otherwise};
    co_await send(choice);
  }

  void enqueue(const Frame& request, std::size_t size) {
    held_ += window_cost(size);
    ++offers_queued_;
    queue_.push_back({.request = request});
    unexamined_.push_back(&queue_.back());
    requested_.notify_all();
  }

  void complete(Entry& entry, const Fill& fill) {
    const bool cached = std::holds_alternative<Lookup>(entry.request);
    cache::scatter_blocks(*entry.contents, fill.blocks, fill.bytes.bytes(), cached ? cache::block_size : block_size);
    entry.complete = Slice(entry.contents, *entry.contents);
    if (!cached) source_->reused(Bytes(entry.contents->size() - fill.bytes.size()));
    changed_.notify_all();
  }

  Task<void> examine_requests() {
    for (;;) {
      while (unexamined_.empty() && !peer_ended_) co_await requested_.wait();
      if (unexamined_.empty()) co_return;
      Entry& entry = *unexamined_.front();
      unexamined_.pop_front();
      Task<Answer> examination = std::holds_alternative<Lookup>(entry.request) ? look_up(entry) : compare(entry);
      const Answer answer = co_await std::move(examination);
      const Frame frame = answer;
      co_await send(frame);
    }
  }

  void expect_fill(std::uint64_t id, Entry& entry) {
    if (!unfilled_.emplace(id, &entry).second) protocol_violation("two offers with one ID");
  }

  Task<Answer> look_up(Entry& entry) {
    const Lookup& lookup = std::get<Lookup>(entry.request);
    const cache::Found found = co_await cache_->find(lookup.query);
    entry.contents = found.piece;
    expect_fill(lookup.id, entry);
    co_return Answer{lookup.id, found.reply};
  }

  Task<Answer> compare(Entry& entry) {
    const Offer& offer = std::get<Offer>(entry.request);
    Answer answer{offer.id};
    entry.contents = co_await source_->candidate(disk_, offer);
    if (entry.contents) {
      const Slice candidate(entry.contents, *entry.contents);
      const std::vector<security::GmacTag> tags = co_await tags_of(offer.key, candidate);
      for (std::size_t index = 0; index < tags.size(); ++index)
        answer.reply.found[index] = tags[index] == offer.tags.at(index);
    } else {
      entry.contents = std::make_shared<ByteVector>(offer.size);
      co_await choose(false);
    }
    if (answer.reply.found.count() == offer.tags.size())
      complete(entry, {});
    else
      expect_fill(offer.id, entry);
    co_return answer;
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
  platform::Event requested_;
  std::string disk_;
  std::shared_ptr<cache::Partition> cache_;
  std::deque<Entry> queue_;  // in stream order; an incomplete entry keeps its address
  std::deque<Entry*> unexamined_;
  std::map<std::uint64_t, Entry*> unfilled_;
  std::size_t held_ = 0, offers_queued_ = 0;
  bool opened_ = false, ended_ = false, peer_ended_ = false;
};

}  // namespace

std::shared_ptr<migration::Pipe> receiving_end(platform::Platform& platform, std::shared_ptr<migration::Pipe> pipe,
                                               std::shared_ptr<BlockSource> source) {
  return PipeEnd::start(std::make_shared<Receiver>(platform, std::move(pipe), std::move(source)));
}

}  // namespace dwcp::libvirt::difference
