// What the agent remembers of disks, what it reads in images, and whether they fit.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

#include "hypervisor/libvirt/disks/disk_records.hpp"
#include "hypervisor/libvirt/disks/disk_users.hpp"
#include "hypervisor/libvirt/disks/media.hpp"
#include "hypervisor/libvirt/host/image_file.hpp"
#include "hypervisor/libvirt/host/room.hpp"

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

fs::path fresh_folder(const std::string& name) {
  const fs::path folder = fs::path(::testing::TempDir()) / (name + "-" + std::to_string(getpid()));
  fs::remove_all(folder);
  fs::create_directories(folder);
  return folder;
}

DiskRecord record() {
  return {.vm = "web-1",
          .uuid = "0b1c9a3e-8c3d-5b61-9f2a-5d1b7d0c4e77",
          .step = DiskStep::left,
          .boot = "boot-1",
          .files = {{.path = "/images/a.raw",
                     .made = true,
                     .stamp = {.inode = 7, .size = GiB(20), .modified_ns = 1'766'000'000'000'000'001}}},
          .ejected = {"<disk/>"}};
}

TEST(DiskRecords, OutliveTheAgent) {
  const fs::path folder = fresh_folder("records");
  const DiskRecord written = record();
  DiskRecords(folder / "deep").write(written);
  DiskRecords records(folder / "deep");
  EXPECT_EQ(records.find(written.uuid), written);
  EXPECT_THAT(records.all(), ElementsAre(written));
  records.erase(written.uuid);
  records.erase(written.uuid);
  EXPECT_EQ(records.find(written.uuid), std::nullopt);
  fs::remove_all(folder);
}

TEST(DiskRecords, ThatCannotBeReadAreNone) {
  const fs::path folder = fresh_folder("bad-records");
  for (const std::string& text : {std::string(), std::string("{}"), to_text(record()).substr(0, 60)}) {
    std::ofstream(folder / (record().uuid + ".json")) << text;
    EXPECT_EQ(DiskRecords(folder).find(record().uuid), std::nullopt);
    EXPECT_THAT(DiskRecords(folder).all(), IsEmpty());
  }
  fs::remove_all(folder);
}

// ---- images

ByteVector qcow2(const std::string& backing, unsigned snapshots) {
  ByteVector bytes(512);
  store_be(bytes.data(), std::uint32_t{0x514649fb});
  store_be(bytes.data() + 4, std::uint32_t{3});
  store_be(bytes.data() + 8, std::uint64_t{backing.empty() ? 0u : 200u});
  store_be(bytes.data() + 16, static_cast<std::uint32_t>(backing.size()));
  store_be(bytes.data() + 60, snapshots);
  std::copy(as_bytes(backing).begin(), as_bytes(backing).end(), bytes.begin() + 200);
  return bytes;
}

TEST(ImageHeader, TellsWhatLiesBeneath) {
  EXPECT_EQ(read_qcow2_header(qcow2("base.qcow2", 3)).backing, "base.qcow2");
  EXPECT_EQ(read_qcow2_header(qcow2("base.qcow2", 3)).snapshots, 3u);
  EXPECT_EQ(read_qcow2_header(qcow2("", 0)).backing, "");
}

TEST(ImageHeader, OfForeignBytesIsReadWithinThem) {
  ByteVector image = qcow2("base.qcow2", 0);
  for (const std::uint64_t offset :
       {std::uint64_t{505}, std::uint64_t{512}, std::uint64_t{1} << 40, ~std::uint64_t{0}}) {
    store_be(image.data() + 8, offset);
    EXPECT_EQ(read_qcow2_header(image).backing, "") << offset;
  }
  for (std::size_t size = 0; size < image.size(); size += 7) read_qcow2_header(ByteSpan(image).first(size));
  EXPECT_EQ(read_qcow2_header(ByteVector(512)).backing, "") << "a raw disk";
}

TEST(ImageFile, OfAGuestThatIsOffIsFoundByWhatRestsOnIt) {
  const fs::path folder = fresh_folder("images");
  const auto write = [&](const char* name, const ByteVector& bytes) {
    std::ofstream(folder / name, std::ios::binary) << as_text(bytes);
  };
  write("top.qcow2", qcow2("middle.qcow2", 0));
  write("middle.qcow2", qcow2((folder / "base.raw").string(), 0));
  write("base.raw", ByteVector(512));
  write("loop.qcow2", qcow2("loop.qcow2", 0));
  EXPECT_THAT(files_beneath(folder / "top.qcow2"), ElementsAre(folder / "middle.qcow2", folder / "base.raw"));
  EXPECT_EQ(files_beneath(folder / "loop.qcow2").size(), 64u) << "bounded";
  EXPECT_THAT(files_beneath(folder / "missing"), IsEmpty());
  fs::create_symlink(folder / "base.raw", folder / "link.raw");
  const std::vector<DiskUser> users{{"other", (folder / "base.raw").string()}, {"off", "/not/mounted/x.raw"}};
  EXPECT_EQ(user_of(folder / "link.raw", users)->vm, "other");
  EXPECT_EQ(user_of("/not/mounted/../mounted/x.raw", users)->vm, "off");
  EXPECT_EQ(user_of(folder / "top.qcow2", users), std::nullopt);
  fs::remove_all(folder);
}

