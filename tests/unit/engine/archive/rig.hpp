// A modelled guest, a bucket, and the hosts that write it. Restores are compared with the bytes of the guest's disk.
#pragma once

#include <gmock/gmock.h>

#include "engine/archive/guests.hpp"
#include "engine/archive/keyring.hpp"
#include "engine/archive/maintenance.hpp"
#include "engine/archive/restore.hpp"
#include "engine/archive/takeover.hpp"
#include "engine/archive/writer.hpp"
#include "engine/platform/decorator.hpp"
#include "engine/replication/attempt.hpp"
#include "sim/world.hpp"
#include "tests/unit/engine/archive/memory_store.hpp"
#include "tests/unit/engine/replication/source/modelled_guest.hpp"

namespace dwcp::archive::tests {

using namespace std::chrono_literals;
using replication::attempt;
using Numbers = std::vector<Sequence>;
constexpr Duration week = std::chrono::days(7);

struct SteppedClock final : platform::PlatformDecorator {
  using PlatformDecorator::PlatformDecorator;
  WallTime wall_time() const override { return PlatformDecorator::wall_time() + step; }
  std::chrono::seconds step{0};
};

struct MemoryImage final : replication::Images {
  explicit MemoryImage(std::size_t size) : bytes(size) {}
  Task<void> read(std::size_t, std::vector<replication::Extent>, std::shared_ptr<ByteVector>) override {
    ADD_FAILURE() << "nothing is allocated";
    co_return;
  }
  Task<replication::ExtentPage> allocated(std::size_t, std::uint64_t) override {
    co_return replication::ExtentPage{{}, UINT64_MAX};
  }
  Task<void> write(std::size_t, std::vector<replication::DiskWrite> writes) override {
    for (const auto& [extent, data] : writes) std::ranges::copy(data.bytes(), &bytes.at(extent.offset));
    co_return;
  }
  Task<void> flush() override { co_return; }
  Task<void> close() override { co_return; }
  ByteVector bytes;
};

// One run of an agent.
struct Agent {
  Agent(const Client& client, const std::string& uuid, const VmId& vm, replication::Replicating& hypervisor,
        WriterId id)
      : repository(client, uuid), source{vm, uuid}, writer(repository, hypervisor, index, source, [id] {
          return id;
        }) {}
  Repository repository;
  BlobIndex index;
  Source source;
  Writer writer;
};

struct Rig : replication::source_tests::ModelledHost {
  explicit Rig(SteppedClock& host_clock) : ModelledHost(host_clock), clock(host_clock) {
    host.boot(vm);
    write(8, 56, 0);  // half a mebibyte of data is enough
  }

  // Shares no state with other clients.
  Client client() const { return client_with(key); }
  Client client_with(Key its_key) const {
    return {clock, std::make_shared<Bucket>(Bucket{parse_url("s3://box").value(), store, its_key})};
  }
  Task<void> wait(Duration time) const { return platform::sleep_for(clock, time); }

  Task<void> start_agent() {
    const Client fresh = client();
    co_await prepare_for_writing(fresh);
    agent = std::make_shared<Agent>(fresh, uuid(), vm, hypervisor(), id);
  }
  Task<void> take_over_as(WriterId writer) {
    id = std::move(writer);
    co_await start_agent();
    const Takeover takeover{id};
    co_await take_over(agent->repository, takeover);
  }

  // Changes the disk, and makes a point of it.
  Task<void> add_point_by(Agent& by) {
    write(0, 1, ++writes);
    write(1 + writes % 7, 1, writes);
    const std::size_t contents = std::hash<std::string_view>()(as_text(disk_bytes()));
    const Writer::Keep current_keep = [this] { return keep; };
    for (bool committed = false; !committed;) committed = co_await by.writer.advance(current_keep);
    expected[by.writer.newest().sequence()] = contents;
  }
  Task<void> add_points(unsigned count, Duration gap = 1min) {
    if (!agent) co_await start_agent();
    for (; count > 0; --count) {
      co_await wait(gap);
      co_await add_point_by(*agent);
    }
  }

  ByteVector disk_bytes() const {
    ByteVector bytes(disk_config().size.value);
    model::ReplicaImage(uuid(), disk_config(), disk(), disk_config().size).read(0, bytes);
    return bytes;
  }
  // A new reader lists exactly these points, and each restores to what the disk held.
  Task<void> expect_points(Numbers wanted) const {
    const Client reader = client();
    const Summary summary = co_await find_guest(reader, vm.text);
    const Repository repository(reader, uuid());
    Numbers listed;
    for (const PointEntry& entry : summary.points) {
      listed.push_back(entry.sequence);
      const std::optional<Point> point = co_await repository.read_point(entry.sequence);
      MemoryImage image(disk_config().size.value);
      RestoreProgress progress;
      co_await restore(repository, point.value(), &image, progress);
      EXPECT_EQ(std::hash<std::string_view>()(as_text(image.bytes)), expected.at(entry.sequence)) << entry.sequence;
    }
    EXPECT_EQ(listed, wanted);
  }
  // g++ 12 cannot compile a braced list within a co_await expression.
  template <class... Number>
  Task<void> expect(Number... wanted) const {
    return expect_points(Numbers{static_cast<Sequence>(wanted)...});
  }

  Task<GuestReport> maintain(MaintenanceRequest request) const {
    MaintenanceReport report;
    co_await run_maintenance(client(), std::move(request), report);
    co_return report.guests.at(0);
  }
  Timeline& timeline() const { return agent->writer.timeline(); }
  std::string point_name(Sequence sequence) const { return uuid() + "/points/" + name_of(sequence); }
  std::string pack_of(Sequence sequence) const { return store->names("/packs/" + name_of(sequence)).at(0); }
  void flip_bit(const std::string& name) const { store->objects.at(name).at(100) ^= std::byte{1}; }

  SteppedClock& clock;
  const std::shared_ptr<MemoryStore> store = std::make_shared<MemoryStore>(clock);
  Key key{std::byte{1}};
  WriterId id{"old", NodeId("a"), Epoch(1)};
  Duration keep = week;
  std::shared_ptr<Agent> agent;
  std::uint32_t writes = 100;
  std::map<Sequence, std::size_t> expected;
};

inline void with_rig(std::function<Task<void>(Rig&)> test) {
  sim::World world;
  auto& program = world.start(world.add_host("host"), "test", [&](platform::Platform& platform) -> Task<void> {
    SteppedClock clock(platform);
    Rig rig(clock);
    co_await test(rig);
  });
  EXPECT_EQ(world.run_until([&] { return program.finished(); }, TimePoint(std::chrono::days(1))),
            sim::Outcome::reached);
  program.rethrow_failure();
}

}  // namespace dwcp::archive::tests
