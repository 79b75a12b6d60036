// The data key, its rotation, and the loss of index objects.
#include "tests/unit/engine/archive/rig.hpp"

namespace dwcp::archive::tests {
namespace {

constexpr Key next_key{std::byte{2}};

void set_up_version_one(Rig& rig) {
  const std::string header = "version 1\nkey " + fingerprint(rig.key) + "\n";
  rig.store->objects["dwcp-archive"].assign(as_bytes(header).begin(), as_bytes(header).end());
}
std::string_view version_of(const Rig& rig) { return as_text(rig.store->objects.at("dwcp-archive")).substr(0, 9); }

Task<void> expect_refused(Rig& rig, Key key) {
  const auto before = rig.store->objects;
  const Failure failure = co_await attempt(prepare_for_writing(rig.client_with(key)));
  EXPECT_EQ(failure.code, Errc::refused) << failure.detail;
  EXPECT_TRUE(rig.store->objects == before);
}

TEST(ArchiveKeys, ARotationUploadsNoDataAndRetiresTheOldKey) {
  for (const bool is_version_one : {false, true})
    with_rig([&](Rig& rig) -> Task<void> {
      if (is_version_one) set_up_version_one(rig);
      co_await rig.add_points(2);
      rig.store->pack_bytes = 0;
      KeyRotation rotation = co_await rotate_key(rig.client(), next_key, true);
      EXPECT_EQ(rotation.keys.size(), 2U);
      EXPECT_EQ(version_of(rig), is_version_one ? "version 1" : "version 2");
      co_await rig.expect(1, 2);
      rotation = co_await rotate_key(rig.client(), next_key, false);
      EXPECT_THAT(rotation.keys, testing::ElementsAre(fingerprint(next_key)));
      EXPECT_EQ(rotation.old_key_is_data_key, is_version_one);
      co_await expect_refused(rig, std::exchange(rig.key, next_key));
      co_await rig.start_agent();
      co_await rig.add_points(1);
      EXPECT_LT(rig.store->pack_bytes, 3 * chunk_size);
      co_await rig.expect(1, 2, 3);
    });
}

TEST(ArchiveKeys, ARotationSaysIfTheOldKeyStays) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(1);
    rig.store->deletes = MemoryStore::Deletes::ignored;
    const auto outcome = co_await platform::outcome_of(rotate_key(rig.client(), next_key, false));
    EXPECT_TRUE(outcome.failure);
    rig.key = next_key;
    co_await rig.expect(1);
  });
}

TEST(ArchiveKeys, PointsAndPacksSufficeToRestoreAndToRebuildTheRest) {
  for (const bool is_version_one : {false, true})
    with_rig([&](Rig& rig) -> Task<void> {
      if (is_version_one) set_up_version_one(rig);
      co_await rig.add_points(2);
      const ByteVector header = rig.store->objects.at("dwcp-archive");
      for (const char* part : {"dwcp-archive", "keys/", "key-mirrors/", "guests/", "/writers/"}) rig.store->erase(part);
      co_await expect_refused(rig, next_key);
      co_await rig.expect(1, 2);
      const MaintenanceRequest check;
      const GuestReport report = co_await rig.maintain(check);
      EXPECT_TRUE(report.is_well());
      EXPECT_TRUE(rig.store->objects.at("dwcp-archive") == header);
      EXPECT_EQ(rig.store->names("guests/").size() + rig.store->names("/writers/").size(), 2U);
      const bool has_index = co_await unlock(rig.client());
      EXPECT_TRUE(has_index);
    });
}

TEST(ArchiveKeys, ACheckRestoresEachKeyObjectFromTheOtherAndTheOldKeyStaysRetired) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(1);
    co_await rotate_key(rig.client(), next_key, false);
    const Key retired = std::exchange(rig.key, next_key);
    const MaintenanceRequest check;
    for (int step = 0; step < 3; ++step) {
      rig.store->erase(step == 1 ? "keys/" : "key-mirrors/");
      co_await expect_refused(rig, retired);
      co_await rig.maintain(check);
    }
    co_await rig.expect(1);
  });
}

TEST(ArchiveKeys, AWriterRepairsADamagedHeaderAndKeyObject) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(1);
    rig.store->objects.at("dwcp-archive").clear();
    rig.store->objects.at(rig.store->names("keys/").at(0)).back() ^= std::byte{1};
    co_await rig.start_agent();
    const bool has_index = co_await unlock(rig.client());
    EXPECT_TRUE(has_index);
    co_await rig.expect(1);
  });
}

TEST(ArchiveKeys, VersionOneStaysReadableByOldAgentsUntilAnotherClusterTakesOver) {
  with_rig([](Rig& rig) -> Task<void> {
    set_up_version_one(rig);
    co_await rig.add_points(2);
    co_await rig.take_over_as(rig.id);
    EXPECT_EQ(version_of(rig), "version 1");
    const std::string name = rig.point_name(2);
    const auto plain = Cipher(rig.key, rig.uuid()).open(rig.store->objects.at(name), as_bytes(name), object_size_max);
    EXPECT_TRUE(replication::deserialize<Point>(plain.value()));
    rig.id.cluster = "new";
    co_await rig.take_over_as(rig.id);
    EXPECT_EQ(version_of(rig), "version 2");
    co_await rig.expect(1, 2);
  });
}

}  // namespace
}  // namespace dwcp::archive::tests
