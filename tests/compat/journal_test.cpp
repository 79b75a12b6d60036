// The journal of who owns which VM, as an agent of a released version left it.
#include <gtest/gtest.h>

#include <filesystem>

#include "engine/migration/ledger.hpp"
#include "engine/platform/native/native_platform.hpp"
#include "tests/paths.hpp"

namespace dwcp::migration {
namespace {

class StoredJournal : public ::testing::Test {
 protected:
  StoredJournal() {
    std::string pattern = (std::filesystem::temp_directory_path() / "dwcp-compat-XXXXXX").string();
    if (::mkdtemp(pattern.data()) == nullptr) throw std::runtime_error("mkdtemp " + pattern);
    folder_ = pattern;
    std::filesystem::copy(source_path("tests/compat/data/ownership.journal"), folder_);
  }
  ~StoredJournal() override { std::filesystem::remove_all(folder_); }

  std::filesystem::path folder_;
};

// Four guests went away, and their new hosts said that they run there.
TEST_F(StoredJournal, SaysWhereItsGuestsWent) {
  platform::native::NativePlatform platform({.root = folder_, .lanes = 1, .compute_threads = 1});
  std::vector<Entry> latest, unsettled;
  const auto read = [&](platform::Platform& p) -> Task<void> {
    const auto ledger = co_await Ledger::open(p);
    latest = ledger->latest();
    unsettled = ledger->unsettled();
  };
  platform.run(read(platform));
  EXPECT_TRUE(unsettled.empty());
  ASSERT_EQ(latest.size(), 4u);
  for (const Entry& entry : latest) {
    EXPECT_EQ(entry.epoch, Epoch(1));
    EXPECT_EQ(entry.role, Role::source);
    EXPECT_EQ(entry.step, Step::done);
    EXPECT_EQ(entry.partner, NodeId(entry.vm == VmId("web-4") ? "host-c" : "host-b"));
  }
}

}  // namespace
}  // namespace dwcp::migration
