#include "hypervisor/libvirt/relay/write_behind.hpp"

#include <gtest/gtest.h>

#include <map>

#include "engine/base/error.hpp"
#include "engine/base/random.hpp"
#include "hypervisor/libvirt/relay/nbd_protocol.hpp"
#include "tests/fuzz/libvirt/check.hpp"

namespace dwcp::libvirt {
namespace {

using testing::nbd_chunk;
using testing::nbd_reply;
using testing::nbd_request;
using testing::NbdFields;

constexpr std::size_t all = 1 << 30;

ByteVector write_of(std::uint64_t cookie, std::uint64_t from, std::uint32_t length, char content = 'x',
                    NbdFields more = {}) {
  ByteVector bytes = nbd_request(
      {.flags = more.flags, .type = nbd::write, .cookie = cookie, .from = from, .length = length, .wide = more.wide});
  bytes.resize(bytes.size() + length, static_cast<std::byte>(content));
  return bytes;
}
std::uint64_t cookie_of(ByteSpan message) { return load_be<std::uint64_t>(message.data() + nbd::cookie_at); }

class WriteBehindTest : public ::testing::Test {
 protected:
  WriteBehindTest() {
    writes_.from_client(ByteVector(4));
    writes_.for_server();
  }
  // Its cookie as the server sees it.
  std::uint64_t answered_and_sent(const ByteVector& write) {
    writes_.from_client(write);
    EXPECT_FALSE(writes_.for_client(all).empty());
    return cookie_of(writes_.for_server());
  }
  std::string failure_at(const ByteVector& reply) {
    try {
      writes_.from_server(reply);
    } catch (const Error& error) {
      return error.detail();
    }
    return "none";
  }

