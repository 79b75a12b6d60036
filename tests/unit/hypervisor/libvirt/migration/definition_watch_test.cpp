#include "hypervisor/libvirt/migration/definition_watch.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "engine/platform/native/native_platform.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"
#include "tests/unit/hypervisor/libvirt/test_driver.hpp"

namespace dwcp::libvirt {
namespace {

using ::testing::HasSubstr;

class WatchedDefinition : public ::testing::Test {
 public:  // for coroutines that are lambdas
  void run(Task<void> (*story)(WatchedDefinition&)) { platform.run(story(*this)); }

  const platform::native::TemporaryFolder directory;
  platform::native::NativePlatform platform{{.root = directory.path()}};
  const testing::TestDomain guest;
  Calls calls{testing::test_driver_uri};
  DefinitionWatch watch{
      platform,
      calls,
      {guest.vm, read_xml(guest.domain.get(), 0), {}, {"path:/images=/mapped"}, directory.path() / "late"}};
};

TEST_F(WatchedDefinition, IsLeftToLibvirtWithoutAnEdit) {
  run([](WatchedDefinition& self) -> Task<void> {
    co_await self.watch.check();
    co_await self.watch.check();
    EXPECT_EQ(self.watch.take_edit(), std::nullopt);
    co_await self.watch.save_late_edit();
    EXPECT_FALSE(std::filesystem::exists(self.directory.path() / "late"));
  });
}

TEST_F(WatchedDefinition, CarriesAnEditInTheDestinationsNames) {
  run([](WatchedDefinition& self) -> Task<void> {
    co_await self.watch.check();
    self.guest.edit("/images/first.raw", "<title>edited</title>");
    co_await self.watch.check();
    EXPECT_EQ(self.watch.conflict(), "");
    EXPECT_THAT(self.watch.take_edit().value_or(""),
                ::testing::AllOf(HasSubstr("edited"), HasSubstr("/mapped/first.raw")));
  });
}

TEST_F(WatchedDefinition, ConflictsWithADiskThatWasNotOffered) {
  run([](WatchedDefinition& self) -> Task<void> {
    co_await self.watch.check();
    self.guest.edit("/images/second.raw");
    co_await self.watch.check();
    EXPECT_THAT(self.watch.conflict(), HasSubstr("/images/second.raw"));
  });
}

TEST_F(WatchedDefinition, ConflictsWithDevicesThatChangedBetweenTwoJobs) {
  run([](WatchedDefinition& self) -> Task<void> {
    co_await self.watch.remember_devices();
    co_await self.watch.verify_devices();
    EXPECT_EQ(self.watch.conflict(), "");
    co_await self.watch.remember_devices();
    require(destroy_domain(self.guest.domain.get()), "destroying");
    self.guest.edit("/images/second.raw");
    require(start_domain(self.guest.domain.get(), 0), "starting");
    co_await self.watch.verify_devices();
    EXPECT_NE(self.watch.conflict(), "");
  });
}

TEST_F(WatchedDefinition, SavesAnEditThatCameTooLate) {
  run([](WatchedDefinition& self) -> Task<void> {
    co_await self.watch.check();
    EXPECT_EQ(self.watch.take_edit(), std::nullopt);
    self.guest.edit("/images/first.raw", "<title>late</title>");
    co_await self.watch.save_late_edit();
    std::ostringstream saved;
    saved << std::ifstream(self.directory.path() / "late" / (uuid_of(self.guest.domain.get()) + ".xml")).rdbuf();
    EXPECT_THAT(saved.str(), HasSubstr("<title>late</title>"));
  });
}

}  // namespace
}  // namespace dwcp::libvirt
