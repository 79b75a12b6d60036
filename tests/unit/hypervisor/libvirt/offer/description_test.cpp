#include "hypervisor/libvirt/offer/description.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "tests/fuzz/libvirt/check.hpp"

namespace dwcp::libvirt {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using Json = nlohmann::json;

Description sample() {
  Description d;
  d.token = "00ff00ff00ff00ff";
  d.qemu_version = 10'000'002;
  d.xml = "<domain>\n  <name>zwölf \"Gäste\"</name>\n</domain>";
  d.disks = {{.target = "vda",
              .path = "/images/a.qcow2",
              .format = "qcow2",
              .file = true,
              .travels = true,
              .capacity = GiB(20),
              .allocation = GiB(3)},
             {.target = "vdb", .path = "/dev/vg/data", .format = "raw", .file = false}};
  return d;
}

// The sample with one change; what is said when it is read.
template <class Change>
Failure refused(Change change) {
  Json json = Json::parse(to_text(sample()));
  change(json);
  const auto parsed = parse_description(json.dump());
  return parsed.has_error() ? parsed.error() : Failure(Errc::internal, "it was accepted");
}

TEST(Description, RoundTrip) {
  const Description out = sample();
  const Description in = parse_description(to_text(out)).value();
  EXPECT_EQ(in.token, out.token);
  EXPECT_EQ(in.qemu_version, out.qemu_version);
  EXPECT_EQ(in.xml, out.xml);
  ASSERT_EQ(in.disks.size(), out.disks.size());
  for (std::size_t i = 0; i < in.disks.size(); ++i) {
    EXPECT_EQ(in.disks[i].target, out.disks[i].target);
    EXPECT_EQ(in.disks[i].path, out.disks[i].path);
    EXPECT_EQ(in.disks[i].format, out.disks[i].format);
    EXPECT_EQ(in.disks[i].file, out.disks[i].file);
    EXPECT_EQ(in.disks[i].travels, out.disks[i].travels);
    EXPECT_EQ(in.disks[i].capacity, out.disks[i].capacity);
    EXPECT_EQ(in.disks[i].allocation, out.disks[i].allocation);
  }
}

TEST(Description, TokenNamesAFolderAndNothingElse) {
  for (const std::string token : {"", "../../../../etc/", "0123456789abcde", "0123456789abcdef0", "0123456789ABCDEF",
                                  "0123456789abcde/", "0123456789abcd..", "0123456789abcde\n"}) {
    const Failure failure = refused([&](Json& json) { json["token"] = token; });
    EXPECT_EQ(failure.code, make_error_code(Errc::protocol_error)) << token;
    EXPECT_THAT(failure.detail, HasSubstr("16 hexadecimal digits")) << token;
  }
}

TEST(Description, BoundsTheDisks) {
  const auto with_disks = [](std::size_t count) {
    Description d = sample();
    d.disks.resize(count, d.disks.front());
    return parse_description(to_text(d));
  };
  EXPECT_EQ(with_disks(256)->disks.size(), 256u);
  ASSERT_TRUE(with_disks(257).has_error());
  EXPECT_THAT(with_disks(257).error().detail, HasSubstr("names more than 256 disks"));
}

TEST(Description, OfAnotherFormatIsAMatterOfVersions) {
  const Failure failure = refused([](Json& json) { json["format"] = 2; });
  EXPECT_EQ(failure.code, make_error_code(Errc::version_mismatch));
  EXPECT_THAT(failure.detail, HasSubstr("format 2; this agent reads format 1"));
}

TEST(Description, WantsEveryFieldInItsKind) {
  for (const char* field : {"format", "token", "qemu_version", "xml", "disks"}) {
    EXPECT_THAT(refused([&](Json& json) { json.erase(field); }).detail, HasSubstr("cannot be read")) << field;
  }
  for (const char* field : {"token", "qemu_version", "xml", "disks"}) {
    const Failure failure = refused([&](Json& json) { json[field] = Json::array({nullptr}); });
    EXPECT_THAT(failure.detail, HasSubstr("cannot be read")) << field;
  }
  for (const char* field : {"target", "path", "format", "file", "travels", "capacity_bytes", "allocation_bytes"}) {
    EXPECT_THAT(refused([&](Json& json) { json["disks"][1].erase(field); }).detail, HasSubstr("cannot be read"))
        << field;
    EXPECT_THAT(refused([&](Json& json) { json["disks"][1][field] = nullptr; }).detail, HasSubstr("cannot be read"))
        << field;
  }
}

TEST(Description, CountsInWholeNumbers) {
  for (const Json& number : {Json(-1), Json(1.5), Json(1e80), Json(-1e80), Json(true)}) {
    EXPECT_THAT(refused([&](Json& json) { json["qemu_version"] = number; }).detail, HasSubstr("cannot be read"))
        << number;
    for (const char* field : {"capacity_bytes", "allocation_bytes"})
      EXPECT_THAT(refused([&](Json& json) { json["disks"][0][field] = number; }).detail, HasSubstr("cannot be read"))
          << field << number;
  }
}

TEST(Description, IsRefusedWhereItIsNoText) {
  const std::string latin_1("{\"format\":\"\xe4\"}");
  for (const std::string& text : {std::string(), std::string("null"), std::string("[]"), std::string("{"), latin_1,
                                  std::string(100'000, '['), std::string(64, '\0')}) {
    const auto parsed = parse_description(text);
    ASSERT_TRUE(parsed.has_error());
    EXPECT_THAT(parsed.error().detail, HasSubstr("the source's description of its guest"));
  }
}

// Agents that know nothing of these keys read the rest as ever, and theirs is read without them.
TEST(Description, TellsADestinationThatDecidesWhatItNeeds) {
  Description out = sample();
  EXPECT_THAT(to_text(out), Not(HasSubstr("destination_decides")));
  EXPECT_FALSE(parse_description(to_text(out))->destination_decides);
  out.destination_decides = out.overwrite = true;
  out.host_uuid = "00000000-aaaa-4aaa-8aaa-0000000000aa";
  Disk& disk = out.disks.front();
  disk.use = DiskUse::shareable;
  disk.wish = DiskWish::keep;
  disk.removable = true;
  disk.network = "nfs";
  disk.mark = ".dwcp-seen-0123456789abcdef";
  disk.stamp = {.inode = 12, .size = GiB(20), .modified_ns = 1'766'000'000'000'000'000};
  disk.beneath = {"/images/base.qcow2"};
  disk.snapshots = 2;
  disk.pool = "default";
  disk.volume = "a.qcow2";
  out.disks.back().names = {"wwid naa.1"};
  const Description in = parse_description(to_text(out)).value();
  EXPECT_TRUE(in.destination_decides);
  EXPECT_TRUE(in.overwrite);
  EXPECT_FALSE(in.copy_storage);
  EXPECT_FALSE(in.eject);
  EXPECT_EQ(in.host_uuid, out.host_uuid);
  const Disk& read = in.disks.front();
  EXPECT_EQ(read.use, disk.use);
  EXPECT_EQ(read.wish, disk.wish);
  EXPECT_TRUE(read.removable);
  EXPECT_EQ(read.network, disk.network);
  EXPECT_EQ(read.mark, disk.mark);
  EXPECT_EQ(read.stamp, disk.stamp);
  EXPECT_EQ(read.beneath, disk.beneath);
  EXPECT_EQ(read.snapshots, 2u);
  EXPECT_EQ(read.pool, "default");
  EXPECT_EQ(read.volume, "a.qcow2");
  EXPECT_EQ(in.disks.back().names, out.disks.back().names);
}

TEST(Description, AMarkIsAFilesNameAndNothingElse) {
  for (const char* mark :
       {"a.raw", "../../etc/passwd", ".dwcp-seen-", ".dwcp-seen-0123456789abcde/", ".dwcp-seen-../0123456789abcd"}) {
    Description out = sample();
    out.destination_decides = true;
    out.disks.front().mark = mark;
    EXPECT_THAT(parse_description(to_text(out)).error().detail, HasSubstr("invalid mark")) << mark;
  }
}

TEST(DiskFolders, HoldWhatReallyLiesInThem) {
  const auto root = std::filesystem::path(::testing::TempDir()) / ("disk-folders-" + std::to_string(getpid()));
  std::filesystem::remove_all(root);
  std::filesystem::create_directories(root / "images/deep");
  std::filesystem::create_directory_symlink(root, root / "images/out");
  const std::vector<std::filesystem::path> folders = {"/nowhere", root / "images"};
  EXPECT_TRUE(may_lie_at(root / "images/web-1.raw", folders));
  EXPECT_TRUE(may_lie_at(root / "images/deep/web-1.raw", folders));
  EXPECT_TRUE(may_lie_at("/nowhere/web-1.raw", folders));
  EXPECT_FALSE(may_lie_at(root / "images", folders)) << "the folder itself";
  EXPECT_FALSE(may_lie_at(root / "images/../passwd", folders));
  EXPECT_FALSE(may_lie_at(root / "images/out/passwd", folders)) << "by a link";
  EXPECT_FALSE(may_lie_at(root / "images-2/web-1.raw", folders));
  EXPECT_FALSE(may_lie_at("images/web-1.raw", {"."})) << "relative";
  EXPECT_FALSE(may_lie_at(root / "images/web-1.raw", {}));
}

TEST(Version, IsWrittenAsPeopleDo) {
  EXPECT_EQ(version_text(10'000'002), "10.0.2");
  EXPECT_EQ(version_text(7'002'022), "7.2.22");
  EXPECT_EQ(version_text(0), "0.0.0");
}

}  // namespace
}  // namespace dwcp::libvirt
