// Programs and small files of the host.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/wait.h>

#include <fstream>

#include "engine/platform/native/child_process.hpp"
#include "engine/platform/native/replace_file.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::platform::native {
namespace {

TEST(ChildProcess, GetsItsVariablesAndReturnsItsOutputAndStatus) {
  const ProgramResult result = run_program({{"sh", "-c", "echo $WORD >&2; exit 3"}, {}, {{"WORD", "a b"}}}, 2);
  EXPECT_EQ(result.output, "a b\n");
  EXPECT_EQ(WEXITSTATUS(result.status), 3);
}

TEST(ChildProcess, InheritsOnlyTheDescriptorsThatItIsGiven) {
  const int null = ::open("/dev/null", O_RDONLY), leaked = ::fcntl(null, F_DUPFD, 100);
  const auto has = [](int number, const std::map<int, int>& given) {
    return run_program({{"sh", "-c", "test -e /proc/self/fd/" + std::to_string(number)}, given}, 1).status == 0;
  };
  EXPECT_FALSE(has(leaked, {}));
  EXPECT_TRUE(has(3, {{3, leaked}}));
  for (const int one : {null, leaked}) ::close(one);
}

TEST(ChildProcess, AMissingProgramIsAnError) { EXPECT_THROW(run_program({{"dwcp-no-such-program"}}, 1), Error); }

TEST(ReplaceFile, SetsTheModeAndDoesNotFollowALeftover) {
  namespace fs = std::filesystem;
  const TemporaryFolder folder;
  const fs::path file = folder.path() / "key", other = folder.path() / "other";
  replace_file(other, "other", 0644);
  fs::create_symlink(other, file.string() + ".new");
  replace_file(file, "secret");
  std::string content;
  std::ifstream(other) >> content;
  EXPECT_EQ(content, "other");
  std::ifstream(file) >> content;
  EXPECT_EQ(content, "secret");
  EXPECT_EQ(fs::status(file).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  EXPECT_FALSE(fs::exists(file.string() + ".new"));
  EXPECT_THROW(replace_file(folder.path() / "none/key", ""), Error);
}

}  // namespace
}  // namespace dwcp::platform::native
