// What the source's libvirt and the destination's daemon see of each other when a migration ends.
#include "hypervisor/libvirt/relay/rpc_tunnel.hpp"

#include <gtest/gtest.h>

#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/local/connect_pair.hpp>
#include <deque>

#include "engine/platform/deadline.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "tests/fuzz/libvirt/check.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

using testing::rpc_frame;

constexpr std::uint32_t supports_feature = 60, finish = 306;
constexpr std::uint32_t flag_live = 1, flag_paused = 32;
constexpr Duration story_patience = std::chrono::seconds(20);

ByteVector finish_call(std::uint32_t flags) {
  // One parameter, "destination_name": the text "web1"; no cookie; flags; not cancelled.
  return rpc_frame({.procedure = finish, .serial = 7},
                   {1, 16, 0x64657374, 0x696e6174, 0x696f6e5f, 0x6e616d65, 7, 4, 0x77656231, 0, flags, 0});
}
ByteVector finish_answer(std::uint32_t status, const std::vector<std::uint32_t>& body) {
  return rpc_frame({.procedure = finish, .type = 1, .serial = 7, .status = status}, body);
}
// Made here: g++ 12 cannot make them within a co_await expression.
const ByteVector answer_done = finish_answer(0, {5}), answer_refused = finish_answer(1, {9, 10, 1, 4, 0x66756c6c});
const ByteVector question = rpc_frame({.procedure = supports_feature, .serial = 1}, {1});

// The source's libvirt, at the other end of a pipe that never fails by itself.
class Client final : public migration::Pipe {
 public:
  explicit Client(platform::Platform& platform) : changed_(platform, platform.control()) {}
  std::uint8_t purpose() const override { return 1; }
  Task<std::size_t> read_some(MutableByteSpan into) override {
    while (calls_.empty() && !gone_) co_await changed_.wait();
    if (gone_) throw Error(Errc::session_lost, "the path is gone");
    const ByteVector call = std::move(calls_.front());
    calls_.pop_front();
    std::copy(call.begin(), call.end(), into.begin());
    co_return call.size();
  }
  Task<void> write(ByteSpan bytes) override {
    if (gone_) throw Error(Errc::session_lost, "the path is gone");
    heard.insert(heard.end(), bytes.begin(), bytes.end());
    changed_.notify_all();
    co_return;
  }
  Task<void> end() override {
    told_of_end = true;
    co_return;
  }
  bool told_of_end = false;

  void says(ByteVector call) {
    calls_.push_back(std::move(call));
    changed_.notify_all();
  }
  void goes() {
    gone_ = true;
    changed_.notify_all();
  }
  Task<void> hears(std::size_t count) {
    while (heard.size() < count) co_await changed_.wait();
  }
  ByteVector heard;

 private:
  std::deque<ByteVector> calls_;
  bool gone_ = false;
  platform::Event changed_;
};

class Tunnel : public ::testing::Test {
 public:  // for coroutines that are lambdas
  const platform::native::TemporaryFolder folder;
  platform::native::NativePlatform platform{{.root = folder.path()}};
  std::shared_ptr<Client> client = std::make_shared<Client>(platform);
  std::shared_ptr<Socket> daemon = std::make_shared<Socket>(platform.control());
  std::shared_ptr<RpcTunnel> tunnel;

  // Of one frame that the daemon gets; nothing at the end of its connection.
  Task<ByteVector> called() {
    ByteVector frame(4096);
    frame.resize(co_await read_some(*daemon, frame));
    co_return frame;
  }
  Task<void> answers(ByteVector frame) { co_await write_all(*daemon, frame); }

  void run(FinishCall how, Task<void> (*story)(Tunnel&)) {
    Approval approval;
    approval.vm = "web1";
    auto end = std::make_shared<Socket>(platform.control());
    asio::local::connect_pair(*end, *daemon);
    tunnel = std::make_shared<RpcTunnel>(platform, client, end, how, approval);
    platform.run([](Tunnel& self, Task<void> (*told)(Tunnel&)) -> Task<void> {
      platform::Scope scope(self.platform, self.platform.control());
      scope.spawn(self.tunnel->run());
      co_await platform::with_deadline(self.platform, story_patience, "the story", told(self));
      scope.cancel();
      co_await scope.join();
    }(*this, story));
  }
};

