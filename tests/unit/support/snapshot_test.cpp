#include "tests/snapshot.hpp"

#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::snapshot {
namespace {

TEST(Snapshots, AreFoundBesideTheirTest) {
  for (const char* text : {"", "no newline", "two\n\n", "=== Snapshots.Other\n\\escaped\n"}) EXPECT_SNAPSHOT(text);
}

TEST(Snapshots, AnUpdateKeepsOtherTestsAndDropsDeletedOnes) {
  const platform::native::TemporaryFolder directory;
  const std::filesystem::path file = directory.path() / "snapshots/sample.txt";
  for (const char* test : {"T.C", "T.B", "T.A"}) update(file, test, entry(test, "=== T.B"), {"T.A", "T.B", "T.C"});
  update(file, "T.A", entry("T.A", "one") + entry("T.A", "two\n"), {"T.A", "T.B"});
  EXPECT_EQ(read(file), "=== T.A\none\n=== T.A\ntwo\n\n=== T.B\n\\=== T.B\n");
}

TEST(Snapshots, AFileIsWrittenOnlyByAnUpdate) {
  const platform::native::TemporaryFolder directory;
  const std::filesystem::path file = directory.path() / "whole.txt";
  EXPECT_FALSE(match_file(file, "text\n", false));
  EXPECT_TRUE(match_file(file, "text\n", true));
  EXPECT_FALSE(match_file(file, "text", false));
  EXPECT_TRUE(match_file(file, "text\n", false));
  EXPECT_FALSE(match_file(directory.path() / "missing/whole.txt", "text\n", true));
}

}  // namespace
}  // namespace dwcp::snapshot
