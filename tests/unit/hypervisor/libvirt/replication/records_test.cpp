#include "hypervisor/libvirt/replication/records.hpp"

#include <fstream>

#include "tests/unit/damage.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt::replicas {
namespace {

auto summary_of(const ImageRecord& record) {
  const RecordedImage& image = record.images.at(0);
  return std::tuple(record.vm, record.uuid, record.time, image.disk.target, image.disk.path, image.disk.capacity.value);
}

TEST(ImageRecords, SurviveAnyDamageToOneCopy) {
  const platform::native::TemporaryFolder folder;
  const fs::path file = folder.path() / "guest.json";
  const ImageRecord record{"web", "uuid", {{{.target = "vda", .path = "/images/a", .capacity = MiB(16)}}}, false, 1234};
  store_record(file, record);
  for (const fs::path& copy : files_with_prefix(folder.path(), "")) {
    for (const test_support::Damage& damage : test_support::damages_to(read_file(copy), 1)) {
      fs::remove(copy);
      if (damage.contents) std::ofstream(copy) << *damage.contents;
      EXPECT_EQ(summary_of(load_record(file)), summary_of(record)) << copy << ": " << damage.description;
    }
    store_record(file, record);
  }
  for (const fs::path& copy : files_with_prefix(folder.path(), "")) fs::resize_file(copy, 10);
  EXPECT_THROW(load_record(file), Error);
  erase_record(file);
  EXPECT_TRUE(fs::is_empty(folder.path()));
}

}  // namespace
}  // namespace dwcp::libvirt::replicas
