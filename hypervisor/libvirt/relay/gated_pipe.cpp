#include "hypervisor/libvirt/relay/gated_pipe.hpp"

#include <algorithm>

namespace dwcp::libvirt {
namespace {

class GatedPipe final : public migration::Pipe {
 public:
  GatedPipe(std::shared_ptr<Pipe> pipe, std::shared_ptr<SwitchoverGate> gate, std::function<Task<void>()> before_shut)
      : pipe_(std::move(pipe)), gate_(std::move(gate)), before_shut_(std::move(before_shut)) {}

  std::uint8_t purpose() const override { return pipe_->purpose(); }
  Bytes piece_size() const override { return pipe_->piece_size(); }
  Task<void> write(ByteSpan bytes) override { return pipe_->write(bytes); }
  Task<void> give(Slice bytes) override { return pipe_->give(std::move(bytes)); }
  Task<void> end() override { return pipe_->end(); }

  Task<Slice> take() override {
    while (passed_.empty()) {
      const Slice bytes = co_await pipe_->take();
      if (bytes.empty()) break;
      passed_ = Slice::adopt(gate_->filter(bytes.bytes()));
    }
    if (gate_->is_shut() && before_shut_) co_await before_shut_();
    co_return std::exchange(passed_, {});
  }
  Task<std::size_t> read_some(MutableByteSpan into) override {
    passed_ = co_await take();
    const std::size_t count = std::min(into.size(), passed_.size());
    std::copy_n(passed_.bytes().begin(), count, into.begin());
    passed_.remove_prefix(count);
    co_return count;
  }

 private:
  std::shared_ptr<Pipe> pipe_;
  std::shared_ptr<SwitchoverGate> gate_;
  std::function<Task<void>()> before_shut_;
  Slice passed_;
};

}  // namespace

std::shared_ptr<migration::Pipe> gated(std::shared_ptr<migration::Pipe> pipe, std::shared_ptr<SwitchoverGate> gate,
                                       std::function<Task<void>()> before_shut) {
  return std::make_shared<GatedPipe>(std::move(pipe), std::move(gate), std::move(before_shut));
}

}  // namespace dwcp::libvirt
