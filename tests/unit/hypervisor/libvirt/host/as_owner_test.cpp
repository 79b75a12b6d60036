#include "hypervisor/libvirt/host/as_owner.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <linux/capability.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <array>
#include <fstream>
#include <thread>

#include "engine/platform/native/child_process.hpp"
#include "hypervisor/libvirt/host/host_files.hpp"
#include "hypervisor/libvirt/replication/files.hpp"

namespace dwcp::libvirt {
namespace {

// A directory and a private image that belong to QEMU's user.
class RootSquash : public ::testing::Test {
 protected:
  static constexpr uid_t qemu_user = 4242;

  void SetUp() override {
    std::filesystem::create_directory(export_);
    std::ofstream(image_) << "data";
    std::filesystem::permissions(export_, std::filesystem::perms(0711));
    std::filesystem::permissions(image_, std::filesystem::perms(0600));
    for (const auto& path : {image_, export_})
      if (::chown(path.c_str(), qemu_user, qemu_user) != 0) GTEST_SKIP() << "needs root";
  }
  void TearDown() override { std::filesystem::remove_all(export_); }

  // Root without the capabilities that override permissions has what a server gives to nobody.
  static void squashed(const std::function<void()>& body) {
    std::thread([&body] {
      __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
      std::array<__user_cap_data_struct, 2> sets{};
      sets[0].effective = sets[0].permitted = CAP_TO_MASK(CAP_SETUID) | CAP_TO_MASK(CAP_SETGID);
      ASSERT_EQ(::syscall(SYS_capset, &header, sets.data()), 0);
      EXPECT_NO_THROW(body());
    }).join();
  }

  static uid_t user_owning(const std::filesystem::path& path) {
    struct stat status {};
    EXPECT_EQ(::stat(path.c_str(), &status), 0);
    return status.st_uid;
  }

  const std::filesystem::path export_ =
      std::filesystem::path(::testing::TempDir()) / ("squash-" + std::to_string(::getpid()));
  const std::filesystem::path image_ = export_ / "image", fresh_ = export_ / "fresh";
};

TEST_F(RootSquash, FilesAreReadCreatedListedRenamedAndRemoved) {
  squashed([this] {
    EXPECT_EQ(replicas::read_file(image_), "data");
    replicas::Descriptor(fresh_, O_WRONLY | O_CREAT | O_EXCL).write("new");
    EXPECT_EQ(user_owning(fresh_), qemu_user);
    remove_file(image_);
    replicas::move_file(fresh_, image_);
    EXPECT_EQ(replicas::files_with_prefix(export_, ""), std::vector{image_});
    EXPECT_EQ(replicas::read_file(image_), "new");
    replicas::make_directory(export_ / "a/b", 0700);
    EXPECT_FALSE(std::ifstream(image_)) << "the thread has kept the owner's IDs";
  });
}

TEST_F(RootSquash, AFailedOpenKeepsItsError) {
  squashed([this] {
    EXPECT_EQ(open_as_owner(image_, O_WRONLY | O_CREAT | O_EXCL), -1);
    EXPECT_EQ(errno, EEXIST);
  });
}

TEST_F(RootSquash, RootStaysRootWhereItHasAccess) {
  replicas::Descriptor(fresh_, O_WRONLY | O_CREAT).write("new");
  EXPECT_EQ(user_owning(fresh_), 0U);
  EXPECT_TRUE(owner_launcher(image_, W_OK).empty());
}

TEST_F(RootSquash, AToolRunsAsTheOwnerAndStillReadsRootsFiles) {
  replicas::Descriptor(export_ / "roots", O_WRONLY | O_CREAT).write("key");
  std::vector<std::string> command;
  squashed([&] { command = owner_launcher(fresh_, W_OK); });
  command.insert(command.end(), {"cp", export_ / "roots", fresh_});
  EXPECT_EQ(platform::native::run_program({command}, STDERR_FILENO).output, "");
  EXPECT_EQ(user_owning(fresh_), qemu_user);
}

}  // namespace
}  // namespace dwcp::libvirt
