#include "hypervisor/libvirt/difference/pipe_end.hpp"

namespace dwcp::libvirt::difference {

class PipeEnd::Handle final : public migration::Pipe {
 public:
  explicit Handle(const std::shared_ptr<PipeEnd>& end) : end_(end), scope_(end->platform_, end->platform_.control()) {
    scope_.spawn(supervise(end));
  }

  std::uint8_t purpose() const override { return end_->pipe_->purpose(); }
  Task<void> write(ByteSpan bytes) override { return give(Slice::copy_of(bytes)); }
  Task<void> give(Slice bytes) override { return end_->give(std::move(bytes)); }
  Task<void> end() override { return end_->end(); }
  Task<Slice> take() override {
    if (unread_.empty()) unread_ = co_await end_->take();
    co_return std::exchange(unread_, {});
  }
  Task<std::size_t> read_some(MutableByteSpan into) override {
    unread_ = co_await take();
    const ByteSpan first = unread_.bytes().first(std::min(into.size(), unread_.size()));
    std::copy(first.begin(), first.end(), into.begin());
    unread_.remove_prefix(first.size());
    co_return first.size();
  }

 private:
  const std::shared_ptr<PipeEnd> end_;
  Slice unread_;
  platform::Scope scope_;
};

std::shared_ptr<migration::Pipe> PipeEnd::start(const std::shared_ptr<PipeEnd>& end) {
  return std::make_shared<Handle>(end);
}

Task<void> PipeEnd::supervise(std::shared_ptr<PipeEnd> self) {
  std::function<Task<void>(platform::Scope&)> body = [self](platform::Scope& scope) { return self->run(scope); };
  try {
    co_await platform::in_scope(self->platform_, std::move(body));
  } catch (...) {
    self->failure_ = std::current_exception();
  }
  self->changed_.notify_all();
}

Task<void> PipeEnd::change() {
  if (failure_) std::rethrow_exception(failure_);
  co_await changed_.wait();
}

Task<std::optional<Frame>> PipeEnd::read_frame() {
  for (;;) {
    if (auto frame = frames_.next()) co_return frame;
    const Slice bytes = co_await pipe_->take();
    if (bytes.empty()) break;
    frames_.feed(bytes.bytes());
  }
  if (!frames_.empty()) protocol_violation("an incomplete frame");
  co_return std::nullopt;
}

Task<std::vector<security::GmacTag>> PipeEnd::tags_of(security::GmacKey key, Slice piece) {
  const auto tags = std::make_shared<std::vector<security::GmacTag>>();
  std::function<WorkList()> job = [tags, key, piece] {
    *tags = security::gmac_tags(key, piece.bytes(), block_size);
    return WorkList{{WorkKind::hash, 0, Bytes(piece.size())}};
  };
  co_await platform_.compute().run("compare", std::move(job));
  co_return std::move(*tags);
}

}  // namespace dwcp::libvirt::difference
