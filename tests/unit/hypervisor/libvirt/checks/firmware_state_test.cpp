#include "hypervisor/libvirt/checks/firmware_state.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

namespace dwcp::libvirt {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

std::string failover_error(const std::string& elements, StateStorage storage, bool transient = false) {
  return firmware_state_error("<domain><name>win</name><uuid>42</uuid>" + elements + "</domain>", transient,
                              [storage](const auto&) { return storage; });
}

std::string tpm_with(const std::string& backend) { return "<devices><tpm>" + backend + "</tpm></devices>"; }

TEST(FirmwareState, MustExistOnSharedStorage) {
  const std::vector<std::pair<std::string, std::string>> paths{
      {tpm_with("<backend type='emulator' version='2.0'/>"), "(/var/lib/libvirt/swtpm/42/tpm2)"},
      {tpm_with("<backend type='emulator' version='1.2'/>"), "(/var/lib/libvirt/swtpm/42/tpm1.2)"},
      {tpm_with("<backend type='emulator'><source type='dir' path='/srv/tpm'/></backend>"), "(/srv/tpm)"},
      {"<os firmware='efi'/>", "(/var/lib/libvirt/qemu/nvram/win_VARS.fd)"},
      {"<os><loader readonly='yes' type='pflash'>/code</loader><nvram template='/t'>/vars</nvram></os>", "(/vars)"},
      {"<os><nvram type='file'><source file='/vars'/></nvram></os>", "(/vars)"},
      {"<os><nvram type='block'><source dev='/dev/vars'/></nvram></os>", "(/dev/vars)"},
      {"<os><loader readonly='no' type='pflash'>/both</loader></os>", "(/both)"}};
  for (const auto& [xml, path] : paths) {
    EXPECT_EQ(failover_error(xml, StateStorage::shared), "");
    EXPECT_THAT(failover_error(xml, StateStorage::local), HasSubstr(path + " is on this host's local storage"));
    EXPECT_THAT(failover_error(xml, StateStorage::missing), HasSubstr(path + " is missing"));
  }
}

TEST(FirmwareState, IsNotRequiredWhereTheHostStoresNone) {
  for (const char* xml :
       {"<os/>", "<os><loader type='rom'>/bios</loader></os>", "<os firmware='efi'><loader stateless='yes'/></os>",
        "<os firmware='efi'><nvram type='network'><source protocol='iscsi' name='x'/></nvram></os>"})
    EXPECT_EQ(failover_error(xml, StateStorage::missing), "") << xml;
}

TEST(FirmwareState, AllErrorsAreReportedTogether) {
  EXPECT_THAT(failover_error("<os firmware='efi'/>" + tpm_with("<backend type='passthrough'/>"), StateStorage::local),
              AllOf(HasSubstr("backend 'passthrough'"), HasSubstr("UEFI")));
}

TEST(FirmwareState, OfATransientGuestMustBePersistent) {
  EXPECT_THAT(failover_error(tpm_with("<backend type='emulator'/>"), StateStorage::shared, true),
              HasSubstr("transient"));
  EXPECT_EQ(failover_error(tpm_with("<backend type='emulator' persistent_state='yes'/>"), StateStorage::shared, true),
            "");
}

TEST(FirmwareState, AnEmptyDirectoryCountsAsMissing) {
  const auto directory = std::filesystem::path(::testing::TempDir()) / ("tpm-" + std::to_string(getpid()));
  EXPECT_EQ(locate_state(directory), StateStorage::missing);
  std::filesystem::create_directories(directory);
  EXPECT_EQ(locate_state(directory), StateStorage::missing);
  std::ofstream(directory / "tpm2-00.permall") << "state";
  EXPECT_NE(locate_state(directory), StateStorage::missing);
  std::filesystem::remove_all(directory);
}

TEST(FirmwareState, IsSharedWhereQemuConfSaysSo) {
  const std::string conf = R"(# QEMU's settings
#shared_filesystems = [ "/example" ]
max_files = 0
shared_filesystems = [
  "/exported/tpm",  # "/comment"
  '/exported/nvram/'
]
nvram = [ "/other" ]
)";
  for (const char* path : {"/exported/tpm/42/tpm2", "/exported/nvram/vars"})
    EXPECT_TRUE(is_declared_shared(path, conf)) << path;
  for (const char* path : {"/example/a", "/comment/a", "/other/a", "/exported/tpm2/a"})
    EXPECT_FALSE(is_declared_shared(path, conf)) << path;
}

}  // namespace
}  // namespace dwcp::libvirt