TEST_F(Tunnel, AGuestIsLoadedAndPausedBeforeItsSourceHearsOfIt) {
  run(FinishCall::pauses, [](Tunnel& self) -> Task<void> {
    self.client->says(finish_call(flag_live));
    const ByteVector call = co_await self.called();
    EXPECT_EQ(call, finish_call(flag_live | flag_paused));
    co_await self.answers(answer_done);
    co_await self.tunnel->finish_done();
    EXPECT_TRUE(self.client->heard.empty()) << "its libvirt would discard the source's guest";
    co_await self.tunnel->release_answer();
    EXPECT_EQ(self.client->heard, answer_done);
  });
}

TEST_F(Tunnel, AGuestThatCannotBeLoadedIsToldInTheDaemonsWords) {
  run(FinishCall::pauses, [](Tunnel& self) -> Task<void> {
    self.client->says(finish_call(flag_live));
    co_await self.called();
    co_await self.answers(answer_refused);
    std::string why;
    try {
      co_await self.tunnel->finish_done();
    } catch (const Error& error) {
      why = error.detail();
    }
    EXPECT_EQ(why, "full");
    EXPECT_TRUE(self.client->heard.empty()) << "its libvirt would let the guest run, unasked";
  });
}

// The source's libvirt waits for the answer, and sends no stream whose end would tell.
TEST_F(Tunnel, ADaemonThatDiesInACallIsNoticedAtOnce) {
  run(FinishCall::pauses, [](Tunnel& self) -> Task<void> {
    self.client->says(question);
    co_await self.called();
    self.daemon->close();
    std::string why;
    try {
      co_await self.tunnel->watch();
    } catch (const Error& error) {
      why = error.detail();
    }
    EXPECT_EQ(why, "the destination's libvirt daemon closed the connection");
  });
}

TEST_F(Tunnel, TheSourceOfPostCopyLearnsThatTheDaemonDied) {
  run(FinishCall::waits, [](Tunnel& self) -> Task<void> {
    self.client->says(finish_call(flag_live));
    co_await self.tunnel->finish_called();
    co_await self.tunnel->let_finish();
    co_await self.called();
    self.daemon->close();
    while (!self.tunnel->ended()) co_await platform::sleep_for(self.platform, std::chrono::milliseconds(1));
    EXPECT_TRUE(self.client->told_of_end);
  });
}

TEST_F(Tunnel, NobodyWaitsForASourceThatCannotFinish) {
  run(FinishCall::pauses, [](Tunnel& self) -> Task<void> {
    platform::Scope scope(self.platform, self.platform.control());
    scope.spawn([](RpcTunnel& told) -> Task<void> { co_return told.in_vain("QEMU is dead"); }(*self.tunnel));
    const ErrorCode finishing = co_await platform::native::error_of(self.tunnel->finish_done());
    const ErrorCode watching = co_await platform::native::error_of(self.tunnel->watch());
    EXPECT_EQ(finishing, Errc::hypervisor_failed);
    EXPECT_EQ(watching, Errc::hypervisor_failed);
    co_await scope.join();
  });
}

TEST_F(Tunnel, ASourceThatLeavesIsNoFaultOfTheDaemon) {
  run(FinishCall::pauses, [](Tunnel& self) -> Task<void> {
    self.client->goes();
    const ByteVector call = co_await self.called();
    EXPECT_TRUE(call.empty());
    while (!self.tunnel->ended()) co_await platform::sleep_for(self.platform, std::chrono::milliseconds(1));
    co_await self.tunnel->watch();
  });
}

