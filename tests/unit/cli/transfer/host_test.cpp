// A command's task on this host: what ends it, and what the host is called.
#include "cli/transfer/host.hpp"

#include <gtest/gtest.h>
#include <sys/utsname.h>

#include <csignal>

#include "engine/platform/deadline.hpp"

namespace dwcp::cli {
namespace {

// A task that is sent `signal`, if any, and then ends with `code`; without one it waits.
ErrorCode end_of_task(int signal, ErrorCode code) {
  platform::native::NativePlatform host({.lanes = 1, .compute_threads = 1, .file_threads = 1});
  const auto task = [&]() -> Task<void> {
    try {
      if (signal != 0) {
        std::raise(signal);
        co_await platform::sleep_for(host, std::chrono::seconds(60));
      }
    } catch (const boost::system::system_error&) {
      if (!code) throw;
    }
    if (code) throw boost::system::system_error(code);
  };
  try {
    run_on(host, task());
  } catch (const boost::system::system_error& error) {
    return error.code();
  }
  return {};
}

TEST(CommandsTask, IsCancelledByItsUserAndByNobodyElse) {
  const ErrorCode aborted = asio::error::operation_aborted, full = make_error_code(Errc::storage_full);
  EXPECT_EQ(end_of_task(0, {}), ErrorCode());
  EXPECT_EQ(end_of_task(SIGINT, {}), make_error_code(Errc::cancelled));
  EXPECT_EQ(end_of_task(SIGTERM, {}), make_error_code(Errc::cancelled));
  EXPECT_EQ(end_of_task(0, aborted), aborted);
  EXPECT_EQ(end_of_task(SIGINT, full), full);
}

TEST(CommandsTask, OutlivesAFullQuotaAndAReaderThatWentAway) {
  for (const int signal : {SIGXFSZ, SIGPIPE}) std::signal(signal, SIG_DFL);
  end_of_task(0, {});
  for (const int signal : {SIGXFSZ, SIGPIPE}) EXPECT_TRUE(std::signal(signal, SIG_IGN) == SIG_IGN) << signal;
}

TEST(ThisHost, IsCalledAsTheKernelSays) {
  utsname names{};
  ASSERT_EQ(::uname(&names), 0);
  EXPECT_EQ(host_name(), names.nodename);
}

TEST(ThisHost, CongestionControlsAreKnownByTheirNames) {
  EXPECT_EQ(parse_congestion("auto").value(), amst::CongestionControl::by_path);
  EXPECT_EQ(parse_congestion("default").value(), amst::CongestionControl::platform_default);
  EXPECT_EQ(parse_congestion("bbr").value(), amst::CongestionControl::bbr);
  EXPECT_EQ(parse_congestion("cubic").value(), amst::CongestionControl::cubic);
  EXPECT_EQ(parse_congestion("reno").error().message(),
            "bad value: congestion control 'reno'; expected one of: auto, default, bbr, cubic");
}

}  // namespace
}  // namespace dwcp::cli
