// A stream that is used on another thread than the one it was made for, as edge tunnels are.
#include <gtest/gtest.h>

#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "engine/platform/crossing.hpp"
#include "engine/platform/deadline.hpp"
#include "engine/platform/links/platform.hpp"
#include "engine/platform/links/sender.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "engine/platform/scope.hpp"

namespace dwcp::platform::links {
namespace {

// Small writes append to a piece while the stream's own thread sends it.
Task<void> write_and_close(Stream stream, ByteSpan bytes) {
  constexpr std::size_t write_size = 256;
  for (; !bytes.empty(); bytes = bytes.subspan(write_size)) {
    co_await asio::async_write(stream, asio::buffer(bytes.data(), write_size), asio::use_awaitable);
    EXPECT_LE(stream.path_sample().unsent, MiB(1));
  }
  stream.close();
}

TEST(LinkedHandover, AStreamDeliversWhatAnotherThreadWrites) {
  Network network({.rate = BitRate(1'000'000'000), .delay = std::chrono::microseconds(50)});
  ByteVector sent(MiB(16).value), received(sent.size());
  native::fill_with_entropy(sent);
  native::NativePlatform machine({.lanes = 2});
  LinkedPlatform left(machine, network, "left"), right(machine, network, "right");
  const auto listener = right.listen(parse_endpoint("127.0.0.1:0").value(), {});
  const StreamOptions options;

  machine.run(in_scope(machine, [&](Scope& scope) -> Task<void> {
    Stream out = co_await left.connect(listener->local(), options, machine.lane(0));
    Stream in = co_await listener->accept(machine.control());
    scope.spawn(on(machine.lane(1), write_and_close(std::move(out), sent)));
    co_await asio::async_read(in, asio::buffer(received), asio::use_awaitable);
  }));
  EXPECT_TRUE(sent == received);
}

Task<void> write_while_holding(Stream stream, ByteSpan bytes, [[maybe_unused]] std::shared_ptr<int> held) {
  co_await asio::async_write(stream, asio::buffer(bytes.data(), bytes.size()), asio::use_awaitable);
}

TEST(LinkedHandover, AKillDestroysAWriterThatWaitsForTheLink) {
  Network network({.rate = BitRate(1), .delay = std::chrono::microseconds(50)});
  const ByteVector bytes(2 * Sender::unsent_max.value);
  auto held = std::make_shared<int>(1);
  const std::weak_ptr<int> watch = held;
  native::NativePlatform machine({.lanes = 2});
  LinkedPlatform left(machine, network, "left"), right(machine, network, "right");
  const auto listener = right.listen(parse_endpoint("127.0.0.1:0").value(), {});
  const StreamOptions options;
  Scope scope(machine, machine.control());
  const auto fill_the_link = [&]() -> Task<void> {
    const Stream out = co_await left.connect(listener->local(), options, machine.control());
    scope.spawn(write_while_holding(out, bytes, std::move(held)));
    for (bool is_full = false; !is_full;) {
      is_full = out.path_sample().unsent == Sender::unsent_max;
      co_await sleep_for(machine, std::chrono::milliseconds(1));  // also once it is full, so that a write blocks
    }
  };

  machine.run(fill_the_link());
  EXPECT_FALSE(watch.expired());
  machine.kill();
  EXPECT_TRUE(watch.expired());
}

}  // namespace
}  // namespace dwcp::platform::links