  WriteBehind writes_;
};

TEST_F(WriteBehindTest, AWriteIsAnsweredOnceAndBeforeTheServerHasIt) {
  writes_.from_client(write_of(7, 0, 512));
  EXPECT_EQ(writes_.for_client(all), nbd_reply(7));
  const ByteVector sent = writes_.for_server();
  EXPECT_EQ(sent, write_of(cookie_of(sent), 0, 512));
  EXPECT_FALSE(writes_.settled());
  writes_.from_server(nbd_reply(cookie_of(sent)));
  EXPECT_TRUE(writes_.settled());
  EXPECT_TRUE(writes_.for_client(all).empty());
}

TEST_F(WriteBehindTest, AWideWriteHasAWideAnswer) {
  writes_.from_client(write_of(7, 4096, 512, 'x', {.flags = nbd::with_payload, .wide = true}));
  EXPECT_EQ(writes_.for_client(all), nbd_chunk({.flags = nbd::last_chunk, .cookie = 7, .from = 4096, .wide = true}));
}

TEST_F(WriteBehindTest, OnlyTheLastChunkConfirms) {
  const std::uint64_t cookie = answered_and_sent(write_of(1, 0, 512));
  writes_.from_server(nbd_chunk({.cookie = cookie}));
  EXPECT_FALSE(writes_.settled());
  writes_.from_server(nbd_chunk({.flags = nbd::last_chunk, .cookie = cookie}));
  EXPECT_TRUE(writes_.settled());
}

TEST_F(WriteBehindTest, ABlockThatIsWrittenAgainAndAgainIsAlwaysAnsweredAtOnce) {
  const std::uint64_t first = answered_and_sent(write_of(1, 0, 65536, 'a'));
  for (int i = 0; i < 100; ++i) {
    ASSERT_TRUE(writes_.room_for_requests());
    writes_.from_client(write_of(1, 0, 65536, i == 99 ? 'z' : 'b'));
    ASSERT_EQ(writes_.for_client(all), nbd_reply(1));
    ASSERT_TRUE(writes_.for_server().empty());
  }
  writes_.from_server(nbd_reply(first));
  EXPECT_EQ(writes_.for_server().back(), std::byte{'z'});
  EXPECT_FALSE(writes_.requests_wait());
}

TEST_F(WriteBehindTest, TheServerAnswersAWriteThatMustBeOnTheDisk) {
  const ByteVector write = write_of(1, 0, 512, 'x', {.flags = nbd::at_once});
  writes_.from_client(write);
  EXPECT_TRUE(writes_.for_client(all).empty());
  EXPECT_EQ(writes_.for_server(), write);
}

TEST_F(WriteBehindTest, AReadWaitsForAllWritesAndItsDataAreNotLookedAt) {
  const std::uint64_t cookie = answered_and_sent(write_of(1, 0, 512));
  const ByteVector read = nbd_request({.type = 0, .cookie = 1, .from = 4096, .length = 16});
  writes_.from_client(read);
  EXPECT_TRUE(writes_.for_server().empty());
  writes_.from_server(nbd_reply(cookie));
  EXPECT_EQ(writes_.for_server(), read);
  writes_.from_server(nbd_reply(1));
  writes_.from_server(nbd_reply(cookie));  // its data
  EXPECT_EQ(writes_.for_client(all).size(), 32u);
}

// The mirror of QEMU 10.1 asks for the block status before its first write.
TEST_F(WriteBehindTest, BlockStatusWaitsForAllWritesAndEarlyAnswersContinue) {
  for (const bool wide : {false, true}) {
    const std::uint64_t before = answered_and_sent(write_of(1, 0, 512));
    const ByteVector request =
        nbd_request({.type = nbd::block_status, .cookie = 2, .from = 4096, .length = 512, .wide = wide});
    writes_.from_client(request);
    EXPECT_TRUE(writes_.for_server().empty());
    writes_.from_server(nbd_reply(before));
    EXPECT_EQ(writes_.for_server(), request);

    const ByteVector extents = nbd_chunk(
        {.flags = nbd::last_chunk, .type = wide ? std::uint16_t{6} : std::uint16_t{5}, .cookie = 2, .wide = wide},
        ByteVector(wide ? 24 : 12));
    writes_.from_server(ByteSpan(extents).first(10));
    const std::uint64_t after = answered_and_sent(write_of(3, 0, 512));
    writes_.from_server(ByteSpan(extents).subspan(10));
    writes_.from_server(nbd_reply(after));
    EXPECT_EQ(writes_.for_client(all), extents);
    EXPECT_TRUE(writes_.settled());
  }
}

TEST_F(WriteBehindTest, AFailureOfAnAnsweredWriteIsThrownAndLeavesItUnsettled) {
  const std::uint64_t cookie = answered_and_sent(write_of(1, 1024, 512));
  const ByteVector no_room{std::byte{0}, std::byte{0}, std::byte{0}, std::byte{28}, std::byte{0}, std::byte{0}};
  for (const ByteVector& reply :
       {nbd_reply(cookie, 28), nbd_chunk({.flags = nbd::last_chunk, .type = 0x8001, .cookie = cookie}, no_room),
        nbd_chunk({.flags = nbd::last_chunk, .type = 0x8001, .cookie = cookie, .wide = true}, no_room)})
    EXPECT_EQ(failure_at(reply), "the destination could not write to the disk, at byte 1024: No space left on device");
  EXPECT_EQ(failure_at(nbd_reply(cookie + 1)), "the destination acknowledged a write that was never sent");
  EXPECT_EQ(failure_at(ByteVector(16)), "the destination sent an unknown reply to a disk write");
  EXPECT_FALSE(writes_.settled());
}

TEST_F(WriteBehindTest, WhatIsOwedAndWhatWaitsAreBounded) {
  for (std::size_t i = 0; i < WriteBehind::owed_max; ++i) answered_and_sent(write_of(1, i, 1));
  writes_.from_client(write_of(1, 1 << 20, 1));
  EXPECT_TRUE(writes_.for_client(all).empty());
  EXPECT_TRUE(writes_.room_for_requests());
  writes_.from_client(write_of(2, 2 << 20, 1 << 20));
  EXPECT_FALSE(writes_.room_for_requests());
}

// A client that keeps NBD's rules, on a disk so small that it often writes a place again; a server that does what it
// has in any order; and bytes in any pieces between them.
class World {
 public:
  explicit World(std::uint64_t seed) : random_(seed), wide_(seed % 2 == 0) {
    writes_.from_client(ByteVector(4));
    writes_.for_server();
  }

