// A shell that is called like QEMU stands in for the process of a guest of libvirt's test driver.
#include "hypervisor/libvirt/daemon/orphaned_qemu.hpp"

#include <gmock/gmock.h>
#include <spawn.h>
#include <sys/wait.h>

#include <csignal>
#include <thread>

#include "hypervisor/libvirt/daemon/guests.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::libvirt {
namespace {

using namespace std::string_view_literals;

TEST(QemuArguments, NameTheGuest) {
  const auto process = parse_qemu_arguments(7, "qemu\0-name\0guest=a,,b,debug-threads=on\0-S\0-uuid\0abc\0"sv);
  ASSERT_TRUE(process);
  EXPECT_EQ(process->vm.text, "a,b");
  EXPECT_EQ(process->uuid, "abc");
  EXPECT_FALSE(parse_qemu_arguments(7, "qemu-nbd\0--fork\0"sv));
  EXPECT_FALSE(parse_qemu_arguments(7, "qemu\0-name\0guest=,\0-uuid"sv));
  EXPECT_FALSE(parse_qemu_arguments(7, ""));
}

class OrphanedQemu : public ::testing::Test {
 protected:
  void SetUp() override {
    const std::string number = std::to_string(1'000'000'000'000 + ::getpid()).substr(1);
    uuid = "6695eb01-f6a4-8304-79aa-" + number;
    const std::string xml = "<domain type='test'><name>lost</name><uuid>" + uuid +
                            "</uuid><memory>8192</memory><os><type>hvm</type></os></domain>";
    domain = Domain(virDomainDefineXML(connection.get(), xml.c_str()));
    ASSERT_TRUE(domain);
    const std::string program = directory.path() / "qemu-system-x";
    std::filesystem::create_symlink("/bin/sh", program);
    std::vector<std::string> words{program, "-c", "kill -STOP $$", "-name", "guest=lost,x=on", "-uuid", uuid};
    std::vector<char*> arguments;
    arguments.reserve(words.size() + 1);
    for (std::string& word : words) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    ASSERT_EQ(::posix_spawn(&child, program.c_str(), nullptr, nullptr, arguments.data(), environ), 0);
    while (!find_guest_process(uuid)) std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  void TearDown() override {
    if (child > 0 && ::kill(child, SIGKILL) == 0) ::waitpid(child, nullptr, 0);
    virDomainDestroy(domain.get());
    virDomainUndefine(domain.get());
  }

  const platform::native::TemporaryFolder directory;
  const Connection connection = open_connection("test:///default");
  const VmId vm{"lost"};
  Domain domain;
  std::string uuid;
  pid_t child = 0;
};

TEST_F(OrphanedQemu, CountsAsRunningUntilItIsKilled) {
  EXPECT_EQ(info_of(connection.get(), vm).state, migration::GuestState::running);
  EXPECT_THAT(active_guests(connection.get()), ::testing::Contains(vm));
  EXPECT_THAT(inactive_guests(connection.get()), ::testing::Not(::testing::Contains(vm)));
  EXPECT_THROW(remove_guest(connection.get(), vm), Error);

  const auto orphan = find_orphan(connection.get(), vm);
  ASSERT_TRUE(orphan);
  EXPECT_EQ(orphan->id, child);
  kill_guest_process(*orphan);
  EXPECT_EQ(info_of(connection.get(), vm).state, migration::GuestState::absent);
  EXPECT_THAT(inactive_guests(connection.get()), ::testing::Contains(vm));
}

TEST_F(OrphanedQemu, IsNoOrphanWhileLibvirtRunsTheGuest) {
  ASSERT_EQ(virDomainCreate(domain.get()), 0);
  EXPECT_FALSE(find_orphan(connection.get(), vm));
  EXPECT_THAT(orphaned_guests(connection.get()), ::testing::IsEmpty());
}

}  // namespace
}  // namespace dwcp::libvirt
