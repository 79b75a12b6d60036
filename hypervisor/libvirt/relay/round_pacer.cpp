#include "hypervisor/libvirt/relay/round_pacer.hpp"

#include <algorithm>
#include <string_view>

#include "engine/migration/pipes/idle_pipe.hpp"

namespace dwcp::libvirt {
namespace {

// A packet begins with a magic number, a version and flags, each of 32 bits and big-endian (QEMU's multifd.h).
std::size_t count_sync_packets(ByteSpan bytes) {
  constexpr std::string_view header("\x11\x22\x33\x44\0\0\0\1\0\0\0", 11);
  constexpr std::byte flag_sync{1};
  const std::string_view text(reinterpret_cast<const char*>(bytes.data()), bytes.size() - 1);
  std::size_t count = 0;
  for (std::size_t at = text.find(header); at != std::string_view::npos; at = text.find(header, at + header.size()))
    if ((bytes[at + header.size()] & flag_sync) == flag_sync) ++count;
  return count;
}

}  // namespace

bool EmptyRoundDetector::observe(ByteSpan piece) {
  constexpr std::size_t useful_round = KiB(8).value;
  constexpr std::int64_t threshold = KiB(48).value;
  if (piece.empty()) return false;
  const ByteSpan sample = piece.first(std::min(piece.size(), 2 * useful_round));
  const std::size_t rounds = count_sync_packets(sample) * piece.size() / sample.size();
  deficit_ += static_cast<std::int64_t>(rounds * useful_round) - std::ssize(piece);
  deficit_ = std::clamp<std::int64_t>(deficit_, 0, 2 * threshold);
  return deficit_ >= threshold;
}

class RoundPacer::Channel final : public migration::Pipe {
 public:
  Channel(std::shared_ptr<RoundPacer> pacer, std::shared_ptr<Pipe> pipe, migration::IdlePipe& idle)
      : pacer_(std::move(pacer)), pipe_(std::move(pipe)), idle_(idle) {}

  std::uint8_t purpose() const override { return pipe_->purpose(); }
  Bytes piece_size() const override { return pipe_->piece_size(); }
  Task<std::size_t> read_some(MutableByteSpan into) override { return pipe_->read_some(into); }
  Task<Slice> take() override { return pipe_->take(); }
  Task<void> write(ByteSpan bytes) override { return give(Slice::copy_of(bytes)); }
  Task<void> end() override { return pipe_->end(); }
  Task<void> give(Slice bytes) override {
    return detector_.observe(bytes.bytes()) ? give_when_drained(std::move(bytes)) : pipe_->give(std::move(bytes));
  }

 private:
  Task<void> give_when_drained(Slice bytes) {
    constexpr Duration poll_interval = std::chrono::milliseconds(10);
    while (!pacer_->is_released_ && !idle_.is_drained())
      co_await pacer_->released_.wait_until(pacer_->platform_.now() + poll_interval);
    co_await idle_.give_repetitive(std::move(bytes));
  }

  const std::shared_ptr<RoundPacer> pacer_;
  const std::shared_ptr<Pipe> pipe_;
  migration::IdlePipe& idle_;  // the same object
  EmptyRoundDetector detector_;
};

std::shared_ptr<migration::Pipe> RoundPacer::pace(std::shared_ptr<migration::Pipe> channel) {
  auto* idle = dynamic_cast<migration::IdlePipe*>(channel.get());
  if (idle == nullptr) return channel;
  return std::make_shared<Channel>(shared_from_this(), std::move(channel), *idle);
}

void RoundPacer::release() {
  is_released_ = true;
  released_.notify_all();
}

}  // namespace dwcp::libvirt