  void run() {
    const std::uint64_t end_at = random_.below(1500);
    for (std::uint64_t step = 0; step < 1000 || !asked_.empty() || !writes_.settled(); ++step) {
      ASSERT_LT(step, 100'000u) << "it stands still";
      if (step == end_at) writes_.end();
      if (step < 1000 && random_.below(2) == 0) ask();
      if (writes_.room_for_requests()) writes_.from_client(some_of(from_client_));
      if (random_.below(3) == 0) pass_on();
      if (random_.below(4) == 0) serve();
      writes_.from_server(some_of(from_server_));
      hear();
    }
    EXPECT_EQ(disk_, wanted_);
  }

 private:
  struct Asked {
    std::uint64_t from, length;
    bool flush;
  };

  ByteVector some_of(ByteVector& bytes) {
    const auto end =
        bytes.begin() + static_cast<std::ptrdiff_t>(std::min<std::size_t>(random_.below(80), bytes.size()));
    ByteVector first(bytes.begin(), end);
    bytes.erase(bytes.begin(), end);
    return first;
  }
  static void append(ByteVector& to, const ByteVector& bytes) { to.insert(to.end(), bytes.begin(), bytes.end()); }

  void ask() {
    const std::uint64_t cookie = random_.below(4), kind = random_.below(20);
    const bool flush = kind == 0;
    const std::uint64_t from = flush ? 0 : random_.below(12);
    const auto length = static_cast<std::uint32_t>(flush ? disk_.size() : 1 + random_.below(4));
    for (const auto& [used, other] : asked_)
      if (used == cookie || (from < other.from + other.length && other.from < from + length)) return;
    asked_[cookie] = {from, length, flush};
    if (flush) return append(from_client_, nbd_request({.type = nbd::flush, .cookie = cookie, .wide = wide_}));
    const char content = kind == 1 ? '0' : static_cast<char>('a' + random_.below(26));
    wanted_.replace(from, length, length, content);
    const NbdFields zeros{.type = nbd::write_zeros, .cookie = cookie, .from = from, .length = length, .wide = wide_};
    append(from_client_, kind == 1 ? nbd_request(zeros) : write_of(cookie, from, length, content, {.wide = wide_}));
  }

  void pass_on() {
    append(to_server_, writes_.for_server());
    const std::size_t header = wide_ ? nbd::wide_request_size : nbd::request_size;
    while (to_server_.size() >= header && to_server_.size() >= header + nbd::Request(to_server_).payload()) {
      const auto end = to_server_.begin() + static_cast<std::ptrdiff_t>(header + nbd::Request(to_server_).payload());
      served_.emplace_back(to_server_.begin(), end);
      to_server_.erase(to_server_.begin(), end);
    }
  }

  void serve() {
    if (served_.empty()) return;
    std::swap(served_[random_.below(served_.size())], served_.back());
    const nbd::Request request(served_.back());
    const char content = request.type == nbd::write ? static_cast<char>(served_.back().back()) : '0';
    disk_.replace(request.from, request.length, request.length, content);
    append(from_server_, wide_ ? nbd_chunk({.flags = nbd::last_chunk, .cookie = request.cookie, .wide = true})
                               : nbd_reply(request.cookie));
    served_.pop_back();
  }

  void hear() {
    append(to_client_, writes_.for_client(random_.below(80)));
    const std::size_t size = wide_ ? nbd::wide_chunk_header : nbd::reply_size;
    while (to_client_.size() >= size) {
      const auto answered = asked_.find(cookie_of(to_client_));
      ASSERT_NE(answered, asked_.end());
      if (answered->second.flush) {
        EXPECT_EQ(disk_, wanted_) << "at a flush";
      }
      asked_.erase(answered);
      to_client_.erase(to_client_.begin(), to_client_.begin() + static_cast<std::ptrdiff_t>(size));
    }
  }

  Random random_;
  const bool wide_;
  WriteBehind writes_;
  std::string wanted_ = std::string(16, '-'), disk_ = wanted_;
  std::map<std::uint64_t, Asked> asked_;
  ByteVector from_client_, to_server_, from_server_, to_client_;
  std::vector<ByteVector> served_;
};

TEST(WriteBehindProperty, TheDiskIsAsWrittenAtEveryFlushAndWhenSettled) {
  for (std::uint64_t seed = 0; seed < 300 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    World(seed).run();
  }
}

}  // namespace
}  // namespace dwcp::libvirt
