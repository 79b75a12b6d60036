#include "agent/native/watchdog_device.hpp"

#include <fcntl.h>
#include <linux/watchdog.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

namespace dwcp::agent {
namespace {

constexpr Duration count_least = std::chrono::seconds(10), count_most = std::chrono::hours(1);
constexpr char magic_close = 'V';  // without it a closed device counts on

class WatchdogDevice final : public node::Watchdog {
 public:
  explicit WatchdogDevice(std::string path) : path_(std::move(path)) {}
  // Not stopped: an agent that ends without having said so leaves it counting.
  ~WatchdogDevice() override { close(); }

  Duration start(Duration wanted) override {
    if (device_ < 0) device_ = ::open(path_.c_str(), O_WRONLY | O_CLOEXEC);
    if (device_ < 0 && errno == EBUSY)
      throw Error(ErrorKind::precondition,
                  path_ +
                      " is in use by another program, such as systemd (RuntimeWatchdogSec), sanlock or "
                      "sbd; configure a dedicated device, or none");
    if (device_ < 0) fail("cannot be opened");
    int on = WDIOS_ENABLECARD;  // one that was stopped; drivers without it count since they were opened
    ::ioctl(device_, WDIOC_SETOPTIONS, &on);
    int seconds = static_cast<int>(std::chrono::ceil<std::chrono::seconds>(wanted).count());
    // A driver that has one time only says so, and keeps it.
    if (::ioctl(device_, WDIOC_SETTIMEOUT, &seconds) < 0 && errno != EOPNOTSUPP && errno != EINVAL && errno != ENOTTY)
      fail("rejects a timeout of " + to_string(wanted));
    if (::ioctl(device_, WDIOC_GETTIMEOUT, &seconds) < 0) {
      const int error = errno;
      stop();
      errno = error;
      fail("does not report its timeout");
    }
    // Any other word than the magic one takes back what was said of closing before, in whatever life.
    if (constexpr char counts_on = 0; ::write(device_, &counts_on, 1) != 1) fail("keepalive failed");
    return std::chrono::seconds(seconds);
  }

  void feed() override {
    if (::ioctl(device_, WDIOC_KEEPALIVE, 0) < 0) fail("keepalive failed");
  }

  bool stop() override {
    if (device_ < 0) return true;
    int off = WDIOS_DISABLECARD;
    if (::ioctl(device_, WDIOC_SETOPTIONS, &off) < 0) {
      // Refused where it was made so that nothing stops it ("nowayout"); other drivers stop when they are closed so.
      if (errno == EBUSY || ::write(device_, &magic_close, 1) != 1) return false;
    }
    close();
    return true;
  }

 private:
  [[noreturn]] void fail(const std::string& what) const {
    throw Error(Errc::storage_failed, "the watchdog " + path_ + " " + what + ": " + std::strerror(errno));
  }
  void close() {
    if (device_ >= 0) ::close(std::exchange(device_, -1));
  }

  const std::string path_;
  int device_ = -1;
};

}  // namespace

std::string watchdog_objection(const FenceSection& wanted) {
  struct stat about {};
  if (::stat(wanted.watchdog.c_str(), &about) != 0)
    return ".watchdog: '" + wanted.watchdog + "': " + std::strerror(errno) +
           "; without a hardware watchdog, run 'modprobe softdog'";
  if (!S_ISCHR(about.st_mode))
    return ".watchdog: '" + wanted.watchdog + "' is not a device; expected one such as '/dev/watchdog'";
  const Duration least = wanted.profile == FenceProfile::fast ? std::chrono::seconds(2) : count_least;
  if (wanted.watchdog_timeout < least || wanted.watchdog_timeout > count_most)
    return ".watchdog_timeout: " + to_string(wanted.watchdog_timeout) + "; " + to_string(least) + " to " +
           to_string(count_most) + " is the valid range";
  return {};
}

std::shared_ptr<node::Watchdog> watchdog_at(const std::string& path) { return std::make_shared<WatchdogDevice>(path); }

}  // namespace dwcp::agent
