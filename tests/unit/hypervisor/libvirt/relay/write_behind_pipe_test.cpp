// When a disk's pipe is settled, and when it never is.
#include "hypervisor/libvirt/relay/write_behind_pipe.hpp"

#include "engine/platform/scope.hpp"
#include "hypervisor/libvirt/relay/nbd_protocol.hpp"
#include "hypervisor/libvirt/relay/relay.hpp"
#include "tests/fuzz/libvirt/check.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

// Answers the first request with an error's number, or not at all, and ends.
class CurtServer final : public migration::Pipe {
 public:
  CurtServer(platform::Platform& platform, std::optional<std::uint32_t> error)
      : asked_(platform, platform.control()), error_(error) {}
  std::uint8_t purpose() const override { return 0; }
  Task<std::size_t> read_some(MutableByteSpan into) override {
    while (!cookie_) co_await asked_.wait();
    if (!error_) co_return 0;
    const ByteVector reply = testing::nbd_reply(*cookie_, *std::exchange(error_, std::nullopt));
    std::ranges::copy(reply, into.begin());
    co_return reply.size();
  }
  Task<void> write(ByteSpan bytes) override {
    if (bytes.size() >= nbd::request_size) cookie_ = nbd::Request(bytes).cookie;
    asked_.notify_all();
    co_return;
  }
  Task<void> end() override { co_return; }

 private:
  platform::Event asked_;
  std::optional<std::uint32_t> error_;
  std::optional<std::uint64_t> cookie_;
};

class WriteBehindPipeTest : public platform::native::NativeTest {
 protected:
  std::string end_of_one_write(std::optional<std::uint32_t> error) {
    WriteBehindPipe disk(platform_, std::make_shared<CurtServer>(platform_, error));
    std::string end = "settled";
    const ByteVector flags(4), write = testing::nbd_request({.type = nbd::write, .cookie = 1, .from = 512});
    run([&]() -> Task<void> {
      co_await disk.write(flags);
      co_await disk.write(write);
      const Slice answer = co_await disk.take();
      EXPECT_EQ(answer.size(), nbd::reply_size);
      platform::Scope scope(platform_, platform_.control());
      scope.spawn(alone(platform_, "disk", disk.run()));
      try {
        co_await disk.settle();
      } catch (const Error& failure) {
        end = failure.detail();
      }
      co_await disk.end();
      co_await scope.join();
    });
    EXPECT_EQ(disk.why_lost(), end == "settled" ? "" : end);
    return end;
  }
};

TEST_F(WriteBehindPipeTest, IsSettledByTheServersAnswer) { EXPECT_EQ(end_of_one_write(0), "settled"); }

TEST_F(WriteBehindPipeTest, IsNeverSettledAfterAWriteHasFailed) {
  EXPECT_EQ(end_of_one_write(5), "the destination could not write to the disk, at byte 512: Input/output error");
}

TEST_F(WriteBehindPipeTest, IsNeverSettledWhenTheServerEndsFirst) {
  EXPECT_EQ(end_of_one_write(std::nullopt), "the destination closed the disk before it had confirmed all writes");
}

}  // namespace
}  // namespace dwcp::libvirt
