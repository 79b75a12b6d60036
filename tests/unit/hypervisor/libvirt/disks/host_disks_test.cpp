// Guests come and go with their disks, on a host of libvirt's own test driver, which needs no daemon.
#include "hypervisor/libvirt/disks/host_disks.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

namespace dwcp::libvirt {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

const VmId guest("web-1");
const std::string guest_uuid = "0b1c9a3e-8c3d-5b61-9f2a-5d1b7d0c4e77";
const std::string other_uuid = "1b1c9a3e-8c3d-5b61-9f2a-5d1b7d0c4e77";

class Host : public ::testing::Test {
 protected:
  Host() : root_(fs::path(::testing::TempDir()) / ("host-" + std::to_string(getpid()))) {
    fs::remove_all(root_);
    fs::create_directories(root_ / "images");
    if (std::system("qemu-img --version > /dev/null 2>&1") != 0) has_qemu_img_ = false;
    restart();
  }
  ~Host() override { fs::remove_all(root_); }

  void SetUp() override {
    if (!has_qemu_img_) GTEST_SKIP() << "this machine has no qemu-img (package qemu-utils)";
  }

  // Of the agent: what it knows it has read again.
  void restart(bool overcommit = false) {
    disks_ = std::make_unique<HostDisks>(
        HostDisks::Options{.folders = {root_ / "images"}, .state = root_ / "state", .overcommit = overcommit});
  }

  std::string image(const std::string& name = "a.raw") const { return (root_ / "images" / name).string(); }
  void write(const std::string& path, const std::string& text) const { std::ofstream(path) << text; }
  std::string read(const std::string& path) const {
    std::ifstream file(path);
    std::string text;
    std::getline(file, text);
    return text;
  }

  std::string definition(const std::string& name, const std::string& uuid, const std::string& path) const {
    return "<domain type='test'><name>" + name + "</name><uuid>" + uuid +
           "</uuid><memory>1024</memory><os><type>hvm</type></os><devices><disk type='file'><source file='" + path +
           "'/><target dev='vda'/></disk></devices></domain>";
  }
  void define(const std::string& name, const std::string& uuid, const std::string& path) const {
    const Domain domain(virDomainDefineXML(connection_.get(), definition(name, uuid, path).c_str()));
    ASSERT_TRUE(domain);
  }
  void undefine(const std::string& name) const {
    const Domain domain = must_find(connection_.get(), VmId(name));
    ASSERT_EQ(virDomainUndefine(domain.get()), 0);
  }

  Disk disk(const std::string& path) const {
    return {.target = "vda",
            .path = path,
            .format = "raw",
            .capacity = MiB(1),
            .mark = std::string(mark_prefix) + "0123456789abcdef"};
  }
  Description offer() const {
    Description offered;
    offered.xml = definition(guest.text, guest_uuid, image());
    offered.disks = {disk(image())};
    offered.destination_decides = true;
    return offered;
  }
  std::vector<std::string> take_in(const Description& offered) {
    return disks_->take_in(connection_.get(), guest, offered, false).copy;
  }
  std::string refusal(const Description& offered, bool copies_all = false) {
    try {
      disks_->take_in(connection_.get(), guest, offered, copies_all);
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), Errc::refused);
      return error.detail();
    }
    return "";
  }
  // The guest lived here, and went with its disk.
  void leave() {
    write(image(), "as it was when the guest went");
    define(guest.text, guest_uuid, image());
    disks_->leaves(connection_.get(), guest, {disk(image())}, {.copy = {"vda"}});
    undefine(guest.text);
    disks_->is_gone(connection_.get(), guest);
  }

  const fs::path root_;
  const Connection connection_ = open_connection("test:///default");
  bool has_qemu_img_ = true;
  std::unique_ptr<HostDisks> disks_;
};

TEST_F(Host, GivesAPathToOneOfTwoArrivingGuests) {
  EXPECT_THAT(take_in(offer()), ElementsAre("vda"));
  write(image(), "of the first guest");
  Description second = offer();
  second.xml = definition("web-2", other_uuid, image());
  second.overwrite = true;
  EXPECT_THROW(disks_->take_in(connection_.get(), VmId("web-2"), second, false), Error);
  EXPECT_EQ(read(image()), "of the first guest");

  disks_->never_came(connection_.get(), guest);
  EXPECT_THAT(disks_->take_in(connection_.get(), VmId("web-2"), second, false).copy, ElementsAre("vda"));
}

