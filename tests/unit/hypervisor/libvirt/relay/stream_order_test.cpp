// In which order QEMU's main stream and a parallel one reach their pipes.
#include "hypervisor/libvirt/relay/stream_order.hpp"

#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/local/connect_pair.hpp>

#include "hypervisor/libvirt/relay/relay.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

// Adds what it is given to a text that it shares with others.
class NotingPipe final : public migration::Pipe {
 public:
  explicit NotingPipe(std::string& noted) : noted_(noted) {}
  std::uint8_t purpose() const override { return 0; }
  Task<std::size_t> read_some(MutableByteSpan /*into*/) override { co_return 0; }
  Task<void> write(ByteSpan bytes) override {
    for (const std::byte one : bytes) noted_ += static_cast<char>(one);
    co_return;
  }
  Task<void> end() override { co_return; }

 private:
  std::string& noted_;
};

class StreamOrderTest : public platform::native::NativeTest {
 protected:
  StreamOrderTest() { asio::local::connect_pair(qemu_, *socket_); }

  static ByteSpan bytes_of(std::string_view text) { return std::as_bytes(std::span(text)); }

  std::string noted_;
  Socket qemu_{platform_.control()};
  std::shared_ptr<Socket> socket_ = std::make_shared<Socket>(platform_.control());
  const std::shared_ptr<StreamOrder> order_ = std::make_shared<StreamOrder>(platform_);
  const std::shared_ptr<migration::Pipe> main_ = order_->following(std::make_shared<NotingPipe>(noted_));
  const std::shared_ptr<migration::Pipe> pages_ = order_->leading(socket_, std::make_shared<NotingPipe>(noted_));
};

TEST_F(StreamOrderTest, PagesThatStillLieInTheirSocketGoFirst) {
  run([this]() -> Task<void> {
    co_await write_all(qemu_, bytes_of("pages, "));
    qemu_.close();
    platform::Scope scope(platform_, platform_.control());
    scope.spawn(main_->write(bytes_of("end")));
    scope.spawn(socket_to_pipe(platform_, socket_, pages_));
    co_await scope.join();
  });
  EXPECT_EQ(noted_, "pages, end");
}

TEST_F(StreamOrderTest, PagesThatStandStillAreNotWaitedForForEver) {
  run([this]() -> Task<void> {
    co_await write_all(qemu_, bytes_of("pages"));
    co_await main_->write(bytes_of("end"));
  });
  EXPECT_EQ(noted_, "end");
}

TEST_F(StreamOrderTest, AStreamThatIsGoneHoldsNothingUp) {
  run([this]() -> Task<void> {
    socket_.reset();
    co_await main_->write(bytes_of("end"));
  });
  EXPECT_EQ(noted_, "end");
}

}  // namespace
}  // namespace dwcp::libvirt
