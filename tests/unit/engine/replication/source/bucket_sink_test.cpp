// The bucket as a sink of the loop.
#include "engine/archive/writer.hpp"
#include "tests/unit/engine/replication/source/loop_harness.hpp"

namespace dwcp::replication::source_tests {
namespace {

struct MapStore final : archive::Store {
  Task<bool> put(std::string key, Slice data, archive::PutMode mode) override {
    if (mode == archive::PutMode::create && objects.contains(key)) co_return false;
    objects[key].assign(data.bytes().begin(), data.bytes().end());
    co_return true;
  }
  Task<std::optional<Slice>> get(std::string key, archive::ByteRange range) override {
    if (!objects.contains(key)) co_return std::nullopt;
    ByteSpan bytes = objects[key];
    if (range.length > 0) bytes = bytes.subspan(range.offset, range.length);
    co_return Slice::adopt(ByteVector(bytes.begin(), bytes.end()));
  }
  Task<archive::KeyPage> list(std::string prefix, std::string) override {
    archive::KeyPage page;
    for (const auto& [key, data] : objects)
      if (key.starts_with(prefix)) page.keys.push_back(key);
    co_return page;
  }
  Task<void> remove(std::string key) override {
    objects.erase(key);
    co_return;
  }

  std::map<std::string, ByteVector> objects;
};

struct BucketSink final : LoopHarness {
  using LoopHarness::LoopHarness;

  Task<void> find_newest_point() override {
    co_await writer.refresh();
    source.point_found(writer.newest().mark, platform.now());
  }
  Task<Progress> advance() override {
    const archive::Writer::Keep keep = [] { return Duration(1h); };
    const bool committed = co_await writer.advance(keep);
    co_return committed ? Progress::committed : Progress::syncing;
  }

  // Downloads each chunk of the newest point.
  Task<void> expect_stored_disk() {
    const model::ReplicaImage image(uuid(), disk_config(), disk(), disk_config().size);
    const archive::Segment segment = co_await repository.read_segment(writer.newest().segments.at(0).at(0));
    for (std::size_t chunk = 0; chunk < disk().holds().size(); ++chunk) {
      ByteVector expected(archive::chunk_size), stored(archive::chunk_size);
      image.read(chunk * archive::chunk_size, expected);
      if (const archive::BlobRef& ref = segment.at(chunk); !ref.is_hole()) {
        const archive::ByteRange range{ref.offset, ref.length};
        const Slice sealed = co_await repository.read_pack(ref.pack, range);
        stored = repository.open_blob(ref, sealed.bytes());
      }
      EXPECT_TRUE(stored == expected) << "chunk " << chunk;
    }
  }

  const archive::BucketPtr bucket =
      std::make_shared<archive::Bucket>(archive::Bucket{archive::parse_url("s3://backups/dwcp").value(),
                                                        std::make_shared<MapStore>(),
                                                        {},
                                                        {},
                                                        BitRate(0),
                                                        {},
                                                        archive::DataKey()});
  archive::Repository repository{archive::Client(platform, bucket), uuid()};
  archive::BlobIndex index;
  archive::Writer writer{repository, hypervisor(), index, source, [] { return archive::WriterId{"cluster"}; }};
};

TEST(BucketSink, StoresChangesTrimsAndTheFinalStateOfAStoppedGuest) {
  with_loop<BucketSink>([](BucketSink& it) -> Task<void> {
    co_await it.wait(2s);
    co_await it.expect_stored_disk();

    it.meter->read = Bytes(0);
    it.write(0, 60, 0);
    it.write(30, 1, 5);
    co_await it.wait(5s);
    EXPECT_EQ(it.meter->read, KiB(64));
    co_await it.expect_stored_disk();

    it.write(100, 2, 6);
    it.host.destroy(it.vm);
    co_await it.wait(1min);
    co_await it.expect_stored_disk();
    EXPECT_EQ(it.writer.newest().catalog.size(), 3U);
    EXPECT_EQ(it.loop.status().state, SourceState::guest_off);
    EXPECT_FALSE(it.loop.status().rpo_missed);
  });
}

}  // namespace
}  // namespace dwcp::replication::source_tests
