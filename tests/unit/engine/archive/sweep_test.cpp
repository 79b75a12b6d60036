// Damages every object of an archive in turn, and stops a pruning and a key rotation at every step.
#include "tests/unit/damage.hpp"
#include "tests/unit/engine/archive/rig.hpp"

namespace dwcp::archive::tests {
namespace {

// The points that restore at all. Each must have the right bytes.
Task<Numbers> restorable_points(const Rig& rig) {
  const Client reader = rig.client();
  co_await unlock(reader);
  const Repository repository(reader, rig.uuid());
  Numbers good;
  for (const auto& expected : rig.expected) {
    try {
      const std::optional<Point> point = co_await repository.read_point(expected.first);
      if (!point) continue;
      MemoryImage image(rig.disk_config().size.value);
      RestoreProgress progress;
      co_await restore(repository, *point, &image, progress);
      EXPECT_EQ(std::hash<std::string_view>()(as_text(image.bytes)), expected.second);
      good.push_back(expected.first);
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), Errc::checksum_mismatch);
    }
  }
  co_return good;
}

Task<void> judge_damage_to(Rig& rig, std::string name) {
  const bool is_point = name.find("/points/") != std::string::npos, is_pack = name.find("/packs/") != std::string::npos;
  if (!is_point && !is_pack) co_await rig.expect(1, 2, 3);
  const Numbers before = co_await restorable_points(rig);
  EXPECT_TRUE(!is_point || before.size() == 2);
  MaintenanceRequest request;
  const GuestReport checked = co_await rig.maintain(request);
  EXPECT_EQ(checked.points, before.size());

  request.action = MaintenanceRequest::Action::prune;
  request.keep = 0s;
  co_await rig.maintain(request);
  const Numbers after = co_await restorable_points(rig);
  EXPECT_EQ(after.empty(), before.empty()) << "pruning has left only a broken point";
}

TEST(ArchiveSweep, OnlyPointsAndPacksMatterAndPruningLeavesAGoodPoint) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(3);
    const Key rotated{std::byte{2}};
    co_await rotate_key(rig.client(), rotated, false);
    rig.key = rotated;
    const auto intact = rig.store->objects;
    for (const auto& object : intact) {
      const auto damages = test_support::damages_to(std::string(as_text(object.second)), object.second.size() / 3 + 1);
      for (const test_support::Damage& damage : damages) {
        SCOPED_TRACE(object.first + ": " + damage.description);
        rig.store->objects = intact;
        rig.store->objects.erase(object.first);
        if (damage.contents)
          std::ranges::copy(as_bytes(*damage.contents), std::back_inserter(rig.store->objects[object.first]));
        co_await judge_damage_to(rig, object.first);
      }
    }
  });
}

using Objects = std::map<std::string, ByteVector>;

// What a kill leaves before each change that the operation makes, and after the last.
Task<std::vector<Objects>> states_during(Rig& rig, std::function<Task<void>()> operation) {
  std::vector<Objects> states;
  rig.store->before_change = [&] { states.push_back(rig.store->objects); };
  co_await operation();
  rig.store->before_change = nullptr;
  states.push_back(rig.store->objects);
  co_return states;
}

TEST(ArchiveSweep, APruningThatIsKilledAtAnyStepHarmsNoListedPointAndCompletesWhenRepeated) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(12);
    MaintenanceRequest request;
    request.action = MaintenanceRequest::Action::prune;
    request.keep = 150s;
    const std::function<Task<void>()> prune = [&]() -> Task<void> { co_await rig.maintain(request); };
    const std::vector<Objects> states = co_await states_during(rig, prune);
    EXPECT_GT(states.size(), 9U);
    for (const Objects& state : states) {
      rig.store->objects = state;
      const Numbers left = co_await restorable_points(rig);
      co_await rig.expect_points(left);
      EXPECT_THAT(left, testing::IsSupersetOf(Numbers{10, 11, 12}));
      co_await prune();
      EXPECT_TRUE(rig.store->objects == states.back());
    }
  });
}

TEST(ArchiveSweep, ARotationThatIsKilledAtAnyStepLeavesAKeyAndCompletesWhenRepeated) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(2);
    const Key old = rig.key, next{std::byte{2}};
    const std::function<Task<void>()> rotate = [&]() -> Task<void> {
      const KeyRotation rotation = co_await rotate_key(rig.client_with(old), next, false);
      EXPECT_THAT(rotation.keys, testing::ElementsAre(fingerprint(next)));
    };
    const std::function<Task<void>()> open_with_old = [&]() -> Task<void> { co_await unlock(rig.client_with(old)); };
    const std::vector<Objects> states = co_await states_during(rig, rotate);
    EXPECT_GT(states.size(), 4U);
    for (const Objects& state : states) {
      rig.store->objects = state;
      Failure refusal = co_await attempt(open_with_old());
      rig.key = refusal.code ? next : old;
      co_await rig.expect(1, 2);
      co_await rotate();
      rig.key = next;
      co_await rig.expect(1, 2);
      refusal = co_await attempt(open_with_old());
      EXPECT_EQ(refusal.code, Errc::refused);
    }
  });
}

TEST(ArchiveSweep, ARotationFromAWrongKeyIsNotTakenForARepetition) {
  with_rig([](Rig& rig) -> Task<void> {
    co_await rig.add_points(1);
    const Key next{std::byte{2}}, wrong{std::byte{3}};
    co_await rotate_key(rig.client(), next, true);
    const std::function<Task<void>()> rotate = [&]() -> Task<void> {
      co_await rotate_key(rig.client_with(wrong), next, false);
    };
    const Failure refusal = co_await attempt(rotate());
    EXPECT_EQ(refusal.code, Errc::refused);
  });
}

}  // namespace
}  // namespace dwcp::archive::tests