TEST_F(Host, MakesTheDiskOfAGuestThatComes) {
  EXPECT_THAT(take_in(offer()), ElementsAre("vda"));
  EXPECT_EQ(fs::file_size(image()), MiB(1).value);
  disks_->arrives(guest);
  disks_->stays(connection_.get(), guest);
  disks_->is_gone(connection_.get(), guest);  // of another migration's making
  EXPECT_TRUE(fs::exists(image())) << "it is the guest's only disk";
}

TEST_F(Host, LeavesNothingOfAGuestThatDidNotCome) {
  take_in(offer());
  restart();
  disks_->is_gone(connection_.get(), guest);
  EXPECT_FALSE(fs::exists(image()));
}

// Killed between the two, the agent must not take the disk of a running guest for one that nobody needs.
TEST_F(Host, KeepsTheDiskOfAGuestThatWasLetRun) {
  take_in(offer());
  disks_->arrives(guest);
  restart();
  disks_->is_gone(connection_.get(), guest);
  EXPECT_TRUE(fs::exists(image()));
}

TEST_F(Host, RemovesTheDiskOfAGuestThatCannotRun) {
  take_in(offer());
  disks_->arrives(guest);
  disks_->cannot_run(connection_.get(), guest);
  EXPECT_FALSE(fs::exists(image()));
}

TEST_F(Host, WritesOverWhatTheGuestLeftWhenItWent) {
  leave();
  EXPECT_EQ(read(image()), "as it was when the guest went") << "it stays until it is needed";
  restart();
  EXPECT_THAT(take_in(offer()), ElementsAre("vda"));
  disks_->is_gone(connection_.get(), guest);
  EXPECT_TRUE(fs::exists(image())) << "it was there before";
  EXPECT_THAT(take_in(offer()), ElementsAre("vda")) << "half-written for this guest, it is its leftover all the same";
}

TEST_F(Host, NeverWritesOverAnythingElse) {
  write(image(), "somebody's");
  EXPECT_THAT(refusal(offer()), HasSubstr("--overwrite"));
  fs::remove(image());
  leave();
  write(image(), "somebody used it since");
  EXPECT_THAT(refusal(offer()), HasSubstr("--overwrite"));
  EXPECT_EQ(read(image()), "somebody used it since");
  Description overwrites = offer();
  overwrites.overwrite = true;
  EXPECT_THAT(take_in(overwrites), ElementsAre("vda"));
}

TEST_F(Host, NeverTakesAnotherGuestsDisk) {
  leave();
  define("other", other_uuid, image());
  Description overwrites = offer();
  overwrites.overwrite = true;
  EXPECT_THAT(refusal(overwrites), HasSubstr("belongs to guest 'other'"));
  fs::remove(image());
  EXPECT_THAT(refusal(overwrites), HasSubstr("belongs to guest 'other'")) << "its storage may not be mounted just now";
}

// One that ended here while it was to leave has its only disk here.
TEST_F(Host, ADiskOfAGuestThatDidNotGoIsNoLeftover) {
  write(image(), "the only one");
  define(guest.text, guest_uuid, image());
  disks_->leaves(connection_.get(), guest, {disk(image())}, {.copy = {"vda"}});
  disks_->cannot_run(connection_.get(), guest);
  undefine(guest.text);
  EXPECT_THAT(refusal(offer()), HasSubstr("--overwrite"));
}

TEST_F(Host, DoesNotLetAGuestGoOnWithWhatItLeft) {
  leave();
  Description offered = offer();
  offered.disks[0].mark = "";
  offered.disks[0].wish = DiskWish::keep;
  EXPECT_THAT(refusal(offered), HasSubstr("stale copy"));
  offered.destination_decides = false;
  EXPECT_THAT(refusal(offered), HasSubstr("stale copy")) << "a source that asks for no copy";
}