TEST_F(Tunnel, InPostCopyFinishWaitsForTheDecision) {
  run(FinishCall::waits, [](Tunnel& self) -> Task<void> {
    self.client->says(finish_call(flag_live));
    co_await self.tunnel->finish_called();
    co_await self.tunnel->let_finish();
    const ByteVector call = co_await self.called();
    EXPECT_EQ(call, finish_call(flag_live)) << "it starts the guest";
    co_await self.tunnel->release_answer();  // the guest runs; its last page is still to come
    co_await self.answers(answer_done);
    co_await self.client->hears(answer_done.size());
    EXPECT_EQ(self.client->heard, answer_done);
  });
}

TEST_F(Tunnel, AHeldFinishKeepsTheDaemonsConnectionWhenThePathIsLost) {
  run(FinishCall::waits, [](Tunnel& self) -> Task<void> {
    self.client->says(finish_call(flag_live));
    co_await self.tunnel->finish_called();
    self.client->goes();
    co_await platform::sleep_for(self.platform, std::chrono::milliseconds(20));
    co_await self.tunnel->let_finish();
    const ByteVector call = co_await self.called();
    EXPECT_EQ(call, finish_call(flag_live));
    co_await self.answers(answer_done);
    const ByteVector end = co_await self.called();
    EXPECT_TRUE(end.empty()) << "nobody is left to speak for";
  });
}

TEST_F(Tunnel, WithoutAFinishTheDaemonLearnsThatTheSourceIsGone) {
  run(FinishCall::pauses, [](Tunnel& self) -> Task<void> {
    self.client->says(rpc_frame({.procedure = supports_feature, .serial = 3}, {1}));
    co_await self.called();
    self.client->goes();
    const ByteVector answer = rpc_frame({.procedure = supports_feature, .type = 1, .serial = 3}, {1});
    co_await self.answers(answer);
    const ByteVector end = co_await self.called();
    EXPECT_TRUE(end.empty()) << "it discards what it prepared";
  });
}

TEST_F(Tunnel, GivenUpItEndsWhenTheDaemonHasAnswered) {
  run(FinishCall::pauses, [](Tunnel& self) -> Task<void> {
    self.client->says(finish_call(flag_live));
    co_await self.called();
    self.tunnel->give_up();
    EXPECT_FALSE(self.tunnel->ended());
    co_await self.answers(answer_done);
    const ByteVector end = co_await self.called();
    EXPECT_TRUE(end.empty());
    EXPECT_TRUE(self.client->heard.empty());
  });
}

TEST_F(Tunnel, ABrokenPostCopyGoesOnWithoutADecision) {
  run(FinishCall::passes, [](Tunnel& self) -> Task<void> {
    self.client->says(finish_call(flag_live));
    const ByteVector call = co_await self.called();
    EXPECT_EQ(call, finish_call(flag_live));
    co_await self.answers(answer_refused);
    co_await self.client->hears(1);
    EXPECT_EQ(self.client->heard, answer_refused);
  });
}

TEST_F(Tunnel, WhatIsNoPartOfAMigrationEndsIt) {
  run(FinishCall::pauses, [](Tunnel& self) -> Task<void> {
    constexpr std::uint32_t domain_destroy = 12;
    self.client->says(rpc_frame({.procedure = domain_destroy}, {1}));
    const ByteVector end = co_await self.called();
    EXPECT_TRUE(end.empty());
    std::string why;
    try {
      co_await self.tunnel->finish_done();
    } catch (const Error& error) {
      why = error.detail();
    }
    EXPECT_NE(why.find("procedure 12"), std::string::npos) << why;
    EXPECT_TRUE(self.client->told_of_end) << "its libvirt would wait for ever";
  });
}

TEST_F(Tunnel, AnotherGuestThanWasOfferedIsNotFinished) {
  run(FinishCall::pauses, [](Tunnel& self) -> Task<void> {
    ByteVector call = finish_call(flag_live);
    call[call.size() - 13] = std::byte{'2'};  // "web2"
    self.client->says(call);
    const ByteVector end = co_await self.called();
    EXPECT_TRUE(end.empty());
    std::string why;
    try {
      co_await self.tunnel->finish_done();
    } catch (const Error& error) {
      why = error.detail();
    }
    EXPECT_NE(why.find("'web2'; expected 'web1'"), std::string::npos) << why;
  });
}

}  // namespace
}  // namespace dwcp::libvirt