TEST(ImageFile, IsMadeAnewAndTakesNoRoom) {
  if (std::system("qemu-img --version > /dev/null 2>&1") != 0)
    GTEST_SKIP() << "this machine has no qemu-img (package qemu-utils)";
  const fs::path folder = fresh_folder("made");
  const fs::path path = folder / "a.raw";
  std::ofstream(path) << std::string(1 << 20, 'x');
  make_image({.target = "vda", .path = path.string(), .format = "raw", .capacity = MiB(64)});
  EXPECT_EQ(fs::file_size(path), MiB(64).value);
  EXPECT_LT(taken(path), MiB(1));
  try {
    make_image({.target = "vda", .path = (folder / "no/a.raw").string(), .format = "raw", .capacity = MiB(64)});
    FAIL() << "there is no such folder";
  } catch (const Error& error) {
    EXPECT_THAT(error.detail(), AllOf(HasSubstr("vda"), HasSubstr("No such file or directory")));
  }
  fs::remove_all(folder);
}

TEST(Medium, IsTakenOutOfItsDrive) {
  const std::string drive = without_medium(
      "<disk type='file' device='cdrom'><source file='/cd.iso'/><backingStore/><target dev='sda' "
      "bus='sata'/><readonly/>"
      "</disk>");
  EXPECT_THAT(drive,
              AllOf(HasSubstr("sda"), HasSubstr("readonly"), Not(HasSubstr("source")), Not(HasSubstr("backing"))));
}

// ---- room

TEST(Room, CountsWhatDisksMayGrowTo) {
  const Disk thin{.target = "vda", .format = "raw", .capacity = GiB(100), .allocation = GiB(1)};
  EXPECT_EQ(needed(thin, false), GiB(100));
  EXPECT_EQ(needed(thin, true), GiB(1));
  EXPECT_GT(needed({.target = "vda", .format = "qcow2", .capacity = GiB(100)}, false), GiB(100)) << "and its tables";
  EXPECT_EQ(kept_free(GiB(20)), GiB(1));
  EXPECT_EQ(kept_free(GiB(20'000)), GiB(10));
}

TEST(Room, IsSharedByAllThatComeAtOnce) {
  const std::map<fs::path, FileSystemRoom> rooms{{"/a", {.id = 1, .size = GiB(100), .left = GiB(50)}},
                                                 {"/a/b", {.id = 1, .size = GiB(100), .left = GiB(50)}},
                                                 {"/c", {.id = 2, .size = GiB(100), .left = GiB(10)}}};
  const Claim first{.disk = "vda", .path = "/a/1.raw", .grows_to = GiB(30)};
  const Claim second{.disk = "vdb", .path = "/a/b/2.raw", .grows_to = GiB(30)};
  const Claim small{.disk = "vdc", .path = "/c/3.raw", .grows_to = GiB(5)};
  const Claim tight{.disk = "vdc", .path = "/c/3.raw", .grows_to = GiB(6)};
  const Claim leftover{.disk = "vdb", .path = "/a/b/2.raw", .grows_to = GiB(30), .has = GiB(20)};
  EXPECT_EQ(room_objection({first, small}, {}, rooms), "");
  EXPECT_THAT(room_objection({first, second}, {}, rooms), HasSubstr("vda and vdb may grow by 60 GiB"));
  EXPECT_THAT(room_objection({second}, {first}, rooms), HasSubstr("30 GiB are reserved"));
  EXPECT_EQ(room_objection({leftover}, {first}, rooms), "") << "what is written over makes room";
  EXPECT_EQ(room_objection({second}, {small}, rooms), "") << "on another file system";
  EXPECT_THAT(room_objection({tight}, {}, rooms), HasSubstr("5 GiB are kept free"));
  const Claim absurd{.disk = "vda", .path = "/a/1.raw", .grows_to = Bytes(~std::uint64_t{0})};
  EXPECT_THAT(room_objection(std::vector<Claim>(256, absurd), {}, rooms), HasSubstr("may grow"));
}

}  // namespace
}  // namespace dwcp::libvirt
