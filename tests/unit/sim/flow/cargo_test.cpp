// Bytes that stand for several on the way: all of them come out, in order, and only as the way has carried them.

#include <gtest/gtest.h>

#include "engine/base/random.hpp"

namespace dwcp::sim::flow {
namespace {

platform::WriteBuffers buffers(ByteSpan bytes) {
  return platform::WriteBuffers(boost::asio::buffer(bytes.data(), bytes.size()));
}

TEST(Cargo, ALargeWriteWeighsMoreAndAWordDoesNot) {
  const ByteVector bytes(Cargo::heavy_from);
  Cargo cargo(64);
  EXPECT_EQ(cargo.load(buffers(ByteSpan(bytes).first(100)), KiB(256).value).carried, 100);
  EXPECT_EQ(cargo.load(buffers(bytes), KiB(256).value).carried, 64 * bytes.size());
}

TEST(Cargo, WhatIsLeftOfALargeWriteWeighsAsMuch) {
  const ByteVector bytes(1000);
  Cargo cargo(10);
  const auto first = cargo.load(buffers(bytes), 9'999);
  EXPECT_EQ(first.bytes, 999);
  EXPECT_EQ(first.carried, 9'990);
  EXPECT_EQ(cargo.load(buffers(ByteSpan(bytes).last(1)), 9).bytes, 0) << "there is no room for it";
  EXPECT_EQ(cargo.load(buffers(ByteSpan(bytes).last(1)), 10).carried, 10);
  EXPECT_EQ(cargo.load(buffers(ByteSpan(bytes).last(1)), 10).carried, 1) << "another write";
}

TEST(Cargo, AllComesOutInOrderAndNotBeforeItHasArrived) {
  Random random(1, "cargo");
  for (const unsigned weight : {2u, 7u, 64u, 4096u}) {
    Cargo cargo(weight);
    ByteVector given, taken;
    std::uint64_t loaded = 0, arrived = 0, unloaded = 0;
    while (taken.size() < 100'000) {
      ByteVector bytes(random.below(3000) + 1);
      for (auto& byte : bytes) byte = static_cast<std::byte>(random.below(256));
      const auto in = cargo.load(buffers(bytes), random.below(KiB(256).value));
      given.insert(given.end(), bytes.begin(), bytes.begin() + static_cast<std::ptrdiff_t>(in.bytes));
      loaded += in.carried;
      arrived += random.below(loaded - arrived + 1);
      ByteVector into(random.below(5000) + 1);
      const auto out = cargo.unload(into.data(), into.size(), arrived - unloaded);
      unloaded += out.carried;
      ASSERT_LE(unloaded, arrived);
      taken.insert(taken.end(), into.begin(), into.begin() + static_cast<std::ptrdiff_t>(out.bytes));
    }
    ByteVector rest(given.size() - taken.size() + 1);
    const auto out = cargo.unload(rest.data(), rest.size(), loaded - unloaded);
    taken.insert(taken.end(), rest.begin(), rest.begin() + static_cast<std::ptrdiff_t>(out.bytes));
    EXPECT_EQ(unloaded + out.carried, loaded);
    EXPECT_EQ(taken, given);
  }
}

}  // namespace
}  // namespace dwcp::sim::flow
