#include "engine/replication/replica_index.hpp"

#include <gtest/gtest.h>

namespace dwcp::replication {
namespace {

PointTime label(int seconds) { return PointTime(std::chrono::seconds(1'800'000'000 + seconds)); }

ReplicaIndex with_labels(const std::vector<int>& seconds) {
  ReplicaIndex index{"uuid", VmId("web")};
  for (const int second : seconds) {
    if (index.current) index.history.push_back(*index.current);
    ++index.sequence;
    index.current = StoredPoint{{label(second), false, index.sequence}, 100 + index.sequence};
  }
  return index;
}

// 0: refused as ambiguous.
std::uint64_t chosen_at(const ReplicaIndex& index, int seconds) {
  try {
    return choose_point(index, {label(seconds)}).point.sequence;
  } catch (const Error& error) {
    EXPECT_EQ(error.code(), Errc::bad_value);
    return 0;
  }
}

// What 0.3.0 stores for two points and no promotion.
ByteVector old_index(int first, int second, const std::vector<std::string>& required) {
  const auto point = [](int seconds, Mark mark) {
    return serialize(label(seconds), false, mark, Mark{0}, Mark{0}, Mark{0});
  };
  return FieldWriter()
      .put_bytes(serialize(std::string("uuid"), VmId("web"), Epoch(0), std::uint32_t{1}))
      .put_bytes(point(first, 101))
      .put(true)
      .put_bytes(point(second, 102))
      .put_bytes(serialize(std::uint32_t{0}, required, Mark{0}, false, std::uint32_t{0}))
      .take();
}

TEST(ChoosePoint, TakesTheNewestAtOrBeforeATime) {
  const ReplicaIndex index = with_labels({10, 20, 30});
  EXPECT_EQ(chosen_at(index, 20), 2U);
  EXPECT_EQ(chosen_at(index, 29), 2U);
  EXPECT_EQ(chosen_at(index, 99), 3U);
  EXPECT_THROW(choose_point(index, {label(9)}), Error);
  EXPECT_THROW(choose_point(index, {{}, 4}), Error);
}

TEST(ChoosePoint, AfterTheClockWasSetBackOnlyNumbersAndExactLabelsAreUnambiguous) {
  const ReplicaIndex index = with_labels({120, 130, 15, 25});
  EXPECT_EQ(choose_point(index, {}).point.sequence, 4U);
  EXPECT_EQ(choose_point(index, {{}, 2}).point.time, label(130));
  EXPECT_EQ(chosen_at(index, 120), 1U);
  for (const int seconds : {20, 125, 140}) EXPECT_EQ(chosen_at(index, seconds), 0U) << seconds;
  EXPECT_EQ(chosen_at(with_labels({120, 130, 15, 150}), 160), 4U);
}

TEST(StoredIndex, PointsOfTheLastReleaseAreNumberedInTheirStoredOrder) {
  const ReplicaIndex index = decode_index(old_index(120, 15, {"vda"})).value();
  EXPECT_EQ(index.history.at(0).point.sequence, 1U);
  EXPECT_EQ(index.current->point.sequence, 2U);
  EXPECT_EQ(index.current->clock, index.history.at(0).clock);
  EXPECT_EQ(index.required, std::vector<std::string>{"vda"});
}

TEST(StoredIndex, TheLastReleaseCanReadItAndItsChangesVoidTheExtension) {
  ReplicaIndex index = with_labels({10, 20});
  index.images.push_back({"vda", MiB(1), 5, ImageState::all});
  const ByteVector bytes = encode_index(index);
  EXPECT_EQ(decode_index(bytes)->images.at(0).digests, 5U);

  const std::size_t prefix = old_index(10, 20, {}).size() - 13 + 4, suffix = 13;  // around the entry of `required`
  const std::string extension(as_text(ByteSpan(bytes).subspan(prefix, bytes.size() - prefix - suffix)));
  EXPECT_EQ(old_index(10, 20, {extension}), bytes);
  EXPECT_TRUE(decode_index(old_index(10, 30, {extension}))->images.empty());
}

}  // namespace
}  // namespace dwcp::replication
