// Disks: which writes they hold, and how they travel with their guest.
#include "tests/unit/hypervisor/model/two_model_hosts.hpp"

namespace dwcp::model {
namespace {

using namespace std::chrono_literals;
using migration::GuestState;
using platform::native::error_of;
using ::testing::HasSubstr;

const DiskConfig local{.name = "vda", .size = MiB(4), .filled = 0.5, .writes = 2000};
const DiskConfig san{.name = "vdb", .size = MiB(4), .shared = true, .filled = 0.5, .writes = 2000};

const migration::MoveOptions copying{.copy_disks = true};

TEST(GuestDisk, KnowsWhatItWrote) {
  const auto image = std::make_shared<DiskImage>(local.blocks());
  GuestDisk disk(local, 1, image);
  disk.run(1s);
  EXPECT_EQ(disk.wrong_blocks(), 0u);
  EXPECT_GT(disk.made()[3], 0u);
  image->write(3, 0);  // lost
  EXPECT_EQ(disk.wrong_blocks(), 1u);
  image->write(3, disk.made()[3] + 1);  // written by another
  EXPECT_EQ(disk.wrong_blocks(), 1u);
}

TEST(GuestDisk, WritesNoBlockThatIsNotThere) {
  for (const std::uint64_t size : {1ull, 65'536ull, 65'537ull, 1ull << 46}) {
    const DiskConfig disk{.size = Bytes(size), .filled = 1, .writes = 1e6};
    ASSERT_TRUE(disk.check()) << size;
    EXPECT_LE(disk.blocks(), DiskConfig::blocks_max);
    EXPECT_GE(disk.blocks() * disk.block().value, size);
    EXPECT_EQ(disk.blocks_filled(), disk.blocks());
  }
}

TEST(DiskImage, NotesTwoWritersAtOnce) {
  DiskImage image(1);
  image.open().reset();
  const auto first = image.open();
  EXPECT_FALSE(image.had_two_writers());
  const auto second = image.open();
  EXPECT_TRUE(image.had_two_writers());
}

TEST(DiskConfig, NamesWhatIsWrong) {
  const auto error_in = [](std::vector<DiskConfig> disks) {
    const auto made = Blueprint::make({.memory = MiB(1), .disks = std::move(disks)});
    return made ? std::string() : made.error().detail;
  };
  EXPECT_THAT(error_in({{.name = "a b"}}), HasSubstr("disk 'a b': expected a name"));
  EXPECT_THAT(error_in({{.size = Bytes(0)}}), HasSubstr("disk 'vda': size 0 B"));
  EXPECT_THAT(error_in({{}, {}}), HasSubstr("two disks are named 'vda'"));
}

struct LocalDisk : TwoModelHosts {
  LocalDisk() : TwoModelHosts({.memory = MiB(2), .disks = {local}}) {}
};

TEST_F(LocalDisk, TravelsWithItsGuest) {
  run([&]() -> Task<void> {
    co_await begin(copying);
    co_await out->allow_switchover(at_once);
    co_await carry();
    EXPECT_EQ(out->status().disk_copied, out->status().disk_total);
    EXPECT_GE(out->status().disk_total, MiB(2));
    co_await hand_over();
    EXPECT_EQ(b.report(vm).disks.at(0).wrong_blocks, 0u);
    co_await platform::sleep_for(platform_, 20ms);  // it writes there
    EXPECT_EQ(b.report(vm).disks.at(0).wrong_blocks, 0u);
    EXPECT_FALSE(b.report(vm).disks.at(0).had_two_writers);
    co_await on_a->discard(vm);
  });
}

TEST_F(LocalDisk, DoesNotTravelUnasked) {
  run([&]() -> Task<void> {
    EXPECT_EQ(co_await error_of(begin(migration::MoveOptions())), make_error_code(Errc::hypervisor_failed));
    EXPECT_TRUE(a.is_running(vm));
    migration::MoveOptions keep, unknown;
    keep.disks.keep.emplace_back("vda");
    unknown.disks.copy.emplace_back("sda");
    EXPECT_EQ(co_await error_of(begin(keep)), make_error_code(Errc::hypervisor_failed));
    EXPECT_EQ(co_await error_of(begin(unknown)), make_error_code(Errc::hypervisor_failed));
  });
}

TEST_F(LocalDisk, StaysWholeWhenTheMigrationBreaks) {
  run([&]() -> Task<void> {
    co_await begin(copying);
    co_await out->allow_switchover(at_once);
    ByteVector buffer(1000);
    co_await out->read_some(buffer);
    pipes->cut();
    out.reset();
    in.reset();
    co_await platform::sleep_for(platform_, 5ms);
    EXPECT_TRUE(a.is_running(vm));
    EXPECT_EQ(a.report(vm).disks.at(0).wrong_blocks, 0u);
    co_await begin(copying);
    co_await out->allow_switchover(at_once);
    co_await carry();
    co_await hand_over();
    EXPECT_EQ(b.report(vm).disks.at(0).wrong_blocks, 0u);
  });
}

// The engine must never let this happen; the model is to show it.
TEST_F(LocalDisk, ALoadedGuestWithoutItsDiskIsRefused) {
  run([&]() -> Task<void> {
    co_await begin(copying);
    out.reset();
    pipes.emplace(platform_);  // of a source that keeps its disks to itself
    migration::MoveOptions keeping;
    keeping.agreed = "disks:";
    out = co_await on_a->start_outgoing(vm, keeping, pipes->left());
    co_await out->allow_switchover(at_once);
    co_await carry();
    EXPECT_EQ(co_await error_of(in->finish()), make_error_code(Errc::hypervisor_failed));
  });
}

TEST_F(LocalDisk, IsThereAfterAPowerLoss) {
  a.power_off();
  EXPECT_EQ(a.state(vm), GuestState::absent);
  a.boot(vm);
  EXPECT_EQ(a.report(vm).disks.at(0).wrong_blocks, 0u);
}

struct SharedDisk : TwoModelHosts {
  SharedDisk() : TwoModelHosts({.memory = MiB(2), .disks = {san}}, std::make_shared<Storage>()) {}
};

TEST_F(SharedDisk, StaysWhereItIs) {
  run([&]() -> Task<void> {
    migration::MoveOptions onto_itself;
    onto_itself.disks.copy.emplace_back("vdb");
    EXPECT_EQ(co_await error_of(begin(onto_itself)), make_error_code(Errc::hypervisor_failed));
    co_await begin(copying);
    EXPECT_EQ(in->agreed(), "disks:");
    co_await out->allow_switchover(at_once);
    co_await carry();
    EXPECT_EQ(out->status().disk_total, Bytes(0));
    EXPECT_EQ(pipes->bytes(), 0u);
    co_await hand_over();
    co_await platform::sleep_for(platform_, 5ms);
    EXPECT_EQ(b.report(vm).disks.at(0).wrong_blocks, 0u);
    EXPECT_FALSE(b.report(vm).disks.at(0).had_two_writers);
    co_await on_a->resume(vm);  // both run: what the engine must never do
    co_await platform::sleep_for(platform_, 20ms);
    EXPECT_TRUE(b.report(vm).disks.at(0).had_two_writers);
    EXPECT_GT(a.report(vm).disks.at(0).wrong_blocks, 0u);
  });
}

}  // namespace
}  // namespace dwcp::model
