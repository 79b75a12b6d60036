#include "engine/amst/filler_transport.hpp"

#include <algorithm>
#include "engine/platform/filler.hpp"

namespace dwcp::amst {
namespace {

// Real bytes and the lengths of filler go through the inner transport, as runs with a 32-bit header each. The filler
// goes first, directly to the stream, so that they arrive when the whole payload would have.
class FillerTransport final : public Transport {
 public:
  explicit FillerTransport(std::shared_ptr<Transport> inner)
      : inner_(std::move(inner)), stream_(dynamic_cast<OverStream&>(*inner_).stream()) {}

  Executor executor() const override { return inner_->executor(); }
  Task<std::size_t> read_some(platform::ReadBuffers into) override;
  Task<std::size_t> write_some(platform::WriteBuffers from) override;
  void shutdown_send() override { inner_->shutdown_send(); }
  void close() override { inner_->close(); }
  platform::PathSample path() const override { return inner_->path(); }
  void set_congestion(CongestionControl wanted) override { inner_->set_congestion(wanted); }
  platform::Endpoint local() const override { return inner_->local(); }
  platform::Endpoint remote() const override { return inner_->remote(); }
  const security::TlsAgreement* agreement() const override { return inner_->agreement(); }
  Keying exported(const char* label) const override { return inner_->exported(label); }

 private:
  static constexpr std::uint32_t filler_bit = 1U << 31;
  // Writes are coalesced up to what the stream carries in this time.
  static constexpr Duration batch_time = std::chrono::milliseconds(100);
  static constexpr Bytes batch_min = KiB(64), batch_max = MiB(4), input_size = KiB(4);

  Task<void> flush();
  std::size_t decode(asio::mutable_buffer into);

  const std::shared_ptr<Transport> inner_;
  platform::Stream& stream_;
  FieldWriter runs_;
  Bytes filler_{0}, batch_ = batch_min;
  std::array<std::byte, input_size.value> input_{};
  ByteSpan unread_;  // within input_
  std::size_t run_left_ = 0;
  bool run_is_filler_ = false;
};

Task<std::size_t> FillerTransport::write_some(platform::WriteBuffers from) {
  std::size_t taken = 0;
  bool more_follows = false;
  for (const asio::const_buffer& buffer : from) {
    more_follows = platform::is_filler(buffer.data());
    const auto size =
        static_cast<std::uint32_t>(more_follows ? std::min(buffer.size(), (batch_ - filler_).value) : buffer.size());
    if (size == 0) break;
    runs_.put(more_follows ? size | filler_bit : size);
    if (more_follows)
      filler_ += Bytes(size);
    else
      runs_.put_bytes({static_cast<const std::byte*>(buffer.data()), size});
    taken += size;
    if (size < buffer.size()) break;
  }
  if (!more_follows || filler_ == batch_) co_await flush();
  co_return taken;
}

Task<void> FillerTransport::flush() {
  while (filler_ > Bytes(0)) {
    const asio::const_buffer buffer(platform::filler(filler_).bytes().data(), filler_.value);
    const std::size_t count = co_await stream_.async_write_some(buffer);
    filler_ -= Bytes(count);
  }
  const ByteVector runs = runs_.take();
  for (asio::const_buffer rest(runs.data(), runs.size()); rest.size() > 0;) {
    const std::size_t count = co_await inner_->write_some(platform::WriteBuffers(rest));
    rest += count;
  }
  batch_ = std::clamp(bytes_in(batch_time, inner_->path().delivery_rate), batch_min, batch_max);
}

std::size_t FillerTransport::decode(asio::mutable_buffer into) {
  const std::size_t wanted = into.size();
  while (into.size() > 0) {
    if (run_left_ == 0) {
      if (unread_.size() < sizeof(std::uint32_t)) break;
      const auto header = load_le<std::uint32_t>(unread_.data());
      unread_ = unread_.subspan(sizeof header);
      run_is_filler_ = (header & filler_bit) != 0;
      run_left_ = header & ~filler_bit;
    }
    std::size_t count = std::min(run_left_, into.size());
    if (!run_is_filler_) {
      if (unread_.empty()) break;
      count = std::min(count, unread_.size());
      std::memcpy(into.data(), unread_.data(), count);
      unread_ = unread_.subspan(count);
    }
    run_left_ -= count;
    into += count;
  }
  return wanted - into.size();
}

Task<std::size_t> FillerTransport::read_some(platform::ReadBuffers into) {
  for (;;) {
    std::size_t total = 0;
    for (const asio::mutable_buffer& buffer : into) {
      const std::size_t count = decode(buffer);
      total += count;
      if (count < buffer.size()) break;
    }
    if (total > 0) co_return total;
    const std::size_t kept = unread_.size();  // part of a header
    if (kept > 0) std::memmove(input_.data(), unread_.data(), kept);
    const platform::ReadBuffers room(asio::buffer(input_.data() + kept, input_.size() - kept));
    const std::size_t count = co_await inner_->read_some(room);
    unread_ = ByteSpan(input_).first(kept + count);
  }
}

}  // namespace

std::shared_ptr<Transport> with_filler(std::shared_ptr<Transport> inner) {
  return std::make_shared<FillerTransport>(std::move(inner));
}

}  // namespace dwcp::amst
