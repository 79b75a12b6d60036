// Progress of a transfer, word for word: lines in a log, and a bar on a terminal.
#include "cli/transfer/display.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <iostream>
#include <sstream>
#include <utility>

#include "tests/unit/cli/stepped_platform.hpp"

namespace dwcp::cli {
namespace {

using namespace std::chrono_literals;

class TransferDisplay : public testing::Test {
 protected:
  TransferDisplay() {
    progress.total = MiB(100);
    progress.done = MiB(25);
    progress.rate = BitRate(8 * MiB(2).value);
    progress.files = 1;
  }
  ~TransferDisplay() override {
    std::cerr.rdbuf(buffer_before_);
    ::dup2(descriptor_before_, STDERR_FILENO);
    ::close(descriptor_before_);
  }
  void into_a_log() { become(::open("/dev/null", O_WRONLY)); }
  void on_a_terminal(unsigned short columns) {
    become(::posix_openpt(O_RDWR | O_NOCTTY));
    const winsize size{24, columns, 0, 0};
    ASSERT_EQ(::ioctl(STDERR_FILENO, TIOCSWINSZ, &size), 0);
  }
  std::string shown_by(ProgressDisplay& display) {
    display.show(progress);
    return taken();
  }
  std::string shown_first() {
    ProgressDisplay display(host, false);
    return shown_by(display);
  }
  std::string taken() { return std::exchange(text_, {}).str(); }

  SteppedPlatform host;
  transfer::Progress progress;
  const std::string wipe = "\r\x1b[K";

 private:
  static void become(int descriptor) {
    ::dup2(descriptor, STDERR_FILENO);
    ::close(descriptor);
  }

  std::stringbuf text_;
  std::streambuf* const buffer_before_ = std::cerr.rdbuf(&text_);
  const int descriptor_before_ = ::dup(STDERR_FILENO);
};

TEST_F(TransferDisplay, ALineTellsWhatIsKnown) {
  into_a_log();
  EXPECT_EQ(shown_first(), "dwcp: 25 %, 25 MiB of 100 MiB, 2 MiB/s\n");
  progress.remaining = 37s;
  progress.files = 2;
  EXPECT_EQ(shown_first(), "dwcp: 25 %, 25 MiB of 100 MiB, file 1 of 2, 2 MiB/s, 37 s left\n");
  progress.suspended = true;
  progress.files_done = 1;
  EXPECT_EQ(shown_first(), "dwcp: 25 %, 25 MiB of 100 MiB, file 2 of 2, no connection, waiting\n");
}

TEST_F(TransferDisplay, NothingIsMoreThanDone) {
  into_a_log();
  progress.done = MiB(150);
  progress.files = progress.files_done = 3;
  EXPECT_EQ(shown_first(), "dwcp: 100 %, 150 MiB of 100 MiB, file 3 of 3, 2 MiB/s\n");
  progress = {};
  EXPECT_EQ(shown_first(), "dwcp: 100 %, 0 B of 0 B, 0 B/s\n");
}

TEST_F(TransferDisplay, ALogGetsALineAtEachTenthAndEveryTenSeconds) {
  into_a_log();
  ProgressDisplay display(host, false);
  for (const auto& [time, done, is_told] : {std::tuple{1000ms, 0U, true},
                                            {2000ms, 9U, false},
                                            {3000ms, 10U, true},
                                            {4000ms, 11U, false},
                                            {12999ms, 19U, false},
                                            {13000ms, 19U, true},
                                            {13001ms, 19U, false}}) {
    host.passed = time;
    progress.done = MiB(done);
    EXPECT_EQ(!shown_by(display).empty(), is_told) << time.count() << " ms";
  }
  display.clear();
  EXPECT_EQ(taken(), "");
}

TEST_F(TransferDisplay, ABarIsDrawnOverItselfAndTakenAwayOnce) {
  on_a_terminal(200);
  ProgressDisplay display(host, false);
  display.clear();
  EXPECT_EQ(shown_by(display), wipe + "[######------------------] 25 %  25 MiB of 100 MiB  2 MiB/s");
  progress.done = MiB(100);
  progress.file = "the-image-of-a-disk-with-a-long-name.img";
  EXPECT_EQ(shown_by(display),
            wipe + "[########################] 100 %  100 MiB of 100 MiB  2 MiB/s  the-image-of-a-disk-with-a-lo…");
  display.clear();
  display.clear();
  EXPECT_EQ(taken(), wipe);
}

TEST_F(TransferDisplay, ABarLeavesTheLastColumnFree) {
  progress.file = "the-image-of-a-disk.img";
  on_a_terminal(40);
  EXPECT_EQ(shown_first(), wipe + "[######------------------] 25 %  25 Mi…");
  on_a_terminal(0);  // which does not tell, and is taken to have 80
  EXPECT_EQ(shown_first(), wipe + "[######------------------] 25 %  25 MiB of 100 MiB  2 MiB/s  the-image-of-a-di…");
}

TEST_F(TransferDisplay, ANameDoesNotSteerTheTerminal) {
  on_a_terminal(200);
  progress.file = "a\x1b[2J\n";
  EXPECT_EQ(shown_first().find_first_of("\x1b\n", wipe.size()), std::string::npos);
}

TEST_F(TransferDisplay, AQuietOneShowsNothing) {
  on_a_terminal(80);
  ProgressDisplay display(host, true);
  EXPECT_EQ(shown_by(display), "");
}

}  // namespace
}  // namespace dwcp::cli