TEST_F(Host, CountsWhatDisksMayGrowTo) {
  Description offered = offer();
  offered.disks[0].capacity = Bytes(std::uint64_t{1} << 60);
  EXPECT_THAT(refusal(offered), HasSubstr("may grow by"));
  EXPECT_FALSE(fs::exists(image()));
  offered.disks[0].path = (root_ / "images/missing/a.raw").string();
  EXPECT_THAT(refusal(offered), HasSubstr("does not exist"));
  offered.disks[0].path = (root_ / "elsewhere.raw").string();
  EXPECT_THAT(refusal(offered), HasSubstr("disk_folders"));
}

TEST_F(Host, RefusesWhatACopyWouldLose) {
  Description offered = offer();
  offered.disks[0].snapshots = 2;
  EXPECT_THAT(refusal(offered), HasSubstr("2 snapshots"));
  offered.disks[0].snapshots = 0;
  offered.disks[0].beneath = {image("base.qcow2")};
  EXPECT_THAT(refusal(offered), HasSubstr("backing file " + image("base.qcow2")));
}

// An agent that does not hear what is agreed copies what its libvirt likes.
TEST_F(Host, RefusesOldSourcesThatWouldDoHarm) {
  Description offered = offer();
  offered.destination_decides = false;
  offered.disks[0].travels = true;
  EXPECT_EQ(refusal(offered, true), "");
  disks_->is_gone(connection_.get(), guest);
  write(image(), "perhaps the same");
  EXPECT_THAT(refusal(offered, true), HasSubstr("exists here"));
  offered.xml =
      "<domain><uuid>" + guest_uuid +
      "</uuid><devices><disk type='network'><source protocol='rbd' name='x'/><target dev='vdb'/></disk></devices>"
      "</domain>";
  offered.disks.clear();
  EXPECT_THAT(refusal(offered, true), HasSubstr("rbd storage in the network"));
  EXPECT_EQ(refusal(offered, false), "");
}

TEST_F(Host, NeverReplacesAnEncryptedImageByAPlainOne) {
  write(image(), "LUKS");
  const std::string luks =
      "<encryption format='luks'><secret type='passphrase' uuid='" + other_uuid + "'/></encryption>";
  const std::vector<std::pair<std::string, std::string>> refusals{
      {"/>" + luks, "secret '" + other_uuid},
      {">" + luks + "</source>", "secret '" + other_uuid},
      {"/><encryption format='qcow'/>", "encryption format 'qcow'"},
      {"/><backingStore><source file='/base'>" + luks + "</source></backingStore>", "encrypted backing image"}};
  for (const auto& [end_of_source, reason] : refusals) {
    Description offered = offer();
    offered.token = "0123456789abcdef";
    offered.overwrite = true;
    offered.xml.replace(offered.xml.find("/><target"), 2, end_of_source);
    EXPECT_THAT(refusal(parse_description(to_text(offered)).value()), HasSubstr(reason));
    EXPECT_EQ(read(image()), "LUKS");
  }
}

TEST_F(Host, OffersAnEncryptedDiskInAFormatThatOlderAgentsRefuse) {
  Description offered = offer();
  offered.token = "0123456789abcdef";
  offered.disks[0].encryption.format = "luks";
  EXPECT_THAT(to_text(offered), HasSubstr(R"("format":"raw+encrypted")"));
  EXPECT_EQ(parse_description(to_text(offered))->disks[0].format, "raw");
}

TEST_F(Host, ApprovesAPendingDiskOnlyIfItIsTheSameStorage) {
  const Disk next = disk(image("next.raw"));
  const auto approved = [&](const std::string& target) {
    Description offered = offer();
    offered.token = "0123456789abcdef";
    offered.pending_xml = "<domain><devices><disk><source file='" + next.path + "'/><target dev='" + target +
                          "'/></disk></devices></domain>";
    offered.pending_disks.emplace_back(next).target = target;
    return disks_->approve_pending(connection_.get(), parse_description(to_text(offered)).value()).find(next.path) !=
           std::string::npos;
  };
  EXPECT_FALSE(approved("vdb"));
  write(next.path, "another guest's");
  EXPECT_FALSE(approved("vdb"));
  EXPECT_THROW(approved("vda"), Error) << "it replaces a disk of the running guest";
  write(image(next.mark), "");
  EXPECT_TRUE(approved("vdb"));
  EXPECT_TRUE(approved("vda"));
}

}  // namespace
}  // namespace dwcp::libvirt
