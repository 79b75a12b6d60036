// What a watchdog's driver is told, and what is made of its answers. A real one is tried in the lab.
#include "agent/native/watchdog_device.hpp"

#include <gmock/gmock.h>
#include <linux/watchdog.h>

#include <fstream>

#include "cli/agent_names.hpp"
#include "tests/unit/cli/agent/stand_ins.hpp"
#include "tests/unit/cli/agent/thrown.hpp"
#include "tests/unit/engine/platform/native/harness.hpp"

namespace dwcp::cli {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(WatchdogDevice, IsRefusedWhereThereIsNone) {
  FenceSection wanted;
  wanted.watchdog = "/dev/null";  // a device, which nothing opens here
  for (const Duration counts : {Duration(10s), Duration(1h)}) {
    wanted.watchdog_timeout = counts;
    EXPECT_THAT(watchdog_objection(wanted), IsEmpty());
  }
  wanted.watchdog_timeout = 9s;
  EXPECT_EQ(watchdog_objection(wanted), ".watchdog_timeout: 9 s; 10 s to 1 h is the valid range");
  wanted.watchdog_timeout = 1h + 1s;
  EXPECT_THAT(watchdog_objection(wanted), HasSubstr("; 10 s to 1 h is the valid range"));
  wanted.watchdog = "/dev/no-such-watchdog";
  EXPECT_THAT(watchdog_objection(wanted), HasSubstr("'modprobe softdog'"));
  wanted.watchdog = "/";
  EXPECT_EQ(watchdog_objection(wanted), ".watchdog: '/' is not a device; expected one such as '/dev/watchdog'");
}

// The device is a file, which keeps what was written to it.
class WatchdogDriver : public ::testing::Test {
 protected:
  WatchdogDriver() {
    std::ofstream{path_};
    driver_.path = path_;
    driver_.on_open = [this] { return hear("open"); };
    driver_.on_request = [this](unsigned long request, int* value) {
      if (request == WDIOC_SETOPTIONS)
        return hear(*value == WDIOS_ENABLECARD ? "enable" : *value == WDIOS_DISABLECARD ? "disable" : "?");
      if (request == WDIOC_SETTIMEOUT) return hear("set", " " + std::to_string(*value));
      if (request != WDIOC_GETTIMEOUT) return hear(request == WDIOC_KEEPALIVE ? "feed" : "?");
      *value = 64;
      return hear("get");
    };
  }
  int hear(const std::string& what, const std::string& value = "") {
    heard_ += (heard_.empty() ? "" : ", ") + what + value;
    return errors_[what];
  }
  std::string heard() { return std::exchange(heard_, {}); }
  std::string written() const {
    std::ifstream file(path_);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  std::string failure_to_start() {
    return thrown_by([this] { device_->start(1min); });
  }
  bool is_open() const { return open_descriptors() > descriptors_; }

  const platform::native::TemporaryFolder folder_;
  const std::string path_ = (folder_.path() / "watchdog").string();
  const std::ptrdiff_t descriptors_ = open_descriptors();
  std::map<std::string, int> errors_;
  std::string heard_;
  OwnDriver driver_;
  std::shared_ptr<node::Watchdog> device_ = watchdog_at(path_);
};

TEST_F(WatchdogDriver, IsStartedFedAndStopped) {
  EXPECT_TRUE(device_->stop());
  EXPECT_EQ(heard(), "") << "who opens it starts it";
  EXPECT_EQ(device_->start(59s + 1ms), 64s) << "the driver says to how much it counts";
  device_->feed();
  EXPECT_EQ(heard(), "open, enable, set 60, get, feed");
  device_->start(30s);
  EXPECT_TRUE(device_->stop());
  EXPECT_EQ(heard(), "enable, set 30, get, disable");
  EXPECT_EQ(written(), std::string(2, '\0'));
  EXPECT_FALSE(is_open());
  device_->start(30s);
  EXPECT_EQ(heard(), "open, enable, set 30, get");
}

TEST_F(WatchdogDriver, CountsOnWhenTheAgentEndsWithoutAWord) {
  device_->start(1min);
  heard();
  device_.reset();
  EXPECT_EQ(heard(), "");
  EXPECT_EQ(written(), std::string(1, '\0'));
  EXPECT_FALSE(is_open());
}

TEST_F(WatchdogDriver, MayHaveOneTimeOnly) {
  errors_["enable"] = EOPNOTSUPP;
  for (const int error : {EOPNOTSUPP, EINVAL, ENOTTY}) {
    errors_["set"] = error;
    EXPECT_EQ(device_->start(1min), 64s) << error;
  }
  errors_["set"] = EIO;
  EXPECT_EQ(failure_to_start(),
            "storage failed: the watchdog " + path_ + " rejects a timeout of 1 min: Input/output error");
}

TEST_F(WatchdogDriver, ThatDoesNotSayItsTimeIsStoppedAgain) {
  errors_ = {{"get", ENOTTY}, {"disable", EIO}};
  EXPECT_EQ(failure_to_start(),
            "storage failed: the watchdog " + path_ + " does not report its timeout: Inappropriate ioctl for device");
  EXPECT_EQ(heard(), "open, enable, set 60, get, disable");
  EXPECT_EQ(written(), "V");
  EXPECT_FALSE(is_open());
}

TEST_F(WatchdogDriver, ThatCannotBeOpenedSaysWhy) {
  errors_["open"] = EBUSY;
  EXPECT_THAT(failure_to_start(), HasSubstr("not possible now: " + path_ + " is in use by another program"));
  errors_["open"] = EACCES;
  EXPECT_EQ(failure_to_start(), "storage failed: the watchdog " + path_ + " cannot be opened: Permission denied");
  EXPECT_EQ(heard(), "open, open");
}

TEST_F(WatchdogDriver, ThatNothingStopsIsFedOn) {
  device_->start(1min);
  errors_["disable"] = EBUSY;
  EXPECT_FALSE(device_->stop());
  EXPECT_TRUE(is_open());
  EXPECT_EQ(written(), std::string(1, '\0'));
  EXPECT_EQ(failure_to_start(), "nothing");
}

TEST_F(WatchdogDriver, ThatTakesNoOrderToStopIsClosedWithTheMagicWord) {
  device_->start(1min);
  errors_["disable"] = EOPNOTSUPP;
  EXPECT_TRUE(device_->stop());
  EXPECT_EQ(written(), std::string("\0V", 2));
  EXPECT_FALSE(is_open());
}

TEST_F(WatchdogDriver, ThatIsNotFedSaysSo) {
  device_->start(1min);
  errors_["feed"] = EIO;
  EXPECT_EQ(thrown_by([&] { device_->feed(); }),
            "storage failed: the watchdog " + path_ + " keepalive failed: Input/output error");
}

}  // namespace
}  // namespace dwcp::cli
